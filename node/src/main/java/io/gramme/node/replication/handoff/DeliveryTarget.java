package io.gramme.node.replication.handoff;

import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** The progress of hint delivery to one node. Confined to the shard's event loop. */
final class DeliveryTarget {
    private static final long LEAST_SWEEP_MILLIS = 60_000;

    final int node;

    /** Whether hints are currently being delivered to this node. */
    boolean active;
    /** Whether the next turn starts a new pass, rather than resuming one that a failure interrupted. */
    boolean passOver = true;
    /** The last key visited in the current partition. */
    @Nullable
    Key after;

    /** The partitions of the current pass, in order, and the position among them. */
    private int[] order = {};

    private int at;

    /** Whether a hint was dropped since the last sweep for space began. */
    boolean freedSpace;

    private final Sweep forAge = new Sweep();
    private final Sweep forSpace = new Sweep();
    private boolean wellSeen;
    private long wellSinceNanos;
    private boolean resting;
    private long restUntilNanos;

    /** A recurring search for droppable hints, which runs even if the node is unreachable. */
    private static final class Sweep {
        private boolean active;
        private boolean ranOnce;
        private long beganNanos;

        void plan(boolean wanted, long intervalMillis, long nowNanos) {
            active = wanted && (!ranOnce || (nowNanos - beganNanos) / 1_000_000 >= intervalMillis);
            if (active) {
                ranOnce = true;
                beganNanos = nowNanos;
            }
        }
    }

    DeliveryTarget(int node) {
        this.node = node;
    }

    /** Records the node's current health according to membership. */
    void seen(boolean well, long nowNanos) {
        if (well && !wellSeen) {
            wellSinceNanos = nowNanos;
        }
        wellSeen = well;
    }

    boolean isWellFor(long nanos, long nowNanos) {
        return wellSeen && nowNanos - wellSinceNanos >= nanos;
    }

    /** Ends the node's turn and delays the next one until at least the given time. */
    void rest(long untilNanos) {
        active = false;
        restUntilNanos = resting && restUntilNanos - untilNanos > 0 ? restUntilNanos : untilNanos;
        resting = true;
    }

    boolean isResting(long nowNanos) {
        resting = resting && restUntilNanos - nowNanos > 0;
        return resting;
    }

    /** Starts a pass over the given partitions, in order. */
    void begin(int[] partitions) {
        order = partitions;
        at = 0;
        after = null;
    }

    /**
     * Decides whether the new pass is a sweep. A sweep for age reads all of the node's hints, so it runs at most ten
     * times per maximum age. A sweep for space is repeated without delay for as long as it frees some.
     */
    void planSweep(boolean pastAge, boolean crowded, HandoffSettings settings, long nowNanos) {
        forAge.plan(pastAge, Math.max(LEAST_SWEEP_MILLIS, settings.maxAgeMillis() / 10), nowNanos);
        forSpace.plan(crowded, freedSpace ? 0 : LEAST_SWEEP_MILLIS, nowNanos);
        freedSpace &= !forSpace.active;
    }

    /** Whether the pass still looks for droppable hints. */
    boolean sweeps(boolean crowded) {
        return forAge.active || (forSpace.active && crowded);
    }

    /** Returns the current partition, or -1 at the end of the pass. */
    int partition() {
        return at < order.length ? order[at] : -1;
    }

    void nextPartition() {
        at++;
        after = null;
    }
}
