package io.gramme.node.replication.repair;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A store of millions of numbered keys that share one record, at twelve bytes per key, plus later changes. Two stores
 * may share the keys. Used on one loop to measure the cost of an exchange.
 */
final class CompactStore implements Storage, MerkleTrees {
    private final Keys keys;
    private final SerialExecutor loop;
    private final TreeKey treeKey;
    private final Map<Integer, PartitionTree> trees = new TreeMap<>();
    private final TreeMap<byte[], Optional<Entry>> changes = new TreeMap<>(IndexKey::compare);

    /** The keys "key0" and so on, by hash. */
    static final class Keys {
        private final Partitions partitions;
        private final long[] hashes;
        private final int[] numbers;
        private final Entry entry;

        Keys(Partitions partitions, int count, Entry entry) {
            this.partitions = partitions;
            this.entry = entry;
            long[] hashOf = new long[count];
            for (int i = 0; i < count; i++) {
                hashOf[i] = key(i).hash();
            }
            this.numbers = IntStream.range(0, count)
                    .boxed()
                    .sorted((a, b) -> Long.compareUnsigned(hashOf[a], hashOf[b]))
                    .mapToInt(Integer::intValue)
                    .toArray();
            this.hashes = Arrays.stream(numbers).mapToLong(i -> hashOf[i]).toArray();
        }

        static Key key(int number) {
            return Key.of("b", "key" + number);
        }

