package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Trees;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.node.store.tree.TreeArena;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The Merkle trees of one group's partitions, which are updated with its index and saved with each flush. Saved trees
 * are used only if their log position matches the manifest's; otherwise they are recomputed from the index. Confined to
 * the group's event loop.
 */
final class GroupTrees {
    private static final String NAME = "trees";

    private final Partitions partitions;
    private final TreeArena arena;
    private final TreeKey key;

    GroupTrees(Partitions partitions, TreeKey key) {
        this.partitions = partitions;
        this.key = key;
        this.arena = new TreeArena(partitions.fanout(), Math.max(1, partitions.count() / Groups.COUNT + 1), key);
    }

    @Nullable
    PartitionTree tree(int partition) {
        return arena.existing(partition);
    }

    /** Updates the tree when an entry replaces a key's previous index entry. */
    void onReplaced(byte[] indexKey, IndexLookup old, IndexEntry entry) {
        if (IndexKey.spaceCode(indexKey) != Space.LIVE.code()) {
            return;
        }
        PartitionTree tree = arena.tree(IndexKey.partition(indexKey));
        int leaf = IndexKey.leaf(indexKey);
        long hash = IndexKey.hash(indexKey);
        long now = entry.header().versionHash();
        if (old instanceof IndexLookup.Hit hit) {
            long before = hit.entry().header().versionHash();
            if (entry.removed()) {
                tree.remove(leaf, hash, before);
            } else if (before != now) {
                tree.replace(leaf, hash, before, now);
            }
        } else if (!entry.removed()) {
            tree.add(leaf, hash, now);
        }
    }

    /** See {@link Trees#checkLeaf}. */
    Trees.Checked checkLeaf(int partition, int leaf, IndexGroup index) {
        byte[] from = IndexKey.leafBound(Space.LIVE, partition, leaf);
        byte[] to = IndexKey.leafBound(Space.LIVE, partition, leaf + 1);
        long sum = 0;
        int count = 0;
        try (IndexCursor cursor = index.scan(from, to)) {
            IndexCursor.Step step = cursor.next();
            while (step == IndexCursor.Step.ENTRY) {
                sum += key.hash(
                        IndexKey.hash(cursor.key()), cursor.entry().header().versionHash());
                count++;
                step = cursor.next();
            }
            if (step == IndexCursor.Step.DAMAGED) {
                return Trees.Checked.UNREADABLE;
            }
        }
        if (count == 0 && arena.existing(partition) == null) {
            return Trees.Checked.RIGHT;
        }
        return arena.tree(partition).correct(leaf, sum, count) ? Trees.Checked.RIGHT : Trees.Checked.CORRECTED;
    }

    /** See {@link Trees#nextOccupied}. */
    int nextOccupied(int partition, int leaf, int end, IndexGroup index) {
        PartitionTree tree = arena.existing(partition);
        int counted = tree == null ? end : tree.nextOccupied(leaf, end);
        if (counted == leaf) {
            return leaf;
        }
        byte[] from = IndexKey.leafBound(Space.LIVE, partition, leaf);
        byte[] to = IndexKey.leafBound(Space.LIVE, partition, counted);
        try (IndexCursor cursor = index.scan(from, to)) {
            return switch (cursor.next()) {
                case ENTRY -> IndexKey.leaf(cursor.key());
                case END -> counted;
                case DAMAGED -> leaf;
            };
        }
    }

    /** Encodes all trees and the log position that they reflect, for {@link #save}. */
    byte[] encode(long position) {
        int treeBytes = PartitionTree.bytes(partitions.fanout());
        var present = arena.partitions();
        ByteBuffer bytes =
                ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES + present.size() * (Integer.BYTES + treeBytes));
        bytes.putLong(position).putInt(partitions.fanout()).putInt(present.size());
        for (int partition : present) {
            bytes.putInt(partition);
            arena.tree(partition).save(bytes);
        }
        return bytes.array();
    }

    /** Makes encoded trees durable; on the background executor. */
    static void save(Files files, int group, byte[] encoded) throws IOException {
        cell(files, group).write(encoded);
    }

    private static DurableCell cell(Files files, int group) {
        return new DurableCell(files, Groups.directory(group), NAME);
    }

    /**
     * Loads the trees saved at the group's position, or recomputes them from the index. Call it before the log is
     * replayed.
     *
     * @return any index damage that left the trees incomplete, or {@code null}
     */
    @Nullable
    IndexDamage open(Files files, GroupState state, IndexGroup index) throws IOException {
        return state.position() != 0 && load(files, state) ? null : sum(index);
    }

    private boolean load(Files files, GroupState state) throws IOException {
        Optional<byte[]> saved;
        try {
            saved = cell(files, state.group()).read();
        } catch (DurableCell.DamagedCell damaged) {
            return false;
        }
        if (saved.isEmpty()) {
            return false;
        }
        ByteBuffer bytes = ByteBuffer.wrap(saved.get());
        if (bytes.getLong() != state.position() || bytes.getInt() != partitions.fanout()) {
            return false;
        }
        for (int left = bytes.getInt(); left > 0; left--) {
            arena.tree(bytes.getInt()).load(bytes);
        }
        return true;
    }

    private @Nullable IndexDamage sum(IndexGroup index) {
        byte[] from = IndexKey.partitionBound(Space.LIVE, 0);
        byte[] to = IndexKey.partitionBound(Space.LIVE, partitions.count());
        try (IndexCursor cursor = index.scan(from, to)) {
            IndexCursor.Step step = cursor.next();
            while (step == IndexCursor.Step.ENTRY) {
                onReplaced(cursor.key(), IndexLookup.Missing.MISSING, cursor.entry());
                step = cursor.next();
            }
            return step == IndexCursor.Step.DAMAGED ? cursor.damage() : null;
        }
    }
}
