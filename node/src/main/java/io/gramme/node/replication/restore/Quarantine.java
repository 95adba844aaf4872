package io.gramme.node.replication.restore;

import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import java.util.List;

/**
 * Stores records that other owners may have purged. They are kept for operators, and the node never reads them. Called
 * on the shard's event loop.
 */
@FunctionalInterface
public interface Quarantine {
    /**
     * Quarantines records of a partition.
     *
     * @param onDurable called on this event loop once they are fsynced; never after a failure, which stops the node
     */
    void store(int partition, List<KeyedRecord> records, Runnable onDurable);
}
