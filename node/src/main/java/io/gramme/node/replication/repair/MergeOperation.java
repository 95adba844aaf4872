package io.gramme.node.replication.repair;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.RecordStore.AlreadyStored;
import io.gramme.node.store.storage.RecordStore.MergeResult;
import io.gramme.node.store.storage.RecordStore.Merged;
import io.gramme.node.store.storage.RecordStore.Purged;
import io.gramme.node.store.storage.Storage;
import java.util.List;

/** Merges a peer's records into the store and waits until the store has acknowledged all of them. */
final class MergeOperation {
    private final RecordStore records;
    private final List<KeyedRecord> incoming;
    private final OnMerged onMerged;
    private int outstanding = 1;
    private long changed;
    private long notMerged;

    /** Called once. {@code notMerged} counts records that failed because of a full disk or an unreadable record. */
    @FunctionalInterface
    interface OnMerged {
        void onMerged(long changed, long notMerged);
    }

    MergeOperation(RecordStore records, List<KeyedRecord> incoming, OnMerged onMerged) {
        this.records = records;
        this.incoming = incoming;
        this.onMerged = onMerged;
    }

    void start() {
        records.storage()
                .prefetcher()
                .forEach(incoming, KeyedRecord::key, Part.RECORD, this::tryMerge, this::countDown);
    }

    private void tryMerge(KeyedRecord item) {
        if (!records.storage().guard().tryRun(Work.REPAIR, item.key(), () -> merge(item))) {
            notMerged++;
        }
    }

    private void merge(KeyedRecord item) {
        KeyRecord record;
        try {
            record = RecordCodec.decode(item.record());
        } catch (MalformedRecordException e) {
            notMerged++;
            return;
        }
        outstanding++;
        MergeResult result = records.receive(
                Storage.WriteKind.REPAIR, ChangeCause.REPAIR, item.key(), record, durability -> countDown());
        if (result instanceof Merged) {
            changed++;
        } else if (result instanceof AlreadyStored alreadyStored) {
            if (alreadyStored.durability() != null) {
                outstanding--;
            }
        } else {
            outstanding--;
            notMerged += result instanceof Purged ? 0 : 1;
        }
    }

    private void countDown() {
        if (--outstanding == 0) {
            onMerged.onMerged(changed, notMerged);
        }
    }
}
