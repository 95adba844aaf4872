package io.gramme.node.replication.handoff;

import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.metrics.HandoffMetrics.Drop;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.Found;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.ReadOutcome;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.node.store.storage.Storage.ReserveOutcome;
import io.gramme.node.store.storage.Storage.Unreadable;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores one shard's hints in {@code Space.HINT}. When full, it rejects new hints, counts the rejection and marks the
 * partition for repair; it never drops a hint that may be the last copy. Hints are counted in memory per partition, on
 * first access or shortly after {@link #start}. Confined to the shard's event loop.
 *
 * <p>This store does not know which owners received a write from its coordinator. An expired hint, or any hint once the
 * store is 90% full, is therefore dropped only if the acknowledgements that this node received satisfy its W and form a
 * majority of the replica set. {@link HintDelivery} collects them; all other hints stay until they are delivered.
 */
public final class Hints implements HintStore {
    private static final long RECOUNT_MILLIS = 60_000;
    private static final OnDurable IGNORE_DURABILITY = durability -> {};

    private final Ports ports;
    private final HandoffSettings settings;
    private final int[] partitions;
    private final BitSet counted = new BitSet();
    private final BitSet awaitingRecount = new BitSet();
    private final HintCounts counts = new HintCounts();
    private RecordStore records;
    private Runnable onWork = () -> {};

    /** The dependencies of a shard's hints. All are confined to the shard's event loop. */
    public record Ports(Clock clock, Timers timers, HandoffMetrics metrics, DuePartitions due) {}

    /**
     * @param records the shard's records, whose storage also holds the hints
     * @param partitions this shard's partitions, ascending
     */
    public Hints(RecordStore records, Ports ports, HandoffSettings settings, int[] partitions) {
        this.records = records;
        this.ports = ports;
        this.settings = settings;
        this.partitions = partitions.clone();
    }

    /** Starts counting the hints left by the previous process, one partition per event loop task. */
    public void start() {
        countFrom(0);
    }

    /** Switches to a new node identity. The underlying storage is unchanged. */
    public void actAs(RecordStore newRecords) {
        records = newRecords;
    }

    /** Returns the hint counts by ascending node index. Incomplete until the initial count has finished. */
    public List<HintTarget> view() {
        return counts.view(ports.clock().wallMillis());
    }

    /** Whether a partition has a hint for one of the selected nodes. */
    public boolean hasHintFor(int partition, IntPredicate nodes) {
        ensureCounted(partition);
        return counts.targets().stream().anyMatch(node -> nodes.test(node) && counts.keeps(node, partition));
    }

    private void countFrom(int next) {
        if (next < partitions.length) {
            ensureCounted(partitions[next]);
            ports.timers().schedule(0, () -> countFrom(next + 1));
        }
    }

    private void ensureCounted(int partition) {
        if (!counted.get(partition)) {
            counted.set(partition);
            recount(partition);
        }
    }

    /** Drops a hint if it is corrupt. Its owners are then unknown, so its whole partition is counted again. */
    void dropIfCorrupt(int partition, Key key) {
        if (isCorrupt(storage().read(Space.HINT, key))) {
            recount(partition);
        }
    }

    private static boolean isCorrupt(ReadOutcome outcome) {
        return outcome instanceof Unreadable unreadable && unreadable.corrupt();
    }

    /**
     * Counts a partition's readable hints. Any other hint blocks the partition's purges, so a corrupt one is dropped, and
     * one whose read failed is tried again later.
     */
    private void recount(int partition) {
        long pendingBefore = counts.pending();
        long bytesBefore = counts.bytes();
        counts.clear(partition);
        List<Key> corrupt = new ArrayList<>();
        boolean complete = true;
        try (Cursor cursor = storage().scan(Space.HINT, partition, null)) {
            while (cursor.next()) {
                ReadOutcome outcome = cursor.read();
                if (isCorrupt(outcome)) {
                    corrupt.add(cursor.key());
                } else {
                    complete &= count(partition, outcome);
                }
            }
            complete &= cursor.interruption() == null;
        }
        int dropped = removeUncounted(corrupt);
        ports.metrics().stored(counts.pending() - pendingBefore + dropped, counts.bytes() - bytesBefore);
        if (dropped > 0) {
            ports.metrics().dropped(Drop.CORRUPT, dropped, 0);
        }
        if (!complete || !corrupt.isEmpty()) {
            ports.due().markDue(partition);
        }
        if (!complete || dropped < corrupt.size()) {
            recountLater(partition);
        }
        onWork.run();
    }

    private void recountLater(int partition) {
        if (!awaitingRecount.get(partition)) {
            awaitingRecount.set(partition);
            ports.timers().schedule(RECOUNT_MILLIS, () -> {
                awaitingRecount.clear(partition);
                if (!storage().isClosed()) {
                    recount(partition);
                }
            });
        }
    }

    /** Returns {@code false} if the hint cannot be read or decoded. */
    private boolean count(int partition, ReadOutcome outcome) {
        if (!(outcome instanceof Found found)) {
            return false;
        }
        try {
            byte[] payload = found.entry().payload();
            counts.add(partition, HintRecord.stateOf(payload), payload.length);
            return true;
        } catch (MalformedRecordException malformed) {
            return false;
        }
    }

    /** Returns the number of hints that the disk had space to remove. */
    private int removeUncounted(List<Key> keys) {
        int removed = 0;
        for (Key key : keys) {
            if (storage().reserve(WriteKind.RELIEF, 0) instanceof Storage.Reserved reserved) {
                storage().remove(reserved.reservation(), Space.HINT, key, IGNORE_DURABILITY);
                removed++;
            }
        }
        return removed;
    }

    /** A hint as currently stored. */
    record Current(HintRecord hint, StoredRecord stored, Entry entry) {
        int bytes() {
            return entry.payload().length;
        }
    }

    /** Extracts the stored record from a hint's payload, without its terms. */
    public static StoredRecord recordOf(byte[] payload) throws MalformedRecordException {
        return HintRecord.decode(payload).record();
    }

    private sealed interface Look {}

    private record There(Current current) implements Look {}

    private record NotThere(@Nullable String damage) implements Look {}

    private Look find(Key key) {
        ReadOutcome outcome = storage().read(Space.HINT, key);
        if (outcome instanceof Unreadable unreadable) {
            return new NotThere(unreadable.reason());
        }
        if (!(outcome instanceof Found found)) {
            return new NotThere(null);
        }
        try {
            HintRecord hint = HintRecord.decode(found.entry().payload());
            return new There(new Current(hint, hint.record(), found.entry()));
        } catch (MalformedRecordException malformed) {
            return new NotThere("cannot decode the hint: " + malformed.getMessage());
        }
    }

    /** Returns a key's hint, or {@code null} if it is missing or unreadable. */
    @Nullable
    Current current(Key key) {
        return find(key) instanceof There present ? present.current : null;
    }

    @Override
    public Lookup lookup(Key key) {
        Look lookup = find(key);
        if (lookup instanceof There present) {
            return new Held(
                    present.current.stored,
                    present.current.hint.state().owners().toArray());
        }
        String damage = ((NotThere) lookup).damage;
        return damage == null ? Missing.MISSING : new Broken(damage);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // receive returns the same instance if nothing changed
    public Outcome keep(Key key, KeyRecord incoming, Obligation obligation, OnDurable onDurable) {
        ensureCounted(obligation.partition());
        Look lookup = find(key);
        if (lookup instanceof NotThere missing && missing.damage != null) {
            return new NotReadable(missing.damage);
        }
        Current before = lookup instanceof There present ? present.current : null;
        if (before == null) {
            HintDeliveryState state =
                    HintDeliveryState.of(obligation, ports.clock().wallMillis());
            return put(key, obligation, new Next(null, state, StoredRecord.unmarked(incoming)), onDurable);
        }
        if (records.mustAwaitCheck(key, before.stored.record(), incoming)) {
            return new NotReadable("the restored hint has not been checked yet");
        }
        HintDeliveryState state = before.hint.state();
        if (exceedsMaxOwners(state, obligation)) {
            return full(obligation.partition());
        }
        StoredRecord merged = before.stored.receive(incoming, records.identity());
        boolean sameRecord = merged == before.stored;
        HintDeliveryState next = sameRecord ? state.joined(obligation) : state.changed(obligation);
        if (sameRecord && next.equals(state)) {
            return new Kept(storage().settled(Space.HINT, key, onDurable));
        }
        return put(key, obligation, new Next(before, next, merged), onDurable);
    }

    private static boolean exceedsMaxOwners(HintDeliveryState state, Obligation obligation) {
        return state.owners().with(obligation.owners()).size() > MAX_OWNERS;
    }

    private record Next(@Nullable Current before, HintDeliveryState state, StoredRecord stored) {}

    private Outcome put(Key key, Obligation obligation, Next next, OnDurable onDurable) {
        Entry entry = entryOf(next.state, next.stored);
        int growth = entry.payload().length - (next.before == null ? 0 : next.before.bytes());
        if (growth > 0 && counts.bytes() + growth > settings.maxBytes()) {
            return full(obligation.partition());
        }
        WriteKind kind = next.stored.record().holdsOnlyTombstones() ? WriteKind.RELIEF : WriteKind.ORDINARY;
        ReserveOutcome reserveOutcome = storage().reserve(kind, entry.payload().length);
        if (reserveOutcome instanceof Storage.Refused refused) {
            return new NoRoom(refused.reason());
        }
        Reservation granted = ((Storage.Reserved) reserveOutcome).reservation();
        write(granted, key, obligation.partition(), new Change(next.before, next.state, entry), onDurable);
        return new Kept(null);
    }

    private Full full(int partition) {
        ports.metrics().refused();
        ports.due().markDue(partition);
        return Full.FULL;
    }

    private Entry entryOf(HintDeliveryState state, StoredRecord stored) {
        Entry entry = records.entryOf(stored);
        return new Entry(entry.header(), new HintRecord(state, entry.payload()).encode());
    }

    private record Change(@Nullable Current before, HintDeliveryState state, Entry entry) {}

    private void write(Reservation reserveOutcome, Key key, int partition, Change change, OnDurable onDurable) {
        int bytes = change.entry.payload().length;
        Current before = change.before;
        if (before == null) {
            ports.metrics().stored(1, bytes);
        } else {
            counts.remove(partition, before.hint.state(), before.bytes());
            ports.metrics().stored(0, bytes - before.bytes());
        }
        counts.add(partition, change.state, bytes);
        storage().write(reserveOutcome, Space.HINT, key, change.entry, onDurable);
        onWork.run();
    }

    @Override
    public Room reserve(int recordBytes) {
        if (counts.bytes() + recordBytes > settings.maxBytes()) {
            ports.metrics().refused();
            return Full.FULL;
        }
        int bytes = (int) Math.min(Integer.MAX_VALUE, (long) recordBytes + HintDeliveryState.MAX_BYTES);
        ReserveOutcome reserveOutcome = storage().reserve(WriteKind.ORDINARY, bytes);
        return reserveOutcome instanceof Storage.Reserved reserved
                ? new Reserved(reserved.reservation())
                : new NoRoom(((Storage.Refused) reserveOutcome).reason());
    }

    @Override
    public void release(Reservation reserveOutcome) {
        storage().release(reserveOutcome);
    }

    @Override
    public void store(
            Reservation reserveOutcome, Key key, StoredRecord coordinated, Obligation obligation, OnDurable onDurable) {
        ensureCounted(obligation.partition());
        Current before = current(key);
        HintDeliveryState state;
        if (before == null) {
            state = HintDeliveryState.of(obligation, ports.clock().wallMillis());
        } else if (exceedsMaxOwners(before.hint.state(), obligation)) {
            // Drop the owners of old rings: a fallback coordinates for all current owners, which replace them.
            state = before.hint
                    .state()
                    .withOwners(NodeSet.of(obligation.owners()))
                    .changed(obligation);
        } else {
            state = before.hint.state().changed(obligation);
        }
        Entry entry = entryOf(state, coordinated);
        write(reserveOutcome, key, obligation.partition(), new Change(before, state, entry), onDurable);
    }

    /** Sets the listener that is called whenever there are new hints to deliver. Call once. */
    void onWork(Runnable listener) {
        onWork = listener;
    }

    HintCounts counts() {
        return counts;
    }

    RecordStore records() {
        return records;
    }

    Storage storage() {
        return records.storage();
    }

    /**
     * Replaces the terms of a hint that {@link #current} returned in the same event loop task. Returns {@code false} if
     * the disk has no space.
     */
    boolean amend(Key key, int partition, Current before, HintDeliveryState state) {
        byte[] payload = before.hint.with(state).encode();
        ReserveOutcome reserveOutcome = storage().reserve(WriteKind.RELIEF, payload.length);
        if (!(reserveOutcome instanceof Storage.Reserved reserved)) {
            return false;
        }
        Entry entry = new Entry(before.entry.header(), payload);
        write(reserved.reservation(), key, partition, new Change(before, state, entry), IGNORE_DURABILITY);
        return true;
    }

    /** Removes a hint that all owners acknowledged. */
    void removeDelivered(Key key, int partition, Current before) {
        if (remove(key, partition, before)) {
            ports.metrics().replayed(1, before.bytes());
        }
    }

    /** Drops a hint whose record is on W owners. Anti-entropy repairs the remaining owners. */
    void drop(Drop reason, Key key, int partition, Current before) {
        if (remove(key, partition, before)) {
            ports.metrics().dropped(reason, 1, before.bytes());
            ports.due().markDue(partition);
        }
    }

    /** Removes a hint that was quarantined. Returns {@code false} if the disk currently has no space. */
    public boolean removeQuarantined(int partition, Key key) {
        Current now = current(key);
        ensureCounted(partition);
        return now == null || remove(key, partition, now);
    }

    private boolean remove(Key key, int partition, Current before) {
        ReserveOutcome reserveOutcome = storage().reserve(WriteKind.RELIEF, 0);
        if (!(reserveOutcome instanceof Storage.Reserved reserved)) {
            return false;
        }
        counts.remove(partition, before.hint.state(), before.bytes());
        storage().remove(reserved.reservation(), Space.HINT, key, IGNORE_DURABILITY);
        return true;
    }

    /** Returns the reason to drop a hint once its record is on W owners, or {@code null} if there is none. */
    @Nullable
    Drop wouldDrop(HintDeliveryState state) {
        if (isPastAge(state.createdMillis())) {
            return Drop.AGE;
        }
        return isNearlyFull() ? Drop.ROOM : null;
    }

    /** Whether a node's oldest hint has exceeded the maximum age. */
    boolean hasPastAge(int node) {
        return isPastAge(counts.oldestMillis(node));
    }

    private boolean isPastAge(long createdMillis) {
        return ports.clock().wallMillis() - createdMillis > settings.maxAgeMillis();
    }

    /** Whether the store is 90% full, so that space is freed before hints have to be rejected. */
    boolean isNearlyFull() {
        return counts.bytes() > settings.maxBytes() - settings.maxBytes() / 10;
    }
}
