package io.gramme.node.replication.rebalance;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.RefusalReason;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges a batch of records from an owner and reports when all are stored. A record that cannot be decoded or does not
 * match its announced version hash was corrupted in transit or on the owner's disk, and fails the whole batch. Confined
 * to the shard's event loop.
 */
final class TransferBatch {
    private final RecordStore records;
    private final WriteKind kind;
    private final Consumer<Result> onDone;
    private int outstanding = 1;
    private int newRecords;
    private boolean durable = true;
    private boolean failed;
    private boolean skipped;

    /**
     * The result of a batch.
     *
     * @param skipped whether a record cannot be stored for a reason of its own, which does not fail the others
     * @param newRecords the number of records that were new to this node, wholly or partly
     * @param durable whether all records are fsynced
     */
    record Result(boolean failed, boolean skipped, int newRecords, boolean durable) {}

    private TransferBatch(RecordStore records, WriteKind kind, Consumer<Result> onDone) {
        this.kind = kind;
        this.records = records;
        this.onDone = onDone;
    }

    /** @param onDone called once on this event loop, possibly within this call */
    static void ingest(RecordStore records, List<PageEntry> items, Consumer<Result> onDone) {
        TransferBatch batch = new TransferBatch(records, WriteKind.ORDINARY, onDone);
        records.storage().prefetcher().forEach(items, PageEntry::key, Part.RECORD, batch::ingest, batch::countDown);
    }

    /** Merges a record that was fetched by key, without checking its version hash. */
    static void ingestWithoutHash(RecordStore records, Key key, byte[] bytes, Consumer<Result> onDone) {
        TransferBatch batch = new TransferBatch(records, WriteKind.REPAIR, onDone);
        records.storage().prefetcher().whenCached(key, Part.RECORD, bytes.length, () -> {
            batch.ingest(key, bytes, record -> true);
            batch.countDown();
        });
    }

    private void ingest(PageEntry item) {
        ingest(item.key(), item.record(), record -> records.versionHash(record) == item.versionHash());
    }

    private void ingest(Key key, byte[] bytes, Predicate<KeyRecord> isIntact) {
        KeyRecord record = records.storage().guard().attemptOrNull(Work.TRANSFER, key, () -> decode(bytes, isIntact));
        if (record == null) {
            skipped = true;
        } else {
            merge(key, record);
        }
    }

    private @Nullable KeyRecord decode(byte[] bytes, Predicate<KeyRecord> isIntact) {
        KeyRecord record;
        try {
            record = RecordCodec.decode(bytes);
        } catch (MalformedRecordException e) {
            record = null;
        }
        if (record == null || !isIntact.test(record)) {
            failed = true;
            return null;
        }
        return record;
    }

    private void merge(Key key, KeyRecord record) {
        outstanding++;
        RecordStore.MergeResult result = records.receive(kind, ChangeCause.TRANSFER, key, record, this::onStored);
        if (result instanceof RecordStore.Merged) {
            newRecords++;
        } else if (result instanceof RecordStore.AlreadyStored alreadyStored) {
            Durability durability = alreadyStored.durability();
            if (durability != null) {
                onStored(durability);
            }
        } else if (result instanceof RecordStore.Purged) {
            countDown();
        } else if (result.equals(RecordStore.NotReadable.FAILED)
                || result.equals(new RecordStore.Rejected(RefusalReason.TOO_LARGE))) {
            skipped = true;
            countDown();
        } else {
            failed = true;
            countDown();
        }
    }

    private void onStored(Durability durability) {
        durable &= durability.isDurable();
        countDown();
    }

    private void countDown() {
        outstanding--;
        if (outstanding == 0) {
            onDone.accept(new Result(failed, skipped, newRecords, durable));
        }
    }
}
