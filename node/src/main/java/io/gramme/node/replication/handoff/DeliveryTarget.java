package io.gramme.node.replication.handoff;

import io.gramme.ring.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The progress of hint delivery to one node. Confined to the shard's event loop. */
final class DeliveryTarget {
    private static final long MIN_SWEEP_MILLIS = 60_000;

    final int node;

    /** Whether hints are currently being delivered to this node. */
    boolean active;
    /** Whether the next activation starts a new pass, rather than resuming one that a failure interrupted. */
    boolean passComplete = true;
    /** The last key visited in the current partition. */
    @Nullable
    Key lastKey;

    /** The keys up to {@link #lastKey} that the pass has yet to visit. */
    final Deque<Key> keys = new ArrayDeque<>();

    /** The partitions of the current pass, in order, and the position among them. */
    private int[] partitionOrder = {};

    private int partitionIndex;

    /** Whether a hint was dropped since the last sweep for space began. */
    boolean freedSpace;

    private final Sweep ageSweep = new Sweep();
    private final Sweep spaceSweep = new Sweep();
    private boolean wasHealthy;
    private long healthySinceNanos;
    private boolean backingOff;
    private long backoffUntilNanos;

    /** A recurring search for droppable hints, which runs even if the node is unreachable. */
    private static final class Sweep {
        private boolean active;
        private boolean ranOnce;
        private long startNanos;

        void plan(boolean needed, long intervalMillis, long nowNanos) {
            active = needed && (!ranOnce || (nowNanos - startNanos) / 1_000_000 >= intervalMillis);
            if (active) {
                ranOnce = true;
                startNanos = nowNanos;
            }
        }
    }

    private long passDelayNanos;

    DeliveryTarget(int node) {
        this.node = node;
    }

    /** Records the node's current health according to membership. */
    void recordHealth(boolean healthy, long nowNanos) {
        if (healthy && !wasHealthy) {
            healthySinceNanos = nowNanos;
        }
        wasHealthy = healthy;
    }

    boolean isHealthyFor(long durationNanos, long nowNanos) {
        return wasHealthy && nowNanos - healthySinceNanos >= durationNanos;
    }

    /** Stops delivery to the node until at least the given time. */
    void backOff(long untilNanos) {
        active = false;
        backoffUntilNanos = backingOff && backoffUntilNanos - untilNanos > 0 ? backoffUntilNanos : untilNanos;
        backingOff = true;
    }

    boolean isBackingOff(long nowNanos) {
        backingOff = backingOff && backoffUntilNanos - nowNanos > 0;
        return backingOff;
    }

    /** Starts a pass over the given partitions, in order. */
    void beginPass(int[] partitions) {
        partitionOrder = partitions;
        partitionIndex = 0;
        lastKey = null;
        keys.clear();
    }

    /**
     * Decides whether the new pass is a sweep. A sweep for age reads all of the node's hints, so it runs at most ten
     * times per maximum age. A sweep for space is repeated without delay for as long as it frees some.
     */
    void planSweep(boolean pastMaxAge, boolean nearlyFull, HandoffSettings settings, long nowNanos) {
        ageSweep.plan(pastMaxAge, Math.max(MIN_SWEEP_MILLIS, settings.maxAgeMillis() / 10), nowNanos);
        spaceSweep.plan(nearlyFull, freedSpace ? 0 : MIN_SWEEP_MILLIS, nowNanos);
        freedSpace &= !spaceSweep.active;
    }

    /** Whether the pass still looks for droppable hints. */
    boolean isSweeping(boolean nearlyFull) {
        return ageSweep.active || (spaceSweep.active && nearlyFull);
    }

    /** Returns the current partition, or -1 at the end of the pass. */
    int partition() {
        return partitionIndex < partitionOrder.length ? partitionOrder[partitionIndex] : -1;
    }

    void nextPartition() {
        partitionIndex++;
        lastKey = null;
        keys.clear();
    }

    /** Lengthens the pause after a pass, without holding up the other hints of that pass. */
    void delayNextPass(long nanos) {
        passDelayNanos = nanos;
    }

    long takePassDelayNanos() {
        long nanos = passDelayNanos;
        passDelayNanos = 0;
        return nanos;
    }
}
