package io.gramme.node.cluster.transport;

import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;

/**
 * The version of a partition's replica sets that a request uses. Any node with a ring from {@code since} onwards knows
 * these replica sets, even if it does not have the sender's ring yet.
 *
 * @param ring the epoch of the ring from which the sender took the replica sets
 * @param since the epoch, in the same term, since which they have not changed; at most {@code ring}
 */
public record ReplicaSetVersion(Epoch ring, Epoch since) {
    public ReplicaSetVersion {
        if (since.term() != ring.term() || since.isAfter(ring)) {
            throw new IllegalArgumentException("replica sets of ring " + ring + " cannot date from " + since);
        }
    }

    /**
     * Returns the version of a partition's replica sets. Those decided in another term count as new, because some nodes
     * may still use a ring that a recovery abandoned.
     */
    public static ReplicaSetVersion of(Ring ring, int partition) {
        Epoch changed = Epoch.unpack(ring.changedAt(partition));
        return new ReplicaSetVersion(
                ring.epoch(), changed.term() == ring.epoch().term() ? changed : ring.epoch());
    }

    /** Returns a version that requires exactly this ring. */
    public static ReplicaSetVersion exactly(Epoch ring) {
        return new ReplicaSetVersion(ring, ring);
    }

    /** Returns the version for a request that depends on more of the ring than the replica sets. */
    public ReplicaSetVersion exact() {
        return exactly(ring);
    }

    /** Whether a node at that epoch needs a newer ring to know these replica sets. */
    public boolean isAheadOf(Epoch known) {
        return since.isAfter(known) || (ring.term() != known.term() && ring.isAfter(known));
    }
}
