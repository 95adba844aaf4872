package io.gramme.node.store.storage;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.ActorMarker;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.Storage.Copied;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.Found;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.ReadOutcome;
import io.gramme.node.store.storage.Storage.RefusalReason;
import io.gramme.node.store.storage.Storage.Refused;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.node.store.storage.Storage.ReserveOutcome;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.node.store.storage.Storage.Unreadable;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One shard's records, on top of the byte store. It decodes records, merges those that arrive from other nodes, and
 * applies the purge ledger so that purged keys are not resurrected.
 *
 * <p>This class is the only writer of {@link KeySpace#LIVE}, which {@code LiveWriterTest} enforces. Every write and
 * removal there has a {@link ChangeCause} and is reported to the {@link ChangeListener}. Hints, retired data and the
 * purge ledger are written directly to the byte store.
 *
 * <p>Invariants: {@link #receive} merges an incoming record with the local one and never overwrites it. An unreadable
 * record or ledger entry is never treated as missing.
 *
 * <p>Confined to the shard's event loop.
 */
public final class RecordStore {
    private static final int MERGE_BUFFER_BYTES = 16 << 10;

    private final EntryEncoder encoder;
    /** Holds the local record during a merge, after which nothing refers to its bytes. */
    private final byte[] mergeBuffer = new byte[MERGE_BUFFER_BYTES];

    private final Storage storage;
    private final SharedFsync fsync;
    private final ActorIdentity identity;
    private final SipHash treeKey;
    private final LedgerLookup ledger;
    private Runnable onMarkerInvalidated = () -> {};
    private BiConsumer<Key, Entry> onRecordWithTtl = (key, entry) -> {};
    private BiConsumer<Key, Entry> beforeStore = (key, entry) -> {};
    private Predicate<Key> liveKeyFilter = key -> false;
    private Predicate<Key> droppedKeys = key -> false;
    private BooleanSupplier measuresBookkeeping = () -> false;
    private BiPredicate<Key, ReplicaUse> trustCheck = (key, use) -> false;
    private Consumer<Key> onPurgedCopy = key -> {};
    private Consumer<Key> onHintOrTransfer = key -> {};
    private IntConsumer onLwwDiscarded = versions -> {};
    private MergeListener onMerged = (key, local, incoming, merged) -> {};
    private @Nullable ChangeListener onChange;

    /** Receives the two sides of a merge of live records, with the result. It must not keep their values. */
    @FunctionalInterface
    public interface MergeListener {
        void onMerged(Key key, @Nullable KeyRecord local, KeyRecord incoming, KeyRecord merged);
    }

    /** Receives the changes to live data, on the shard's event loop. */
    @FunctionalInterface
    public interface ChangeListener {
        /**
         * Called once for each write or removal, after its fsync and after the writer's own callback. A merge that
         * changes nothing is not reported, and neither is a change that is still in flight when the node stops.
         *
         * @param header the header of the stored record, or {@code null} for a removal
         * @param durability {@link Durability#BUFFERED} with {@code sync: interval}, where nothing waits for the fsync
         */
        void onChanged(Key key, @Nullable Header header, ChangeCause cause, Durability durability);
    }

    /** Looks up a key in the purge ledger. */
    @FunctionalInterface
    public interface LedgerLookup {
        LedgerRead lookup(Key key);

        /** An empty ledger. */
        LedgerLookup NONE = key -> LedgerRead.MISSING;
    }

    /**
     * @param identity identifies the actors of this process
     * @param treeKey the cluster's key for version hashes, fixed at bootstrap
     */
    public RecordStore(Storage storage, ActorIdentity identity, SipHash treeKey, LedgerLookup ledger) {
        this.storage = storage;
        this.fsync = new SharedFsync(storage::force);
        this.identity = identity;
        this.treeKey = treeKey;
        this.ledger = ledger;
        this.encoder = new EntryEncoder(treeKey, storage);
    }

    /** Sets the listener for actor markers that an incoming record invalidates. Call it once, before use. */
    public void onMarkerInvalidated(Runnable listener) {
        onMarkerInvalidated = listener;
    }

    /**
     * Sets the filter for keys that the live space accepts. It is needed because a requested record may arrive after
     * this node has stopped owning the partition. Until it is set, no record is received.
     */
    public void setLiveKeyFilter(Predicate<Key> filter) {
        liveKeyFilter = filter;
    }

    /** Sets the test for the keys of dropped buckets, whose incoming records count as {@link Purged}. */
    public void setDroppedKeys(Predicate<Key> test) {
        droppedKeys = test;
        storage.setGarbage(test);
    }

    /** Sets the test whether the feature level allows {@link Header#bookkeepingBytes}. Until then, no header has it. */
    public void measureBookkeepingIf(BooleanSupplier isAllowed) {
        measuresBookkeeping = isAllowed;
    }

    public boolean isDropped(Key key) {
        return droppedKeys.test(key);
    }

    /** Sets the source of {@link #allows}, which refuses every use until then. */
    public void setTrust(ReplicaTrust trust, Partitions partitions) {
        trustCheck = (key, use) -> trust.allows(partitions.of(key.hash()), use);
    }

    /** Whether the state of the key's partition allows a use. */
    public boolean allows(Key key, ReplicaUse use) {
        return trustCheck.test(key, use);
    }

    /** Whether a record of this key, in any space, still awaits the check for purged records after a restore. */
    public boolean isUnchecked(Key key) {
        return !key.isStrong() && !allows(key, ReplicaUse.BASE_WRITE);
    }

    /**
     * Whether a merge must wait for that check. The check evaluates a record by its newest timestamp, so a new write
     * would hide the old versions beside it. A merge is safe if the sender has seen all of those versions.
     */
    public boolean mustAwaitRestoreCheck(Key key, KeyRecord local, KeyRecord incoming) {
        return isUnchecked(key)
                && !local.siblings().stream()
                        .allMatch(sibling -> incoming.context().covers(sibling.dot()));
    }

    /** Adds a listener for live records with a TTL, called when they are applied. Call it before use. */
    public void onRecordWithTtl(BiConsumer<Key, Entry> listener) {
        onRecordWithTtl = onRecordWithTtl.andThen(listener);
    }

    /** Adds a listener for every live record, called while a lookup still returns the record that it replaces. */
    public void beforeStore(BiConsumer<Key, Entry> listener) {
        beforeStore = beforeStore.andThen(listener);
    }

    /** Sets the listener for versions that LWW discards in merges of live records. Call it once, before use. */
    public void onLwwDiscarded(IntConsumer listener) {
        onLwwDiscarded = listener;
    }

    /** Sets the listener for incoming records whose versions were all purged. Call it once, before use. */
    public void onPurgedCopy(Consumer<Key> listener) {
        onPurgedCopy = listener;
    }

    /** Sets the listener for live records that a hint or a transfer changes, called when they are applied. */
    public void onHintOrTransfer(Consumer<Key> listener) {
        onHintOrTransfer = listener;
    }

    /** Sets the listener for merges of live records. Call it once, before use. */
    public void onMerged(MergeListener listener) {
        onMerged = listener;
    }

    /** Sets the listener for changes to live data. Call it once, before use. */
    public void onChange(ChangeListener listener) {
        onChange = listener;
    }

    /** The result of looking up a key. */
    public sealed interface Lookup {}

    /** A record, with the payload it was decoded from. */
    public record Present(StoredRecord stored, Entry entry) implements Lookup {}

    /** The store has no record for the key. */
    public record Missing() implements Lookup {
        public static final Missing MISSING = new Missing();
    }

    /** The read failed, so it is unknown whether a record exists. */
    public record ReadFailed(String reason) implements Lookup {}

    /** The result of merging an incoming record. */
    public sealed interface MergeResult {}

    /** The local record changed. The durability callback follows. */
    public record Merged() implements MergeResult {
        public static final Merged MERGED = new Merged();
    }

    /**
     * The local record already covers the incoming one.
     *
     * @param durability the durability already reached, or {@code null} if the durability callback follows
     */
    public record AlreadyStored(@Nullable Durability durability) implements MergeResult {}

    /** All of the record's versions were purged, so nothing needs to be stored. */
    public record Purged() implements MergeResult {
        public static final Purged PURGED = new Purged();
    }

    /** The store rejected the reservation. Nothing was changed. */
    public record Rejected(RefusalReason reason) implements MergeResult {}

    /** The local record is unreadable or unchecked, or this node does not hold the partition. Nothing was changed. */
    public record NotReadable(String reason) implements MergeResult {
        public static final NotReadable FAILED = new NotReadable("the merge threw an exception");
    }

    /** The underlying byte store, for scans, headers, reservations and the other key spaces. */
    public Storage storage() {
        return storage;
    }

    /** The actor identity of this process. */
    public ActorIdentity identity() {
        return identity;
    }

    /** The newest applied record. */
    public Lookup lookup(KeySpace space, Key key) {
        ReadOutcome outcome = storage.read(space, key);
        if (outcome instanceof Found found) {
            return decode(found.entry());
        }
        return outcome instanceof Unreadable unreadable ? new ReadFailed(unreadable.reason()) : Missing.MISSING;
    }

    public LedgerRead readLedger(Key key) {
        return ledger.lookup(key);
    }

    /** The key's known purge, if any. Only {@link #ledger} can prove that there was none. */
    public @Nullable KeyRecord purgedRecord(Key key) {
        return readLedger(key).purgedRecord();
    }

    /** Removes previously trimmed actors from a record that its coordinator is about to store. */
    public StoredRecord withoutTrimmedActors(Key key, StoredRecord stored) {
        LedgerEntry entry = readLedger(key).entry();
        if (entry == null || entry.kind() != LedgerEntry.Kind.TRIMMED) {
            return stored;
        }
        return new StoredRecord(stored.marker(), entry.trim(stored.record()));
    }

    /** Decodes an entry from a cursor or a read. */
    public static Lookup decode(Entry entry) {
        try {
            return new Present(RecordCodec.decodeStored(entry.payload()), entry);
        } catch (MalformedRecordException e) {
            return new ReadFailed(describeDecodeFailure(e));
        }
    }

    private static String describeDecodeFailure(MalformedRecordException e) {
        return "the record does not decode: " + e.getMessage();
    }

    /** The version hash by which replicas compare records. */
    public long versionHash(KeyRecord record) {
        return record.versionHash(treeKey);
    }

    /**
     * Runs a task, possibly at once, when the key's newest live record is fsynced, even with {@code sync: interval}.
     */
    public void whenDurable(Key key, Runnable task) {
        OnDurable onCommitted = durability -> {
            if (durability.isDurable()) {
                task.run();
            } else {
                fsync.await(task);
            }
        };
        Durability durabilityReached = storage.checkDurability(KeySpace.LIVE, key, onCommitted);
        if (durabilityReached != null) {
            onCommitted.onDurable(durabilityReached);
        }
    }

    /** Overwrites a live record with an entry from {@link #entryOf}, and consumes the reservation. */
    public void store(Reservation reservation, ChangeCause cause, Key key, Entry entry, OnDurable onDurable) {
        beforeStore.accept(key, entry);
        storage.guard().onChanged(key);
        storage.write(
                reservation, KeySpace.LIVE, key, entry, withChangeListener(key, entry.header(), cause, onDurable));
        if (entry.header().expiryMillis() != 0) {
            storage.guard().tryRun(Work.EXPIRY, key, () -> onRecordWithTtl.accept(key, entry));
        }
        if (cause == ChangeCause.HANDOFF || cause == ChangeCause.TRANSFER) {
            storage.guard().contain(Work.TASK, key, () -> onHintOrTransfer.accept(key));
        }
    }

    /** Overwrites a live record and clears its actor marker. Returns {@code false} if the store has no room. */
    public boolean replace(ChangeCause cause, Key key, KeyRecord record) {
        return write(WriteKind.RELIEF, cause, key, StoredRecord.unmarked(record), durability -> {}) instanceof Merged;
    }

    /** Removes a key from a space, and consumes the reservation. */
    public void remove(Reservation reservation, ChangeCause cause, KeySpace space, Key key, OnDurable onDurable) {
        storage.guard().onChanged(key);
        storage.remove(
                reservation,
                space,
                key,
                space == KeySpace.LIVE ? withChangeListener(key, null, cause, onDurable) : onDurable);
    }

    /** Removes a key from a space. Returns {@code false}, and never calls back, if the store has no room. */
    public boolean remove(ChangeCause cause, KeySpace space, Key key, OnDurable onDurable) {
        if (!(storage.reserveForCleanup(space, key, 0) instanceof Reserved reserved)) {
            return false;
        }
        remove(reserved.reservation(), cause, space, key, onDurable);
        return true;
    }

    private OnDurable withChangeListener(Key key, @Nullable Header header, ChangeCause cause, OnDurable onDurable) {
        ChangeListener listener = onChange;
        if (listener == null) {
            return onDurable;
        }
        return durability -> {
            onDurable.onDurable(durability);
            listener.onChanged(key, header, cause, durability);
        };
    }

    /** Encodes a stored record and its header for the byte store. */
    public Entry entryOf(StoredRecord stored) {
        return encoder.entryOf(stored, measuresBookkeeping.getAsBoolean());
    }

    /**
     * Merges an incoming record with the live record and the key's purge ledger entry. Clears the actor marker if the
     * incoming record shows that this node has lost writes.
     *
     * @param onDurable called on this loop once the result is durable, only for {@link Merged} and for
     *     {@link AlreadyStored} without a durability
     */
    public MergeResult receive(WriteKind kind, ChangeCause cause, Key key, KeyRecord incoming, OnDurable onDurable) {
        if (!liveKeyFilter.test(key)) {
            return new NotReadable("this node does not hold the partition now");
        }
        if (isUnchecked(key)
                && !isDropped(key)
                && lookup(KeySpace.LIVE, key) instanceof Present present
                && mustAwaitRestoreCheck(key, present.stored().record(), incoming)) {
            return new NotReadable("the restored record has not been checked yet");
        }
        return merge(kind, cause, key, incoming, onDurable);
    }

    /** Like {@link #receive}, for a record that this node had set aside and now returns to the live space. */
    public MergeResult reinstate(ChangeCause cause, Key key, KeyRecord record) {
        return merge(WriteKind.REPAIR, cause, key, record, durability -> {});
    }

    /** A local record that may refer to {@link #mergeBuffer}. */
    private record Local(StoredRecord stored, Header header) {}

    private @Nullable Local localOf(ReadOutcome outcome) throws MalformedRecordException {
        if (outcome instanceof Copied copied) {
            return new Local(RecordCodec.decodeStored(mergeBuffer, copied.payloadBytes()), copied.header());
        }
        return outcome instanceof Found found
                ? new Local(
                        RecordCodec.decodeStored(found.entry().payload()),
                        found.entry().header())
                : null;
    }

    private MergeResult merge(WriteKind kind, ChangeCause cause, Key key, KeyRecord incoming, OnDurable onDurable) {
        return isDropped(key)
                ? Purged.PURGED
                : storage.guard()
                        .attempt(
                                Work.MERGE, key, () -> join(kind, cause, key, incoming, onDurable), NotReadable.FAILED);
    }

    @SuppressWarnings("ReferenceEquality") // receive returns the same instance if nothing changed
    private MergeResult join(WriteKind kind, ChangeCause cause, Key key, KeyRecord incoming, OnDurable onDurable) {
        ReadOutcome outcome = storage.read(KeySpace.LIVE, key, mergeBuffer);
        if (outcome instanceof Unreadable unreadable) {
            return new NotReadable(unreadable.reason());
        }
        Local existing;
        try {
            existing = localOf(outcome);
        } catch (MalformedRecordException e) {
            return new NotReadable(describeDecodeFailure(e));
        }
        LedgerRead ledgerRead = readLedger(key);
        if (ledgerRead.unreadable()) {
            return new NotReadable("the key's purge ledger entry cannot be read");
        }
        LedgerEntry ledgerEntry = ledgerRead.entry();
        if (ledgerEntry != null) {
            MergeInput input = new MergeInput(existing == null ? null : existing.stored, incoming, ledgerEntry);
            return mergeWithLedger(kind, cause, key, input, onDurable);
        }
        if (existing == null) {
            reportMerge(key, null, incoming, incoming);
            return write(kind, cause, key, new StoredRecord(null, incoming), onDurable);
        }
        StoredRecord local = existing.stored;
        StoredRecord.Received received = local.receiveWithCounts(incoming, identity);
        StoredRecord merged = received.stored();
        reportMerge(key, local, incoming, merged.record());
        if (received.discarded() > 0) {
            onLwwDiscarded.accept(received.discarded());
        }
        if (local.marker() != null && merged.marker() == null && !local.isVote()) {
            onMarkerInvalidated.run();
        }
        if (merged == local && hasCurrentHash(existing.header, local)) {
            return new AlreadyStored(storage.checkDurability(KeySpace.LIVE, key, onDurable));
        }
        return write(kind, cause, key, merged, onDurable);
    }

    /**
     * Whether the stored version hash was computed with this cluster's key. It was not if the record was restored into
     * a newly bootstrapped cluster. Such a record is stored again, because it would otherwise always differ from
     * identical copies.
     */
    public boolean hasCurrentHash(Present present) {
        return hasCurrentHash(present.entry().header(), present.stored());
    }

    private boolean hasCurrentHash(Header header, StoredRecord stored) {
        return header.versionHash() == versionHash(stored.record());
    }

    private record MergeInput(@Nullable StoredRecord local, KeyRecord incoming, LedgerEntry ledgerEntry) {}

    private MergeResult mergeWithLedger(
            WriteKind kind, ChangeCause cause, Key key, MergeInput input, OnDurable onDurable) {
        StoredRecord local = input.local;
        KeyRecord merged = input.ledgerEntry.merge(local == null ? null : local.record(), input.incoming);
        if (merged == null) {
            onPurgedCopy.accept(key);
            return Purged.PURGED;
        }
        reportMerge(key, local, input.incoming, merged);
        if (local != null && merged.hasSameVersions(local.record())) {
            return new AlreadyStored(storage.checkDurability(KeySpace.LIVE, key, onDurable));
        }
        return write(kind, cause, key, new StoredRecord(markerAfterMerge(input), merged), onDurable);
    }

    private void reportMerge(Key key, @Nullable StoredRecord local, KeyRecord incoming, KeyRecord merged) {
        onMerged.onMerged(key, local == null ? null : local.record(), incoming, merged);
    }

    private @Nullable ActorMarker markerAfterMerge(MergeInput input) {
        StoredRecord local = input.local;
        if (local == null
                || local.isVote()
                || identity.hasLostWrites(local.record().context(), input.incoming.context())) {
            return null;
        }
        return local.marker();
    }

    private MergeResult write(WriteKind kind, ChangeCause cause, Key key, StoredRecord stored, OnDurable onDurable) {
        // A merge that cannot be stored is not encoded, because it may also be too large for the heap.
        Entry entry = stored.record().valueBytes() > storage.maxRecordBytes() ? null : entryOf(stored);
        int bytes = entry == null ? (int) stored.record().valueBytes() : entry.payload().length;
        WriteKind needed = kind == WriteKind.REPAIR && stored.record().hasOnlyTombstones() ? WriteKind.RELIEF : kind;
        if (storage.isDiskFull() && storage.header(KeySpace.LIVE, key) instanceof Storage.HeaderFound old) {
            needed = needed.forSizes(old.payloadBytes(), bytes);
        }
        ReserveOutcome outcome = storage.reserve(needed, key, bytes);
        if (outcome instanceof Refused refused) {
            if (refused.reason() == RefusalReason.TOO_LARGE) {
                String sizes = "they need " + bytes + " bytes, and the limit is " + storage.maxRecordBytes();
                storage.guard().report(Work.SIZE, key, sizes);
            }
            return new Rejected(refused.reason());
        }
        store(((Reserved) outcome).reservation(), cause, key, Objects.requireNonNull(entry), onDurable);
        return Merged.MERGED;
    }
}
