package io.gramme.node.replication.rebalance;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeyPage;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a partition's records from a key space, or moves them to another, in small batches. Each batch is in the log
 * before the next starts, and a batch interrupted by a crash is repeated. The sweep ends when everything is fsynced,
 * even with {@code sync: interval}. Confined to the shard's event loop.
 */
final class LocalSweep {
    /** Limits the number of keys in a batch of small records. */
    private static final int BYTES_PER_KEY = 1024;

    private final Pacing pacing;
    private final RecordStore records;
    private final int partition;
    private final Kind kind;
    private final Consumer<Boolean> onEnd;

    /** The last key processed. Restarting from the beginning would rescan all removed entries for each batch. */
    private @Nullable Key lastKey;

    /** The removals of the current batch that are in flight, plus one until all are written. */
    private int outstanding;

    private boolean failed;
    private BooleanSupplier mayContinue = () -> true;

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

        /** Whether the records are moved, and not deleted. */
        boolean keepsRecords() {
            return this == RETIRE || this == REINSTATE;
        }
    }

    /** @param onEnd called once on this event loop, with whether the sweep completed; if not, it must be restarted */
    LocalSweep(Pacing pacing, RecordStore records, int partition, Kind kind, Consumer<Boolean> onEnd) {
        this.pacing = pacing;
        this.records = records;
        this.partition = partition;
        this.kind = kind;
        this.onEnd = onEnd;
    }

    /** @param condition checked before each batch; the sweep fails if it no longer holds */
    void startWhile(BooleanSupplier condition) {
        mayContinue = condition;
        scheduleNextBatch();
    }

    private void scheduleNextBatch() {
        int stepBytes = pacing.stepBytes();
        storage()
                .prefetcher()
                .read(
                        () -> KeyPage.read(
                                storage().scan(kind.from, partition, lastKey), stepBytes / BYTES_PER_KEY, stepBytes),
                        this::onPage);
    }

    private void onPage(KeyPage page) {
        boolean nothingLeft = page.items().isEmpty() && !page.failed();
        if (nothingLeft && lastKey != null) {
            // Rescan from the beginning, because the sweep ends only when no record is left at all.
            lastKey = null;
            scheduleNextBatch();
        } else if (nothingLeft) {
            // Fsync first: the role is stored in a separate cell, which must never be ahead of the log.
            storage().force(() -> onEnd.accept(true));
        } else if (page.items().isEmpty() || !pacing.request(page.payloadBytes(), () -> process(page))) {
            onEnd.accept(false);
        }
    }

    private void process(KeyPage page) {
        if (!mayContinue.getAsBoolean()) {
            onEnd.accept(false);
            return;
        }
        lastKey = page.lastKey();
        outstanding = 1;
        Part part = kind.keepsRecords() ? Part.RECORD : Part.HEADER;
        storage().prefetcher().forEach(page.keys(), key -> key, part, key -> failed = failed || !move(key), () -> {
            if (failed) {
                onEnd.accept(false);
            } else {
                countDown();
            }
        });
    }

    private void countDown() {
        if (--outstanding == 0) {
            scheduleNextBatch();
        }
    }

    /** Processes one record. An unreadable one is dropped, because the other owners have it. */
    private boolean move(Key key) {
        if (storage().header(kind.from, key) instanceof Storage.Absent) {
            return true;
        }
        Entry entry = kind.keepsRecords() && storage().read(kind.from, key) instanceof Storage.Found found
                ? found.entry()
                : null;
        if (entry != null
                && !storage()
                        .guard()
                        .attempt(
                                Work.TRANSFER,
                                key,
                                () -> kind == Kind.RETIRE ? retire(key, entry) : reinstate(key, entry),
                                false)) {
            return false;
        }
        outstanding++;
        return records.remove(ChangeCause.TRANSFER, kind.from, key, durability -> countDown());
    }

    private boolean retire(Key key, Entry entry) {
        if (!(storage().reserve(WriteKind.REPAIR, entry.payload().length) instanceof Reserved reserved)) {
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
