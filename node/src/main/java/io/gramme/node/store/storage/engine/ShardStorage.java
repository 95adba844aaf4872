package io.gramme.node.store.storage.engine;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.ShardNameIndex;
import io.gramme.node.store.storage.ShardTermIndexes;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.log.SegmentReader;
import io.gramme.node.store.storage.log.ShardLog;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One shard's {@link Storage}: its index groups over the shared log. Confined to the shard's event loop. */
final class ShardStorage implements Storage, MerkleTrees {
    private static final Unreadable CLOSED = new Unreadable("the store is closed");
    private final Partitions partitions;
    private final ShardLog log;
    private final SegmentReader segmentReader;
    private final List<GroupStore> ownedGroups;
    private final @Nullable GroupStore[] groups = new GroupStore[IndexGroups.COUNT];
    private final DamageListener damageListener;
    private final Clock clock;
    private final StorageMetrics metrics;
    private final ShardPrefetcher prefetcher;
    private final WriteReservations reservations;
    private final DiskPressure pressure;
    private ShardNameIndex names = ShardNameIndex.NONE;
    private @Nullable GroupedTermIndexes terms;
    private KeyGuard guard = KeyGuard.NONE;
    private BiConsumer<KeySpace, Key> onWrite = (space, key) -> {};
    private boolean closed;

    /** Notified of unreadable index pages. */
    @FunctionalInterface
    interface DamageListener {
        void onIndexDamage(int group, IndexDamage damage);
    }

    /** The shard's components: its side of the log, its segment reader and its groups, and what all shards share. */
    record Components(
            ShardLog log,
            SegmentReader segmentReader,
            List<GroupStore> ownedGroups,
            DamageListener damageListener,
            WriteAllowance allowance,
            DiskPressure pressure) {}

    ShardStorage(Partitions partitions, Components components, SerialExecutor loop, EnginePorts ports) {
        this.pressure = components.pressure();
        this.partitions = partitions;
        this.clock = ports.meter().clock();
        this.metrics = ports.meter().metrics().get();
        Executor readers = read -> {
            metrics().prefetched();
            ports.readers().execute(read);
        };
        this.prefetcher = new ShardPrefetcher(
                this::touch,
                new ShardPrefetcher.Ports(
                        clock, loop, readers, ports.files().hasSmallCache(), ports.files()::threadDiskReadBytes));
        this.log = components.log();
        this.reservations = new WriteReservations(log, components.allowance(), pressure, metrics);
        this.segmentReader = components.segmentReader();
        this.damageListener = components.damageListener();
        this.ownedGroups = components.ownedGroups();
        ownedGroups.forEach(group -> groups[group.number] = group);
        ownedGroups.forEach(group -> group.readThrough(prefetcher));
        segmentReader.readThrough(prefetcher);
        prefetcher.loadRecordsOf(key -> {
            GroupStore group = groups[IndexGroups.ofPartition(partitions.of(key.hash()))];
            return group != null && group.terms().covers(key);
        });
    }

    ShardLog log() {
        return log;
    }

    SegmentReader segmentReader() {
        return segmentReader;
    }

    /** This shard's groups. */
    List<GroupStore> ownedGroups() {
        return ownedGroups;
    }

    /** The metrics for work on this shard's loop. */
    StorageMetrics metrics() {
        return metrics;
    }

    Partitions partitions() {
        return partitions;
    }

    /** The group of a partition, which must be this shard's. */
    GroupStore group(int partition) {
        Invariants.check(!closed, "the store is closed");
        return Invariants.checkNotNull(groups[IndexGroups.ofPartition(partition)], "a partition of this shard");
    }

    @Override
    public @Nullable PartitionTree tree(int partition) {
        return group(partition).trees().tree(partition);
    }

    @Override
    public CheckResult checkLeaf(int partition, int leaf) {
        GroupStore group = group(partition);
        return group.trees().checkLeaf(partition, leaf, group.index());
    }

    @Override
    public int nextOccupied(int partition, int leaf, int end) {
        GroupStore group = group(partition);
        return group.trees().nextOccupied(partition, leaf, end, group.index());
    }

    @Override
    public boolean checkInnerNodes(int partition) {
        PartitionTree tree = tree(partition);
        return tree == null || tree.correctInnerNodes();
    }

