package io.gramme.node.base.admission;

import io.gramme.node.base.admission.MemoryBudget.Claim;
import io.gramme.node.base.metrics.AdmissionMetrics.ShedReason;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Timers;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one request or connection has reserved in a pool of the {@link MemoryBudget}. Its owner must release
 * it. Thread-safe, but a wait and a watch belong to the event loop whose timers they use.
 */
public final class MemoryHold implements AutoCloseable {
    private static final long RETRY_MILLIS = 100;

    /** How often a transfer is checked for progress while the memory is short. */
    private static final long CHECK_MILLIS = 250;

    private final @Nullable MemoryBudget budget;
    private final MemoryPool pool;
    private final @Nullable String requestId;
    private volatile MemoryPool countedIn;
    private long heldBytes;
    private @Nullable BucketShare share;
    private boolean released;
    private @Nullable Wait wait;
    private @Nullable Watch watch;

    MemoryHold(@Nullable MemoryBudget budget, MemoryPool pool, @Nullable String requestId) {
        this.budget = budget;
        this.pool = pool;
        this.requestId = requestId;
        this.countedIn = poolFor(0);
    }

    /** Returns a hold that belongs to no node, for work that has its own bounds. */
    public static MemoryHold untracked() {
        return new MemoryHold(null, MemoryPool.READS, null);
    }

    /** Limits this hold, which must be empty, to a bucket's share of its pool. Returns it. */
    public MemoryHold within(BucketShare bucketShare) {
        share = bucketShare;
        return this;
    }

    /** Tiny holds count in no share, which spares small requests a lock. */
    private long sharedBytes(long bytes) {
        return share == null || bytes <= MemoryBudget.TINY_BYTES ? 0 : bytes;
    }

    private MemoryPool poolFor(long bytes) {
        return (budget == null || budget.isSmall(bytes)) && !pool.isForPeers() ? MemoryPool.SMALL : pool;
    }

    /** Reserves more. Returns {@code false} if the caller must not allocate these bytes, or must drop them. */
    public synchronized boolean tryAdd(long bytes) {
        return bytes == 0 || resize(heldBytes + bytes, false);
    }

    /** Whether a further large value would fit. If not, stalled transfers are evicted. */
    public synchronized boolean hasRoom() {
        long bytesInPool = countedIn == pool ? heldBytes : 0;
        return budget == null || budget.fits(new Claim(pool, requestId, share, bytesInPool, MemoryBudget.SMALL_BYTES));
    }

    /** Counts bytes that exist already, even beyond the limit. */
    public synchronized void add(long bytes) {
        resize(heldBytes + bytes, true);
    }

    /** Like {@link #add}, for the total. */
    public synchronized void set(long bytes) {
        resize(bytes, true);
    }

    private boolean resize(long bytes, boolean evenIfFull) {
        if (released || budget == null || bytes == heldBytes) {
            return !released;
        }
        MemoryPool target = poolFor(bytes);
        long addedBytes = target == countedIn ? bytes - heldBytes : bytes;
        long sharedBefore = sharedBytes(heldBytes);
        long sharedAfter = sharedBytes(bytes);
        Claim claim = new Claim(target, requestId, sharedAfter > 0 ? share : null, bytes - addedBytes, addedBytes);
        if (!budget.count(claim, evenIfFull)) {
            return false;
        } else if (target != countedIn) {
            budget.count(new Claim(countedIn, requestId, null, heldBytes, -heldBytes), true);
        }
        if (share != null && sharedBefore + sharedAfter > 0) {
            budget.countShare(share, countedIn, sharedBefore, target, sharedAfter);
        }
        countedIn = target;
        heldBytes = bytes;
        return true;
    }

    /**
     * Reserves more bytes once they fit, in the order of its bucket's calls. A hold that already has a part of the pool
     * goes first, so that admitted work finishes.
     *
     * @param onEnd receives whether they were reserved, possibly within this call; never called after the release
     */
    public void await(long bytes, long maxWaitMillis, Timers timers, Consumer<Boolean> onEnd) {
        boolean mayOvertake = budget == null
                || heldBytes + bytes <= MemoryBudget.TINY_BYTES
                || isAdmittedFor(bytes)
                || !budget.hasWaiters(poolFor(heldBytes + bytes), share);
        if ((mayOvertake && tryAdd(bytes)) || budget == null) {
            onEnd.accept(true);
        } else {
            new Wait(budget, bytes, budget.nowMillis() + maxWaitMillis, timers, onEnd).begin();
        }
    }

    private boolean isAdmittedFor(long addedBytes) {
        return heldBytes > 0 && countedIn == poolFor(heldBytes + addedBytes);
    }

    public boolean isWaiting() {
        return wait != null;
    }

