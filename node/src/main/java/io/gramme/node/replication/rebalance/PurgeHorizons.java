package io.gramme.node.replication.rebalance;

/**
 * This node's purge horizons. They move with their partitions, because they are the only trace of purges that the
 * ledger has dropped. Called on the shard's event loop.
 */
public interface PurgeHorizons {
    /** Returns a partition's horizon, or 0 if it has none. */
    long of(int partition);

    /** Raises a partition's horizon to another owner's. {@code onDurable} runs on this event loop after the fsync. */
    void adopt(int partition, long horizon, Runnable onDurable);
}