        /** Returns the first position whose hash is at least the given one. */
        private int position(long hash) {
            int low = 0;
            int high = hashes.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (Long.compareUnsigned(hashes[middle], hash) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        private boolean contains(Key key) {
            for (int index = position(key.hash()); index < hashes.length && hashes[index] == key.hash(); index++) {
                if (key(numbers[index]).equals(key)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** @param filled whether the store starts with all keys or with none */
    CompactStore(Keys keys, boolean filled, SerialExecutor loop, TreeKey treeKey) {
        this.keys = filled ? keys : new Keys(keys.partitions, 0, keys.entry);
        this.loop = loop;
        this.treeKey = treeKey;
        for (long hash : this.keys.hashes) {
            treeOf(hash)
                    .add(keys.partitions.leaf(hash), hash, keys.entry.header().versionHash());
        }
    }

    private PartitionTree treeOf(long hash) {
        return trees.computeIfAbsent(
                keys.partitions.of(hash), ignored -> PartitionTree.standalone(keys.partitions.fanout(), treeKey));
    }

    @Override
    public @Nullable PartitionTree tree(int partition) {
        return trees.get(partition);
    }

    @Override
    public ReadOutcome read(KeySpace space, Key key) {
        Optional<Entry> changed = space == KeySpace.LIVE ? changes.get(indexKey(key)) : Optional.empty();
        if (changed != null) {
            return changed.<ReadOutcome>map(Found::new).orElse(Absent.ABSENT);
        }
        return keys.contains(key) ? new Found(keys.entry) : Absent.ABSENT;
    }

    @Override
    public HeaderOutcome header(KeySpace space, Key key) {
        return read(space, key) instanceof Found found
                ? new HeaderFound(found.entry().header(), found.entry().payload().length)
                : Absent.ABSENT;
    }

    private byte[] indexKey(Key key) {
        return IndexKey.of(keys.partitions, KeySpace.LIVE, key);
    }

    @Override
    public ReserveOutcome reserve(WriteKind kind, int payloadBytes) {
        return new Reserved(new Reservation() {});
    }

    @Override
    public void release(Reservation reservation) {}

    @Override
    public void write(Reservation reservation, KeySpace space, Key key, Entry entry, OnDurable onDurable) {
        change(key, Optional.of(entry));
        loop.execute(() -> onDurable.onDurable(Durability.DURABLE));
    }

    @Override
    public void remove(Reservation reservation, KeySpace space, Key key, OnDurable onDurable) {
        change(key, Optional.empty());
        loop.execute(() -> onDurable.onDurable(Durability.DURABLE));
    }

    private void change(Key key, Optional<Entry> next) {
        int leaf = keys.partitions.leaf(key.hash());
        if (header(KeySpace.LIVE, key) instanceof HeaderFound old) {
            treeOf(key.hash()).remove(leaf, key.hash(), old.header().versionHash());
        }
        next.ifPresent(
                entry -> treeOf(key.hash()).add(leaf, key.hash(), entry.header().versionHash()));
        changes.put(indexKey(key), next);
    }

    @Override
    public Durability checkDurability(KeySpace space, Key key, OnDurable onDurable) {
        return Durability.DURABLE;
    }

    @Override
    public void force(Runnable onForced) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Cursor scanLeaf(int partition, int leaf) {
        return new ListCursor(new ArrayList<>(entries(partition, leaf).entrySet()));
    }

    private TreeMap<byte[], Entry> entries(int partition, int leaf) {
        Partitions partitioning = keys.partitions;
        int shift = 64 - partitioning.bits() - partitioning.leafBits();
        long firstHash = partitioning.firstHash(partition) + ((long) leaf << shift);
        TreeMap<byte[], Entry> found = new TreeMap<>(IndexKey::compare);
        for (int index = keys.position(firstHash); index < keys.hashes.length; index++) {
            long hash = keys.hashes[index];
            if (partitioning.of(hash) != partition || partitioning.leaf(hash) != leaf) {
                break;
            }
            found.put(indexKey(Keys.key(keys.numbers[index])), keys.entry);
        }
        changes.subMap(
                        IndexKey.leafBound(KeySpace.LIVE, partition, leaf),
                        IndexKey.leafBound(KeySpace.LIVE, partition, leaf + 1))
                .forEach((key, entry) -> {
                    found.remove(key);
                    entry.ifPresent(value -> found.put(key, value));
                });
        return found;
    }

    private static final class ListCursor implements Cursor {
        private final Iterator<Map.Entry<byte[], Entry>> entries;
        private Map.@Nullable Entry<byte[], Entry> current;

        ListCursor(List<Map.Entry<byte[], Entry>> entries) {
            this.entries = entries.iterator();
        }

        private Map.Entry<byte[], Entry> currentEntry() {
            if (current == null) {
                throw new IllegalStateException("next() was not called");
            }
            return current;
        }

        @Override
        public boolean next() {
            current = entries.hasNext() ? entries.next() : null;
            return current != null;
        }

        @Override
        public Key key() {
            return IndexKey.key(currentEntry().getKey());
        }

        @Override
        public io.gramme.node.store.storage.Header header() {
            return currentEntry().getValue().header();
        }

        @Override
        public int payloadBytes() {
            return currentEntry().getValue().payload().length;
        }

        @Override
        public ReadOutcome read() {
            return new Found(currentEntry().getValue());
        }

        @Override
        public void close() {}
    }

    @Override
    public Cursor scan(KeySpace space, int partition, @Nullable Key after) {
        throw new UnsupportedOperationException("an exchange scans leaves");
    }

    /** Ends with the hash's leaf, because an exchange reads no further. */
    @Override
    public Cursor scanFrom(KeySpace space, int partition, long fromHash) {
        return new ListCursor(new ArrayList<>(entries(partition, keys.partitions.leaf(fromHash))
                .tailMap(IndexKey.hashBound(keys.partitions, space, fromHash))
                .entrySet()));
    }

    @Override
    public CheckResult checkLeaf(int partition, int leaf) {
        throw new UnsupportedOperationException("an exchange checks nothing");
    }

    @Override
    public int nextOccupied(int partition, int leaf, int end) {
        throw new UnsupportedOperationException("an exchange checks nothing");
    }

    @Override
    public boolean checkInnerNodes(int partition) {
        throw new UnsupportedOperationException("an exchange checks nothing");
    }
}
