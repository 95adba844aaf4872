package io.gramme.node.cluster.transport;

import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;

/**
 * The version of a partition's replica sets that a request uses. Any node with a ring from {@code since} onwards knows
 * these replica sets, even if it does not have the sender's ring yet.
 *
 * @param ringEpoch the epoch of the ring from which the sender took the replica sets
 * @param since the epoch, in the same term, since which they have not changed; at most {@code ringEpoch}
 */
public record ReplicaSetVersion(Epoch ringEpoch, Epoch since) {
    public ReplicaSetVersion {
        if (since.term() != ringEpoch.term() || since.isAfter(ringEpoch)) {
            throw new IllegalArgumentException("replica sets of ring " + ringEpoch + " cannot date from " + since);
        }
    }

    /**
     * Returns the version of a partition's replica sets. Those decided in another term count as new, because some nodes
     * may still use a ring that a recovery abandoned.
     */
    public static ReplicaSetVersion of(Ring ring, int partition) {
        Epoch changedAt = Epoch.unpack(ring.changedAt(partition));
        return new ReplicaSetVersion(
                ring.epoch(), changedAt.term() == ring.epoch().term() ? changedAt : ring.epoch());
    }

    /** Returns a version that requires exactly this ring. */
    public static ReplicaSetVersion exactly(Epoch epoch) {
        return new ReplicaSetVersion(epoch, epoch);
    }

    /** Returns the version for a request that depends on more of the ring than the replica sets. */
    public ReplicaSetVersion exact() {
        return exactly(ringEpoch);
    }

    /** Whether a node at that epoch needs a newer ring to know these replica sets. */
    public boolean isAheadOf(Epoch known) {
        return since.isAfter(known) || (ringEpoch.term() != known.term() && ringEpoch.isAfter(known));
    }
}
