package io.gramme.node.store.storage;

import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The uncompressed sizes of one group's secondary indexes, for quotas. Only {@link #of} may be called outside the
 * group's event loop.
 *
 * <p>Entries are written without a lookup, so a size follows the terms of the records. That is exact for the keys that
 * the fill has passed. Any other key may have only some of its entries, and counts once the fill reaches it. A restart
 * repeats the fill's current partition, so the saved size omits that partition.
 */
public final class TermIndexSizes {
    /** An entry's size in a sorted run, besides its term and key. */
    public static final int BYTES_PER_ENTRY = 8;

    private final Map<TermIndex, Size> sizes = new LinkedHashMap<>();
    private final Map<ByteBuffer, Long> byBucket = new HashMap<>();
    private final Map<Long, Size> loaded = new HashMap<>();

    /** @param filledBytes the part of {@code bytes} in the partitions below {@code fillPartition} */
    private record Size(long bytes, int fillPartition, long filledBytes) {
        /** Returns this size once the fill has reached a partition. */
        Size at(int partition) {
            return partition == fillPartition ? this : new Size(bytes, partition, bytes);
        }
    }

    /** The size of a bucket's indexes. */
    public synchronized long of(ByteBuffer bucket) {
        return byBucket.isEmpty() ? 0 : byBucket.getOrDefault(bucket, 0L);
    }

    /** Sets the indexes that count. It scans those whose size was not saved, which a new index does not need. */
    void setIndexes(List<TermIndex> indexes, IndexGroup group) {
        sizes.forEach((index, size) -> addToBucket(index, indexes.contains(index) ? 0 : -size.bytes));
        sizes.keySet().retainAll(indexes);
        for (TermIndex index : indexes) {
            if (!sizes.containsKey(index)) {
                Size saved = loaded.remove(index.spec().id());
                long bytes = saved != null && saved.fillPartition == index.fillPartition()
                        ? saved.bytes
                        : scan(index, group);
                sizes.put(index, new Size(bytes, index.fillPartition(), bytes));
                addToBucket(index, bytes);
            }
        }
    }

    /** Damage ends the scan early. The rebuild that repairs it counts again. */
    private static long scan(TermIndex index, IndexGroup group) {
        if (index.fillPartition() == 0) {
            return 0;
        }
        byte[] from = IndexKey.ofTerm(index.spec().id(), new byte[0]);
        long bytes = 0;
        try (IndexCursor cursor = group.scan(from, IndexKey.ofTerm(index.spec().id(), new byte[] {(byte) 0xff}))) {
            while (cursor.next() == IndexCursor.Step.ENTRY) {
                long partition = cursor.entry().header().versionHash();
                bytes += partition < index.fillPartition() ? cursor.key().length - from.length + BYTES_PER_ENTRY : 0;
            }
        }
        return bytes;
    }

    /** Counts a committed write, if the fill has passed its key. */
    void onReplaced(TermIndex index, Key key, int partition, Terms before, Terms after) {
        boolean isPassed = partition < index.fillPartition()
                || (partition < index.fillPartition() + IndexGroups.COUNT
                        && Arrays.compareUnsigned(
                                        KeyNames.of(key), index.unfilledNames().from())
                                < 0);
        if (isPassed) {
            add(index, partition, bytesOf(after, key) - bytesOf(before, key));
        }
    }

    /** Counts a key that the fill has reached. */
    void onFilled(TermIndex index, Key key, int partition, Terms terms) {
        add(index, partition, bytesOf(terms, key));
    }

    private static long bytesOf(Terms terms, Key key) {
        long bytes = (long) terms.encoded().size() * (TermEntry.of(new byte[0], key).length + BYTES_PER_ENTRY);
        for (byte[] term : terms.encoded()) {
            bytes += term.length;
        }
        return bytes;
    }

    private void add(TermIndex index, int partition, long bytes) {
        Size old = bytes == 0 ? null : sizes.get(index);
        if (old != null) {
            Size size = old.at(index.fillPartition());
            long filledBytes = size.filledBytes + (partition < size.fillPartition ? bytes : 0);
            sizes.put(index, new Size(size.bytes + bytes, size.fillPartition, filledBytes));
            addToBucket(index, bytes);
        }
    }

    private synchronized void addToBucket(TermIndex index, long bytes) {
        ByteBuffer bucket = ByteBuffer.wrap(index.spec().bucket());
        byBucket.merge(bucket, bytes, Long::sum);
        byBucket.remove(bucket, 0L);
    }

    /** Returns each index's id (8 bytes), the partition that its fill has reached (4), and its size below that (8). */
    byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(sizes.size() * (2 * Long.BYTES + Integer.BYTES));
        sizes.forEach((index, size) -> bytes.putLong(index.spec().id())
                .putInt(index.fillPartition())
                .putLong(size.at(index.fillPartition()).filledBytes));
        return bytes.array();
    }

    /** Reads the result of {@link #encode}, for the first call of {@link #setIndexes}. */
    void load(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            long id = bytes.getLong();
            int fillPartition = bytes.getInt();
            long filledBytes = bytes.getLong();
            loaded.put(id, new Size(filledBytes, fillPartition, filledBytes));
        }
    }
}
