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
    private final List<Integer> batchSizes = new ArrayList<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.gramme.traces");
    private boolean unavailable;
    /** The delay that the collector requests; negative while it is not busy. */
    private long retryAfterMillis = -1;

    private SpanSender.CollectorResponse receipt = SpanSender.CollectorResponse.ACCEPTED;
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

    private SpanSender.CollectorResponse send(List<Span> spans) throws IOException {
        attempts++;
        if (retryAfterMillis >= 0) {
            throw new SpanSender.BusyException("it responded with status 503", retryAfterMillis);
        }
        if (unavailable) {
            throw new IOException("could not connect");
        }
        batchSizes.add(spans.size());
        return receipt;
    }

    @BeforeEach
    void attachAppender() {
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
    }

    @AfterEach
    void detachAppender() {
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
        add(SpanQueue.BATCH_SIZE + 3);
        loop.runFor(Duration.ofMillis(SpanQueue.FLUSH_MILLIS / 2));
        assertThat(batchSizes).containsExactly(SpanQueue.BATCH_SIZE);
        loop.runFor(Duration.ofMillis(SpanQueue.FLUSH_MILLIS));
        assertThat(batchSizes).containsExactly(SpanQueue.BATCH_SIZE, 3);
        assertThat(sent).isEqualTo(SpanQueue.BATCH_SIZE + 3);
        assertThat(log.list).isEmpty();
    }

    @Test
    void dropsAndCountsExcessSpans() {
        add(SpanQueue.MAX_QUEUED + 100);
        assertThat(dropped).isEqualTo(100);
        loop.runFor(Duration.ofSeconds(2));
        assertThat(sent).isEqualTo(SpanQueue.MAX_QUEUED);
        add(10);
        loop.runFor(Duration.ofSeconds(2));
        assertThat(sent).isEqualTo(SpanQueue.MAX_QUEUED + 10);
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
        queue.flush(() -> batchSizes.add(-1));
        loop.runFor(Duration.ofMillis(1));
        assertThat(batchSizes).containsExactly(4, -1);
    }

    @Test
    void retriesABatchAfterTheRequestedDelayAndSendsNothingBefore() {
        retryAfterMillis = 10_000;
        add(SpanQueue.BATCH_SIZE);
        loop.runFor(Duration.ofMillis(1));
        retryAfterMillis = -1;
        add(SpanQueue.BATCH_SIZE + 3);
        loop.runFor(Duration.ofMillis(9_900));
        assertThat(attempts).isEqualTo(1);
        loop.runFor(Duration.ofMillis(200));
        assertThat(batchSizes).containsExactly(SpanQueue.BATCH_SIZE, SpanQueue.BATCH_SIZE, 3);
        assertThat(dropped).isZero();
        assertThat(log.list).isEmpty();
    }

    @Test
    void backsOffAndDropsABatchAfterItsLastAttempt() {
        retryAfterMillis = 0;
        add(SpanQueue.BATCH_SIZE);
        loop.runFor(Duration.ofMillis(6_900));
        assertThat(attempts).isEqualTo(SpanQueue.MAX_ATTEMPTS - 1);
        loop.runFor(Duration.ofMinutes(1));
        assertThat(attempts).isEqualTo(SpanQueue.MAX_ATTEMPTS);
        assertThat(dropped).isEqualTo(SpanQueue.BATCH_SIZE);
        assertThat(log.list).singleElement().asString().contains("status 503");
    }

    @Test
    void boundsThePauseAndTheSpansThatWaitDuringIt() {
        retryAfterMillis = Long.MAX_VALUE;
        add(SpanQueue.BATCH_SIZE);
        loop.runFor(Duration.ofMillis(1));
        add(SpanQueue.MAX_QUEUED);
        assertThat(dropped).isEqualTo(SpanQueue.BATCH_SIZE);
        retryAfterMillis = -1;
        loop.runFor(Duration.ofMillis(SpanQueue.MAX_PAUSE_MILLIS + 100));
        assertThat(sent).isEqualTo(SpanQueue.MAX_QUEUED);
    }

    @Test
    void doesNotWaitForABusyCollectorOnShutdown() {
        retryAfterMillis = 10_000;
        add(SpanQueue.BATCH_SIZE + 4);
        queue.flush(() -> batchSizes.add(-1));
        loop.runFor(Duration.ofMillis(1));
        assertThat(batchSizes).containsExactly(-1);
        assertThat(dropped).isEqualTo(SpanQueue.BATCH_SIZE + 4);
    }

    @Test
    void countsRejectedSpansAsDroppedAndLogsThemOncePerMinute() {
        receipt = new SpanSender.CollectorResponse(2, "too old");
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
