package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** A fallback's copy of a key: a hint for the unreachable owners. */
final class HintCopy implements LocalCopy {
    private final Shard shard;
    private final HintStore hints;
    private final Key key;
    private final HintStore.Obligation obligation;

    HintCopy(Shard shard, HintStore hints, Key key, HintStore.Obligation obligation) {
        this.shard = shard;
        this.hints = hints;
        this.key = key;
        this.obligation = obligation;
    }

    @Override
    public boolean isWritable() {
        return shard.mayActAsFallback();
    }

    @Override
    public @Nullable StoredRecord lookup() {
        HintStore.Lookup lookup = hints.lookup(key);
        if (lookup instanceof HintStore.Held held) {
            return held.stored();
        }
        return lookup instanceof HintStore.Missing ? StoredRecord.unmarked(KeyRecord.empty(SiblingsMode.KEEP)) : null;
    }

    @Override
    public Vote vote() {
        if (!shard.trust().allows(obligation.partition(), ReplicaUse.SERVE_RECORD)) {
            return new NoVote("its restored hints have not been checked yet");
        }
        HintStore.Lookup lookup = hints.lookup(key);
        if (lookup instanceof HintStore.Held held) {
            return new Holds(held.owners(), held.stored().record(), 0);
        }
        return lookup instanceof HintStore.Missing ? Absent.ABSENT : new NoVote("cannot read its hint");
    }

    /** Hints have their own size limit, regardless of the kind of write. */
    @Override
    public Room reserve(Storage.WriteKind kind, int bytes) {
        HintStore.Room outcome = hints.reserve(bytes);
        if (outcome instanceof HintStore.Reserved reserved) {
            return new Room(reserved.reservation(), null);
        }
        return new Room(
                null, outcome instanceof HintStore.NoRoom none ? Refusal.of(none.reason()) : Refusal.HINTS_FULL);
    }

    @Override
    public void release(Reservation reservation) {
        hints.release(reservation);
    }

    @Override
    public byte[] store(Reservation reservation, StoredRecord coordinated, OnDurable onDurable) {
        shard.ports.metrics().coordinatedByFallback();
        hints.store(reservation, key, coordinated, obligation, onDurable);
        return RecordCodec.encode(coordinated.record());
    }

    @Override
    public Received receive(Storage.WriteKind kind, Cause cause, KeyRecord record, OnDurable onDurable) {
        HintStore.Outcome outcome = hints.keep(key, record, obligation, onDurable);
        if (outcome instanceof HintStore.Kept kept) {
            return Received.reached(kept.reached());
        } else if (outcome instanceof HintStore.NoRoom none) {
            return Received.refused(Refusal.of(none.reason()));
        }
        return Received.refused(outcome instanceof HintStore.Full ? Refusal.HINTS_FULL : Refusal.UNREADABLE);
    }
}
