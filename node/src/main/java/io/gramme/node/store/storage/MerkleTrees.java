package io.gramme.node.store.storage;

import io.gramme.node.store.tree.PartitionTree;
import org.jspecify.annotations.Nullable;

/** The Merkle trees of a shard's partitions, covering the LIVE space. Confined to the shard's event loop. */
public interface MerkleTrees {
    /**
     * A partition's Merkle tree as of the last commit, or {@code null} if the partition has never held a key. Every
     * commit updates it, so an exchange must copy any values that it needs to keep.
     */
    @Nullable
    PartitionTree tree(int partition);

    /**
     * Recomputes one leaf from the committed keys and corrects it if it differs. Each call does a bounded amount of work,
     * and is safe to abandon within {@link Prefetcher#read}.
     */
    CheckResult checkLeaf(int partition, int leaf);

    /**
     * The first leaf at or after {@code leaf} that has a committed key according to the index or the tree, or
     * {@code end} if there is none. A leaf whose index is unreadable counts as occupied, and so may one
     * with removals. This lets callers skip most leaves of a sparse partition.
     *
     * @param end exclusive
     */
    int nextOccupied(int partition, int leaf, int end);

    /** Recomputes the root and branches from the leaves. Returns {@code false} if they had to be corrected. */
    boolean checkInnerNodes(int partition);

    /** The result of checking a leaf. */
    enum CheckResult {
        MATCHED,
        /** The leaf is large; the next call continues the check. */
        UNFINISHED,
        /** The leaf differed from the store and was corrected. */
        CORRECTED,
        /** The leaf's part of the index is unreadable. Nothing was changed. */
        UNREADABLE
    }
}
