package io.gramme.node.base.background;

import io.gramme.node.base.background.BudgetCore.PendingRequest;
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
    static final int MAX_QUEUED = 256;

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
    public Background forLoop(SerialExecutor loop) {
        return new Port(loop);
    }

    /** Requests budget for compaction. Callable from any thread; {@code onGranted} runs on the control loop. */
    public void requestCompaction(long bytes, Runnable onGranted) {
        PendingRequest request = new PendingRequest(Task.COMPACTION, bytes, ports.clock.monotonicNanos(), onGranted);
        ports.control.execute(() -> enqueue(request));
    }

    /** Charges bytes that the engine had to write without waiting. Callable from any thread. */
    public void chargeCompaction(long bytes) {
        chargeOnControlLoop(Task.COMPACTION, bytes);
    }

    /** Wraps one loop's coordinator metrics so that the budget observes client latency. */
    public CoordinatorMetrics observe(CoordinatorMetrics metrics) {
        return new ClientLatencyObserver(
                metrics,
                ports.clock,
                window -> ports.control.execute(() -> {
                    core.pressure().onLatencies(window, ports.clock.monotonicNanos());
                    publishRate();
                }));
    }

    /** Wraps one loop's admission metrics so that the budget observes load shedding. */
    public AdmissionMetrics observe(AdmissionMetrics metrics) {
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
    public void setLimit(long bytesPerSecond) {
        core.pressure().setLimit(bytesPerSecond, ports.clock.monotonicNanos());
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

    private void chargeOnControlLoop(Task task, long bytes) {
        ports.control.execute(() -> {
            core.chargeWithoutGrant(task, bytes, ports.clock.monotonicNanos());
            ports.metrics.granted(task, bytes, 0);
        });
    }

    private void enqueue(PendingRequest request) {
        core.enqueue(request);
        if (timer == null) {
            grantRequests();
        }
    }

    private void grantRequests() {
        timer = null;
        long nowNanos = ports.clock.monotonicNanos();
        for (PendingRequest granted : core.grant(nowNanos)) {
            ports.metrics.granted(granted.task(), granted.bytes(), nowNanos - granted.enqueuedNanos());
            granted.onGranted().run();
        }
        publishRate();
        long waitNanos = core.nanosUntilGrant(nowNanos);
        if (waitNanos >= 0) {
            timer = ports.timers.schedule(waitNanos / NANOS_PER_MILLI + 1, this::grantRequests);
        }
    }

    private final class Port implements Background {
        private final SerialExecutor loop;
        private final int[] queuedByTask = new int[Task.values().length];

        Port(SerialExecutor loop) {
            this.loop = loop;
        }

        @Override
        @SuppressWarnings("EnumOrdinal") // the ordinal is only used as an in-memory index
        public boolean request(Task task, long bytes, Runnable onGranted) {
            int index = task.ordinal();
            if (queuedByTask[index] >= MAX_QUEUED) {
                return false;
            }
            queuedByTask[index]++;
            PendingRequest request = new PendingRequest(
                    task,
                    bytes,
                    ports.clock.monotonicNanos(),
                    () -> loop.execute(() -> {
                        queuedByTask[index]--;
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
        public void charge(Task task, long bytes) {
            BackgroundBudget.this.chargeOnControlLoop(task, bytes);
        }
    }
}
