package io.gramme.node.base.background;

import io.gramme.node.base.background.NodeLoad.Level;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The state machine of the background budget. A step needs tokens from two buckets: that of the node's limit, and that
 * of its own share of the limit. The shares depend only on the {@link NodeLoad}:
 *
 * <pre>
 *                                           idle   serving   overloaded
 * recovery: transfers, repair, hints        1      1/2       1/8
 * maintenance: compaction, purges, scrubs   1      1/8       1/8 for compaction, else the floor
 * copy: a backup's copy, an index's build   1      1/32      the floor
 * </pre>
 *
 * <p>A serving node raises the last two shares to its {@link SpareCapacity}.
 *
 * <p>Each task also has a floor: a third bucket, whose tokens replace those of its share. Neither overload nor the debt
 * of urgent compaction can therefore stop a task. Every grant counts towards the floor, so it adds nothing to a share.
 *
 * <p>A copy reads keys at random, which competes with gets for the disk. A backup's own reads make nodes serve, so that
 * share shrinks only on a node that coordinates clients' requests.
 *
 * <p>Among the tasks that have tokens, the one that has received the fewest bytes is served first, so they get equal
 * parts regardless of step size. A grant may overdraw the buckets, so a large step still passes and later ones wait.
 * Compaction writes only to the local disk, so its bytes cost an eighth of bytes that are sent to another node and
 * fsynced there. This lets it reclaim space faster than clients can overwrite data.
 *
 * <p>Pure: time is an argument, and grants are returned in order.
 */
final class BudgetCore {
    private static final int SERVING_DIVISOR = 2;
    private static final int LOW_DIVISOR = 8;
    private static final int COPY_DIVISOR = 32;
    /** Any machine can spare this rate, so a share is lower only if the limit is. */
    private static final long MIN_SHARE_BYTES_PER_SECOND = 4L << 20;
    /** The floor of each task: 256 purged or indexed keys a second. */
    private static final long FLOOR_BYTES_PER_SECOND = 1L << 20;
    /** Lowers the floor under a low limit, so that all floors together leave half of it. */
    private static final int FLOOR_DIVISOR = 16;
    /** The divisor applied to the cost of compaction bytes. */
    private static final int DISK_DISCOUNT = 8;
    /** An idle bucket accumulates 1/16 s of its rate at most, which limits the burst of work granted together. */
    private static final int BURST_DIVISOR = 16;
    /** How far a task may fall behind the others and still catch up. */
    private static final double CREDIT_BYTES = 256 * 1024;

    private static final double NANOS_PER_SECOND = 1e9;
    /** The longest wait before the shares are computed again. */
    private static final long MAX_WAIT_NANOS = 250_000_000L;

    private static final Comparator<TaskQueue> NEXT_TO_SERVE = Comparator.<TaskQueue>comparingDouble(
                    queue -> queue.servedCost)
            .thenComparingLong(queue -> queue.requests.element().enqueuedNanos);

    private final NodeLoad load;
    private final SpareCapacity spare;
    private final Map<Task, TaskQueue> queues = new EnumMap<>(Task.class);
    private final Bucket total = new Bucket();
    private final Bucket recovery = new Bucket();
    private final Bucket maintenance = new Bucket();
    private final Bucket copy = new Bucket();
    private long limitBytesPerSecond;
    private Level level = Level.IDLE;
    private long refilledNanos;

    /** A queued request for budget. */
    record PendingRequest(Task task, long bytes, long enqueuedNanos, Runnable onGranted) {}

    private static final class Bucket {
        private long bytesPerSecond;
        private double tokens;

        /** Adds the tokens of the past period, and sets the rate of the next. */
        void refill(double seconds, long nextBytesPerSecond) {
            tokens = Math.min((double) nextBytesPerSecond / BURST_DIVISOR, tokens + seconds * bytesPerSecond);
            bytesPerSecond = nextBytesPerSecond;
        }

        long nanosUntilTokens() {
            return tokens >= 0 ? 0 : (long) Math.ceil(-tokens / bytesPerSecond * NANOS_PER_SECOND);
        }
    }

    private static final class TaskQueue {
        private final Task task;
        private final Bucket share;
        private final Bucket floor = new Bucket();
        private final Deque<PendingRequest> requests = new ArrayDeque<>();
        private double servedCost;
        private long waitingBytes;
        private long grantedBytes;

        TaskQueue(Task task, Bucket share) {
            this.task = task;
            this.share = share;
        }
    }

    BudgetCore(long limitBytesPerSecond, long nowNanos) {
        this.load = new NodeLoad(nowNanos);
        this.spare = new SpareCapacity(nowNanos);
        this.refilledNanos = nowNanos;
        for (Task task : Task.values()) {
            Bucket share = switch (task) {
                case TRANSFER, REPAIR, HINTS -> recovery;
                case COMPACTION, PURGE, SCRUB -> maintenance;
                case FEED, INDEX -> copy;
            };
            queues.put(task, new TaskQueue(task, share));
        }
        setLimit(limitBytesPerSecond, nowNanos);
    }

    void setLimit(long bytesPerSecond, long nowNanos) {
        limitBytesPerSecond = bytesPerSecond;
        refill(nowNanos);
    }

