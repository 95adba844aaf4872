package io.gramme.cli.backup;

import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.KeyId;
import java.io.Closeable;
import java.io.IOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last line of each key in each column, for more keys than fit into memory. Lines are spilled by key hash;
 * a part whose rows turn out to exceed the memory budget is split again with another hash. Not thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // the files do not outlive the process
final class ScratchTable implements Closeable {
    private static final int PARTS = 64;
    private static final long MEMORY_BYTES = 8 << 20;
    private static final int ROW_OVERHEAD_BYTES = 256;
    private static final byte[] NO_SORT_KEY = {};

    /** The states of a key that a row holds. */
    enum Column {
        SAVED,
        /** The saved state at a later time. */
        LATER,
        /** Has an empty line if the backup shows a later write or delete. */
        CHANGED,
        LIVE
    }

    /** Receives a key with its line in each column that has one. */
    @FunctionalInterface
    interface Reader {
        void accept(KeyId key, Map<Column, byte[]> row) throws IOException;
    }

    private final BackupKey secret;
    private final long memoryBytes;
    private final long seed = ThreadLocalRandom.current().nextLong();
    private final List<Spill> parts;

    ScratchTable() {
        this(BackupKey.generate(), MEMORY_BYTES);
    }

    ScratchTable(BackupKey secret, long memoryBytes) {
        this.secret = secret;
        this.memoryBytes = memoryBytes;
        this.parts = Stream.generate(() -> new Spill(secret)).limit(PARTS).toList();
    }

    void put(Column column, KeyId key, byte[] line) throws IOException {
        byte[] sort = key.sort() == null ? NO_SORT_KEY : key.sort();
        byte[] kind = {(byte) column.ordinal(), (byte) (key.strong() ? 1 : 0)};
        long hash = hash(hash(hash(seed + kind[1], key.bucket()), key.key()), sort);
        parts.get(Math.floorMod(hash, PARTS)).add(key.bucket(), key.key(), sort, kind, line);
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
    void drain(Reader reader) throws IOException {
        for (Spill part : parts) {
            try (Reduction reduction = new Reduction();
                    part) {
                part.forEach(reduction::add);
                reduction.drain(reader);
            }
        }
    }

    /** The rows of one part. Whenever they exceed the budget, they move on to a table of their own. */
    private final class Reduction implements Closeable {
        private final Map<KeyId, Map<Column, byte[]>> rows = new HashMap<>();
        private long bytes;
        private @Nullable ScratchTable overflow;

        void add(byte[][] fields) throws IOException {
            KeyId key = new KeyId(fields[0], fields[1], fields[2].length == 0 ? null : fields[2], fields[3][1] == 1);
            byte[] replaced = rows.computeIfAbsent(key, unused -> new EnumMap<>(Column.class))
                    .put(Column.values()[fields[3][0]], fields[4]);
            bytes += fields[4].length + (replaced == null ? ROW_OVERHEAD_BYTES : -replaced.length);
            if (bytes > memoryBytes && rows.size() > 1) {
                overflow = overflow == null ? new ScratchTable(secret, memoryBytes) : overflow;
                moveTo(overflow);
            }
        }

        private void moveTo(ScratchTable table) throws IOException {
            drainRows((key, row) -> {
                for (Map.Entry<Column, byte[]> cell : row.entrySet()) {
                    table.put(cell.getKey(), key, cell.getValue());
                }
            });
        }

        private void drainRows(Reader reader) throws IOException {
            for (Map.Entry<KeyId, Map<Column, byte[]>> row : rows.entrySet()) {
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
