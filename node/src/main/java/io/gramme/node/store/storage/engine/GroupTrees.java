package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.BucketCounts;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.StoredUsage;
import io.gramme.node.store.storage.TermIndexSizes;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.node.store.tree.TreeArena;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The Merkle trees of one group's partitions and its {@link BucketCounts}, which are updated with its index and saved with each flush. They are used only if their log position matches the manifest's; otherwise they are recomputed from the index. Confined to
 * the group's event loop.
 */
final class GroupTrees {
    static final int MAX_ENTRIES_PER_CHECK = 1_024;
    private static final int MAX_REMOVALS_PER_SEARCH = 32;
    private static final String NAME = "trees";

    private final Partitions partitions;
    private final TreeArena arena;
    private final TreeKey key;
    private final StoredUsage usage;
    private final BucketCounts buckets;

    /** The unfinished checks, by partition and leaf. Commits keep their sums current. */
    private final Map<List<Integer>, LeafCheck> checks = new HashMap<>();

    /** The sum and count of a leaf's keys before a position. */
    private final class LeafCheck {
        byte[] position;
        long sum;
        int count;

        LeafCheck(byte[] position) {
            this.position = position;
        }

        void add(byte[] indexKey, IndexEntry entry, int sign) {
            if (!entry.removed()) {
                sum += sign * key.hash(IndexKey.hash(indexKey), entry.header().versionHash());
                count += sign;
            }
        }
    }

    GroupTrees(Partitions partitions, TreeKey key, StoredUsage usage, int group) {
        this.usage = usage;
        this.buckets = usage.newCounts(group);
        buckets.reset(usage.preferred());
        for (int partition = group; partition < partitions.count(); partition += IndexGroups.COUNT) {
            usage.setOccupied(partition, false);
        }
        this.partitions = partitions;
        this.key = key;
        this.arena = new TreeArena(partitions.fanout(), Math.max(1, partitions.count() / IndexGroups.COUNT + 1), key);
    }

    TermIndexSizes termSizes() {
        return buckets.termSizes();
    }

    /** See {@link BucketCounts#hasLargerIndexesThanRecords}. */
    boolean hasLargerIndexesThanRecords(byte[] bucket, double diskShare) {
        return buckets.hasLargerIndexesThanRecords(ByteBuffer.wrap(bucket), diskShare);
    }

    @Nullable
    PartitionTree tree(int partition) {
        return arena.find(partition);
    }

    /** Updates the tree when an entry replaces a key's previous index entry. */
    void onReplaced(byte[] indexKey, IndexLookup old, IndexEntry entry) {
        if (IndexKey.spaceCode(indexKey) != KeySpace.LIVE.code()) {
            return;
        }
        PartitionTree tree = arena.tree(IndexKey.partition(indexKey));
        int leaf = IndexKey.leaf(indexKey);
        long hash = IndexKey.hash(indexKey);
        long newHash = entry.header().versionHash();
        LeafCheck check = checks.isEmpty() ? null : checks.get(List.of(IndexKey.partition(indexKey), leaf));
        if (check != null && old instanceof IndexLookup.Damaged) {
            checks.values().remove(check);
        } else if (check != null && IndexKey.compare(indexKey, check.position) < 0) {
            check.add(indexKey, entry, 1);
            if (old instanceof IndexLookup.Hit hit) {
                check.add(indexKey, hit.entry(), -1);
            }
        }
        if (old instanceof IndexLookup.Hit hit) {
            long oldHash = hit.entry().header().versionHash();
            if (entry.removed()) {
                tree.remove(leaf, hash, oldHash);
            } else if (oldHash != newHash) {
                tree.replace(leaf, hash, oldHash, newHash);
            }
        } else if (!entry.removed()) {
            tree.add(leaf, hash, newHash);
        }
        buckets.onReplaced(indexKey, old, entry);
        if (tree.keyCount() <= 1) {
            usage.setOccupied(IndexKey.partition(indexKey), tree.keyCount() > 0);
        }
    }

    /** See {@link MerkleTrees#checkLeaf}. */
    MerkleTrees.CheckResult checkLeaf(int partition, int leaf, IndexGroup index) {
        List<Integer> id = List.of(partition, leaf);
        LeafCheck check =
                checks.computeIfAbsent(id, _ -> new LeafCheck(IndexKey.leafBound(KeySpace.LIVE, partition, leaf)));
        byte[] to = IndexKey.leafBound(KeySpace.LIVE, partition, leaf + 1);
        try (IndexCursor cursor = index.scanWithRemovals(check.position, to, false)) {
            IndexCursor.Step step = cursor.next();
            for (int examined = 0; step == IndexCursor.Step.ENTRY; step = cursor.next()) {
                if (examined++ == MAX_ENTRIES_PER_CHECK) {
                    return MerkleTrees.CheckResult.UNFINISHED;
                }
                check.add(cursor.key(), cursor.entry(), 1);
                check.position = IndexKey.after(cursor.key());
            }
            checks.remove(id);
            if (step == IndexCursor.Step.DAMAGED) {
                return MerkleTrees.CheckResult.UNREADABLE;
            }
        }
        if (check.count == 0 && arena.find(partition) == null) {
            return MerkleTrees.CheckResult.MATCHED;
        }
        return arena.tree(partition).correctLeaf(leaf, check.sum, check.count)
                ? MerkleTrees.CheckResult.MATCHED
                : MerkleTrees.CheckResult.CORRECTED;
    }

