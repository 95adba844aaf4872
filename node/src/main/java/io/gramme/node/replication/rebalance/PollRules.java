package io.gramme.node.replication.rebalance;

import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.change.RingChanges;
import java.util.Set;
import java.util.TreeSet;

/** Decides which members poll, and whom. A member that takes no part in a move is not polled periodically. Pure. */
final class PollRules {
    /** How long each backup proposer acts, and the delay before the first one starts. */
    static final long ROTATION_MILLIS = 9_000;

    private PollRules() {}

    /**
     * Whether a member should try to propose the next ring version. The first live member always does. While nothing is
     * decided, the others rotate as backup proposers, so that a move ends as long as any member can propose.
     *
     * @param rank the number of live members with a lower index
     * @param liveCount the number of live members
     * @param ringAgeMillis how long the member has used its newest ring
     */
    static boolean shouldPropose(int rank, int liveCount, long ringAgeMillis) {
        long rotation = ringAgeMillis / ROTATION_MILLIS;
        return rank == 0 || (rotation > 0 && liveCount > 1 && (rotation - 1) % (liveCount - 1) + 1 == rank);
    }

    /**
     * The members whose reports decide the next ring version: those of moving partitions, and those about to retire.
     */
    static Set<Integer> membersToPoll(Ring ring) {
        Set<Integer> members = new TreeSet<>(RingChanges.retirable(ring));
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            if (!ring.target(p).isEmpty()) {
                add(members, ring.current(p));
                add(members, ring.target(p));
            }
        }
        return members;
    }

    /** The owners that a node copies from or compares with. Their reports determine when to compare again. */
    static Set<Integer> sources(Ring ring, int node) {
        Set<Integer> members = new TreeSet<>();
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            if (hasTransfer(ring, p, node)) {
                add(members, ring.current(p));
            }
        }
        return members;
    }

    /**
     * The packed epoch that every live member must use before all of a node's transfers may start; 0 if it has none.
     */
    static long requiredEpoch(Ring ring, int node) {
        long required = 0;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            if (hasTransfer(ring, p, node)) {
                required = Math.max(required, ring.changedAt(p));
            }
        }
        return required;
    }

    private static boolean hasTransfer(Ring ring, int partition, int node) {
        return ring.target(partition).contains(node)
                && (!ring.current(partition).contains(node) || SwitchRules.survivorsMustVerify(ring, partition));
    }

    private static void add(Set<Integer> members, ReplicaSet replicaSet) {
        for (int node : replicaSet.toArray()) {
            members.add(node);
        }
    }
}
