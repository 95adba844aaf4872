package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaTrust;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** An owner's copy of a key. */
final class OwnedCopy implements LocalCopy {
    private static final int[] OWNER = {};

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
        return store.misses().mayMerge(partition);
    }

    @Override
    public @Nullable StoredRecord lookup() {
        RecordStore.Lookup lookup = store.records().lookup(Space.LIVE, key);
        if (lookup instanceof RecordStore.Held held) {
            return held.stored();
        }
        if (!(lookup instanceof RecordStore.Missing)) {
            return null;
        }
        // A write to a purged key builds on its ledger entry, so that the new dot is above all purged dots.
        LedgerRead listed = store.records().ledger(key);
        if (listed.unreadable()) {
            return null;
        }
        KeyRecord purged = listed.purged();
        return StoredRecord.unmarked(purged == null ? KeyRecord.empty(SiblingsMode.KEEP) : purged);
    }

    @Override
    public Vote vote() {
        if (!trust.allows(partition, ReplicaUse.SERVE_RECORD)) {
            return new NoVote("not repaired yet");
        }
        RecordStore.Lookup lookup = store.records().lookup(Space.LIVE, key);
        if (lookup instanceof RecordStore.Held held) {
            return new Holds(
                    OWNER, held.stored().record(), held.entry().header().versionHash());
        }
        if (!(lookup instanceof RecordStore.Missing)) {
            return new NoVote("cannot read its copy");
        }
        if (!trust.allows(partition, ReplicaUse.REPORT_ABSENCE)) {
            return new NoVote("may miss keys until it is compared with other owners");
        }
        // A purged key reads as (V, no siblings), so that an older copy elsewhere is not treated as live.
        LedgerRead listed = store.records().ledger(key);
        if (listed.unreadable()) {
            return new NoVote("cannot read its purge ledger");
        }
        KeyRecord purged = listed.purged();
        return purged == null ? Absent.ABSENT : new Holds(OWNER, purged, 0);
    }

    @Override
    public Room reserve(Storage.WriteKind kind, int bytes) {
        Storage.ReserveOutcome outcome = store.records().storage().reserve(kind, bytes);
        return outcome instanceof Storage.Reserved reserved
                ? new Room(reserved.reservation(), null)
                : new Room(null, Refusal.of(((Storage.Refused) outcome).reason()));
    }

    @Override
    public void release(Reservation reservation) {
        store.records().storage().release(reservation);
    }

    @Override
    public byte[] store(Reservation reservation, StoredRecord coordinated, OnDurable onDurable) {
        Storage.Entry entry = store.records().entryOf(coordinated);
        store.records().store(reservation, Cause.CLIENT, key, entry, onDurable);
        return wireOf(entry);
    }

    /** Returns the stored bytes without the actor marker. */
    private static byte[] wireOf(Storage.Entry entry) {
        try {
            return RecordCodec.wireOf(entry.payload()).toByteArray();
        } catch (MalformedRecordException impossible) {
            throw new Invariants.BrokenInvariant(
                    "cannot decode a record that was just encoded: " + impossible.getMessage());
        }
    }

    @Override
    public Received receive(Storage.WriteKind kind, Cause cause, KeyRecord record, OnDurable onDurable) {
        RecordStore.Received received = store.records().receive(kind, cause, key, record, onDurable);
        if (received instanceof RecordStore.AlreadyHeld held) {
            return Received.reached(held.durability());
        } else if (received instanceof RecordStore.Dead) {
            return Received.reached(Durability.DURABLE);
        } else if (received instanceof RecordStore.NotReadable) {
            return Received.refused(Refusal.UNREADABLE);
        } else if (received instanceof RecordStore.NoRoom none) {
            return Received.refused(Refusal.of(none.reason()));
        }
        return Received.CALLS_BACK;
    }
}