    /** A place in a pool's queue. The budget wakes each bucket's first, which then reserves on its own event loop. */
    final class Wait {
        final MemoryPool queue;
        final @Nullable BucketShare bucket = share;
        private final MemoryBudget owner;
        private final long bytesInPool;
        private final long bytes;
        private final long untilMillis;
        private final Timers timers;
        private final Consumer<Boolean> onEnd;
        private volatile boolean woken;

        Wait(MemoryBudget owner, long bytes, long untilMillis, Timers timers, Consumer<Boolean> onEnd) {
            this.owner = owner;
            this.queue = poolFor(heldBytes + bytes);
            this.bytesInPool = isAdmittedFor(bytes) ? heldBytes : 0;
            this.bytes = bytes;
            this.untilMillis = untilMillis;
            this.timers = timers;
            this.onEnd = onEnd;
        }

        void begin() {
            if (owner.enqueue(this, isAdmittedFor(bytes))) {
                wait = this;
                onTimer();
            } else {
                end(false);
            }
        }

        /** Thread-safe. */
        void wake() {
            if (!woken) {
                woken = true;
                timers.schedule(0, this::retry);
            }
        }

        private void retry() {
            woken = false;
            if (equals(wait) && owner.isFirst(this) && tryAdd(bytes)) {
                end(true);
            }
        }

        /** Each failed attempt also makes the budget look for stalled transfers. */
        private void onTimer() {
            retry();
            long remainingMillis = untilMillis - owner.nowMillis();
            if (equals(wait) && (remainingMillis <= 0 || (bytesInPool > 0 && owner.isInDeadlock(this)))) {
                end(false);
            } else if (equals(wait)) {
                timers.schedule(Math.min(RETRY_MILLIS, remainingMillis), this::onTimer);
            }
        }

        boolean isInDeadlockWith(List<Wait> waits, long usedBytes) {
            return waits.stream().mapToLong(other -> other.bytesInPool).sum() >= usedBytes
                    && waits.stream().anyMatch(other -> !other.equals(this) && other.bytesInPool >= bytesInPool);
        }

        private void end(boolean reserved) {
            wait = null;
            owner.dequeue(this);
            if (!reserved) {
                owner.countRefusal(ShedReason.MEMORY);
            }
            onEnd.accept(reserved);
        }
    }

    /**
     * Makes this hold yield if its transfer has stalled while others need the memory.
     *
     * @param evict must lead to the release
     */
    public void yieldIfStalled(Timers timers, BooleanSupplier isStalled, Runnable evict) {
        if (budget != null && watch == null && !isReleased()) {
            watch = new Watch(budget, timers, isStalled, evict);
            budget.setWatched(watch, true);
        }
    }

    /** Ends {@link #yieldIfStalled}, because the node no longer waits for the other side. */
    public void stopYielding() {
        if (budget != null && watch != null) {
            budget.setWatched(watch, false);
            watch = null;
        }
    }

    /** Checks a transfer on its own event loop, but only when the memory is short. */
    final class Watch {
        private final MemoryBudget owner;
        private final Timers timers;
        private final BooleanSupplier isStalled;
        private final Runnable evict;
        /** Guarded by the budget's lock. */
        private long checkedMillis;

        Watch(MemoryBudget owner, Timers timers, BooleanSupplier isStalled, Runnable evict) {
            this.owner = owner;
            this.timers = timers;
            this.isStalled = isStalled;
            this.evict = evict;
            this.checkedMillis = owner.nowMillis();
        }

        /** A transfer's own bucket can be short of memory although most of the pool is free. */
        void onShortage(Claim refused, long nowMillis) {
            boolean isInTheWay = owner.isTight(countedIn)
                    || (refused.pool() == countedIn && share != null && share.equals(refused.share()));
            if (isInTheWay && nowMillis - checkedMillis >= CHECK_MILLIS) {
                checkedMillis = nowMillis;
                timers.schedule(0, this::check);
            }
        }

        private void check() {
            if (equals(watch) && isStalled.getAsBoolean()) {
                stopYielding();
                owner.countRefusal(ShedReason.SLOW_CLIENT);
                evict.run();
            }
        }
    }

    /**
     * Whether optional work should give these bytes up, because half of their pool is used. Few bytes are kept unless
     * their own bucket holds an eighth of that pool.
     */
    public boolean isUnderPressure() {
        return budget != null
                && budget.isTight(countedIn)
                && (countedIn != MemoryPool.SMALL
                        || (share != null
                                && sharedBytes(heldBytes) > 0
                                && budget.usedBytes(countedIn, share) >= budget.limitBytes(countedIn) / 8));
    }

    /** Frees the bytes, and ends a wait. Later bytes are not counted. May be repeated. */
    public synchronized void release() {
        if (budget != null && wait != null) {
            budget.dequeue(wait);
            wait = null;
        }
        stopYielding();
        resize(0, true);
        released = true;
    }

    @Override
    public void close() {
        release();
    }

    public synchronized boolean isReleased() {
        return released;
    }
}