    /** See {@link MerkleTrees#nextOccupied}. */
    int nextOccupied(int partition, int leaf, int end, IndexGroup index) {
        PartitionTree tree = arena.find(partition);
        int nextInTree = tree == null ? end : tree.nextNonEmptyLeaf(leaf, end);
        if (nextInTree == leaf) {
            return leaf;
        }
        byte[] from = IndexKey.leafBound(KeySpace.LIVE, partition, leaf);
        byte[] to = IndexKey.leafBound(KeySpace.LIVE, partition, nextInTree);
        try (IndexCursor cursor = index.scanWithRemovals(from, to, false)) {
            IndexCursor.Step step = cursor.next();
            for (int i = 0;
                    i < MAX_REMOVALS_PER_SEARCH
                            && step == IndexCursor.Step.ENTRY
                            && cursor.entry().removed();
                    i++) {
                step = cursor.next();
            }
            return switch (step) {
                case ENTRY -> IndexKey.leaf(cursor.key());
                case END -> nextInTree;
                case DAMAGED -> leaf;
            };
        }
    }

    /** Encodes the log position, the trees and the counts, for {@link #save}. */
    byte[] encode(long position) {
        int treeBytes = PartitionTree.bytes(partitions.fanout());
        var storedPartitions = arena.partitions();
        byte[] counts = buckets.encode();
        ByteBuffer bytes = ByteBuffer.allocate(
                counts.length + Long.BYTES + 2 * Integer.BYTES + storedPartitions.size() * (Integer.BYTES + treeBytes));
        bytes.putLong(position).putInt(partitions.fanout()).putInt(storedPartitions.size());
        for (int partition : storedPartitions) {
            bytes.putInt(partition);
            arena.tree(partition).save(bytes);
        }
        return bytes.put(counts).array();
    }

    /** Makes encoded trees durable; on the background executor. */
    static void save(Files files, int group, byte[] encoded) throws IOException {
        cell(files, group).write(encoded);
    }

    private static DurableCell cell(Files files, int group) {
        return new DurableCell(files, IndexGroups.directory(group), NAME);
    }

    /**
     * Loads the trees saved at the group's position, or recomputes them from the index. Call it before the log is
     * replayed.
     *
     * @return any index damage that left the trees incomplete, or {@code null}
     */
    @Nullable
    IndexDamage open(Files files, GroupState state, IndexGroup index) throws IOException {
        ByteBuffer savedCounts = state.position() == 0 ? null : load(files, state);
        if (savedCounts == null) {
            return scan(index, (indexKey, entry) -> onReplaced(indexKey, IndexLookup.Missing.MISSING, entry));
        }
        // Releases before 0.7.0 saved only the trees.
        if (savedCounts.hasRemaining() && buckets.load(savedCounts) && !buckets.isOverflowing()) {
            return null;
        }
        buckets.reset(usage.preferred());
        return scan(index, (indexKey, entry) -> buckets.onReplaced(indexKey, IndexLookup.Missing.MISSING, entry));
    }

    /** Loads the trees, and returns the rest of their file; or {@code null} if that is missing or outdated. */
    private @Nullable ByteBuffer load(Files files, GroupState state) throws IOException {
        Optional<byte[]> saved;
        try {
            saved = cell(files, state.group()).read();
        } catch (DurableCell.DamagedCell e) {
            return null;
        }
        if (saved.isEmpty()) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(saved.get());
        if (bytes.getLong() != state.position() || bytes.getInt() != partitions.fanout()) {
            return null;
        }
        for (int remaining = bytes.getInt(); remaining > 0; remaining--) {
            int partition = bytes.getInt();
            arena.tree(partition).load(bytes);
            usage.setOccupied(partition, arena.tree(partition).keyCount() > 0);
        }
        return bytes;
    }

    private @Nullable IndexDamage scan(IndexGroup index, BiConsumer<byte[], IndexEntry> visitor) {
        byte[] from = IndexKey.partitionBound(KeySpace.LIVE, 0);
        byte[] to = IndexKey.partitionBound(KeySpace.LIVE, partitions.count());
        try (IndexCursor cursor = index.scan(from, to)) {
            IndexCursor.Step step = cursor.next();
            while (step == IndexCursor.Step.ENTRY) {
                visitor.accept(cursor.key(), cursor.entry());
                step = cursor.next();
            }
            return step == IndexCursor.Step.DAMAGED ? cursor.damage() : null;
        }
    }
}