    private GroupStore group(Key key) {
        return group(partitions.of(key.hash()));
    }

    @Override
    public ReadOutcome read(KeySpace space, Key key) {
        return closed ? CLOSED : read(group(key), IndexKey.of(partitions, space, key), space, key);
    }

    @Override
    public ReadOutcome read(KeySpace space, Key key, byte[] buffer) {
        return closed ? CLOSED : read(group(key), IndexKey.of(partitions, space, key), space, key, buffer);
    }

    @Override
    public Prefetcher prefetcher() {
        return prefetcher;
    }

    @Override
    public KeyGuard guard() {
        return guard;
    }

    @Override
    public void setGuard(KeyGuard shardGuard) {
        if (!shardGuard.equals(guard)) {
            guard = shardGuard;
            guard.onFailure((work, key) -> log.releaseUnusedLater());
            prefetcher.setGuard(guard);
        }
    }

    @Override
    public void onWrite(BiConsumer<KeySpace, Key> listener) {
        onWrite = listener;
    }

    @Override
    public ShardNameIndex names() {
        return names;
    }

    /** Sets the name index. Call it once, before use. */
    void names(ShardNameIndex shardNames) {
        names = shardNames;
    }

    @Override
    public ShardTermIndexes terms() {
        return terms == null ? ShardTermIndexes.NONE : terms;
    }

