package io.gramme.node.base.background;

import io.gramme.node.base.background.BudgetCore.Waiting;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import org.jspecify.annotations.Nullable;

/**
 * The node's background budget. Runs a {@link BudgetCore} on the control loop and accepts requests from every shard and
 * from the storage engine. A timer runs only while requests are queued.
 */
public final class BackgroundBudget {
    /** Maximum queued requests per task and event loop. */
    static final int MAX_WAITING = 256;

    private static final long NANOS_PER_MILLI = 1_000_000L;
    /** A step is what the current rate allows in about 4 ms. */
    private static final int STEPS_PER_SECOND = 256;

    private final Ports ports;
    private final BudgetCore core;
    private Timers.@Nullable Timer timer;
    private final long configuredBytesPerSecond;
    private long publishedRate = -1;
    /** Written on the control loop and read on every shard's loop. */
    private volatile int stepBytes = Background.SMALL_STEP_BYTES;

    /** The budget's dependencies: the clock, the control loop with its timers, and metrics. */
    public record Ports(Clock clock, SerialExecutor control, Timers timers, BackgroundMetrics metrics) {}

    /** @param bytesPerSecond the full rate, which applies while client latency is normal */
    public BackgroundBudget(Ports ports, long bytesPerSecond) {
        this.ports = ports;
        this.configuredBytesPerSecond = bytesPerSecond;
        this.core = new BudgetCore(bytesPerSecond, ports.clock.monotonicNanos());
    }

    /** Creates a handle for one event loop. Callable from any thread; the handle is confined to that loop. */
    public Background port(SerialExecutor loop) {
        return new Port(loop);
    }

    /** Requests budget for compaction. Callable from any thread; {@code next} runs on the control loop. */
    public void compaction(long bytes, Runnable next) {
        Waiting waiting = new Waiting(Task.COMPACTION, bytes, ports.clock.monotonicNanos(), next);
        ports.control.execute(() -> enqueue(waiting));
    }

    /** Charges bytes that the engine had to write without waiting. Callable from any thread. */
    public void compacted(long bytes) {
        took(Task.COMPACTION, bytes);
    }

    /** Wraps one loop's coordinator metrics so that the budget observes client latency. */
    public CoordinatorMetrics watching(CoordinatorMetrics metrics) {
        return new ClientLatencyObserver(
                metrics,
                ports.clock,
                window -> ports.control.execute(() -> {
                    core.pressure().onLatencies(window, ports.clock.monotonicNanos());
                    publishRate();
                }));
    }

    /** Wraps one loop's admission metrics so that the budget observes load shedding. */
    public AdmissionMetrics watching(AdmissionMetrics metrics) {
        return new LoadSheddingObserver(
                metrics,
                ports.clock,
                () -> ports.control.execute(() -> core.pressure().onShed(ports.clock.monotonicNanos())));
    }

    /** The current state of the budget. Call on the control loop. */
    public BudgetState state() {
        return core.state(ports.clock.monotonicNanos());
    }

    /** The full rate that the node started with. */
    public long configuredBytesPerSecond() {
        return configuredBytesPerSecond;
    }

    /** Replaces the full rate until the process ends. Call on the control loop. */
    public void limit(long bytesPerSecond) {
        core.pressure().limit(bytesPerSecond, ports.clock.monotonicNanos());
        publishRate();
    }

    private void publishRate() {
        long rate = core.bytesPerSecond();
        if (rate != publishedRate) {
            publishedRate = rate;
            stepBytes = (int) Math.max(
                    Background.SMALL_STEP_BYTES, Math.min(Background.LARGE_STEP_BYTES, rate / STEPS_PER_SECOND));
            ports.metrics.budget(rate);
        }
    }

    private void took(Task task, long bytes) {
        ports.control.execute(() -> {
            core.took(task, bytes, ports.clock.monotonicNanos());
            ports.metrics.granted(task, bytes, 0);
        });
    }

    private void enqueue(Waiting waiting) {
        core.enqueue(waiting);
        if (timer == null) {
            serve();
        }
    }

    private void serve() {
        timer = null;
        long now = ports.clock.monotonicNanos();
        for (Waiting granted : core.grant(now)) {
            ports.metrics.granted(granted.task(), granted.bytes(), now - granted.sinceNanos());
            granted.onGranted().run();
        }
        publishRate();
        long wait = core.nanosUntilGrant(now);
        if (wait >= 0) {
            timer = ports.timers.schedule(wait / NANOS_PER_MILLI + 1, this::serve);
        }
    }

    private final class Port implements Background {
        private final SerialExecutor loop;
        private final int[] waiting = new int[Task.values().length];

        Port(SerialExecutor loop) {
            this.loop = loop;
        }

        @Override
        @SuppressWarnings("EnumOrdinal") // the ordinal is only used as an in-memory index
        public boolean request(Task task, long bytes, Runnable onGranted) {
            int index = task.ordinal();
            if (waiting[index] >= MAX_WAITING) {
                return false;
            }
            waiting[index]++;
            Waiting request = new Waiting(
                    task,
                    bytes,
                    ports.clock.monotonicNanos(),
                    () -> loop.execute(() -> {
                        waiting[index]--;
                        onGranted.run();
                    }));
            ports.control.execute(() -> enqueue(request));
            return true;
        }

        @Override
        public int stepBytes() {
            return stepBytes;
        }

        @Override
        public void took(Task task, long bytes) {
            BackgroundBudget.this.took(task, bytes);
        }
    }
}
