package io.gramme.node.store.tree;

import java.nio.ByteBuffer;

/**
 * The Merkle tree of one partition replica. It has two levels below the root: {@code fanOut} branches with
 * {@code fanOut} leaves each. Every node holds the number of its keys and the sum mod 2^64 of their
 * {@link TreeKey#hash}.
 *
 * <p>Adding and removing a key are exact inverses, so each index change updates the leaf, its branch and the root with
 * one or two hashes and three additions. A change that is applied twice shows as a wrong count, whereas with XOR it
 * would cancel out. The nodes take 12 bytes each in a slot of a {@link TreeArena}: root, branches, leaves.
 *
 * <p>Confined to the shard's event loop.
 */
public final class PartitionTree {
    private final ByteBuffer nodes;
    private final int fanOut;
    private final TreeKey key;

    /** @param nodes a buffer of {@link #bytes} bytes that only this tree uses */
    PartitionTree(ByteBuffer nodes, int fanOut, TreeKey key) {
        this.nodes = nodes;
        this.fanOut = fanOut;
        this.key = key;
    }

    /** Creates a tree outside any arena, for a rebuild or a comparison. */
    public static PartitionTree standalone(int fanOut, TreeKey key) {
        return new PartitionTree(ByteBuffer.allocateDirect(bytes(fanOut)), fanOut, key);
    }

    /** The size of a tree in bytes: 49,932 for 64 branches and 12,684 for 32. */
    public static int bytes(int fanOut) {
        return (1 + fanOut + fanOut * fanOut) * MerkleSums.NODE_BYTES;
    }

    /** Adds a key. */
    public void add(int leaf, long keyHash, long versionHash) {
        applyDelta(leaf, key.hash(keyHash, versionHash), 1);
    }

    /** Removes a key that was added with this version hash. */
    public void remove(int leaf, long keyHash, long versionHash) {
        applyDelta(leaf, -key.hash(keyHash, versionHash), -1);
    }

    /** Changes the version hash of an existing key. */
    public void replace(int leaf, long keyHash, long oldVersionHash, long newVersionHash) {
        if (oldVersionHash != newVersionHash) {
            applyDelta(leaf, key.hash(keyHash, newVersionHash) - key.hash(keyHash, oldVersionHash), 0);
        }
    }

    /** The number of keys. A tree that has drifted to a negative count reports 0 until it is corrected. */
    public int keyCount() {
        return Math.max(0, nodes.getInt(Long.BYTES));
    }

    public boolean isEmpty() {
        return nodes.getInt(Long.BYTES) == 0 && nodes.getLong(0) == 0;
    }

    /** The number of branches, and of leaves per branch. */
    public int fanOut() {
        return fanOut;
    }

    /** The root: one node. */
    public MerkleSums root() {
        return read(0, 1);
    }

    /** All branches, in order. */
    public MerkleSums branches() {
        return read(1, fanOut);
    }

    /**
     * The leaves of a branch, in order; leaf numbers are {@code branch * fanOut + position}.
     *
     * @param branch 0..fanOut - 1
     */
    public MerkleSums leaves(int branch) {
        requireBelow(branch, fanOut);
        return read(1 + fanOut + branch * fanOut, fanOut);
    }

    /** One leaf. */
    public MerkleSums leaf(int leaf) {
        requireBelow(leaf, fanOut * fanOut);
        return read(1 + fanOut + leaf, 1);
    }

    /**
     * The first non-empty leaf at or after {@code leaf}, or {@code end} if there is none.
     *
     * @param end exclusive, at most the number of leaves
     */
    public int nextNonEmptyLeaf(int leaf, int end) {
        int next = leaf;
        while (next < end && isEmptyAt(leafOffset(next))) {
            next++;
        }
        return next;
    }

    private boolean isEmptyAt(int offset) {
        return nodes.getLong(offset) == 0 && nodes.getInt(offset + Long.BYTES) == 0;
    }

