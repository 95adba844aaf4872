package io.gramme.node.replication.handoff;

import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.metrics.HandoffMetrics.DropReason;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.Found;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.ReadOutcome;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.node.store.storage.Storage.ReserveOutcome;
import io.gramme.node.store.storage.Storage.Unreadable;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores one shard's hints in {@code KeySpace.HINT}. When full, it rejects new hints, counts the rejection and marks
 * the partition for repair; it never drops a hint that may be the last copy. Hints are counted in memory per partition,
 * on first access or shortly after {@link #start}. Confined to the shard's event loop.
 *
 * <p>This store does not record which owners received a write from its coordinator. An expired hint, or any hint once
 * the store is 90% full, is therefore dropped only if the acknowledgements that this node received satisfy its W and
 * form a majority of the replica set. {@link HintDelivery} collects them; all other hints stay until they are
 * delivered.
 */
public final class Hints implements HintStore {
    private static final long RECOUNT_DELAY_MILLIS = 60_000;

    private static final OnDurable IGNORE_DURABILITY = durability -> {};

    private final Ports ports;
    private final HandoffSettings settings;
    private final int[] partitions;
    private final BitSet counted = new BitSet();
    private final Map<Integer, HintCount> counting = new HashMap<>();
    private final BitSet awaitingRecount = new BitSet();
    private final HintCounts counts = new HintCounts(this::publishSoon);
    private RecordStore records;
    private Runnable onWork = () -> {};
    private boolean isPublicationScheduled;
    private volatile HintTotals.OfShard published = new HintTotals.OfShard(List.of(), 0, true);

    /** The dependencies of a shard's hints. All are confined to the shard's event loop. */
    public record Ports(Clock clock, Timers timers, HandoffMetrics metrics, DuePartitions duePartitions) {}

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
        publishSoon();
        countFrom(0);
    }

    /** Switches to a new node identity. The underlying storage is unchanged. */
    public void replaceRecords(RecordStore newRecords) {
        records = newRecords;
    }

    /** Returns the hint counts by ascending node index. Incomplete until the initial count has finished. */
    public List<HintTarget> totalsByTarget() {
        return counts.totalsByTarget(ports.clock().wallMillis());
    }

    /** Returns the counts, which follow every change by one event loop task. Thread-safe. */
    HintTotals.OfShard published() {
        return published;
    }

    private void publishSoon() {
        if (isPublicationScheduled) {
            return;
        }
        isPublicationScheduled = true;
        ports.timers().schedule(0, () -> {
            isPublicationScheduled = false;
            boolean isCounting =
                    !counting.isEmpty() || !Arrays.stream(partitions).allMatch(counted::get);
            published = new HintTotals.OfShard(totalsByTarget(), ports.clock().monotonicMillis(), isCounting);
        });
    }

    /** Whether all hints are in the counts. */
    public boolean isCountComplete() {
        return counting.isEmpty()
                && Arrays.stream(partitions)
                        .allMatch(
                                partition -> counted.get(partition) || storage().isEmpty(KeySpace.HINT, partition));
    }

    /** Whether a partition has a hint for one of the selected nodes, or may have one that is not counted yet. */
    public boolean hasHintFor(int partition, IntPredicate nodes) {
        ensureCounted(partition);
        return counting.containsKey(partition)
                || counts.targets().stream().anyMatch(node -> nodes.test(node) && counts.hasHints(node, partition));
    }

    private void countFrom(int next) {
        if (next < partitions.length) {
            ensureCounted(partitions[next]);
            Runnable proceed = () -> ports.timers().schedule(0, () -> countFrom(next + 1));
            HintCount running = counting.get(partitions[next]);
            if (running == null) {
                proceed.run();
            } else {
                running.onEnd(proceed);
            }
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
        if (storage().read(KeySpace.HINT, key) instanceof Unreadable unreadable && unreadable.corrupt()) {
            recount(partition);
        }
    }

    private void recount(int partition) {
        if (counting.containsKey(partition)) {
            recountLater(partition);
            return;
        }
        HintCount count = new HintCount(storage(), ports, counts, partition);
        counting.put(partition, count);
        count.onEnd(() -> {
            counting.remove(partition);
            publishSoon();
            if (!count.isComplete()) {
                recountLater(partition);
            }
            onWork.run();
        });
        count.start();
    }

    /** Whether the counts reflect a key. A count in progress reads the other keys later, in their state at that time. */
    private boolean isCounted(int partition, Key key) {
        HintCount running = counting.get(partition);
        return running == null || running.hasPassed(key);
    }

    private void recountLater(int partition) {
        if (!awaitingRecount.get(partition)) {
            awaitingRecount.set(partition);
            ports.timers().schedule(RECOUNT_DELAY_MILLIS, () -> {
                awaitingRecount.clear(partition);
                recount(partition);
            });
        }
    }

    /** A hint as currently stored. */
    record StoredHint(HintRecord hint, StoredRecord stored, Entry entry) {
        int bytes() {
            return entry.payload().length;
        }
    }

    /** Extracts the stored record from a hint's payload, without its delivery state. */
    public static StoredRecord recordOf(byte[] payload) throws MalformedRecordException {
        return HintRecord.decode(payload).record();
    }

    private sealed interface LookupResult {}

    private record Present(StoredHint current) implements LookupResult {}

    private record Absent(@Nullable String damage) implements LookupResult {}

    private LookupResult find(Key key) {
        ReadOutcome outcome = storage().read(KeySpace.HINT, key);
        if (outcome instanceof Unreadable unreadable) {
            return new Absent(unreadable.reason());
        }
        if (!(outcome instanceof Found found)) {
            return new Absent(null);
        }
        try {
            HintRecord hint = HintRecord.decode(found.entry().payload());
            return new Present(new StoredHint(hint, hint.record(), found.entry()));
        } catch (MalformedRecordException e) {
            return new Absent("cannot decode the hint: " + e.getMessage());
        }
    }

    /** Returns a key's hint, or {@code null} if it is missing or unreadable. */
    @Nullable
    StoredHint current(Key key) {
        return find(key) instanceof Present present ? present.current : null;
    }

    @Override
    public Lookup lookup(Key key) {
        LookupResult lookup = find(key);
        if (lookup instanceof Present present) {
            return new Hint(
                    present.current.stored,
                    present.current.hint.state().owners().toArray());
        }
        String damage = ((Absent) lookup).damage;
        return damage == null ? Missing.MISSING : new ReadFailed(damage);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // receive returns the same instance if nothing changed
    public Outcome merge(Key key, KeyRecord incoming, Recipients recipients, OnDurable onDurable) {
        ensureCounted(recipients.partition());
        LookupResult lookup = find(key);
        if (lookup instanceof Absent missing && missing.damage != null) {
            return new MergeFailed(missing.damage);
        }
        StoredHint before = lookup instanceof Present present ? present.current : null;
        if (before == null) {
            HintDeliveryState state =
                    HintDeliveryState.of(recipients, ports.clock().wallMillis());
            return put(key, recipients, new MergedHint(null, state, StoredRecord.unmarked(incoming)), onDurable);
        }
        if (records.mustAwaitRestoreCheck(key, before.stored.record(), incoming)) {
            return new MergeFailed("the restored hint has not been checked yet");
        }
        HintDeliveryState state = before.hint.state();
        if (exceedsMaxOwners(state, recipients)) {
            return rejectAsFull(recipients.partition());
        }
        StoredRecord merged = before.stored.receive(incoming, records.identity());
        boolean sameRecord = merged == before.stored;
        HintDeliveryState next = sameRecord ? state.withAddedOwners(recipients) : state.changed(recipients);
        if (sameRecord && next.equals(state)) {
            return new Stored(storage().checkDurability(KeySpace.HINT, key, onDurable));
        }
        return put(key, recipients, new MergedHint(before, next, merged), onDurable);
    }

    private static boolean exceedsMaxOwners(HintDeliveryState state, Recipients recipients) {
        return state.owners().with(recipients.owners()).size() > MAX_OWNERS;
    }

    private record MergedHint(@Nullable StoredHint before, HintDeliveryState state, StoredRecord stored) {}

    private Outcome put(Key key, Recipients recipients, MergedHint next, OnDurable onDurable) {
        Entry entry = entryOf(next.state, next.stored);
        int growthBytes = entry.payload().length - (next.before == null ? 0 : next.before.bytes());
        if (growthBytes > 0 && counts.bytes() + growthBytes > settings.maxBytes()) {
            return rejectAsFull(recipients.partition());
        }
        // Clients cannot resolve a hint, so it must remain small enough to be merged with what its owners have.
        if (growthBytes > 0 && entry.payload().length > storage().maxRecordBytes() / 4 * 3) {
            return new WriteRejected(Storage.RefusalReason.TOO_LARGE);
        }
        WriteKind kind = next.stored.record().hasOnlyTombstones() ? WriteKind.RELIEF : WriteKind.ORDINARY;
        ReserveOutcome reserveOutcome = storage().reserve(kind, entry.payload().length);
        if (reserveOutcome instanceof Storage.Refused refused) {
            return new WriteRejected(refused.reason());
        }
        Reservation granted = ((Storage.Reserved) reserveOutcome).reservation();
        write(granted, key, recipients.partition(), new Change(next.before, next.state, entry), onDurable);
        return new Stored(null);
    }

    private Full rejectAsFull(int partition) {
        ports.metrics().refused();
        ports.duePartitions().markDue(partition);
        return Full.FULL;
    }

    private Entry entryOf(HintDeliveryState state, StoredRecord stored) {
        Entry entry = records.entryOf(stored);
        return new Entry(entry.header(), new HintRecord(state, ValueBytes.of(entry.payload())).encode());
    }

    private record Change(@Nullable StoredHint before, HintDeliveryState state, Entry entry) {}

    private void write(Reservation reservation, Key key, int partition, Change change, OnDurable onDurable) {
        if (isCounted(partition, key)) {
            int bytes = change.entry.payload().length;
            StoredHint before = change.before;
            if (before == null) {
                ports.metrics().stored(1, bytes);
            } else {
                counts.remove(partition, before.hint.state(), before.bytes());
                ports.metrics().stored(0, bytes - before.bytes());
            }
            counts.add(partition, change.state, bytes);
        }
        storage().write(reservation, KeySpace.HINT, key, change.entry, onDurable);
        onWork.run();
    }

    @Override
    public ReserveResult reserve(int recordBytes) {
        if (counts.bytes() + recordBytes > settings.maxBytes()) {
            ports.metrics().refused();
            return Full.FULL;
        }
        int bytes = (int) Math.min(Integer.MAX_VALUE, (long) recordBytes + HintDeliveryState.MAX_BYTES);
        ReserveOutcome reserveOutcome = storage().reserve(WriteKind.ORDINARY, bytes);
        return reserveOutcome instanceof Storage.Reserved reserved
                ? new Reserved(reserved.reservation())
                : new WriteRejected(((Storage.Refused) reserveOutcome).reason());
    }

    @Override
    public void release(Reservation reservation) {
        storage().release(reservation);
    }

    @Override
    public void store(
            Reservation reservation, Key key, StoredRecord coordinated, Recipients recipients, OnDurable onDurable) {
        ensureCounted(recipients.partition());
        StoredHint before = current(key);
        HintDeliveryState state;
        if (before == null) {
            state = HintDeliveryState.of(recipients, ports.clock().wallMillis());
        } else if (exceedsMaxOwners(before.hint.state(), recipients)) {
            // Drop the owners of old rings: a fallback coordinates for all current owners, which replace them.
            state = before.hint
                    .state()
                    .withOwners(NodeSet.of(recipients.owners()))
                    .changed(recipients);
        } else {
            state = before.hint.state().changed(recipients);
        }
        Entry entry = entryOf(state, coordinated);
        write(reservation, key, recipients.partition(), new Change(before, state, entry), onDurable);
    }

    /** Sets the listener that is called whenever there are new hints to deliver. Call once. */
    void setNewHintListener(Runnable listener) {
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
     * Replaces the delivery state of a hint that {@link #current} returned in the same event loop task. Returns {@code
     * false} if the disk has no space.
     */
    boolean updateState(Key key, int partition, StoredHint before, HintDeliveryState state) {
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
    void removeDelivered(Key key, int partition, StoredHint before) {
        if (remove(key, partition, before)) {
            ports.metrics().replayed(1, before.bytes());
        }
    }

    /** Drops a hint whose record is on W owners. Anti-entropy repairs the remaining owners. */
    void drop(DropReason reason, Key key, int partition, StoredHint before) {
        if (remove(key, partition, before)) {
            ports.metrics().dropped(reason, 1, before.bytes());
            ports.duePartitions().markDue(partition);
        }
    }

    /** Removes a hint that must not be delivered. Returns {@code false} if the disk currently has no space. */
    public boolean discard(int partition, Key key) {
        StoredHint stored = current(key);
        ensureCounted(partition);
        boolean isGone = stored == null || remove(key, partition, stored);
        if (isGone && stored != null) {
            ports.metrics().dropped(DropReason.COVERED, 1, stored.bytes());
        }
        return isGone;
    }

    private boolean remove(Key key, int partition, StoredHint before) {
        ReserveOutcome reserveOutcome = storage().reserve(WriteKind.RECLAIM, 0);
        if (!(reserveOutcome instanceof Storage.Reserved reserved)) {
            return false;
        }
        if (isCounted(partition, key)) {
            counts.remove(partition, before.hint.state(), before.bytes());
        } else {
            // The caller reports the removal, so the gauges must have included the hint.
            ports.metrics().stored(1, before.bytes());
        }
        storage().remove(reserved.reservation(), KeySpace.HINT, key, IGNORE_DURABILITY);
        return true;
    }

    /** Returns the reason to drop a hint once its record is on W owners, or {@code null} if there is none. */
    @Nullable
    DropReason dropReasonFor(HintDeliveryState state) {
        if (isPastMaxAge(state.createdMillis())) {
            return DropReason.AGE;
        }
        return isNearlyFull() ? DropReason.ROOM : null;
    }

    /** Whether a node's oldest hint has exceeded the maximum age. */
    boolean hasHintPastMaxAge(int node) {
        return isPastMaxAge(counts.oldestCreatedMillis(node));
    }

    private boolean isPastMaxAge(long createdMillis) {
        return ports.clock().wallMillis() - createdMillis > settings.maxAgeMillis();
    }

    /** Whether the store is 90% full, so that space is freed before hints have to be rejected. */
    boolean isNearlyFull() {
        return counts.bytes() > settings.maxBytes() - settings.maxBytes() / 10;
    }
}
