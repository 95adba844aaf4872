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
public final class SpanQueue implements Spans {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.traces");
    /** The maximum number of queued spans. A request produces about ten. */
    public static final int MAX_WAITING = 8_192;

    static final int BATCH = 512;
    static final long FLUSH_MILLIS = 1_000;

    /** How often one batch is sent to a busy collector. The pause doubles each time. */
    static final int MAX_ATTEMPTS = 4;
    /** The limit on a pause that the collector requests. */
    static final long MAX_PAUSE_MILLIS = 300_000;

    static final long REJECTIONS_LOGGED_EVERY_MILLIS = 60_000;

    private final Ports ports;
    private final String endpoint;
    private final AtomicInteger waiting = new AtomicInteger();
    private final List<Span> gathered = new ArrayList<>();
    /** The batch that is being sent; between sends, the batch to repeat, if any. */
    private List<Span> batch = List.of();

    private int attempts;
    private boolean paused;
    private boolean rejectionLogged;
    private boolean timed;
    private boolean failing;
    private long lost;

    /**
     * The queue's dependencies.
     *
     * @param executor blocks on the collector; must hold somewhat more than {@link #MAX_WAITING} tasks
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
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            ports.metrics.dropped(1);
        } else {
            ports.executor.execute(() -> take(span));
        }
    }

    private void take(Span span) {
        gathered.add(span);
        if (gathered.size() >= BATCH) {
            send();
        } else if (!timed) {
            timed = true;
            ports.timers.schedule(FLUSH_MILLIS, () -> {
                timed = false;
                send();
            });
        }
    }

    /** Sends the queued spans, then runs a task. Used on shutdown, so it drops them rather than wait for a retry. */
    public void flush(Runnable then) {
        ports.executor.execute(() -> {
            send();
            int left = batch.size() + gathered.size();
            if (left > 0) {
                LOG.warn("dropping the last {} spans, because {} is busy", left, endpoint);
                batch = Stream.concat(batch.stream(), gathered.stream()).toList();
                gathered.clear();
                finishBatch(0);
            }
            then.run();
        });
    }

    private void send() {
        while (!paused && !(batch.isEmpty() && gathered.isEmpty())) {
            if (batch.isEmpty()) {
                List<Span> next = gathered.subList(0, Math.min(BATCH, gathered.size()));
                batch = List.copyOf(next);
                next.clear();
            }
            attempt();
        }
    }

    private void attempt() {
        attempts++;
        try {
            SpanSender.Receipt receipt = ports.sender.send(batch);
            onSent();
            logRejection(receipt);
            finishBatch(batch.size() - receipt.rejected());
        } catch (SpanSender.Busy busy) {
            long backoffMillis = new Backoff(FLUSH_MILLIS, MAX_PAUSE_MILLIS).delay(attempts - 1);
            pause(Math.max(backoffMillis, Math.min(busy.retryAfterMillis(), MAX_PAUSE_MILLIS)));
            if (attempts == MAX_ATTEMPTS) {
                onFailed(batch.size(), busy);
                finishBatch(0);
            }
        } catch (IOException | RuntimeException fault) {
            onFailed(batch.size(), fault);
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
        waiting.addAndGet(-batch.size());
        batch = List.of();
        attempts = 0;
    }

    private void logRejection(SpanSender.Receipt receipt) {
        if (!receipt.equals(SpanSender.Receipt.ACCEPTED) && !rejectionLogged) {
            rejectionLogged = true;
            ports.timers.schedule(REJECTIONS_LOGGED_EVERY_MILLIS, () -> rejectionLogged = false);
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
            LOG.info("trace export to {} has recovered; {} spans were dropped", endpoint, lost);
            lost = 0;
        }
    }

    private void onFailed(int spans, Exception fault) {
        lost += spans;
        if (!failing) {
            failing = true;
            LOG.warn(
                    "trace export to {} failed: {}; dropping spans until it recovers",
                    endpoint,
                    fault.getMessage() == null ? fault.toString() : fault.getMessage());
        }
    }
}
