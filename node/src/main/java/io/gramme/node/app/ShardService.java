package io.gramme.node.app;

import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import java.util.function.Consumer;

/**
 * The lifecycle of one service of a {@link NodeShard}. A service responds to peers from its construction on. All calls
 * run on the shard's event loop.
 *
 * @param open called once the node has joined the ring and opened its store, and again for each new actor identity;
 *     never after {@code stop}
 * @param viewListener called for every new cluster view, even before {@code open} and after {@code stop}
 * @param stop ends background work before the store closes; may be called repeatedly, and without {@code open}
 */
record ShardService(Consumer<OpenStore> open, ClusterViews.Listener viewListener, Runnable stop) {
    /**
     * The shard's store under the current actor identity.
     *
     * @param reclaimSpace makes the store reclaim the space of removed records
     * @param reclaimAllSpace does so even where most of a segment must be rewritten
     */
    record OpenStore(RecordStore records, MerkleTrees trees, Runnable reclaimSpace, Runnable reclaimAllSpace) {}
}
