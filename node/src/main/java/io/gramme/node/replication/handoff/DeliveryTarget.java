package io.gramme.node.replication.handoff;

import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** The progress of hint delivery to one node. Confined to the shard's event loop. */
final class DeliveryTarget {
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

    /** Whether the pass looks for droppable hints even if the node is unreachable. */
    boolean sweeps;

    private boolean sweptOnce;
    private long sweptNanos;
    private boolean wellSeen;
    private long wellSinceNanos;
    private boolean resting;
    private long restUntilNanos;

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
    void begin(int[] partitions, boolean hasDroppable, long sweepNanos, long nowNanos) {
        order = partitions;
        at = 0;
        after = null;
        sweeps = hasDroppable && (!sweptOnce || nowNanos - sweptNanos >= sweepNanos);
        if (sweeps) {
            sweptOnce = true;
            sweptNanos = nowNanos;
        }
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
