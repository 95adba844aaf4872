package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.gramme.client.transport.SocketWire;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A client that is garbage-collected while open is closed with a warning. A closed client logs nothing. */
@WithGramme
class LeakedClientIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Logger logger = (Logger) LoggerFactory.getLogger(SocketWire.class);
    private final List<String> logMessages = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            logMessages.add(event.getFormattedMessage());
        }
    };

    @BeforeEach
    void attachAppender() {
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void detachAppender() {
        logger.detachAppender(appender);
    }

    private static GrammeClient openAndUseClient(RealCluster cluster) {
        GrammeClient client = cluster.clientBuilder()
                .attemptTimeout(Duration.ofSeconds(10))
                .requestTimeout(Duration.ofSeconds(20))
                .build();
        client.bucket("forgotten", Codec.utf8(), Codec.utf8()).put("k", "v", Context.none());
        return client;
    }

    private static long clientThreadCount() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("gramme-"))
                .count();
    }

    @Test
    void aLeakedClientIsClosedWithAWarning(RealCluster cluster) {
        long threadsBefore = clientThreadCount();
        openAndUseClient(cluster);
        assertThat(clientThreadCount()).isGreaterThan(threadsBefore);
        Await.until("the leaked client was not detected", TIMEOUT, () -> {
            System.gc();
            return logMessages.isEmpty() ? "no warning was logged" : "";
        });
        assertThat(logMessages).singleElement().asString().contains("without close()");
        Await.until(
                "the client's threads are still running",
                TIMEOUT,
                () -> clientThreadCount() > threadsBefore ? clientThreadCount() + " threads" : "");
    }

    @Test
    void aClosedClientIsCollectedWithoutAWarning(RealCluster cluster) {
        long threadsBefore = clientThreadCount();
        GrammeClient client = openAndUseClient(cluster);
        client.close();
        client.close();
        Await.until(
                "the client's threads are still running",
                TIMEOUT,
                () -> clientThreadCount() > threadsBefore ? clientThreadCount() + " threads" : "");
        System.gc();
        assertThat(logMessages).isEmpty();
    }
}