    /** Whether the root and branches equal the sums of the leaves. If not, the tree is damaged or miscounted. */
    public boolean isConsistent() {
        long rootSum = 0;
        int rootCount = 0;
        for (int branch = 0; branch < fanOut; branch++) {
            long sum = 0;
            int count = 0;
            for (int leaf = branch * fanOut; leaf < (branch + 1) * fanOut; leaf++) {
                int offset = leafOffset(leaf);
                sum += nodes.getLong(offset);
                count += nodes.getInt(offset + Long.BYTES);
            }
            if (!matches(1 + branch, sum, count)) {
                return false;
            }
            rootSum += sum;
            rootCount += count;
        }
        return matches(0, rootSum, rootCount);
    }

    private boolean matches(int node, long sum, int count) {
        int offset = node * MerkleSums.NODE_BYTES;
        return nodes.getLong(offset) == sum && nodes.getInt(offset + Long.BYTES) == count;
    }

    /**
     * Corrects a leaf and adjusts its branch and the root by the same amount.
     *
     * @param sum the correct sum of the leaf's keys
     * @param count the correct number of keys
     * @return whether the leaf was already correct
     */
    public boolean correctLeaf(int leaf, long sum, int count) {
        requireBelow(leaf, fanOut * fanOut);
        int offset = leafOffset(leaf);
        long sumDelta = sum - nodes.getLong(offset);
        int countDelta = count - nodes.getInt(offset + Long.BYTES);
        if (sumDelta == 0 && countDelta == 0) {
            return true;
        }
        applyDelta(leaf, sumDelta, countDelta);
        return false;
    }

    /** Recomputes the root and branches from the leaves. Returns {@code false} if they had to be corrected. */
    public boolean correctInnerNodes() {
        if (isConsistent()) {
            return true;
        }
        for (int innerOffset = 0; innerOffset < (1 + fanOut) * MerkleSums.NODE_BYTES; innerOffset += Integer.BYTES) {
            nodes.putInt(innerOffset, 0);
        }
        for (int leaf = 0; leaf < fanOut * fanOut; leaf++) {
            int offset = leafOffset(leaf);
            addAt(0, nodes.getLong(offset), nodes.getInt(offset + Long.BYTES));
            addAt(
                    (1 + leaf / fanOut) * MerkleSums.NODE_BYTES,
                    nodes.getLong(offset),
                    nodes.getInt(offset + Long.BYTES));
        }
        return false;
    }

    /** Empties the tree, before a rebuild. */
    public void clear() {
        nodes.duplicate().clear().put(new byte[nodes.capacity()]);
    }

    /** Writes the whole tree: {@link #bytes} bytes, for a checkpoint. */
    public void save(ByteBuffer into) {
        into.put(nodes.duplicate().clear());
    }

    /** Loads the output of {@link #save}. The caller must have verified its checksum. */
    public void load(ByteBuffer from) {
        nodes.duplicate().clear().put(from.slice(from.position(), nodes.capacity()));
        from.position(from.position() + nodes.capacity());
    }

    private void applyDelta(int leaf, long sum, int count) {
        requireBelow(leaf, fanOut * fanOut);
        addAt(0, sum, count);
        addAt((1 + leaf / fanOut) * MerkleSums.NODE_BYTES, sum, count);
        addAt(leafOffset(leaf), sum, count);
    }

    private void addAt(int offset, long sum, int count) {
        nodes.putLong(offset, nodes.getLong(offset) + sum);
        nodes.putInt(offset + Long.BYTES, nodes.getInt(offset + Long.BYTES) + count);
    }

    private int leafOffset(int leaf) {
        return (1 + fanOut + leaf) * MerkleSums.NODE_BYTES;
    }

    private MerkleSums read(int first, int count) {
        return MerkleSums.decode(nodes.duplicate().position(first * MerkleSums.NODE_BYTES), count);
    }

    private static void requireBelow(int number, int bound) {
        if (number < 0 || number >= bound) {
            throw new IllegalArgumentException(number + ", expected 0.." + (bound - 1));
        }
    }
}
