package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RunStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.log.LogDamage;
import io.gramme.node.store.storage.log.SegmentReader;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Reads the records of a snapshot in place, without modifying it. Blocks on disk I/O; not thread-safe. */
public final class SnapshotReader implements AutoCloseable {
    /** An export reads the parts of all nodes at once. */
    private static final int MAX_DECODERS = 128;

    private final Partitions partitions;
    private final Recovery.Recovered recovered;
    private final SegmentReader segmentReader = new SegmentReader();
    private final int[] damageCount;

    private SnapshotReader(Partitions partitions, Recovery.Recovered recovered, int[] damageCount) {
        this.partitions = partitions;
        this.recovered = recovered;
        this.damageCount = damageCount;
        recovered.segments().all().forEach(segment -> segmentReader.add(segment.number, segment.file));
    }

    /**
     * Opens a snapshot.
     *
     * @param dir the snapshot's directory
     * @param runStores opens the store of a directory's sorted runs
     * @param codec loads the codec of packed segments
     * @throws IOException if the directory holds no complete snapshot, or the disk fails
     */
    public static SnapshotReader open(
            Files dir, BiFunction<Files, String, RunStore> runStores, Compression.Loader codec) throws IOException {
        SnapshotFile.readList(dir, "");
        Files files = new ReadOnlyFiles(dir);
        DurableCell cell = new DurableCell(files, "", Manifest.NAME);
        Manifest manifest =
                Manifest.decode(cell.read().orElseThrow(() -> new IOException("the snapshot has no " + Manifest.NAME)));
        Partitions partitions = new Partitions(manifest.partitions());
        int[] damageCount = new int[1];
        EngineEvents events = new EngineEvents() {
            @Override
            public void onLogDamage(LogDamage damage) {
                damageCount[0]++;
            }

            @Override
            public void onIndexDamage(int group, IndexDamage damage) {
                damageCount[0]++;
            }
        };
        EnginePorts ports = new EnginePorts(
                        files,
                        List.of(),
                        task -> {},
                        (delay, task) -> () -> {},
                        task -> {},
                        directory -> runStores.apply(files, directory),
                        BackgroundThrottle.UNLIMITED,
                        events,
                        (message, cause) -> {})
                .with(Compression.load(codec, false, () -> false, MAX_DECODERS));
        // Nothing can be written here, so the replayed entries stay on the heap.
        EngineSettings settings =
                EngineSettings.of(partitions, new TreeKey(0, 0), 1).withFlush(Long.MAX_VALUE, Long.MAX_VALUE);
        // The log was sealed before the snapshot was taken.
        return new SnapshotReader(partitions, new Recovery(settings, ports, cell).recover(true, 0), damageCount);
    }

    public int partitionCount() {
        return partitions.count();
    }

    /** The number of damaged locations found so far. If it is above 0, keys may be missing. */
    public int damageCount() {
        return damageCount[0];
    }

    /** Iterates over the records of a partition in one key space. */
    public Records records(KeySpace space, int partition) {
        return new Records(space, partition);
    }

    @Override
    public void close() throws IOException {
        recovered.groups().forEach(group -> group.index().close());
        for (SegmentCatalog.Segment segment : recovered.segments().all()) {
            segment.file.close();
        }
    }

    /** A cursor in key order, which is the same in all of a cluster's snapshots and in all spaces. */
    public final class Records implements AutoCloseable {
        private final KeySpace space;
        private final IndexCursor index;
        private byte @Nullable [] currentKey;

        private Records(KeySpace space, int partition) {
            this.space = space;
            this.index = recovered
                    .groups()
                    .get(IndexGroups.ofPartition(partition))
                    .index()
                    .scan(IndexKey.partitionBound(space, partition), IndexKey.partitionBound(space, partition + 1));
            next();
        }

        /** Whether the cursor is at a record. */
        public boolean isAtRecord() {
            return currentKey != null;
        }

        public void next() {
            IndexCursor.Step step = index.next();
            damageCount[0] += step == IndexCursor.Step.DAMAGED ? 1 : 0;
            currentKey = step == IndexCursor.Step.ENTRY ? index.key().clone() : null;
        }

        /** Compares the current keys of two cursors, which must both be at a record. */
        public int compareKeys(Records other) {
            byte[] thisKey = requireCurrentKey();
            byte[] otherKey = other.requireCurrentKey();
            // The first byte is the space.
            return Arrays.compareUnsigned(thisKey, 1, thisKey.length, otherKey, 1, otherKey.length);
        }

        public KeySpace space() {
            return space;
        }

        public Key key() {
            return IndexKey.key(requireCurrentKey());
        }

        /** The stored bytes, or {@code null} if they are unreadable. */
        public byte @Nullable [] payload() {
            if (segmentReader.read(index.entry(), space, key(), null) instanceof Storage.Found found) {
                return found.entry().payload();
            }
            damageCount[0]++;
            return null;
        }

        /** Counts the current record as damaged, because the caller could not decode it. */
        public void markDamaged() {
            damageCount[0]++;
        }

        private byte[] requireCurrentKey() {
            byte[] indexKey = currentKey;
            if (indexKey == null) {
                throw new IllegalStateException("the cursor is exhausted");
            }
            return indexKey;
        }

        @Override
        public void close() {
            index.close();
        }
    }
}
