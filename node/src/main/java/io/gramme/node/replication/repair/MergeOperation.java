package io.gramme.node.replication.repair;

import io.gramme.node.cluster.transport.AntiEntropyMessage.Keyed;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.RecordStore.AlreadyHeld;
import io.gramme.node.store.storage.RecordStore.Dead;
import io.gramme.node.store.storage.RecordStore.Merged;
import io.gramme.node.store.storage.RecordStore.Received;
import io.gramme.node.store.storage.Storage;
import java.util.List;

/** Merges a peer's records into the store and waits until the store has acknowledged all of them. */
final class MergeOperation {
    private final RecordStore records;
    private final List<Keyed> arrived;
    private final OnMerged onMerged;
    private int waiting = 1;
    private long changed;
    private long notMerged;

    /** Called once. {@code notMerged} counts records that failed because of a full disk or an unreadable record. */
    @FunctionalInterface
    interface OnMerged {
        void onMerged(long changed, long notMerged);
    }

    MergeOperation(RecordStore records, List<Keyed> arrived, OnMerged onMerged) {
        this.records = records;
        this.arrived = arrived;
        this.onMerged = onMerged;
    }

    void start() {
        records.storage()
                .prefetcher()
                .whenAllCached(() -> arrived.stream().map(Keyed::key).toList(), () -> {
                    arrived.forEach(this::merge);
                    onSafe();
                });
    }

    private void merge(Keyed each) {
        KeyRecord record;
        try {
            record = RecordCodec.decode(each.record());
        } catch (MalformedRecordException malformed) {
            notMerged++;
            return;
        }
        waiting++;
        Received received =
                records.receive(Storage.WriteKind.RELIEF, Cause.REPAIR, each.key(), record, durability -> onSafe());
        if (received instanceof Merged) {
            changed++;
        } else if (received instanceof AlreadyHeld held) {
            if (held.durability() != null) {
                waiting--;
            }
        } else {
            waiting--;
            notMerged += received instanceof Dead ? 0 : 1;
        }
    }

    private void onSafe() {
        if (--waiting == 0) {
            onMerged.onMerged(changed, notMerged);
        }
    }
}
