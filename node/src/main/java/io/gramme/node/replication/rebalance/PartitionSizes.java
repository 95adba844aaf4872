package io.gramme.node.replication.rebalance;

import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.tree.PartitionTree;

/** Estimates the size of a partition. Called on the shard's event loop. */
final class PartitionSizes {
    /** The number of records sampled per partition. */
    private static final int SAMPLE = 32;

    private PartitionSizes() {}

    /** Returns the key count times the average size of the sampled records. */
    static long bytesOf(TransferStore store, int partition) {
        PartitionTree tree = store.trees().tree(partition);
        long keys = 0;
        long bytes = 0;
        try (Storage.Cursor cursor = store.records().storage().scan(Space.LIVE, partition, null)) {
            while (keys < SAMPLE && cursor.next()) {
                keys++;
                bytes += cursor.payloadBytes();
            }
        }
        return tree == null || keys == 0 ? bytes : bytes * tree.count() / keys;
    }
}
