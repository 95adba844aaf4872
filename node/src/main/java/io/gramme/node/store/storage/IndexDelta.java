package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The newest part of a group's index: a sorted map on the heap, comparable to a memtable. It only grows, because a
 * removal is also an entry.
 *
 * <p>It is a B+ tree with a fan-out of 64, whose nodes hold the addresses of {@link DeltaRecords}. Nodes also hold the
 * first eight bytes of each key, so most comparisons need not read a record. A key costs its length plus 39 bytes, and
 * about 18 for its slot, compared with about 180 in a {@code TreeMap}.
 *
 * <p>Confined to the shard's event loop until frozen; then immutable and readable from any thread it is handed to.
 */
final class IndexDelta {
    private static final int FAN_OUT = 64;
    /** Heap overhead per record: its length, and its address and prefix at two-thirds occupancy. */
    private static final int OVERHEAD_BYTES = 2 + 6 + 12 + 1;

    private final DeltaRecords records = new DeltaRecords();
    private Node root = new Node(null);
    private int entryCount;
    private long bytes;
    private long markerBytes;
    private int structureChanges;
    private boolean frozen;

    /** The newest entry of a key, or {@code null}. */
    @Nullable
    IndexEntry get(byte[] key) {
        long prefix = IndexKey.longPrefix(key, 0, key.length);
        Node node = root;
        while (node.children != null) {
            node = node.child(node.floor(prefix, key));
        }
        int index = node.floor(prefix, key);
        return node.has(index, prefix, key) ? records.entry(node.addresses[index]) : null;
    }

    void put(byte[] key, IndexEntry entry) {
        Invariants.check(!frozen, "a frozen delta was written to");
        markerBytes += entry.removed() && entry.segment() == 0 ? IndexEntry.BYTES + key.length : 0;
        Node sibling = put(root, IndexKey.longPrefix(key, 0, key.length), key, entry);
        if (sibling != null) {
            Node newRoot = new Node(new Node[FAN_OUT]);
            newRoot.insert(0, root.addresses[0], root);
            newRoot.insert(1, sibling.addresses[0], sibling);
            root = newRoot;
        }
    }

    int entryCount() {
        return entryCount;
    }

    /** The heap usage in bytes, estimated to within 10 %. */
    long bytes() {
        return bytes;
    }

    /** See {@link IndexGroup#unflushedMarkerBytes}. */
    long markerBytes() {
        return markerBytes;
    }

    /** Makes this delta immutable. */
    void freeze() {
        frozen = true;
    }

    IndexCursor scan(byte[] from, byte @Nullable [] to) {
        return new Cursor(from, to);
    }

    /** Like {@link #scan}, in descending order. */
    IndexCursor scanDescending(byte[] from, byte[] to) {
        return new DescendingCursor(from, to);
    }

    /** Returns the new right sibling if the node had to be split. */
    private @Nullable Node put(Node node, long prefix, byte[] key, IndexEntry entry) {
        int index = node.floor(prefix, key);
        if (node.children != null) {
            int childIndex = Math.max(index, 0);
            Node split = put(node.child(childIndex), prefix, key, entry);
            if (index < 0) {
                node.set(0, node.child(0).addresses[0]);
            }
            return split == null ? null : insert(node, childIndex + 1, split.addresses[0], split);
        }
        if (node.has(index, prefix, key)) {
            records.setEntry(node.addresses[index], entry);
            return null;
        }
        int record = records.add(key, entry);
        entryCount++;
        bytes += IndexEntry.BYTES + key.length + OVERHEAD_BYTES;
        structureChanges++;
        return insert(node, index + 1, record, null);
    }

    private static @Nullable Node insert(Node node, int index, int record, @Nullable Node child) {
        if (node.count < FAN_OUT) {
            node.insert(index, record, child);
            return null;
        }
        Node right = node.split(index);
        if (index <= node.count) {
            node.insert(index, record, child);
        } else {
            right.insert(index - node.count, record, child);
        }
        return right;
    }

    /** A leaf ({@code children} is null), or an inner node that holds the smallest record of each child. */
    private final class Node {
        final int[] addresses = new int[FAN_OUT];
        /** The first eight bytes of each record's key, as {@link IndexKey#longPrefix}. */
        final long[] prefixes = new long[FAN_OUT];

        final Node @Nullable [] children;
        int count;

        @Nullable
        Node next;

        Node(Node @Nullable [] children) {
            this.children = children;
        }

        Node child(int index) {
            return Invariants.checkNotNull(children, "a leaf has no children")[Math.max(index, 0)];
        }

        boolean has(int index, long prefix, byte[] key) {
            return index >= 0 && prefixes[index] == prefix && records.compareKey(addresses[index], key) == 0;
        }

        /** The position of the greatest record that is not above the key; -1 if all are. */
        int floor(long prefix, byte[] key) {
            int low = 0;
            int high = count - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                long middlePrefix = prefixes[middle];
                if (middlePrefix == prefix ? records.compareKey(addresses[middle], key) <= 0 : middlePrefix < prefix) {
                    low = middle + 1;
                } else {
                    high = middle - 1;
                }
            }
            return high;
        }

