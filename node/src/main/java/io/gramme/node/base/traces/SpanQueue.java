package io.gramme.node.base.traces;

import io.gramme.common.time.Backoff;
import io.gramme.node.base.metrics.TraceMetrics;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports spans in batches. If the collector is busy, the queue pauses and then repeats the batch a few times. Spans
 * that the collector does not accept are dropped and counted. Requests never wait for the collector, and an outage is
 * logged only once. Thread-safe.
 */
public final class SpanQueue implements SpanSink {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.traces");
    /** The maximum number of queued spans. A request produces about ten. */
    public static final int MAX_QUEUED = 8_192;

    static final int BATCH_SIZE = 512;
    static final long FLUSH_MILLIS = 1_000;

    /** How often one batch is sent to a busy collector. The pause doubles each time. */
    static final int MAX_ATTEMPTS = 4;
    /** The limit on a pause that the collector requests. */
    static final long MAX_PAUSE_MILLIS = 300_000;

    static final long REJECTION_LOG_INTERVAL_MILLIS = 60_000;

    private final Ports ports;
    private final String endpoint;
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final List<Span> buffered = new ArrayList<>();
    /** The batch that is being sent; between sends, the batch to repeat, if any. */
    private List<Span> batch = List.of();

    private int attempts;
    private boolean paused;
    private boolean rejectionLogged;
    private boolean flushScheduled;
    private boolean failing;
    private long droppedSpans;

    /**
     * The queue's dependencies.
     *
     * @param executor blocks on the collector; must hold somewhat more than {@link #MAX_QUEUED} tasks
     * @param timers run their tasks on {@code executor}
     */
    public record Ports(SpanSender sender, SerialExecutor executor, Timers timers, TraceMetrics metrics) {}

    /** @param endpoint the collector's address, for log messages */
    public SpanQueue(Ports ports, String endpoint) {
        this.ports = ports;
        this.endpoint = endpoint;
    }

    @Override
    public void add(Span span) {
        if (queuedCount.incrementAndGet() > MAX_QUEUED) {
            queuedCount.decrementAndGet();
            ports.metrics.dropped(1);
        } else {
            ports.executor.execute(() -> enqueue(span));
        }
    }

    private void enqueue(Span span) {
        buffered.add(span);
        if (buffered.size() >= BATCH_SIZE) {
            send();
        } else if (!flushScheduled) {
            flushScheduled = true;
            ports.timers.schedule(FLUSH_MILLIS, () -> {
                flushScheduled = false;
                send();
            });
        }
    }

    /** Sends the queued spans, then runs a task. Used on shutdown, so it drops them rather than wait for a retry. */
    public void flush(Runnable onFlushed) {
        ports.executor.execute(() -> {
            send();
            int remaining = batch.size() + buffered.size();
            if (remaining > 0) {
                LOG.warn("dropping the last {} spans, because {} is busy", remaining, endpoint);
                batch = Stream.concat(batch.stream(), buffered.stream()).toList();
                buffered.clear();
                finishBatch(0);
            }
            onFlushed.run();
        });
    }

    private void send() {
        while (!paused && !(batch.isEmpty() && buffered.isEmpty())) {
            if (batch.isEmpty()) {
                List<Span> next = buffered.subList(0, Math.min(BATCH_SIZE, buffered.size()));
                batch = List.copyOf(next);
                next.clear();
            }
            sendBatch();
        }
    }

    private void sendBatch() {
        attempts++;
        try {
            SpanSender.CollectorResponse receipt = ports.sender.send(batch);
            onSent();
            logRejection(receipt);
            finishBatch(batch.size() - receipt.rejected());
        } catch (SpanSender.BusyException busy) {
            long backoffMillis = new Backoff(FLUSH_MILLIS, MAX_PAUSE_MILLIS).delay(attempts - 1);
            pause(Math.max(backoffMillis, Math.min(busy.retryAfterMillis(), MAX_PAUSE_MILLIS)));
            if (attempts == MAX_ATTEMPTS) {
                onFailed(batch.size(), busy);
                finishBatch(0);
            }
        } catch (IOException | RuntimeException failure) {
            onFailed(batch.size(), failure);
            finishBatch(0);
        }
    }

    private void pause(long millis) {
        paused = true;
        ports.timers.schedule(millis, () -> {
            paused = false;
            send();
        });
    }

    private void finishBatch(int accepted) {
        ports.metrics.sent(accepted);
        ports.metrics.dropped(batch.size() - accepted);
        queuedCount.addAndGet(-batch.size());
        batch = List.of();
        attempts = 0;
    }

    private void logRejection(SpanSender.CollectorResponse receipt) {
        if (!receipt.equals(SpanSender.CollectorResponse.ACCEPTED) && !rejectionLogged) {
            rejectionLogged = true;
            ports.timers.schedule(REJECTION_LOG_INTERVAL_MILLIS, () -> rejectionLogged = false);
            LOG.warn(
                    "the collector at {} rejected {} of {} spans: {}",
                    endpoint,
                    receipt.rejected(),
                    batch.size(),
                    receipt.message().isEmpty() ? "it gave no reason" : receipt.message());
        }
    }

    private void onSent() {
        if (failing) {
            failing = false;
            LOG.info("trace export to {} has recovered; {} spans were dropped", endpoint, droppedSpans);
            droppedSpans = 0;
        }
    }

    private void onFailed(int spans, Exception failure) {
        droppedSpans += spans;
        if (!failing) {
            failing = true;
            LOG.warn(
                    "trace export to {} failed: {}; dropping spans until it recovers",
                    endpoint,
                    failure.getMessage() == null ? failure.toString() : failure.getMessage());
        }
    }
}
