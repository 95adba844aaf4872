package io.gramme.node.replication.handoff;

import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;

/** Chooses a hint's recipients under the current ring. Dynamo 2007 §4.6 does not cover changing replica sets. */
final class HintRecipients {
    private HintRecipients() {}

    /**
     * Returns the hint's original owners that still own the partition, plus any new owners. If an original owner no
     * longer owns it, all current owners are added too. Nodes that have acknowledged the record are excluded. The
     * result is empty once the hint is no longer needed.
     */
    static NodeSet of(Ring ring, int partition, HintDeliveryState terms) {
        ReplicaSet current = ring.current(partition);
        ReplicaSet target = ring.target(partition);
        NodeSet staying = terms.owners().where(node -> ring.isOwnerOrTarget(partition, node));
        NodeSet more = NodeSet.EMPTY;
        if (staying.size() < terms.owners().size()) {
            more = NodeSet.of(current.toArray()).with(target.toArray());
        } else if (!target.isEmpty()) {
            more = NodeSet.of(target.toArray()).where(node -> !current.contains(node));
        }
        return staying.with(more.without(terms.acknowledged()));
    }

    /** Whether the owners that acknowledged satisfy the hint's W and form a majority of the replica set. */
    static boolean isCovered(Ring ring, int partition, HintDeliveryState terms) {
        ReplicaSet current = ring.current(partition);
        int holding = terms.acknowledged().where(current::contains).size();
        return holding >= Math.max(terms.needed(), current.size() / 2 + 1);
    }
}