    /** Sets the secondary indexes. Call it once, before use. */
    void terms(GroupedTermIndexes shardTerms) {
        terms = shardTerms;
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public boolean isEmpty(KeySpace space, int partition) {
        return !closed && group(partition).isEmpty(space, partition);
    }

    IndexCursor scanIndex(GroupStore group, byte[] from, byte[] to) {
        return prefetcher.scan(group.index(), from, to);
    }

    /** Makes the file accesses that reading or committing a key would make. Damage is left for the read to report. */
    private void touch(KeySpace space, Key key, Prefetcher.Part part) {
        int partition = partitions.of(key.hash());
        GroupStore group = groups[IndexGroups.ofPartition(partition)];
        byte[] indexKey = IndexKey.of(partitions, space, key);
        if (group != null
                && part == Prefetcher.Part.READ
                && space != KeySpace.LIVE
                && group.isEmpty(space, partition)) {
            prefetcher.recentKeys().putRecord(indexKey, Absent.ABSENT);
        } else if (group != null
                && group.lookup(indexKey) instanceof IndexLookup.Hit hit
                && part != Prefetcher.Part.HEADER
                && group.pending(indexKey) == null) {
            readRecord(indexKey, hit.entry(), space, key, null);
        }
    }

    private ReadOutcome readRecord(byte[] indexKey, IndexEntry entry, KeySpace space, Key key, byte @Nullable [] into) {
        RecentKeys recentKeys = prefetcher.recentKeys();
        ReadOutcome outcome = recentKeys.record(indexKey);
        if (outcome == null) {
            outcome = segmentReader.read(entry, space, key, recentKeys.isEnabled() ? null : into);
            recentKeys.putRecord(indexKey, outcome);
        }
        return outcome;
    }

    /** Closes the index. Every later read is reported as unreadable. */
    void close() {
        closed = true;
        prefetcher.close();
        ownedGroups.forEach(group -> group.index().close());
    }

    ReadOutcome read(GroupStore group, byte[] indexKey, KeySpace space, Key key) {
        return read(group, indexKey, space, key, null);
    }

    private ReadOutcome read(GroupStore group, byte[] indexKey, KeySpace space, Key key, byte @Nullable [] into) {
        PendingWrite pending = group.pending(indexKey);
        if (pending != null) {
            return pending.entry == null ? Absent.ABSENT : new Found(pending.entry);
        }
        return readCommitted(group, indexKey, space, key, into);
    }

    /** Reads a live record, and ignores any write of it that a crash could still lose. */
    ReadOutcome readCommitted(Key key) {
        return readCommitted(group(key), IndexKey.of(partitions, KeySpace.LIVE, key), KeySpace.LIVE, key, null);
    }

    private ReadOutcome readCommitted(
            GroupStore group, byte[] indexKey, KeySpace space, Key key, byte @Nullable [] into) {
        long startNanos = clock.monotonicNanos();
        ReadOutcome outcome = readStored(group, indexKey, space, key, into);
        long nanos = clock.monotonicNanos() - startNanos;
        metrics.read(nanos);
        prefetcher.onRead(nanos);
        return outcome;
    }

    private ReadOutcome readStored(GroupStore group, byte[] indexKey, KeySpace space, Key key, byte @Nullable [] into) {
        IndexLookup found = group.lookupToRead(indexKey);
        if (found instanceof IndexLookup.Damaged damaged) {
            return reportUnreadable(group, damaged.damage());
        }
        if (!(found instanceof IndexLookup.Hit hit)) {
            return Absent.ABSENT;
        }
        ReadOutcome outcome = readRecord(indexKey, hit.entry(), space, key, into);
        if (outcome instanceof Unreadable unreadable) {
            metrics.unreadable();
            if (space == KeySpace.LIVE) {
                guard.reportDamage(key, unreadable.reason());
            }
        }
        return outcome;
    }

    @Override
    public HeaderOutcome header(KeySpace space, Key key) {
        if (closed) {
            return CLOSED;
        }
        GroupStore group = group(key);
        byte[] indexKey = IndexKey.of(partitions, space, key);
        PendingWrite pending = group.pending(indexKey);
        if (pending != null) {
            return pending.entry == null
                    ? Absent.ABSENT
                    : new HeaderFound(pending.entry.header(), pending.entry.payload().length);
        }
        long startNanos = clock.monotonicNanos();
        IndexLookup found = group.lookupToRead(indexKey);
        prefetcher.onRead(clock.monotonicNanos() - startNanos);
        if (found instanceof IndexLookup.Hit hit) {
            return new HeaderFound(hit.entry().header(), payloadBytes(hit.entry(), key));
        }
        return found instanceof IndexLookup.Damaged damaged ? reportUnreadable(group, damaged.damage()) : Absent.ABSENT;
    }

    static int payloadBytes(IndexEntry entry, Key key) {
        return entry.length() - ShardLog.putFrameBytes(key, 0);
    }

    Unreadable reportUnreadable(GroupStore group, IndexDamage damage) {
        metrics.unreadable();
        damageListener.onIndexDamage(group.number, damage);
        return new Unreadable("index run " + damage.run() + ", page " + damage.page() + ": " + damage.reason());
    }

    @Override
    public ReserveOutcome reserve(WriteKind kind, int payloadBytes) {
        prefetcher.checkMayWrite();
        return reservations.reserve(kind, payloadBytes, terms);
    }

    @Override
    public ReserveOutcome reserve(WriteKind kind, Key key, int payloadBytes) {
        prefetcher.checkMayWrite();
        boolean waits = kind != WriteKind.ORDINARY
                && !closed
                && group(key).terms().covers(key)
                && terms != null
                && terms.isBehindWithMarkers(group(key), false);
        return waits ? reservations.waitForCompaction() : reservations.reserve(kind, payloadBytes, terms);
    }

    @Override
    public ReserveOutcome reserveForCleanup(KeySpace space, Key key, int payloadBytes) {
        prefetcher.checkMayWrite();
        boolean waits = space == KeySpace.LIVE
                && !closed
                && group(key).terms().covers(key)
                && reservations.awaitsMerge(group(key), key, terms);
        WriteKind kind = !closed && reservations.isKeptBySnapshot(group(key), IndexKey.of(partitions, space, key))
                ? WriteKind.REPAIR
                : WriteKind.RECLAIM;
        return waits ? reservations.waitForCompaction() : reserve(kind, payloadBytes);
    }

    @Override
    public int maxRecordBytes() {
        return log.maxPayloadBytes();
    }

    @Override
    public boolean isDiskFull() {
        return log.diskSpace().isFull();
    }

    @Override
    public boolean isDiskTight() {
        return pressure.tight || isDiskFull();
    }

    @Override
    public String describeDiskSpace() {
        return "the disk is full: " + log.diskSpace().text();
    }

    @Override
    public void release(Reservation reservation) {
        log.release(WriteReservations.consume(reservation, 0));
    }

    @Override
    public void write(Reservation reservation, KeySpace space, Key key, Entry entry, OnDurable onDurable) {
        int payloadBytes = entry.payload().length;
        int reservedBytes = WriteReservations.consume(reservation, payloadBytes);
        int frameBytes = ShardLog.putFrameBytes(key, payloadBytes);
        IndexEntry.checkFits(entry.header(), frameBytes);
        byte[] indexKey = IndexKey.of(partitions, space, key);
        PendingWrite write = new PendingWrite(group(key), indexKey, entry, frameBytes, guarded(key, onDurable));
        append(write, space, key, reservedBytes);
        onWrite.accept(space, key);
    }

    private OnDurable guarded(Key key, OnDurable onDurable) {
        return durability -> guard.contain(Work.TASK, key, () -> onDurable.onDurable(durability));
    }

    private void append(PendingWrite write, KeySpace space, Key key, int reservedBytes) {
        GroupStore group = group(key);
        if (space == KeySpace.LIVE && group.terms().covers(key)) {
            ReadOutcome after = write.entry == null ? Absent.ABSENT : new Found(write.entry);
            write.termUpdate = group.terms().prepare(key, read(group, write.indexKey, space, key), after, guard);
        }
        ShardLog.AppendReservation reserved = new ShardLog.AppendReservation(reservedBytes, write);
        try {
            group.addPending(write);
            if (write.entry == null) {
                log.remove(group.nextSequence(), space, key, reserved);
            } else {
                log.put(group.nextSequence(), space, key, write.entry, reserved);
            }
        } catch (RuntimeException | StackOverflowError e) {
            throw new Invariants.BrokenInvariant("a write is applied but not logged", e);
        }
    }

    @Override
    public @Nullable Durability checkDurability(KeySpace space, Key key, OnDurable onDurable) {
        PendingWrite pending = group(key).pending(IndexKey.of(partitions, space, key));
        if (pending == null) {
            return log.ackDurability();
        }
        pending.addCallback(guarded(key, onDurable));
        return null;
    }

    @Override
    public void force(Runnable onForced) {
        log.force(() -> guard.contain(Work.TASK, null, onForced));
    }

    @Override
    public @Nullable Fsync currentFsync() {
        return log.commitFsync();
    }

    @Override
    public void remove(Reservation reservation, KeySpace space, Key key, OnDurable onDurable) {
        int reservedBytes = WriteReservations.consume(reservation, 0);
        byte[] indexKey = IndexKey.of(partitions, space, key);
        PendingWrite write =
                new PendingWrite(group(key), indexKey, null, ShardLog.removeFrameBytes(key), guarded(key, onDurable));
        append(write, space, key, reservedBytes);
    }

    @Override
    public void setGarbage(Predicate<Key> test) {
        ownedGroups.forEach(group -> group.setGarbage(test));
    }

    @Override
    public void onBucketDropped() {
        pressure.hasDroppedBuckets = true;
    }

    @Override
    public Discard discard(KeySpace space, Key key) {
        return reservations.awaitsMerge(group(key), key, terms)
                ? Discard.LATER
                : group(key).discard(IndexKey.of(partitions, space, key), key, log.committedEnd());
    }

    @Override
    public Cursor scan(KeySpace space, int partition, @Nullable Key after) {
        byte[] from = after == null
                ? IndexKey.partitionBound(space, partition)
                : IndexKey.after(IndexKey.of(partitions, space, after));
        byte[] to = IndexKey.partitionBound(space, partition + 1);
        return new OverlayCursor(this, group(partition), space, from, to);
    }

    @Override
    public Cursor scanFrom(KeySpace space, int partition, long fromHash) {
        Invariants.check(partitions.of(fromHash) == partition, "a hash outside partition %s", partition);
        byte[] to = IndexKey.partitionBound(space, partition + 1);
        byte[] from = IndexKey.hashBound(partitions, space, fromHash);
        return new OverlayCursor(this, group(partition), space, from, to);
    }

    @Override
    public Cursor scanLeaf(int partition, int leaf) {
        byte[] from = IndexKey.leafBound(KeySpace.LIVE, partition, leaf);
        byte[] to = IndexKey.leafBound(KeySpace.LIVE, partition, leaf + 1);
        return new OverlayCursor(this, group(partition), KeySpace.LIVE, from, to);
    }
}
