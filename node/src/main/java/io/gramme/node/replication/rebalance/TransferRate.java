package io.gramme.node.replication.rebalance;

import io.gramme.node.base.background.BudgetState;

/**
 * Predicts the rate at which a new owner receives data, for the estimate in a plan. With a high limit, small records or
 * small partitions, the event loops are slower than the budget. The constants fit the {@code replace} benchmark.
 */
final class TransferRate {
    private static final double SHARD_BYTES_PER_SECOND = 32 << 20;
    private static final double RECORD_SECONDS = 60e-6;
    /** A shard starts at most four transfers in each tick of 100 ms. */
    private static final double PARTITION_SECONDS = 0.025;

    private TransferRate() {}

    /** The data of the node that plans. */
    record Stored(int shards, int partitions, long keys, long bytes) {}

    /** Assumes that the other nodes are like this one: in their shards, data, limit and load. */
    static long predictBytesPerSecond(BudgetState budget, Stored stored) {
        double shardSeconds = stored.bytes / SHARD_BYTES_PER_SECOND
                + stored.keys * RECORD_SECONDS
                + stored.partitions * PARTITION_SECONDS;
        double shardRate = stored.bytes == 0 ? SHARD_BYTES_PER_SECOND : stored.bytes / shardSeconds;
        double idleRate = Math.min((double) budget.fullBytesPerSecond(), stored.shards * shardRate);
        return (long) (idleRate * budget.bytesPerSecond() / budget.fullBytesPerSecond());
    }
}
