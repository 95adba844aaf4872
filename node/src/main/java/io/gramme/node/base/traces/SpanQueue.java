package io.gramme.node.base.traces;

import io.gramme.node.base.metrics.TraceMetrics;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports spans in batches. Spans that the collector does not accept are dropped and counted. Requests never wait for
 * the collector, and an outage is logged only once. Thread-safe.
 */
public final class SpanQueue implements Spans {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.traces");
    /** The maximum number of queued spans. A request produces about ten. */
    public static final int MOST_WAITING = 8_192;

    static final int BATCH = 512;
    static final long EVERY_MILLIS = 1_000;

    private final Ports ports;
    private final String endpoint;
    private final AtomicInteger waiting = new AtomicInteger();
    private List<Span> gathered = new ArrayList<>();
    private boolean timed;
    private boolean failing;
    private long lost;

    /**
     * The queue's dependencies.
     *
     * @param executor blocks on the collector; must hold somewhat more than {@link #MOST_WAITING} tasks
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
        if (waiting.incrementAndGet() > MOST_WAITING) {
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
            ports.timers.schedule(EVERY_MILLIS, () -> {
                timed = false;
                send();
            });
        }
    }

    /** Sends the queued spans, then runs a task. Used on shutdown. */
    public void flush(Runnable then) {
        ports.executor.execute(() -> {
            send();
            then.run();
        });
    }

    private void send() {
        List<Span> batch = gathered;
        if (batch.isEmpty()) {
            return;
        }
        gathered = new ArrayList<>();
        try {
            ports.sender.send(batch);
            ports.metrics.sent(batch.size());
            onSent();
        } catch (IOException | RuntimeException fault) {
            ports.metrics.dropped(batch.size());
            onFailed(batch.size(), fault);
        } finally {
            waiting.addAndGet(-batch.size());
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
