package io.gramme.node.replication.coordinator.quorum;

import io.gramme.ring.ReplicaSet;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * A partition's owners and fallbacks, as the coordinator saw them at the start of a request (Dynamo 2007 §4.3).
 *
 * @param current the owners, which serve reads and writes
 * @param target the future owners, which also receive writes; empty if the partition is not moving
 * @param self this node's index, negative if it has not joined the ring
 * @param fallbacks the fallbacks in preference order; never a current owner
 * @param usable whether a node is reachable or has had no recent failure; re-evaluated at each decision
 */
public record PreferenceList(ReplicaSet current, ReplicaSet target, int self, int[] fallbacks, IntPredicate usable) {
    public boolean selfIsOwner() {
        return current.contains(self);
    }

    /** Returns the distinct owners of both replica sets, current owners first. */
    public int[] owners() {
        int[] owners = new int[current.size() + target.size()];
        int size = 0;
        for (int slot = 0; slot < current.size(); slot++) {
            owners[size++] = current.owner(slot);
        }
        for (int slot = 0; slot < target.size(); slot++) {
            if (!current.contains(target.owner(slot))) {
                owners[size++] = target.owner(slot);
            }
        }
        return Arrays.copyOf(owners, size);
    }

    /** Whether the node may be tried. The local node always may. */
    public boolean isUsable(int node) {
        return node == self || usable.test(node);
    }
}
