package io.gramme.node.store.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain BucketSize sizes} of the buckets in one index group, which change with its index. Thread-safe.
 *
 * <p>Names beyond the limit count together under {@link #OTHERS}. While that has records, no name is added, because it
 * may have some of them; so each name is counted either exactly or not at all.
 */
public final class BucketCounts {
    public static final int MAX_NAMES = 10_000;
    /** No bucket has an empty name. */
    public static final ByteBuffer OTHERS = ByteBuffer.allocate(0);

    private final Map<ByteBuffer, Cell> cells = new HashMap<>();
    private final Cell others = new Cell(new byte[0]);
    private final TermIndexSizes termSizes = new TermIndexSizes();
    private Cell last = others;

    private static final class Cell {
        final byte[] name;
        BucketSize size = BucketSize.EMPTY;

        Cell(byte[] name) {
            this.name = name;
        }
    }

    /** Updates the counts when an entry replaces the previous one of a live key. */
    public synchronized void onReplaced(byte[] indexKey, IndexLookup old, IndexEntry entry) {
        IndexEntry before = old instanceof IndexLookup.Hit hit ? hit.entry() : null;
        Cell cell = cellOf(indexKey);
        BucketSize size = plus(plus(cell.size, indexKey, before, -1), indexKey, entry.removed() ? null : entry, 1);
        cell.size = size;
        if (size.records() == 0 && !isOverflowing()) {
            cells.remove(ByteBuffer.wrap(cell.name));
            last = others;
        }
    }

    private static BucketSize plus(BucketSize size, byte[] indexKey, @Nullable IndexEntry entry, int sign) {
        if (entry == null) {
            return size;
        }
        long bytes = (long) sign * entry.length();
        if (entry.header().holdsNoValue()) {
            return size.plus(new BucketSize(0, 0, sign, bytes, 0, 0));
        }
        long bookkeepingBytes = entry.header().bookkeepingBytes();
        long indexBytes = indexKey.length - IndexKey.PREFIX_BYTES - 1L + BucketSize.INDEX_BYTES_PER_KEY;
        return size.plus(new BucketSize(sign, bytes, 0, 0, sign * bookkeepingBytes, sign * indexBytes));
    }

    /** The sizes of the group's secondary indexes, which are saved with these counts but are not part of them. */
    public TermIndexSizes termSizes() {
        return termSizes;
    }

    /**
     * Whether the removal of a bucket's records writes more bytes of markers than it frees in the log.
     *
     * @param diskShare the bytes on disk for each logical byte of the records
     */
    public boolean hasLargerIndexesThanRecords(ByteBuffer bucket, double diskShare) {
        return termSizes.of(bucket) > of(bucket).bytes() * diskShare;
    }

    private Cell cellOf(byte[] indexKey) {
        int from = IndexKey.bucketOffset(indexKey);
        int length = indexKey[from - 1] & 0xff;
        if (!Arrays.equals(last.name, 0, last.name.length, indexKey, from, from + length)) {
            Cell known = cells.get(ByteBuffer.wrap(indexKey, from, length));
            last = known != null ? known : add(Arrays.copyOfRange(indexKey, from, from + length));
        }
        return last;
    }

    private Cell add(byte[] name) {
        return isOverflowing() || cells.size() >= MAX_NAMES
                ? others
                : cells.computeIfAbsent(ByteBuffer.wrap(name), _ -> new Cell(name));
    }

    /** Whether some buckets count only as {@link #OTHERS}. */
    public synchronized boolean isOverflowing() {
        return others.size.records() != 0;
    }

    /** Forgets everything. From now on, the given buckets are counted exactly. */
    public synchronized void reset(List<byte[]> preferred) {
        cells.clear();
        others.size = BucketSize.EMPTY;
        last = others;
        preferred.forEach(this::add);
    }

    synchronized BucketSize of(ByteBuffer bucket) {
        Cell cell = cells.get(bucket);
        return cell == null ? BucketSize.EMPTY : cell.size;
    }

    synchronized boolean mayHave(ByteBuffer bucket) {
        return cells.containsKey(bucket) ? of(bucket).records() != 0 : isOverflowing();
    }

    synchronized void addTo(Map<ByteBuffer, BucketSize> sizes) {
        cells.forEach((name, cell) -> sizes.merge(name, cell.size, BucketSize::plus));
        sizes.merge(OTHERS, others.size, BucketSize::plus);
    }

    /**
     * Returns the number of buckets (4 bytes), and for each its name (1-byte length) and its first four counts (8 bytes
     * each). Release 0.7.0 reads only these. The other two counts of each bucket follow, and then the {@link #termSizes}.
     */
    public synchronized byte[] encode() {
        List<Cell> all = new ArrayList<>(cells.values());
        all.removeIf(cell -> cell.size.records() == 0);
        all.add(others);
        byte[] terms = termSizes.encode();
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES
                + terms.length
                + all.stream()
                        .mapToInt(cell -> 1 + cell.name.length + 6 * Long.BYTES)
                        .sum());
        bytes.putInt(all.size());
        for (Cell cell : all) {
            BucketSize size = cell.size;
            bytes.put((byte) cell.name.length).put(cell.name);
            bytes.putLong(size.keys())
                    .putLong(size.bytes())
                    .putLong(size.tombstones())
                    .putLong(size.tombstoneBytes());
        }
        all.forEach(cell -> bytes.putLong(cell.size.bookkeepingBytes()).putLong(cell.size.indexBytes()));
        return bytes.put(terms).array();
    }

    /** Reads the result of {@link #encode} into empty counts. Returns {@code false} if 0.7.0 wrote it, which omits some. */
    public synchronized boolean load(ByteBuffer bytes) {
        List<Cell> all = new ArrayList<>();
        for (int remaining = bytes.getInt(); remaining > 0; remaining--) {
            byte[] name = new byte[bytes.get() & 0xff];
            bytes.get(name);
            Cell cell = name.length == 0 ? others : add(name);
            cell.size = cell.size.plus(
                    new BucketSize(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong(), 0, 0));
            all.add(cell);
        }
        if (!bytes.hasRemaining()) {
            return false;
        }
        all.forEach(cell -> cell.size = cell.size.plus(new BucketSize(0, 0, 0, 0, bytes.getLong(), bytes.getLong())));
        termSizes.load(bytes);
        return true;
    }
}
