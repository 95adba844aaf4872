package io.gramme.node.replication.handoff;

import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.function.IntPredicate;

/** Chooses a hint's recipients under the current ring. Dynamo 2007 §4.6 does not cover changing replica sets. */
final class HintRecipients {
    private HintRecipients() {}

    /**
     * Returns the hint's original owners that still own the partition, plus any new owners. If an original owner no
     * longer owns it, all current owners are added too. Nodes that have acknowledged the record are excluded. The
     * result is empty once the hint is no longer needed.
     */
    static NodeSet of(Ring ring, int partition, HintDeliveryState state) {
        ReplicaSet current = ring.current(partition);
        ReplicaSet target = ring.target(partition);
        NodeSet remainingOwners = state.owners().filter(node -> ring.isOwnerOrTarget(partition, node));
        NodeSet added = NodeSet.EMPTY;
        if (remainingOwners.size() < state.owners().size()) {
            added = NodeSet.of(current.toArray()).with(target.toArray());
        } else if (!target.isEmpty()) {
            added = NodeSet.of(target.toArray()).filter(node -> !current.contains(node));
        }
        return remainingOwners.with(added.without(state.acknowledged()));
    }

    /** Whether the owners that acknowledged satisfy the hint's W and form a majority of the replica set. */
    static boolean isAckedByQuorum(Ring ring, int partition, HintDeliveryState state) {
        return isQuorum(ring.current(partition), state.acknowledged(), state.writeQuorum());
    }

    /**
     * Returns the reachable owners whose acknowledgements would make a hint {@linkplain #isAckedByQuorum covered}, or
     * none if there are too few.
     */
    static NodeSet ownersToReachQuorum(Ring ring, int partition, HintDeliveryState state, IntPredicate reachable) {
        ReplicaSet current = ring.current(partition);
        NodeSet added = NodeSet.of(current.toArray()).filter(reachable).without(state.acknowledged());
        return isQuorum(current, state.acknowledged().with(added), state.writeQuorum()) ? added : NodeSet.EMPTY;
    }

    private static boolean isQuorum(ReplicaSet current, NodeSet holders, int needed) {
        return holders.filter(current::contains).size()
                >= Math.max(Math.min(needed, current.size()), current.size() / 2 + 1);
    }
}
