package io.gramme.node.base.traces;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gramme.node.base.metrics.TraceMetrics;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SpanQueueTest {
    private final SimLoop loop = new SimLoop();
    private final SimExecutor executor = new SimExecutor(loop, "traces");
    private final List<Integer> batches = new ArrayList<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.gramme.traces");
    private boolean unavailable;
    /** The delay that the collector requests; negative while it is not busy. */
    private long busyMillis = -1;

    private SpanSender.Receipt receipt = SpanSender.Receipt.ACCEPTED;
    private int attempts;
    private int sent;
    private int dropped;
    private final SpanQueue queue = new SpanQueue(
            new SpanQueue.Ports(
                    this::send, executor, new SimTimers(loop, executor, new SimClock(loop)), new TraceMetrics() {
                        @Override
                        public void sent(int spans) {
                            sent += spans;
                        }

                        @Override
                        public void dropped(int spans) {
                            dropped += spans;
                        }
                    }),
            "http://collector");

    private SpanSender.Receipt send(List<Span> spans) throws IOException {
        attempts++;
        if (busyMillis >= 0) {
            throw new SpanSender.Busy("it responded with status 503", busyMillis);
        }
        if (unavailable) {
            throw new IOException("could not connect");
        }
        batches.add(spans.size());
        return receipt;
    }

    @BeforeEach
    void listen() {
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    private void add(int spans) {
        for (int i = 0; i < spans; i++) {
            queue.add(new Span(new TraceContext(1, 2, 3, true), 0, Span.Kind.SERVER, "GET", 0, 1, Map.of(), null, ""));
        }
    }

    @Test
    void sendsFullBatchesAtOnceAndTheRestWithinASecond() {
        add(SpanQueue.BATCH + 3);
        loop.runFor(Duration.ofMillis(SpanQueue.FLUSH_MILLIS / 2));
        assertThat(batches).containsExactly(SpanQueue.BATCH);
        loop.runFor(Duration.ofMillis(SpanQueue.FLUSH_MILLIS));
        assertThat(batches).containsExactly(SpanQueue.BATCH, 3);
        assertThat(sent).isEqualTo(SpanQueue.BATCH + 3);
        assertThat(log.list).isEmpty();
    }

    @Test
    void dropsAndCountsExcessSpans() {
        add(SpanQueue.MAX_WAITING + 100);
        assertThat(dropped).isEqualTo(100);
        loop.runFor(Duration.ofSeconds(2));
        assertThat(sent).isEqualTo(SpanQueue.MAX_WAITING);
        add(10);
        loop.runFor(Duration.ofSeconds(2));
        assertThat(sent).isEqualTo(SpanQueue.MAX_WAITING + 10);
    }

    @Test
    void logsOnceWhenTheCollectorFailsAndOnceWhenItRecovers() {
        unavailable = true;
        for (int i = 0; i < 5; i++) {
            add(2);
            loop.runFor(Duration.ofSeconds(2));
        }
        assertThat(dropped).isEqualTo(10);
        assertThat(log.list)
                .singleElement()
                .satisfies(line -> assertThat(line.getFormattedMessage())
                        .startsWith("trace export to http://collector failed: could not connect;"));
        unavailable = false;
        add(1);
        loop.runFor(Duration.ofSeconds(2));
        assertThat(log.list).hasSize(2);
        assertThat(log.list.get(1).getFormattedMessage())
                .isEqualTo("trace export to http://collector has recovered; 10 spans were dropped");
    }

    @Test
    void flushesTheRemainingSpansOnShutdown() {
        add(4);
        queue.flush(() -> batches.add(-1));
        loop.runFor(Duration.ofMillis(1));
        assertThat(batches).containsExactly(4, -1);
    }

    @Test
    void repeatsABatchAfterTheRequestedDelayAndSendsNothingBefore() {
        busyMillis = 10_000;
        add(SpanQueue.BATCH);
        loop.runFor(Duration.ofMillis(1));
        busyMillis = -1;
        add(SpanQueue.BATCH + 3);
        loop.runFor(Duration.ofMillis(9_900));
        assertThat(attempts).isEqualTo(1);
        loop.runFor(Duration.ofMillis(200));
        assertThat(batches).containsExactly(SpanQueue.BATCH, SpanQueue.BATCH, 3);
        assertThat(dropped).isZero();
        assertThat(log.list).isEmpty();
    }

    @Test
    void backsOffAndDropsABatchAfterItsLastAttempt() {
        busyMillis = 0;
        add(SpanQueue.BATCH);
        loop.runFor(Duration.ofMillis(6_900));
        assertThat(attempts).isEqualTo(SpanQueue.MAX_ATTEMPTS - 1);
        loop.runFor(Duration.ofMinutes(1));
        assertThat(attempts).isEqualTo(SpanQueue.MAX_ATTEMPTS);
        assertThat(dropped).isEqualTo(SpanQueue.BATCH);
        assertThat(log.list).singleElement().asString().contains("status 503");
    }

    @Test
    void boundsThePauseAndTheSpansThatWaitDuringIt() {
        busyMillis = Long.MAX_VALUE;
        add(SpanQueue.BATCH);
        loop.runFor(Duration.ofMillis(1));
        add(SpanQueue.MAX_WAITING);
        assertThat(dropped).isEqualTo(SpanQueue.BATCH);
        busyMillis = -1;
        loop.runFor(Duration.ofMillis(SpanQueue.MAX_PAUSE_MILLIS + 100));
        assertThat(sent).isEqualTo(SpanQueue.MAX_WAITING);
    }

    @Test
    void doesNotWaitForABusyCollectorAtTheEnd() {
        busyMillis = 10_000;
        add(SpanQueue.BATCH + 4);
        queue.flush(() -> batches.add(-1));
        loop.runFor(Duration.ofMillis(1));
        assertThat(batches).containsExactly(-1);
        assertThat(dropped).isEqualTo(SpanQueue.BATCH + 4);
    }

    @Test
    void countsRejectedSpansAsDroppedAndLogsThemOncePerMinute() {
        receipt = new SpanSender.Receipt(2, "too old");
        for (int i = 0; i < 3; i++) {
            add(5);
            loop.runFor(Duration.ofSeconds(40));
        }
        assertThat(List.of(attempts, sent, dropped)).containsExactly(3, 9, 6);
        assertThat(log.list)
                .hasSize(2)
                .allMatch(line -> line.getFormattedMessage().endsWith("rejected 2 of 5 spans: too old"));
    }
}
