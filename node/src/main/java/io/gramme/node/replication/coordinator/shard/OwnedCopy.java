package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaTrust;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** An owner's copy of a key. */
final class OwnedCopy implements LocalCopy {
    private static final int[] NO_HINTED_OWNERS = {};

    private final ShardStore store;
    private final ReplicaTrust trust;
    private final int partition;
    private final Key key;

    OwnedCopy(ShardStore store, ReplicaTrust trust, int partition, Key key) {
        this.store = store;
        this.trust = trust;
        this.partition = partition;
        this.key = key;
    }

    @Override
    public boolean isWritable() {
        return store.targetMisses().mayMerge(partition);
    }

    @Override
    public @Nullable StoredRecord lookup() {
        RecordStore.Lookup lookup = store.records().lookup(KeySpace.LIVE, key);
        if (lookup instanceof RecordStore.Present present) {
            return present.stored();
        }
        if (!(lookup instanceof RecordStore.Missing)) {
            return null;
        }
        // A write to a purged key builds on its ledger entry, so that the new dot is above all purged dots.
        LedgerRead ledgerEntry = store.records().readLedger(key);
        if (ledgerEntry.unreadable()) {
            return null;
        }
        KeyRecord purged = ledgerEntry.purgedRecord();
        return StoredRecord.unmarked(purged == null ? KeyRecord.empty(SiblingsMode.KEEP) : purged);
    }

    @Override
    public ReadResponse readResponse() {
        if (!trust.allowsRead(partition, key, store.records().storage().guard())) {
            return new NotCounted("not repaired yet");
        }
        RecordStore.Lookup lookup = store.records().lookup(KeySpace.LIVE, key);
        if (lookup instanceof RecordStore.Present present) {
            return new Present(
                    NO_HINTED_OWNERS,
                    present.stored().record(),
                    present.entry().header().versionHash());
        }
        if (!(lookup instanceof RecordStore.Missing)) {
            return new NotCounted("cannot read its copy");
        }
        if (!trust.allows(partition, ReplicaUse.REPORT_ABSENCE)) {
            return new NotCounted("may miss keys until it is compared with other owners");
        }
        // A purged key reads as (V, no siblings), so that an older copy elsewhere is not treated as live.
        LedgerRead ledgerEntry = store.records().readLedger(key);
        if (ledgerEntry.unreadable()) {
            return new NotCounted("cannot read its purge ledger");
        }
        KeyRecord purged = ledgerEntry.purgedRecord();
        return purged == null ? Absent.ABSENT : new Present(NO_HINTED_OWNERS, purged, 0);
    }

    @Override
    public ReserveResult reserve(Storage.WriteKind kind, int bytes) {
        Storage.ReserveOutcome outcome = store.records().storage().reserve(kind, key, bytes);
        return outcome instanceof Storage.Reserved reserved
                ? new ReserveResult(reserved.reservation(), null)
                : new ReserveResult(null, Refusal.of(((Storage.Refused) outcome).reason()));
    }

    @Override
    public void release(Reservation reservation) {
        store.records().storage().release(reservation);
    }

    @Override
    public ValueBytes store(Reservation reservation, StoredRecord coordinated, OnDurable onDurable) {
        Storage.Entry entry = store.records().entryOf(coordinated);
        store.records().store(reservation, ChangeCause.CLIENT, key, entry, onDurable);
        return wireOf(entry);
    }

    /** Returns the stored bytes without the actor marker. */
    private static ValueBytes wireOf(Storage.Entry entry) {
        try {
            return RecordCodec.wireFormOf(entry.payload());
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("cannot decode a record that was just encoded", e);
        }
    }

    @Override
    public MergeResult receive(Storage.WriteKind kind, ChangeCause cause, KeyRecord record, OnDurable onDurable) {
        RecordStore.MergeResult mergeResult = store.records().receive(kind, cause, key, record, onDurable);
        if (mergeResult instanceof RecordStore.AlreadyStored alreadyStored) {
            return MergeResult.stored(alreadyStored.durability());
        } else if (mergeResult instanceof RecordStore.Purged) {
            return MergeResult.stored(Durability.DURABLE);
        } else if (mergeResult instanceof RecordStore.NotReadable) {
            return MergeResult.refused(Refusal.UNREADABLE);
        } else if (mergeResult instanceof RecordStore.Rejected rejected) {
            return MergeResult.refused(Refusal.of(rejected.reason()));
        }
        return MergeResult.PENDING;
    }
}
