package io.gramme.node.replication.rebalance;

import java.util.HashMap;
import java.util.Map;

/**
 * Counts, on a current owner, the writes to moving partitions that missed the target replica set. A new owner records
 * the count when it starts to compare Merkle trees. The partition may switch only if every owner's count is still the
 * recorded one; an owner confirms this with a seal and then rejects such writes.
 *
 * <p>Only the seal needs to be durable. After a restart the counts begin at zero under a new boot counter, which
 * invalidates all recorded counts. Confined to the shard's event loop.
 */
final class MissedWrites {
    private final Map<Integer, Long> counts = new HashMap<>();

    /** Counts a missed write. Call before the write is stored. */
    void increment(int partition) {
        counts.merge(partition, 1L, Long::sum);
    }

    long count(int partition) {
        return counts.getOrDefault(partition, 0L);
    }
}
