package io.gramme.node.store.storage.memory;

import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A store with Merkle trees that are updated on each change. It can make the records of chosen keys unreadable. */
public final class MerkleTreeStorage implements Storage, MerkleTrees {
    private final Storage delegate;
    private final Partitions partitions;
    private final TreeKey treeKey;
    private final Map<Integer, PartitionTree> trees = new TreeMap<>();
    private final Set<Key> damaged = new HashSet<>();

    public MerkleTreeStorage(Storage delegate, Partitions partitions, TreeKey treeKey) {
        this.delegate = delegate;
        this.partitions = partitions;
        this.treeKey = treeKey;
    }

    @Override
    public @Nullable PartitionTree tree(int partition) {
        return trees.get(partition);
    }

    private PartitionTree treeOf(Key key) {
        return trees.computeIfAbsent(
                partitions.of(key), ignored -> PartitionTree.standalone(partitions.fanout(), treeKey));
    }

    private void removeFromTree(Key key) {
        if (header(KeySpace.LIVE, key) instanceof HeaderFound old) {
            treeOf(key)
                    .remove(
                            partitions.leaf(key.hash()),
                            key.hash(),
                            old.header().versionHash());
        }
    }

    @Override
    public void write(Reservation reservation, KeySpace space, Key key, Entry entry, OnDurable onDurable) {
        if (space == KeySpace.LIVE) {
            damaged.remove(key);
            removeFromTree(key);
            treeOf(key)
                    .add(partitions.leaf(key.hash()), key.hash(), entry.header().versionHash());
        }
        delegate.write(reservation, space, key, entry, onDurable);
    }

    @Override
    public void remove(Reservation reservation, KeySpace space, Key key, OnDurable onDurable) {
        if (space == KeySpace.LIVE) {
            removeFromTree(key);
        }
        delegate.remove(reservation, space, key, onDurable);
    }

    @Override
    public ReadOutcome read(KeySpace space, Key key) {
        if (space == KeySpace.LIVE && damaged.contains(key)) {
            return new Unreadable("bad frame");
        }
        return delegate.read(space, key);
    }

    @Override
    public HeaderOutcome header(KeySpace space, Key key) {
        return delegate.header(space, key);
    }

    @Override
    public ReserveOutcome reserve(WriteKind kind, int payloadBytes) {
        return delegate.reserve(kind, payloadBytes);
    }

    @Override
    public void release(Reservation reservation) {
        delegate.release(reservation);
    }

    @Override
    public @Nullable Durability checkDurability(KeySpace space, Key key, OnDurable onDurable) {
        return delegate.checkDurability(space, key, onDurable);
    }

    @Override
    public void force(Runnable onForced) {
        delegate.force(onForced);
    }

    @Override
    public Cursor scan(KeySpace space, int partition, @Nullable Key after) {
        return delegate.scan(space, partition, after);
    }

    @Override
    public Cursor scanLeaf(int partition, int leaf) {
        return delegate.scanLeaf(partition, leaf);
    }

    @Override
    public Cursor scanFrom(KeySpace space, int partition, long hash) {
        return delegate.scanFrom(space, partition, hash);
    }

    @Override
    public CheckResult checkLeaf(int partition, int leaf) {
        PartitionTree tree = trees.get(partition);
        if (tree == null) {
            return CheckResult.MATCHED;
        }
        long sum = 0;
        int count = 0;
        try (Cursor cursor = scanLeaf(partition, leaf)) {
            while (cursor.next()) {
                sum += treeKey.hash(cursor.key().hash(), cursor.header().versionHash());
                count++;
            }
        }
        return tree.correctLeaf(leaf, sum, count) ? CheckResult.MATCHED : CheckResult.CORRECTED;
    }

    @Override
    public int nextOccupied(int partition, int leaf, int end) {
        return leaf;
    }

    @Override
    public boolean checkInnerNodes(int partition) {
        PartitionTree tree = trees.get(partition);
        return tree == null || tree.correctInnerNodes();
    }

    /** From now on this record cannot be read, while its header can. */
    public void damage(Key key) {
        damaged.add(key);
    }
}
