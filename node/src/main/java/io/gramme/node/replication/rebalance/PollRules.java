package io.gramme.node.replication.rebalance;

import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.change.RingChanges;
import java.util.Set;
import java.util.TreeSet;

/** Decides which members poll, and whom. A member that takes no part in a move is not polled periodically. Pure. */
final class PollRules {
    /** The length of a deputy's turn, and the delay before the first one. */
    static final long TURN_MILLIS = 9_000;

    private PollRules() {}

    /**
     * Whether a member should try to propose the next ring version. The first live member always does. While nothing is
     * decided, the others take turns as its deputy, so that a move ends as long as any member can propose.
     *
     * @param rank the number of live members with a lower index
     * @param live the number of live members
     * @param ringAgeMillis how long the member has used its newest ring
     */
    static boolean proposes(int rank, int live, long ringAgeMillis) {
        long turn = ringAgeMillis / TURN_MILLIS;
        return rank == 0 || (turn > 0 && live > 1 && (turn - 1) % (live - 1) + 1 == rank);
    }

    /** The members whose reports decide the next ring version: those of moving partitions, and those about to retire. */
    static Set<Integer> deciding(Ring ring) {
        Set<Integer> members = new TreeSet<>(RingChanges.retirable(ring));
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            if (!ring.target(p).isEmpty()) {
                add(members, ring.current(p));
                add(members, ring.target(p));
            }
        }
        return members;
    }

    /** The owners that a node copies from or compares with. Their reports tell it when to compare again. */
    static Set<Integer> sources(Ring ring, int node) {
        Set<Integer> members = new TreeSet<>();
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            if (transfers(ring, p, node)) {
                add(members, ring.current(p));
            }
        }
        return members;
    }

    /** The packed epoch that every live member must use before all of a node's transfers may start; 0 if it has none. */
    static long requiredEpoch(Ring ring, int node) {
        long required = 0;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            if (transfers(ring, p, node)) {
                required = Math.max(required, ring.changedAt(p));
            }
        }
        return required;
    }

    private static boolean transfers(Ring ring, int partition, int node) {
        return ring.target(partition).contains(node)
                && (!ring.current(partition).contains(node) || SwitchRules.survivorsMustVerify(ring, partition));
    }

    private static void add(Set<Integer> members, ReplicaSet row) {
        for (int node : row.toArray()) {
            members.add(node);
        }
    }
}
