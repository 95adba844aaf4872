package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Partitions;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Estimates the sizes of partitions, one per task. Confined to the shard's event loop. */
final class PartitionSizes {
    /** The number of records sampled per partition. */
    private static final int SAMPLE_SIZE = 32;

    /** The number of points at which a larger partition is sampled. */
    private static final int SAMPLE_POINTS = 8;

    private final TransferStore store;
    private final Partitions hashSpace;
    private final SerialExecutor loop;
    private final Consumer<Map<Integer, Long>> onSizes;
    private final Map<Integer, Long> sizes = new TreeMap<>();

    PartitionSizes(
            TransferStore store, Partitions hashSpace, SerialExecutor loop, Consumer<Map<Integer, Long>> onSizes) {
        this.store = store;
        this.hashSpace = hashSpace;
        this.loop = loop;
        this.onSizes = onSizes;
    }

    void estimate(Deque<Integer> remaining) {
        Storage storage = store.records().storage();
        Integer partition = remaining.poll();
        if (partition == null || storage.isClosed()) {
            onSizes.accept(sizes);
            return;
        }
        PartitionTree tree = store.trees().tree(partition);
        storage.prefetcher()
                .read(() -> tree == null ? 0 : estimateBytes(storage, tree, hashSpace, partition), bytes -> {
                    sizes.put(partition, bytes);
                    loop.executeAfterIo(() -> estimate(remaining));
                });
    }

    /**
     * Returns the key count times the average size of the sampled records. The sample points are evenly spaced among
     * the keys and not among the hashes, because a collection fills only a small part of the hash range.
     */
    static long estimateBytes(Storage storage, PartitionTree tree, Partitions partitions, int partition) {
        int points = tree.keyCount() <= SAMPLE_SIZE ? 1 : SAMPLE_POINTS;
        int leafShift = Long.SIZE - partitions.bits() - partitions.leafBits();
        long keys = 0;
        long bytes = 0;
        for (int point = 0; point < points; point++) {
            long rank = points == 1 ? 0 : (2L * point + 1) * tree.keyCount() / (2L * points);
            long hash = partitions.firstHash(partition) + ((long) leafAt(tree, rank) << leafShift);
            try (Storage.Cursor cursor = storage.scanFrom(KeySpace.LIVE, partition, hash)) {
                for (int sampled = 0; sampled < SAMPLE_SIZE / points && cursor.next(); sampled++) {
                    keys++;
                    bytes += cursor.payloadBytes();
                }
            }
        }
        return keys == 0 ? 0 : bytes * tree.keyCount() / keys;
    }

    /** The leaf that holds the key with the given rank in hash order. */
    private static int leafAt(PartitionTree tree, long rank) {
        long remaining = rank;
        int[] branches = tree.branches().counts();
        int branch = 0;
        while (branch < branches.length - 1 && remaining >= branches[branch]) {
            remaining -= branches[branch++];
        }
        int[] leaves = tree.leaves(branch).counts();
        int child = 0;
        while (child < leaves.length - 1 && remaining >= leaves[child]) {
            remaining -= leaves[child++];
        }
        return branch * tree.fanOut() + child;
    }
}