    void onLoad(LoadObserver.Report report, long nowNanos) {
        load.onReport(report, nowNanos);
        spare.onReport(report, nowNanos);
        refill(nowNanos);
    }

    private TaskQueue queueFor(Task task) {
        return Objects.requireNonNull(queues.get(task));
    }

    /** Queues a request. The callers bound the queue's length. */
    void enqueue(PendingRequest request) {
        TaskQueue queue = queueFor(request.task);
        queue.requests.add(request);
        queue.waitingBytes += request.bytes;
    }

    /** Charges bytes that were moved without a grant. Urgent compaction has no limit, so it must not delay recovery. */
    void chargeWithoutGrant(Task task, long bytes, long nowNanos) {
        refill(nowNanos);
        double cost = chargeShare(queueFor(task), bytes);
        if (task != Task.COMPACTION) {
            total.tokens -= cost;
        }
    }

    /** Dequeues and returns the requests that may proceed now, in order. */
    List<PendingRequest> grant(long nowNanos) {
        refill(nowNanos);
        List<PendingRequest> granted = new ArrayList<>();
        while (true) {
            TaskQueue next = waiting()
                    .filter(queue -> nanosUntilTurn(queue) == 0)
                    .min(NEXT_TO_SERVE)
                    .orElse(null);
            if (next == null) {
                if (waiting().anyMatch(queue -> queue.share != recovery)) {
                    spare.onWanted();
                }
                return granted;
            }
            for (TaskQueue other : queues.values()) {
                other.servedCost = Math.max(other.servedCost, next.servedCost - CREDIT_BYTES);
            }
            PendingRequest request = next.requests.remove();
            next.waitingBytes -= request.bytes;
            double cost = chargeShare(next, request.bytes);
            total.tokens -= cost;
            // Only the last step is owed, or a period at full speed would suspend the floor for long.
            next.floor.tokens = Math.max(0, next.floor.tokens) - cost;
            granted.add(request);
        }
    }

    /** Nanoseconds from the last {@link #grant} until it should be called again, or -1 if no request is queued. */
    long nanosUntilGrant() {
        return waiting()
                .mapToLong(queue -> Math.min(MAX_WAIT_NANOS, nanosUntilTurn(queue)))
                .min()
                .orElse(-1);
    }

    private Stream<TaskQueue> waiting() {
        return queues.values().stream().filter(queue -> !queue.requests.isEmpty());
    }

    private long nanosUntilTurn(TaskQueue queue) {
        boolean isOptional = queue.share != recovery && queue.task != Task.COMPACTION;
        long shareNanos = isOptional && level == Level.OVERLOADED ? Long.MAX_VALUE : queue.share.nanosUntilTokens();
        return Math.max(total.nanosUntilTokens(), Math.min(shareNanos, queue.floor.nanosUntilTokens()));
    }

    private double chargeShare(TaskQueue queue, long bytes) {
        double cost = queue.task == Task.COMPACTION ? (double) bytes / DISK_DISCOUNT : bytes;
        queue.servedCost += cost;
        queue.grantedBytes += bytes;
        queue.share.tokens -= cost;
        load.onBackgroundWork((long) cost);
        return cost;
    }

    private void refill(long nowNanos) {
        double seconds = (nowNanos - refilledNanos) / NANOS_PER_SECOND;
        refilledNanos = nowNanos;
        level = load.level(nowNanos);
        int recoveryDivisor = switch (level) {
            case IDLE -> 1;
            case SERVING -> SERVING_DIVISOR;
            case OVERLOADED -> LOW_DIVISOR;
        };
        total.refill(seconds, limitBytesPerSecond);
        recovery.refill(seconds, share(recoveryDivisor));
        long spareBytesPerSecond = level == Level.SERVING ? (long) (spare.part() * limitBytesPerSecond) : 0;
        maintenance.refill(seconds, Math.max(spareBytesPerSecond, maintenanceBytesPerSecond()));
        copy.refill(seconds, Math.max(spareBytesPerSecond, share(load.hasClients(nowNanos) ? COPY_DIVISOR : 1)));
        long floorBytesPerSecond = Math.min(FLOOR_BYTES_PER_SECOND, limitBytesPerSecond / FLOOR_DIVISOR);
        queues.values().forEach(queue -> queue.floor.refill(seconds, floorBytesPerSecond));
    }

    private long share(int divisor) {
        return Math.min(limitBytesPerSecond, Math.max(MIN_SHARE_BYTES_PER_SECOND, limitBytesPerSecond / divisor));
    }

    long recoveryBytesPerSecond() {
        return recovery.bytesPerSecond;
    }

    /** The share, without spare capacity: that adds steps, but must not lengthen them. */
    long maintenanceBytesPerSecond() {
        return share(level == Level.IDLE ? 1 : LOW_DIVISOR);
    }

    /** The current state, for display to operators. */
    BudgetState state(long nowNanos) {
        refill(nowNanos);
        return new BudgetState(
                recovery.bytesPerSecond,
                limitBytesPerSecond,
                load.quietP99Nanos() / 1_000,
                load.p99Nanos(nowNanos) / 1_000,
                level == Level.OVERLOADED,
                queues.values().stream()
                        .map(queue -> new BudgetState.TaskUsage(
                                queue.task, queue.requests.size(), queue.waitingBytes, queue.grantedBytes))
                        .toList());
    }
}
