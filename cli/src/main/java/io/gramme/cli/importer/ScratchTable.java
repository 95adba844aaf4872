package io.gramme.cli.importer;

import io.gramme.backup.format.KeyId;
import io.gramme.cli.command.Spill;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last line of each key in each column, for more keys than fit into memory. Lines are spilled by key hash;
 * a part whose rows turn out to exceed the memory budget is split again with another hash. Not thread-safe.
 */
public final class ScratchTable implements Closeable {
    private static final int PARTS = 64;
    static final long MEMORY_BYTES = 8 << 20;
    private static final int ROW_OVERHEAD_BYTES = 256;
    private static final byte[] NO_SORT_KEY = {};

    /** Receives a key with its line in each column that has one. */
    @FunctionalInterface
    public interface Reader {
        void accept(KeyId key, Map<Integer, byte[]> row) throws IOException;
    }

    private final long memoryBytes;
    private final Consumer<byte[]> onReplaced;
    private final long seed = ThreadLocalRandom.current().nextLong();
    private final List<Spill> parts = Stream.generate(Spill::new).limit(PARTS).toList();

    private long lines;
    private long drainedRows;
    private volatile long estimatedRows;

    public ScratchTable() {
        this(MEMORY_BYTES, line -> {});
    }

    /** @param onReplaced receives, during {@link #drain}, each line that a later one has replaced */
    ScratchTable(long memoryBytes, Consumer<byte[]> onReplaced) {
        this.memoryBytes = memoryBytes;
        this.onReplaced = onReplaced;
    }

    /** @param column from 0 to 127 */
    public void put(int column, KeyId key, byte[] line) throws IOException {
        byte[] sort = key.sort() == null ? NO_SORT_KEY : key.sort();
        byte[] kind = {(byte) column, (byte) (key.strong() ? 1 : 0)};
        long hash = hash(hash(hash(seed + kind[1], key.bucket()), key.key()), sort);
        parts.get(Math.floorMod(hash, PARTS)).add(key.bucket(), key.key(), sort, kind, line);
        lines++;
    }

    private static long hash(long start, byte[] bytes) {
        long hash = start + bytes.length;
        for (byte next : bytes) {
            hash = (hash ^ next) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }

    /** Passes on every row once, in no particular order, and frees its disk space. Can be called only once. */
    public void drain(Reader reader) throws IOException {
        estimatedRows = lines;
        for (int i = 0; i < PARTS; i++) {
            try (Reduction reduction = new Reduction();
                    Spill part = parts.get(i)) {
                part.forEach(reduction::add);
                reduction.drain((key, row) -> {
                    drainedRows++;
                    reader.accept(key, row);
                });
            }
            estimatedRows = drainedRows * PARTS / (i + 1);
        }
    }

    public long drainedRows() {
        return drainedRows;
    }

    /** During {@link #drain}, the number of all rows, extrapolated from the parts that are done. */
    public long estimatedRows() {
        return estimatedRows;
    }

    /** The rows of one part. Whenever they exceed the budget, they move on to a table of their own. */
    private final class Reduction implements Closeable {
        private final Map<KeyId, Map<Integer, byte[]>> rows = new HashMap<>();
        private long bytes;
        private @Nullable ScratchTable overflow;

        void add(byte[][] fields) throws IOException {
            KeyId key = new KeyId(fields[0], fields[1], fields[2].length == 0 ? null : fields[2], fields[3][1] == 1);
            byte[] replaced = rows.computeIfAbsent(key, _ -> new TreeMap<>()).put((int) fields[3][0], fields[4]);
            if (replaced != null) {
                onReplaced.accept(replaced);
            }
            bytes += fields[4].length + (replaced == null ? ROW_OVERHEAD_BYTES : -replaced.length);
            if (bytes > memoryBytes && rows.size() > 1) {
                overflow = overflow == null ? new ScratchTable(memoryBytes, onReplaced) : overflow;
                moveTo(overflow);
            }
        }

        private void moveTo(ScratchTable table) throws IOException {
            drainRows((key, row) -> {
                for (Map.Entry<Integer, byte[]> cell : row.entrySet()) {
                    table.put(cell.getKey(), key, cell.getValue());
                }
            });
        }

        private void drainRows(Reader reader) throws IOException {
            for (Map.Entry<KeyId, Map<Integer, byte[]>> row : rows.entrySet()) {
                reader.accept(row.getKey(), row.getValue());
            }
            rows.clear();
            bytes = 0;
        }

        void drain(Reader reader) throws IOException {
            if (overflow == null) {
                drainRows(reader);
            } else {
                moveTo(overflow);
                overflow.drain(reader);
            }
        }

        @Override
        public void close() throws IOException {
            if (overflow != null) {
                overflow.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (Spill part : parts) {
            part.close();
        }
    }
}
