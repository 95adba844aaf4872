package io.gramme.node.store.storage;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.ring.Key;

/** Applies the {@link ReplicaState} table to one shard's partitions. Called on the shard's event loop. */
@FunctionalInterface
public interface ReplicaTrust {
    /** Whether this node's copy may be used now. The result holds only within the current event loop task. */
    boolean allows(int partition, ReplicaUse use);

    /**
     * Whether a key's record may be served. A key whose merge is too large keeps a restored copy untrusted until a
     * client resolves it, and that needs a read.
     */
    default boolean allowsRead(int partition, Key key, KeyGuard guard) {
        return allows(partition, ReplicaUse.SERVE_RECORD)
                || (allows(partition, ReplicaUse.SEND_RECORDS) && guard.hasFailed(Work.SIZE, key));
    }
}
