package io.gramme.node.store.tree;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the Merkle trees of one index group's partitions in off-heap memory. Memory is allocated in chunks of up to 16
 * trees and reused when a tree is dropped. Confined to the shard's event loop.
 */
public final class TreeArena {
    private static final int MAX_PER_CHUNK = 16;

    private final int fanOut;
    private final TreeKey key;
    private final int maxTrees;
    private final SortedMap<Integer, Slot> trees = new TreeMap<>();
    private final Deque<ByteBuffer> freeSlots = new ArrayDeque<>();

    /**
     * @param fanOut the number of branches per tree, and of leaves per branch
     * @param maxTrees the maximum number of trees held at a time
     */
    public TreeArena(int fanOut, int maxTrees, TreeKey key) {
        this.fanOut = fanOut;
        this.maxTrees = maxTrees;
        this.key = key;
    }

    /** Returns a partition's tree, creating an empty one if necessary. */
    public PartitionTree tree(int partition) {
        Slot slot = trees.get(partition);
        if (slot == null) {
            slot = newSlot();
            trees.put(partition, slot);
        }
        return slot.tree;
    }

    /** A partition's tree, or {@code null}. */
    public @Nullable PartitionTree find(int partition) {
        Slot slot = trees.get(partition);
        return slot == null ? null : slot.tree;
    }

    /** Releases a partition's tree, which must not be used afterwards. */
    public void drop(int partition) {
        Slot slot = trees.remove(partition);
        if (slot != null) {
            freeSlots.add(slot.nodes);
        }
    }

    /** Partitions that have a tree, ascending. */
    public List<Integer> partitions() {
        return List.copyOf(trees.keySet());
    }

    /** The off-heap bytes allocated. */
    public long bytes() {
        return (long) (trees.size() + freeSlots.size()) * PartitionTree.bytes(fanOut);
    }

    private Slot newSlot() {
        if (trees.size() >= maxTrees) {
            throw new IllegalStateException("more than " + maxTrees + " partition trees");
        }
        if (freeSlots.isEmpty()) {
            int treeBytes = PartitionTree.bytes(fanOut);
            int count = Math.min(MAX_PER_CHUNK, maxTrees - trees.size());
            ByteBuffer chunk = ByteBuffer.allocateDirect(count * treeBytes);
            for (int i = 0; i < count; i++) {
                freeSlots.add(chunk.slice(i * treeBytes, treeBytes));
            }
        }
        ByteBuffer nodes = freeSlots.remove();
        PartitionTree tree = new PartitionTree(nodes, fanOut, key);
        tree.clear();
        return new Slot(nodes, tree);
    }

    private record Slot(ByteBuffer nodes, PartitionTree tree) {}
}
