package io.gramme.node.base.background;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the background budget: a token bucket with one queue per task. Its rate comes from
 * {@link ForegroundPressure}. The task that has received the fewest bytes is served first (start-time fair
 * queueing, Goyal et al. 1996), so waiting tasks get equal shares regardless of step size, and an idle task accumulates
 * credit for at most one step.
 *
 * <p>A grant may overdraw the bucket, so a step larger than the bucket still passes and later requests wait. Compaction
 * writes only to the local disk, so its bytes cost an eighth of bytes that are sent to another node and fsynced there.
 * This lets it reclaim space faster than clients can overwrite data. While client requests are being shed, only
 * compaction is served, because it frees disk space.
 *
 * <p>Pure: time is an argument, and grants are returned in order.
 */
final class BudgetCore {
    /** The divisor applied to the cost of compaction bytes. */
    static final int DISK_DISCOUNT = 8;
    /** An idle budget accumulates 1/16 s of its rate at most, which limits the burst of work granted together. */
    private static final int BURST_DIVISOR = 16;

    /** The credit that a task keeps if it requests its next step shortly after the last was granted. */
    private static final double CREDIT_BYTES = 256 * 1024;

    private static final double NANOS_PER_SECOND = 1e9;
    /** A window is busy if background work used more than a tenth of the base rate. */
    private static final int BUSY_DIVISOR = 10;
    /** The rate counts as used if background work consumed more than half of it in a window. */
    private static final int USED_DIVISOR = 2;

    private final ForegroundPressure pressure;
    private final Map<Task, TaskQueue> queues = new EnumMap<>(Task.class);
    private double tokens;
    private long refilledNanos;
    private double virtualTime;
    private long windowBytes;
    private long windowStartNanos;

    /** A queued request for budget. */
    record PendingRequest(Task task, long bytes, long enqueuedNanos, Runnable onGranted) {}

    private static final class TaskQueue {
        private final Deque<PendingRequest> requests = new ArrayDeque<>();
        private double servedCost;
        private long waitingBytes;
        private long grantedBytes;
    }

    BudgetCore(long fullBytesPerSecond, long nowNanos) {
        this.pressure = new ForegroundPressure(fullBytesPerSecond, nowNanos);
        this.refilledNanos = nowNanos;
        this.windowStartNanos = nowNanos;
        this.tokens = (double) fullBytesPerSecond / BURST_DIVISOR;
        for (Task task : Task.values()) {
            queues.put(task, new TaskQueue());
        }
    }

    ForegroundPressure pressure() {
        return pressure;
    }

    private TaskQueue queueFor(Task task) {
        TaskQueue taskQueue = queues.get(task);
        if (taskQueue == null) {
            throw new IllegalStateException("no queue for task " + task);
        }
        return taskQueue;
    }

    /** Queues a request. The callers bound the queue's length. */
    void enqueue(PendingRequest request) {
        TaskQueue taskQueue = queueFor(request.task);
        if (taskQueue.requests.isEmpty()) {
            taskQueue.servedCost = Math.max(taskQueue.servedCost, virtualTime - CREDIT_BYTES);
        }
        taskQueue.requests.add(request);
        taskQueue.waitingBytes += request.bytes;
    }

    /** Charges bytes that were moved without a grant. */
    void chargeWithoutGrant(Task task, long bytes, long nowNanos) {
        refill(nowNanos);
        charge(task, bytes, nowNanos);
    }

    /** Dequeues and returns the requests that may proceed now, in order. */
    List<PendingRequest> grant(long nowNanos) {
        refill(nowNanos);
        List<PendingRequest> granted = new ArrayList<>();
        while (tokens > 0) {
            TaskQueue next = leastServed();
            if (next == null) {
                break;
            }
            PendingRequest request = next.requests.remove();
            next.waitingBytes -= request.bytes;
            virtualTime = next.servedCost;
            charge(request.task, request.bytes, nowNanos);
            granted.add(request);
        }
        return granted;
    }

    /** Nanoseconds until a queued request may be granted, or -1 if none is queued. */
    long nanosUntilGrant(long nowNanos) {
        refill(nowNanos);
        if (leastServed() == null) {
            return isAnyWaiting() ? ForegroundPressure.WINDOW_NANOS : -1;
        }
        long waitNanos = tokens > 0 ? 0 : (long) ((1 - tokens) / bytesPerSecond() * NANOS_PER_SECOND) + 1;
        // The rate may rise in the next window.
        return Math.min(waitNanos, ForegroundPressure.WINDOW_NANOS);
    }

    private boolean isAnyWaiting() {
        return queues.values().stream().anyMatch(taskQueue -> !taskQueue.requests.isEmpty());
    }

    private @Nullable TaskQueue leastServed() {
        boolean shedding = pressure.isShedding();
        TaskQueue least = null;
        for (Map.Entry<Task, TaskQueue> entry : queues.entrySet()) {
            TaskQueue taskQueue = entry.getValue();
            boolean eligible = !taskQueue.requests.isEmpty() && (!shedding || entry.getKey() == Task.COMPACTION);
            if (eligible && (least == null || taskQueue.servedCost < least.servedCost)) {
                least = taskQueue;
            }
        }
        return least;
    }

    private void charge(Task task, long bytes, long nowNanos) {
        double cost = task == Task.COMPACTION ? (double) bytes / DISK_DISCOUNT : bytes;
        TaskQueue taskQueue = queueFor(task);
        taskQueue.servedCost += cost;
        taskQueue.grantedBytes += bytes;
        tokens -= cost;
        if (nowNanos - windowStartNanos >= ForegroundPressure.WINDOW_NANOS) {
            windowStartNanos = nowNanos;
            windowBytes = 0;
        }
        windowBytes += (long) cost;
        if (windowBytes > pressure.baseBytesPerSecond() / BUSY_DIVISOR) {
            pressure.onBackgroundActive(nowNanos);
        }
        if (windowBytes > bytesPerSecond() / USED_DIVISOR) {
            pressure.onBudgetUsed(nowNanos);
        }
    }

    private void refill(long nowNanos) {
        pressure.advance(nowNanos);
        double rate = bytesPerSecond();
        double added = (nowNanos - refilledNanos) / NANOS_PER_SECOND * rate;
        tokens = Math.min(rate / BURST_DIVISOR, tokens + added);
        refilledNanos = nowNanos;
    }

    /** The current rate. */
    long bytesPerSecond() {
        return pressure.bytesPerSecond();
    }

    /** The current state, for display to operators. */
    BudgetState state(long nowNanos) {
        pressure.advance(nowNanos);
        List<BudgetState.TaskUsage> tasks = new ArrayList<>();
        queues.forEach((task, taskQueue) -> tasks.add(new BudgetState.TaskUsage(
                task, taskQueue.requests.size(), taskQueue.waitingBytes, taskQueue.grantedBytes)));
        return new BudgetState(
                bytesPerSecond(),
                pressure.limitBytesPerSecond(),
                pressure.baselineNanos() / 1_000,
                pressure.p99Nanos() / 1_000,
                pressure.isShedding(),
                tasks);
    }
}
