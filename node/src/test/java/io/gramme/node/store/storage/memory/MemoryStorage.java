package io.gramme.node.store.storage.memory;

import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Storage as a sorted map, for one shard loop. Changes are applied immediately and committed in batches on the writer:
 * one batch is in flight while the next accumulates. Without files the "disk" is a second map, which {@link #restarted}
 * passes to the next process; with files it is a journal.
 */
public final class MemoryStorage implements Storage {
    private static final double WATERMARK = 0.9;

    private final Partitions partitions;
    private final Loops loops;
    private final Limits limits;
    private final NavigableMap<byte[], Entry> records;
    private final NavigableMap<byte[], Unreadable> readFailures = new TreeMap<>(IndexKey::compare);
    private final SortedMap<byte[], Entry> durable;
    private final BatchCommitter commits;
    private Batch nextBatch = new Batch();
    private Batch inFlightBatch = new Batch();
    private boolean stopped;
    private int outstanding;
    private long payloadBytes;

    /**
     * Where a store runs.
     *
     * @param shard the one loop that calls it and is called back
     * @param writer runs the commits
     */
    public record Loops(SerialExecutor shard, SerialExecutor writer, FatalHandler fatal) {}

    /**
     * The limits of a store.
     *
     * @param maxPayloadBytes largest record
     * @param maxOutstanding reservations and uncommitted changes
     * @param capacityBytes payload bytes of all records; ordinary writes are refused above 90 % of it
     */
    public record Limits(int maxPayloadBytes, int maxOutstanding, long capacityBytes) {
        /** 64 MiB per record, 100 000 outstanding, and unlimited capacity. */
        public static final Limits GENEROUS = new Limits(64 << 20, 100_000, Long.MAX_VALUE);
    }

    /** An empty store without files. */
    public MemoryStorage(Partitions partitions, Loops loops, Limits limits) {
        this(partitions, loops, limits, new TreeMap<>(IndexKey::compare));
    }

    private MemoryStorage(Partitions partitions, Loops loops, Limits limits, SortedMap<byte[], Entry> durable) {
        this.partitions = partitions;
        this.loops = loops;
        this.limits = limits;
        this.durable = durable;
        this.records = new TreeMap<>(durable);
        this.commits = batch -> batch.forEach(change -> apply(durable, change));
        this.payloadBytes = payloadBytesOf(records);
    }

    /** Returns a store that replays the journal in the given files and appends to it. */
    public MemoryStorage(Partitions partitions, Loops loops, Limits limits, Files files) throws IOException {
        this.partitions = partitions;
        this.loops = loops;
        this.limits = limits;
        this.durable = new TreeMap<>(IndexKey::compare);
        this.records = new TreeMap<>(IndexKey::compare);
        this.commits = Journal.open(files, change -> apply(records, change));
        this.payloadBytes = payloadBytesOf(records);
    }

    /**
     * Returns the next process's store, with the committed records. This store, which has no files, becomes unusable.
     */
    public MemoryStorage restarted(Loops newLoops) {
        Invariants.check(!(commits instanceof Journal), "a store with files is reopened from them");
        stopped = true;
        return new MemoryStorage(partitions, newLoops, limits, new TreeMap<>(durable));
    }

    /** Refuses reservations from now on. */
    public void stop() {
        stopped = true;
    }

    /** Makes every read of a stored record fail, while its header stays readable. */
    public void failReads(KeySpace space, Key key, Unreadable failure) {
        readFailures.put(indexKey(space, key), failure);
    }

    public void endReadFailures() {
        readFailures.clear();
    }

    @Override
    public ReadOutcome read(KeySpace space, Key key) {
        return read(indexKey(space, key));
    }

    private ReadOutcome read(byte[] indexKey) {
        Entry entry = records.get(indexKey);
        if (entry == null) {
            return Absent.ABSENT;
        }
        return readFailures.containsKey(indexKey) ? readFailures.get(indexKey) : new Found(entry);
    }

    @Override
    public HeaderOutcome header(KeySpace space, Key key) {
        Entry entry = records.get(indexKey(space, key));
        return entry == null ? Absent.ABSENT : new HeaderFound(entry.header(), entry.payload().length);
    }

    @Override
    public ReserveOutcome reserve(WriteKind kind, int bytes) {
        if (stopped) {
            return new Refused(RefusalReason.STOPPED);
        }
        if (bytes > limits.maxPayloadBytes()) {
            return new Refused(RefusalReason.TOO_LARGE);
        }
        if (outstanding >= limits.maxOutstanding()) {
            return new Refused(RefusalReason.OVERLOADED);
        }
        double allowedBytes = limits.capacityBytes() * (kind == WriteKind.ORDINARY ? WATERMARK : 1);
        if (payloadBytes + bytes > allowedBytes) {
            return new Refused(RefusalReason.DISK_FULL);
        }
        outstanding++;
        return new Reserved(new MemoryReservation(this, bytes));
    }

    @Override
    public void release(Reservation reservation) {
        consume(reservation, 0);
        outstanding--;
    }

    @Override
    public void write(Reservation reservation, KeySpace space, Key key, Entry entry, OnDurable onDurable) {
        consume(reservation, entry.payload().length);
        change(new Change(space, key, entry), onDurable);
    }

    @Override
    public void remove(Reservation reservation, KeySpace space, Key key, OnDurable onDurable) {
        consume(reservation, 0);
        change(new Change(space, key, null), onDurable);
    }

    @Override
    public Cursor scan(KeySpace space, int partition, @Nullable Key after) {
        byte[] from =
                after == null ? IndexKey.partitionBound(space, partition) : IndexKey.after(indexKey(space, after));
        return new MapCursor(records, this::read, from, IndexKey.partitionBound(space, partition + 1));
    }

    @Override
    public Cursor scanFrom(KeySpace space, int partition, long fromHash) {
        byte[] from = IndexKey.hashBound(partitions, space, fromHash);
        return new MapCursor(records, this::read, from, IndexKey.partitionBound(space, partition + 1));
    }

    @Override
    public Cursor scanLeaf(int partition, int leaf) {
        return new MapCursor(
                records,
                this::read,
                IndexKey.leafBound(KeySpace.LIVE, partition, leaf),
                IndexKey.leafBound(KeySpace.LIVE, partition, leaf + 1));
    }

    private void consume(Reservation reservation, int bytes) {
        Invariants.check(reservation instanceof MemoryReservation, "not a reservation of this store: %s", reservation);
        MemoryReservation memoryReservation = (MemoryReservation) reservation;
        Invariants.check(
                memoryReservation.owner == this && !memoryReservation.used, "a reservation is used twice or elsewhere");
        Invariants.check(
                bytes <= memoryReservation.bytes,
                "%d payload bytes in a reservation for %d",
                bytes,
                memoryReservation.bytes);
        memoryReservation.used = true;
    }

    @Override
    public @Nullable Durability checkDurability(KeySpace space, Key key, OnDurable onDurable) {
        byte[] indexKey = indexKey(space, key);
        if (nextBatch.keys.contains(indexKey)) {
            nextBatch.callbacks.add(onDurable);
            return null;
        }
        if (inFlightBatch.keys.contains(indexKey)) {
            inFlightBatch.callbacks.add(onDurable);
            return null;
        }
        return Durability.DURABLE;
    }

    @Override
    public void force(Runnable onForced) {
        if (!nextBatch.changes.isEmpty()) {
            nextBatch.callbacks.add(durability -> onForced.run());
        } else if (!inFlightBatch.changes.isEmpty()) {
            inFlightBatch.callbacks.add(durability -> onForced.run());
        } else {
            loops.shard().execute(onForced);
        }
    }

    private void change(Change change, OnDurable onDurable) {
        payloadBytes += apply(records, change);
        nextBatch.changes.add(change);
        nextBatch.keys.add(indexKey(change.space(), change.key()));
        nextBatch.callbacks.add(onDurable);
        commitNext();
    }

    private void commitNext() {
        if (!inFlightBatch.changes.isEmpty() || nextBatch.changes.isEmpty()) {
            return;
        }
        Batch batch = nextBatch;
        inFlightBatch = batch;
        nextBatch = new Batch();
        loops.writer().execute(() -> {
            try {
                commits.commit(batch.changes);
                loops.shard().execute(() -> onCommitted(batch));
            } catch (IOException e) {
                loops.shard().execute(this::stop);
                loops.fatal().onFatal("the journal cannot be written; what it held before is safe", e);
            }
        });
    }

    private void onCommitted(Batch batch) {
        inFlightBatch = new Batch();
        outstanding -= batch.changes.size();
        commitNext();
        batch.callbacks.forEach(callback -> callback.onDurable(Durability.DURABLE));
    }

    private byte[] indexKey(KeySpace space, Key key) {
        return IndexKey.of(partitions, space, key);
    }

    /** Applies a change; returns by how many payload bytes the map grew. */
    private long apply(Map<byte[], Entry> map, Change change) {
        byte[] indexKey = indexKey(change.space(), change.key());
        Entry entry = change.entry();
        Entry old = entry == null ? map.remove(indexKey) : map.put(indexKey, entry);
        return bytesOf(entry) - bytesOf(old);
    }

    private static long bytesOf(@Nullable Entry entry) {
        return entry == null ? 0 : entry.payload().length;
    }

    private static long payloadBytesOf(Map<byte[], Entry> map) {
        return map.values().stream().mapToLong(entry -> entry.payload().length).sum();
    }

    /** Changes that are committed together, their keys and their callbacks. */
    private static final class Batch {
        private final List<Change> changes = new ArrayList<>();
        private final TreeSet<byte[]> keys = new TreeSet<>(IndexKey::compare);
        private final List<OnDurable> callbacks = new ArrayList<>();
    }

    /** A reservation. */
    private static final class MemoryReservation implements Reservation {
        private final MemoryStorage owner;
        private final int bytes;
        private boolean used;

        MemoryReservation(MemoryStorage owner, int bytes) {
            this.owner = owner;
            this.bytes = bytes;
        }
    }
}
