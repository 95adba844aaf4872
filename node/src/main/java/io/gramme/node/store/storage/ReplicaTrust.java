package io.gramme.node.store.storage;

/** Applies the {@link ReplicaState} table to one shard's partitions. Called on the shard's event loop. */
@FunctionalInterface
public interface ReplicaTrust {
    /** Whether this node's copy may be used now. The result holds only within the current event loop task. */
    boolean allows(int partition, ReplicaUse use);
}
