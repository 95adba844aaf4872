package io.gramme.node.replication.rebalance;

import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Partitions;

/** Estimates the size of a partition. Called on the shard's event loop. */
final class PartitionSizes {
    /** The number of records sampled per partition. */
    private static final int SAMPLE = 32;

    /** The number of places at which a larger partition is sampled. */
    private static final int SAMPLE_POINTS = 8;

    private PartitionSizes() {}

    /**
     * Returns the key count times the average size of the sampled records. The sampled places are evenly spaced among the
     * keys and not among the hashes, because a collection fills only a small part of the hash range.
     */
    static long bytesOf(Storage storage, PartitionTree tree, Partitions partitions, int partition) {
        int places = tree.count() <= SAMPLE ? 1 : SAMPLE_POINTS;
        int leafShift = Long.SIZE - partitions.bits() - partitions.leafBits();
        long keys = 0;
        long bytes = 0;
        for (int place = 0; place < places; place++) {
            long rank = places == 1 ? 0 : (2L * place + 1) * tree.count() / (2L * places);
            long hash = partitions.firstHash(partition) + ((long) leafAt(tree, rank) << leafShift);
            try (Storage.Cursor cursor = storage.scanFrom(Space.LIVE, partition, hash)) {
                for (int taken = 0; taken < SAMPLE / places && cursor.next(); taken++) {
                    keys++;
                    bytes += cursor.payloadBytes();
                }
            }
        }
        return keys == 0 ? 0 : bytes * tree.count() / keys;
    }

    /** The leaf that holds the key with the given rank in hash order. */
    private static int leafAt(PartitionTree tree, long rank) {
        long left = rank;
        int[] branches = tree.branches().counts();
        int branch = 0;
        while (branch < branches.length - 1 && left >= branches[branch]) {
            left -= branches[branch++];
        }
        int[] leaves = tree.leaves(branch).counts();
        int child = 0;
        while (child < leaves.length - 1 && left >= leaves[child]) {
            left -= leaves[child++];
        }
        return branch * tree.fanOut() + child;
    }
}