        /** The position of the greatest record that is below the key; -1 if there is none. */
        int lower(long prefix, byte[] key) {
            int floor = floor(prefix, key);
            return floor >= 0 && records.compareKey(addresses[floor], key) == 0 ? floor - 1 : floor;
        }

        void set(int index, int record) {
            addresses[index] = record;
            prefixes[index] = records.prefix(record);
        }

        void insert(int index, int record, @Nullable Node child) {
            System.arraycopy(addresses, index, addresses, index + 1, count - index);
            System.arraycopy(prefixes, index, prefixes, index + 1, count - index);
            set(index, record);
            if (children != null && child != null) {
                System.arraycopy(children, index, children, index + 1, count - index);
                children[index] = child;
            }
            count++;
        }

        /**
         * Moves the upper half to a new sibling. For an insert at the end (ascending load), moves only the last record.
         */
        Node split(int insertAt) {
            int leftCount = insertAt == FAN_OUT ? FAN_OUT - 1 : FAN_OUT / 2;
            Node right = new Node(children == null ? null : new Node[FAN_OUT]);
            right.count = FAN_OUT - leftCount;
            System.arraycopy(addresses, leftCount, right.addresses, 0, right.count);
            System.arraycopy(prefixes, leftCount, right.prefixes, 0, right.count);
            if (children != null && right.children != null) {
                System.arraycopy(children, leftCount, right.children, 0, right.count);
                Arrays.fill(children, leftCount, FAN_OUT, null);
            }
            count = leftCount;
            right.next = next;
            next = right;
            return right;
        }
    }

    /** Seeks again from its last key whenever the tree's structure has changed. */
    private final class Cursor implements IndexCursor {
        private final byte @Nullable [] to;
        private byte[] lowerBound;
        private @Nullable Node leaf;
        private int index;
        private int expectedChanges = -1;
        private byte @Nullable [] key;
        private @Nullable IndexEntry entry;

        Cursor(byte[] from, byte @Nullable [] to) {
            this.lowerBound = from;
            this.to = to;
        }

        @Override
        public Step next() {
            if (expectedChanges != structureChanges) {
                seek();
            } else {
                index++;
            }
            while (leaf != null && index >= leaf.count) {
                leaf = leaf.next;
                index = 0;
            }
            if (leaf == null || (to != null && records.compareKey(leaf.addresses[index], to) >= 0)) {
                leaf = null;
                return Step.END;
            }
            int record = leaf.addresses[index];
            key = records.key(record);
            entry = records.entry(record);
            return Step.ENTRY;
        }

        private void seek() {
            if (key != null) {
                lowerBound = IndexKey.after(key);
            }
            long prefix = IndexKey.longPrefix(lowerBound, 0, lowerBound.length);
            Node node = root;
            while (node.children != null) {
                node = node.child(node.floor(prefix, lowerBound));
            }
            int floor = node.floor(prefix, lowerBound);
            leaf = node;
            index = floor >= 0 && records.compareKey(node.addresses[floor], lowerBound) == 0 ? floor : floor + 1;
            expectedChanges = structureChanges;
        }

        @Override
        public byte[] key() {
            return Invariants.checkNotNull(key, "the cursor is not at an entry");
        }

        @Override
        public IndexEntry entry() {
            return Invariants.checkNotNull(entry, "the cursor is not at an entry");
        }

        @Override
        public IndexDamage damage() {
            throw new Invariants.BrokenInvariant("a delta has no damage");
        }

        @Override
        public void close() {
            leaf = null;
        }
    }

    /** Leaves have no link to their predecessor, so this cursor seeks from the root for each leaf. */
    private final class DescendingCursor implements IndexCursor {
        private final byte[] from;
        private byte[] key;
        private Node leaf = root;
        private int index;
        private int expectedChanges;
        private @Nullable IndexEntry entry;
        private boolean ended;

        DescendingCursor(byte[] from, byte[] to) {
            this.from = from;
            this.key = to;
        }

        @Override
        public Step next() {
            if (--index < 0 || expectedChanges != structureChanges) {
                seek();
            }
            ended = ended || index < 0 || records.compareKey(leaf.addresses[index], from) < 0;
            if (ended) {
                return Step.END;
            }
            int record = leaf.addresses[index];
            key = records.key(record);
            entry = records.entry(record);
            return Step.ENTRY;
        }

        private void seek() {
            long prefix = IndexKey.longPrefix(key, 0, key.length);
            leaf = root;
            while (leaf.children != null) {
                leaf = leaf.child(leaf.lower(prefix, key));
            }
            index = leaf.lower(prefix, key);
            expectedChanges = structureChanges;
        }

        @Override
        public byte[] key() {
            Invariants.check(entry != null, "the cursor is not at an entry");
            return key;
        }

        @Override
        public IndexEntry entry() {
            return Invariants.checkNotNull(entry, "the cursor is not at an entry");
        }

        @Override
        public IndexDamage damage() {
            throw new Invariants.BrokenInvariant("a delta has no damage");
        }

        @Override
        public void close() {
            ended = true;
        }
    }
}
