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
    private static final int BURST_PART = 16;

    /** The credit that a task keeps if it requests its next step shortly after the last was granted. */
    private static final double CREDIT_BYTES = 256 * 1024;

    private static final double NANOS_PER_SECOND = 1e9;
    /** A window is busy if background work used more than a tenth of the base rate. */
    private static final int SMALL_PART = 10;
    /** The rate counts as used if background work consumed more than half of it in a window. */
    private static final int USED_PART = 2;

    private final ForegroundPressure pressure;
    private final Map<Task, Line> lines = new EnumMap<>(Task.class);
    private double tokens;
    private long refilledNanos;
    private double virtualTime;
    private long windowBytes;
    private long windowStartNanos;

    /** A queued request for budget. */
    record Waiting(Task task, long bytes, long sinceNanos, Runnable onGranted) {}

    private static final class Line {
        private final Deque<Waiting> queue = new ArrayDeque<>();
        private double served;
        private long waitingBytes;
        private long grantedBytes;
    }

    BudgetCore(long fullBytesPerSecond, long nowNanos) {
        this.pressure = new ForegroundPressure(fullBytesPerSecond, nowNanos);
        this.refilledNanos = nowNanos;
        this.windowStartNanos = nowNanos;
        this.tokens = (double) fullBytesPerSecond / BURST_PART;
        for (Task task : Task.values()) {
            lines.put(task, new Line());
        }
    }

    ForegroundPressure pressure() {
        return pressure;
    }

    private Line line(Task task) {
        Line line = lines.get(task);
        if (line == null) {
            throw new IllegalStateException("no queue for task " + task);
        }
        return line;
    }

    /** Queues a request. The callers bound the queue's length. */
    void enqueue(Waiting waiting) {
        Line line = line(waiting.task);
        if (line.queue.isEmpty()) {
            line.served = Math.max(line.served, virtualTime - CREDIT_BYTES);
        }
        line.queue.add(waiting);
        line.waitingBytes += waiting.bytes;
    }

    /** Charges bytes that were moved without a grant. */
    void took(Task task, long bytes, long nowNanos) {
        refill(nowNanos);
        charge(task, bytes, nowNanos);
    }

    /** Dequeues and returns the requests that may proceed now, in order. */
    List<Waiting> grant(long nowNanos) {
        refill(nowNanos);
        List<Waiting> granted = new ArrayList<>();
        while (tokens > 0) {
            Line next = leastServed();
            if (next == null) {
                break;
            }
            Waiting waiting = next.queue.remove();
            next.waitingBytes -= waiting.bytes;
            virtualTime = next.served;
            charge(waiting.task, waiting.bytes, nowNanos);
            granted.add(waiting);
        }
        return granted;
    }

    /** Nanoseconds until a queued request may be granted, or -1 if none is queued. */
    long nanosUntilGrant(long nowNanos) {
        refill(nowNanos);
        if (leastServed() == null) {
            return isAnyWaiting() ? ForegroundPressure.WINDOW_NANOS : -1;
        }
        long wait = tokens > 0 ? 0 : (long) ((1 - tokens) / bytesPerSecond() * NANOS_PER_SECOND) + 1;
        // The rate may rise in the next window.
        return Math.min(wait, ForegroundPressure.WINDOW_NANOS);
    }

    private boolean isAnyWaiting() {
        return lines.values().stream().anyMatch(line -> !line.queue.isEmpty());
    }

    private @Nullable Line leastServed() {
        boolean shedding = pressure.isShedding();
        Line least = null;
        for (Map.Entry<Task, Line> each : lines.entrySet()) {
            Line line = each.getValue();
            boolean eligible = !line.queue.isEmpty() && (!shedding || each.getKey() == Task.COMPACTION);
            if (eligible && (least == null || line.served < least.served)) {
                least = line;
            }
        }
        return least;
    }

    private void charge(Task task, long bytes, long nowNanos) {
        double cost = task == Task.COMPACTION ? (double) bytes / DISK_DISCOUNT : bytes;
        Line line = line(task);
        line.served += cost;
        line.grantedBytes += bytes;
        tokens -= cost;
        if (nowNanos - windowStartNanos >= ForegroundPressure.WINDOW_NANOS) {
            windowStartNanos = nowNanos;
            windowBytes = 0;
        }
        windowBytes += (long) cost;
        if (windowBytes > pressure.baseBytesPerSecond() / SMALL_PART) {
            pressure.onBusy(nowNanos);
        }
        if (windowBytes > bytesPerSecond() / USED_PART) {
            pressure.onUsed(nowNanos);
        }
    }

    private void refill(long nowNanos) {
        pressure.advance(nowNanos);
        double rate = bytesPerSecond();
        double added = (nowNanos - refilledNanos) / NANOS_PER_SECOND * rate;
        tokens = Math.min(rate / BURST_PART, tokens + added);
        refilledNanos = nowNanos;
    }

    /** The current rate. */
    long bytesPerSecond() {
        return pressure.bytesPerSecond();
    }

    /** The current state, for display to operators. */
    BudgetState state(long nowNanos) {
        pressure.advance(nowNanos);
        List<BudgetState.OfTask> tasks = new ArrayList<>();
        lines.forEach((task, line) ->
                tasks.add(new BudgetState.OfTask(task, line.queue.size(), line.waitingBytes, line.grantedBytes)));
        return new BudgetState(
                bytesPerSecond(),
                pressure.limitBytesPerSecond(),
                pressure.baselineNanos() / 1_000,
                pressure.p99Nanos() / 1_000,
                pressure.isShedding(),
                tasks);
    }
}
