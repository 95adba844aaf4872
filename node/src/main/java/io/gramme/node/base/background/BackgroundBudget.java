package io.gramme.node.base.background;

import io.gramme.node.base.background.BudgetCore.PendingRequest;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The node's background budget. Runs a {@link BudgetCore} on the control loop and accepts requests from every shard and
 * from the storage engine. A timer runs only while requests are queued.
 */
public final class BackgroundBudget {
    /** Maximum queued requests per task and event loop. */
    static final int MAX_QUEUED = 256;

    private static final long NANOS_PER_MILLI = 1_000_000L;
    /** A step is what its share allows in about 2 ms. */
    private static final int STEPS_PER_SECOND = 512;

    private final Ports ports;
    private final BudgetCore core;
    private final Stalls stalls;
    private Timers.@Nullable Timer timer;
    private final long configuredBytesPerSecond;
    /** Written on the control loop and read on every shard's loop. */
    private volatile int recoveryStepBytes;

    private volatile int maintenanceStepBytes;

    /** The budget's dependencies: the clock, the control loop with its timers, and metrics. */
    public record Ports(Clock clock, SerialExecutor control, Timers timers, BackgroundMetrics metrics) {}

    /** @param bytesPerSecond the limit of all background work together */
    public BackgroundBudget(Ports ports, long bytesPerSecond) {
        this.ports = ports;
        this.configuredBytesPerSecond = bytesPerSecond;
        this.stalls = new Stalls(ports);
        this.core = new BudgetCore(bytesPerSecond, ports.clock.monotonicNanos());
        publishRates();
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

    /** Wraps one loop's admission metrics so that the budget observes its load. */
    public AdmissionMetrics observe(AdmissionMetrics metrics) {
        return new LoadObserver(
                metrics,
                ports.clock,
                report -> ports.control.execute(() -> {
                    core.onLoad(report, ports.clock.monotonicNanos());
                    publishRates();
                }));
    }

    /** Sets the listener that receives, on the control loop, whether any background work is stalled. */
    public void onStallChanged(Consumer<Boolean> listener) {
        stalls.setListener(listener);
    }

    /** The current state of the budget. Call on the control loop. */
    public BudgetState state() {
        return core.state(ports.clock.monotonicNanos());
    }

    /** The limit that the node started with. */
    public long configuredBytesPerSecond() {
        return configuredBytesPerSecond;
    }

    /** Replaces the limit until the process ends. Call on the control loop. */
    public void setLimit(long bytesPerSecond) {
        core.setLimit(bytesPerSecond, ports.clock.monotonicNanos());
        publishRates();
    }

    private void publishRates() {
        recoveryStepBytes = stepBytesAt(core.recoveryBytesPerSecond());
        maintenanceStepBytes = stepBytesAt(core.maintenanceBytesPerSecond());
        ports.metrics.budget(core.recoveryBytesPerSecond());
    }

    private static int stepBytesAt(long bytesPerSecond) {
        return (int) Math.max(
                Background.SMALL_STEP_BYTES, Math.min(Background.LARGE_STEP_BYTES, bytesPerSecond / STEPS_PER_SECOND));
    }

    private void chargeOnControlLoop(Task task, long bytes) {
        ports.control.execute(() -> {
            core.chargeWithoutGrant(task, bytes, ports.clock.monotonicNanos());
            ports.metrics.granted(task, bytes, 0);
        });
    }

    private void enqueue(PendingRequest request) {
        core.enqueue(request);
        grantRequests();
    }

    private void grantRequests() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        long nowNanos = ports.clock.monotonicNanos();
        for (PendingRequest granted : core.grant(nowNanos)) {
            ports.metrics.granted(granted.task(), granted.bytes(), nowNanos - granted.enqueuedNanos());
            granted.onGranted().run();
        }
        publishRates();
        long waitNanos = core.nanosUntilGrant();
        if (waitNanos >= 0) {
            timer = ports.timers.schedule(waitNanos / NANOS_PER_MILLI + 1, this::grantRequests);
        }
    }

    private final class Port implements Background {
        private final SerialExecutor loop;
        private final int[] queuedByTask = new int[Task.values().length];
        private final Stalls.LoopAttempts attempts = stalls.new LoopAttempts();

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
            // If steps take longer than their tokens, each is granted at once, and would keep the loop from its
            // sockets.
            PendingRequest request = new PendingRequest(
                    task,
                    bytes,
                    ports.clock.monotonicNanos(),
                    () -> loop.executeAfterIo(() -> {
                        queuedByTask[index]--;
                        onGranted.run();
                    }));
            ports.control.execute(() -> enqueue(request));
            return true;
        }

        @Override
        public void onBlocked(Task task, long retryMillis) {
            attempts.onBlocked(task, retryMillis);
        }

        @Override
        public void onProgress(Task task) {
            attempts.onProgress(task);
        }

        @Override
        public int stepBytes() {
            return maintenanceStepBytes;
        }

        @Override
        public int transferStepBytes() {
            return recoveryStepBytes;
        }

        @Override
        public void charge(Task task, long bytes) {
            BackgroundBudget.this.chargeOnControlLoop(task, bytes);
        }
    }
}
