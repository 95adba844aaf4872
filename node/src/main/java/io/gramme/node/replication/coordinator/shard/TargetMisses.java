package io.gramme.node.replication.coordinator.shard;

import java.util.function.Consumer;

/**
 * Records that a write to a moving partition missed its target replica set. The partition then switches only after
 * another Merkle tree comparison. Implemented by {@code rebalance}.
 */
@FunctionalInterface
public interface TargetMisses {
    /** Whether this node may merge records into a partition assigned to it, with no older data in the way. */
    default boolean mayMerge(int partition) {
        return true;
    }

    /**
     * Records a missed write before the write is stored.
     *
     * @param onRecorded called on this event loop with {@code true} once the mark is durable, or with {@code false} if
     *     this node has sealed the partition and rejects such writes
     */
    void recordMiss(int partition, Consumer<Boolean> onRecorded);

    /** Records nothing; for use when no partition moves. */
    TargetMisses NONE = (partition, onRecorded) -> onRecorded.accept(true);
}
