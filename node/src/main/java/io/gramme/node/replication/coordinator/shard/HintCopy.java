package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** A fallback's copy of a key: a hint for the unreachable owners. */
final class HintCopy implements LocalCopy {
    private static final HintStore.Outcome MERGE_FAILED = new HintStore.MergeFailed("the merge threw an exception");

    private final Shard shard;
    private final HintStore hints;
    private final Key key;
    private final HintStore.Recipients recipients;

    HintCopy(Shard shard, HintStore hints, Key key, HintStore.Recipients recipients) {
        this.shard = shard;
        this.hints = hints;
        this.key = key;
        this.recipients = recipients;
    }

    @Override
    public boolean isWritable() {
        return shard.mayActAsFallback();
    }

    @Override
    public @Nullable StoredRecord lookup() {
        HintStore.Lookup lookup = hints.lookup(key);
        if (lookup instanceof HintStore.Hint hint) {
            return hint.stored();
        }
        return lookup instanceof HintStore.Missing ? StoredRecord.unmarked(KeyRecord.empty(SiblingsMode.KEEP)) : null;
    }

    @Override
    public ReadResponse readResponse() {
        if (!shard.trust().allows(recipients.partition(), ReplicaUse.SERVE_RECORD)) {
            return new NotCounted("its restored hints have not been checked yet");
        }
        HintStore.Lookup lookup = hints.lookup(key);
        if (lookup instanceof HintStore.Hint hint) {
            return new Present(hint.owners(), hint.stored().record(), 0);
        }
        return lookup instanceof HintStore.Missing ? Absent.ABSENT : new NotCounted("cannot read its hint");
    }

    /** Hints have their own size limit, regardless of the kind of write. */
    @Override
    public ReserveResult reserve(Storage.WriteKind kind, int bytes) {
        HintStore.ReserveResult outcome = hints.reserve(bytes);
        if (outcome instanceof HintStore.Reserved reserved) {
            return new ReserveResult(reserved.reservation(), null);
        }
        return new ReserveResult(
                null,
                outcome instanceof HintStore.WriteRejected rejected
                        ? Refusal.of(rejected.reason())
                        : Refusal.HINTS_FULL);
    }

    @Override
    public void release(Reservation reservation) {
        hints.release(reservation);
    }

    @Override
    public ValueBytes store(Reservation reservation, StoredRecord coordinated, OnDurable onDurable) {
        shard.ports.metrics().coordinatedByFallback();
        hints.store(reservation, key, coordinated, recipients, onDurable);
        return ValueBytes.of(RecordCodec.encode(coordinated.record()));
    }

    @Override
    public MergeResult receive(Storage.WriteKind kind, ChangeCause cause, KeyRecord record, OnDurable onDurable) {
        HintStore.Outcome outcome = shard.ports
                .guard()
                .attempt(Work.MERGE, key, () -> hints.merge(key, record, recipients, onDurable), MERGE_FAILED);
        if (outcome instanceof HintStore.Stored stored) {
            return MergeResult.stored(stored.durability());
        } else if (outcome instanceof HintStore.WriteRejected rejected) {
            return MergeResult.refused(Refusal.of(rejected.reason()));
        }
        return MergeResult.refused(outcome instanceof HintStore.Full ? Refusal.HINTS_FULL : Refusal.UNREADABLE);
    }
}
