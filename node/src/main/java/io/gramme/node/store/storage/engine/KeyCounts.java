package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.Partitions;

/**
 * The number of committed keys per partition in the key spaces that have no Merkle tree, so that a test for emptiness
 * needs no scan. A count that is unknown never returns to zero. Confined like its {@link GroupStore}.
 */
final class KeyCounts {
    private static final long UNKNOWN = Long.MAX_VALUE / 2;

    /** By space code and the partition's position in the group. */
    private final long[][] counts;

    /** Scans the index. A purge ledger can be as large as the store, so only its first key is read. */
    KeyCounts(IndexGroup index, int group, Partitions partitions) {
        counts = new long[KeySpace.values().length][partitions.count() / IndexGroups.COUNT + 1];
        for (int partition = group; partition < partitions.count(); partition += IndexGroups.COUNT) {
            for (KeySpace space : KeySpace.values()) {
                counts[space.code()][partition / IndexGroups.COUNT] =
                        space == KeySpace.LIVE || index.runs().isEmpty() ? 0 : count(index, space, partition);
            }
        }
    }

    private static long count(IndexGroup index, KeySpace space, int partition) {
        try (IndexCursor cursor =
                index.scan(IndexKey.partitionBound(space, partition), IndexKey.partitionBound(space, partition + 1))) {
            long count = 0;
            IndexCursor.Step step = cursor.next();
            for (; step == IndexCursor.Step.ENTRY && space != KeySpace.LEDGER; step = cursor.next()) {
                count++;
            }
            return step == IndexCursor.Step.END ? count : UNKNOWN;
        }
    }

    void onReplaced(byte[] indexKey, IndexLookup old, IndexEntry entry) {
        long[] ofSpace = counts[IndexKey.spaceCode(indexKey)];
        int slot = IndexKey.partition(indexKey) / IndexGroups.COUNT;
        if (old instanceof IndexLookup.Damaged) {
            ofSpace[slot] = UNKNOWN;
        } else {
            ofSpace[slot] += (entry.removed() ? 0 : 1) - (old instanceof IndexLookup.Hit ? 1 : 0);
        }
    }

    /** Not for {@link KeySpace#LIVE}. */
    boolean isZero(KeySpace space, int partition) {
        return counts[space.code()][partition / IndexGroups.COUNT] == 0;
    }
}
