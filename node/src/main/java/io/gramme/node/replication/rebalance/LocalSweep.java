package io.gramme.node.replication.rebalance;

import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a partition's records from a key space, or moves them to another, in small batches. Each batch is in the log
 * before the next starts, and a batch interrupted by a crash is repeated. The sweep ends when everything is fsynced,
 * even with {@code sync: interval}. Confined to the shard's event loop.
 */
final class LocalSweep {
    /** Limits the number of keys in a batch of small records, which runs in a single event loop task. */
    private static final int BYTES_PER_KEY = 1024;

    private static final long NOTHING_LEFT = -1;
    private static final long UNREADABLE = -2;

    private final Pacing pacing;
    private final RecordStore records;
    private final int partition;
    private final Kind kind;
    private final Consumer<Boolean> onEnd;
    private final List<Key> keysToPrefetch = new ArrayList<>();
    /** The last key processed. Restarting from the beginning would rescan all removed entries for each batch. */
    private @Nullable Key lastKey;

    private int stepBytes;

    /** The operation that a sweep performs. */
    enum Kind {
        /** Moves live records to the retired key space. */
        RETIRE(KeySpace.LIVE),
        /** Deletes live records. */
        DROP_LIVE(KeySpace.LIVE),
        /** Deletes retired records. */
        DROP_RETIRED(KeySpace.RETIRED),
        /** Merges retired records into the live key space. */
        REINSTATE(KeySpace.RETIRED);

        private final KeySpace from;

        Kind(KeySpace from) {
            this.from = from;
        }
    }

    private LocalSweep(Pacing pacing, RecordStore records, int partition, Kind kind, Consumer<Boolean> onEnd) {
        this.pacing = pacing;
        this.records = records;
        this.partition = partition;
        this.kind = kind;
        this.onEnd = onEnd;
    }

    /** @param onEnd called once on this event loop, with whether the sweep completed; if not, it must be restarted */
    static void start(Pacing pacing, RecordStore records, int partition, Kind kind, Consumer<Boolean> onEnd) {
        new LocalSweep(pacing, records, partition, kind, onEnd).scheduleNextBatch();
    }

    private void scheduleNextBatch() {
        stepBytes = pacing.stepBytes();
        long bytes = nextBatchBytes();
        if (bytes == NOTHING_LEFT && lastKey != null) {
            // Rescan from the beginning, because the sweep ends only when no record is left at all.
            lastKey = null;
            bytes = nextBatchBytes();
        }
        if (bytes == NOTHING_LEFT) {
            // Fsync first: the role is stored in a separate cell, which must never be ahead of the log.
            storage().force(() -> onEnd.accept(true));
        } else if (bytes == UNREADABLE || !pacing.request(bytes, this::prefetch)) {
            onEnd.accept(false);
        }
    }

    /** Returns the size of the next batch, {@link #NOTHING_LEFT}, or {@link #UNREADABLE} after a disk error. */
    private long nextBatchBytes() {
        long bytes = 0;
        boolean hasRecords = false;
        keysToPrefetch.clear();
        try (Cursor cursor = storage().scan(kind.from, partition, lastKey)) {
            for (int keyCount = 0;
                    keyCount < stepBytes / BYTES_PER_KEY && bytes < stepBytes && cursor.next();
                    keyCount++) {
                hasRecords = true;
                bytes += cursor.payloadBytes();
                keysToPrefetch.add(cursor.key());
            }
            if (!hasRecords && cursor.readFailure() != null) {
                return UNREADABLE;
            }
        }
        return hasRecords ? bytes : NOTHING_LEFT;
    }

    /** Only retiring reads live records. */
    private void prefetch() {
        storage()
                .prefetcher()
                .whenAllCached(() -> kind == Kind.RETIRE ? keysToPrefetch : List.of(), this::processBatch);
    }

    private record ScannedRecord(Key key, @Nullable Entry entry) {}

    private void processBatch() {
        List<ScannedRecord> batch = readBatch();
        if (batch.isEmpty()) {
            scheduleNextBatch();
            return;
        }
        lastKey = batch.get(batch.size() - 1).key;
        for (int i = 0; i < batch.size(); i++) {
            boolean isLast = i == batch.size() - 1;
            if (!move(batch.get(i), isLast)) {
                onEnd.accept(false);
                return;
            }
        }
    }

    /** Reads the next batch of records. */
    private List<ScannedRecord> readBatch() {
        List<ScannedRecord> batch = new ArrayList<>();
        long bytes = 0;
        try (Cursor cursor = storage().scan(kind.from, partition, lastKey)) {
            while (batch.size() < stepBytes / BYTES_PER_KEY && bytes < stepBytes && cursor.next()) {
                boolean needsEntry = kind == Kind.RETIRE || kind == Kind.REINSTATE;
                Entry entry = needsEntry && cursor.read() instanceof Storage.Found found ? found.entry() : null;
                batch.add(new ScannedRecord(cursor.key(), entry));
                bytes += cursor.payloadBytes();
            }
        }
        return batch;
    }

    /** Processes one record. An unreadable one is dropped, because the other owners have it. */
    private boolean move(ScannedRecord scanned, boolean isLast) {
        Entry entry = scanned.entry;
        if (entry != null && !(kind == Kind.RETIRE ? retire(scanned.key, entry) : reinstate(scanned.key, entry))) {
            return false;
        }
        return records.remove(ChangeCause.TRANSFER, kind.from, scanned.key, durability -> {
            if (isLast) {
                scheduleNextBatch();
            }
        });
    }

    private boolean retire(Key key, Entry entry) {
        if (!(storage().reserve(WriteKind.RELIEF, entry.payload().length) instanceof Reserved reserved)) {
            return false;
        }
        storage().write(reserved.reservation(), KeySpace.RETIRED, key, entry, durability -> {});
        return true;
    }

    private boolean reinstate(Key key, Entry entry) {
        if (!(RecordStore.decode(entry) instanceof RecordStore.Present present)) {
            return true;
        }
        RecordStore.MergeResult result =
                records.reinstate(ChangeCause.TRANSFER, key, present.stored().record());
        return !(result instanceof RecordStore.Rejected) && !(result instanceof RecordStore.NotReadable);
    }

    private Storage storage() {
        return records.storage();
    }
}
