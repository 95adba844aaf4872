package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.LogWriter;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.node.store.storage.log.SegmentReader;
import io.gramme.node.store.storage.log.ShardLog;
import io.gramme.node.store.storage.log.SyncMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's storage engine: the value log and sixteen index groups, exposed as one {@link Storage} per shard.
 *
 * <p>The engine is opened once per process and closed at shutdown. Each {@link #storage} is confined to its shard's
 * event loop; the other methods document their threads. The data directory contains:
 *
 * <pre>
 * LOCK, MANIFEST, CLEAN (only between a clean stop and the next start), RESTORED and DAMAGED (until cleared)
 * log/NNNNNNNNNN.seg    index/GG/NNNNNNNN and its side file, index/GG/trees    snapshots/NAME
 * </pre>
 */
public final class Engine {
    private static final String LOCK = "LOCK";

    private final EngineSettings settings;
    private final EnginePorts ports;
    private final AutoCloseable lock;
    private final Recovery.Recovered recovered;
    final EngineContext context;
    private boolean restored;
    private boolean skippedDamage;
    long forcedEnd;
    final Compactor compactor;
    private final List<ShardStorage> shards = new ArrayList<>();
    private final List<List<GroupMaintenance>> maintenance = new ArrayList<>();

    private Engine(EngineSettings settings, EnginePorts ports, AutoCloseable lock, Recovery.Recovered recovered) {
        this.settings = settings;
        this.ports = ports;
        this.lock = lock;
        this.recovered = recovered;
        this.forcedEnd = recovered.end();
        LogWriter.Ports writerPorts = new LogWriter.Ports(
                ports.files(),
                ports.writer(),
                ports.writerTimers(),
                new LogEventForwarder(this, ports, shards, maintenance),
                ports.fatal(),
                ports.meter().clock(),
                ports.meter().metrics().get());
        LogWriter writer = new LogWriter(settings.log(), writerPorts, LogPosition.segment(recovered.end()) + 1);
        ManifestWriter manifest = new ManifestWriter(
                cell(ports.files(), Manifest.NAME), recovered.manifest(), ports.background(), ports.fatal());
        this.context = new EngineContext(settings, ports, writer, manifest, recovered.segments());
        List<ShardCompactor> shardCompactors = new ArrayList<>();
        for (int shard = 0; shard < settings.shards(); shard++) {
            shardCompactors.add(createShard(shard));
        }
        this.compactor = new Compactor(context, shardCompactors);
        manifest.afterWrite(compactor::checkForWork);
    }

    /**
     * Opens a data directory and recovers it if necessary. Blocks on disk I/O. The event loops must not run engine
     * tasks until it returns.
     *
     * @throws IOException if another process has locked the directory, a newer release wrote it, its partition count
     *     differs, or the disk fails
     */
    public static Engine open(EngineSettings settings, EnginePorts ports) throws IOException {
        Files files = ports.files();
        boolean isLogLost = files.exists(Manifest.NAME) && !files.exists(SegmentFile.DIRECTORY);
        createDirectories(files);
        AutoCloseable lock = files.lock(LOCK);
        try {
            boolean restored = Restore.isRestored(files);
            OptionalLong cleanEnd = CleanMarker.consume(files);
            int lastSegment = Math.max(isLogLost ? 1 : 0, LogPosition.segment(cleanEnd.orElse(0)));
            Recovery recovery = new Recovery(settings, ports, cell(files, Manifest.NAME));
            Engine engine = new Engine(settings, ports, lock, recovery.recover(cleanEnd.isPresent(), lastSegment));
            engine.restored = restored;
            engine.skippedDamage = DamageMarker.exists(files);
            engine.context.writer().start();
            engine.compactor.packer().startTicks();
            return engine;
        } catch (IOException | RuntimeException e) {
            closeQuietly(lock);
            throw e;
        }
    }

    private static void closeQuietly(AutoCloseable lock) throws IOException {
        try {
            lock.close();
        } catch (Exception e) {
            throw new IOException("the lock of the data directory could not be released", e);
        }
    }

    private static DurableCell cell(Files files, String name) {
        return new DurableCell(files, "", name);
    }

    private static void createDirectories(Files files) throws IOException {
        files.createDirectories(SegmentFile.DIRECTORY);
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            files.createDirectories(IndexGroups.directory(group));
        }
        files.forceDirectory("index");
        files.forceDirectory("");
    }

    private ShardCompactor createShard(int shard) {
        SerialExecutor loop = ports.shardLoops().get(shard);
        ShardLog log = new ShardLog(settings.log(), loop, context.writer(), recovered.end());
        SegmentReader segmentReader = new SegmentReader();
        recovered.segments().all().forEach(segment -> segmentReader.add(segment.number, segment.file));
        List<GroupStore> ownedGroups = recovered.groups().stream()
                .filter(group -> IndexGroups.shardOf(group.number, settings.shards()) == shard)
                .toList();
        ShardStorage storage = new ShardStorage(
                settings.partitions(),
                new ShardStorage.Components(
                        log,
                        segmentReader,
                        ownedGroups,
                        context::onIndexDamage,
                        context.writeAllowance(),
                        context.diskPressure()),
                loop,
                ports);
        List<GroupMaintenance> shardMaintenance = ownedGroups.stream()
                .map(group -> new GroupMaintenance(
                        group, log, context, recovered.manifest().groups().get(group.number)))
                .toList();
        storage.names(new GroupedNameIndex(storage, shardMaintenance, context));
        storage.terms(new GroupedTermIndexes(storage, shardMaintenance, context));
        ShardCompactor shardCompactor = new ShardCompactor(context, storage, ownedGroups, shardMaintenance);
        log.afterCommit(() -> {
            shardMaintenance.forEach(GroupMaintenance::flushIfDue);
            shardCompactor.onCommit();
        });
        shards.add(storage);
        maintenance.add(shardMaintenance);
        return shardCompactor;
    }

    /** The store of a shard, for its loop. */
    public Storage storage(int shard) {
        return shards.get(shard);
    }

    /** The log as a list of changes. Callable from any thread. */
    public ChangeLog changeLog() {
        return new ChangeLog(context);
    }

    /** Visible for testing. */
    List<GroupStore> groups() {
        return recovered.groups();
    }

    /** Counts all index entries, including removals and overwritten ones. Safe only if all loops share a thread. */
    public long indexEntries() {
        return recovered.groups().stream()
                .mapToLong(group -> group.index().runEntries() + group.index().deltaEntries())
                .sum();
    }

    /** The size of the pages that hold only entries of a secondary index. Safe only if all loops share a thread. */
    public long termBytes(long indexId) {
        return recovered.groups().stream()
                .mapToLong(group -> group.index().termBytes(Set.of(indexId)))
                .sum();
    }

    /** The Merkle trees of a shard's partitions, confined to its loop. */
    public MerkleTrees trees(int shard) {
        return shards.get(shard);
    }

    /** Whether the last process stopped without {@link #close}, so that the log was read to its end. */
    boolean wasUnclean() {
        return recovered.unclean();
    }

    /** The end of the log when the engine was opened. Later writes go to later segments. */
    public long logEndAtOpen() {
        return recovered.end();
    }

    /**
     * Whether this directory was restored from a snapshot and {@link #clearMarkers} has not been called. The node must
     * then ignore actor markers, raise its generation, and treat each partition as untrusted until it has been checked
     * against its other owners.
     */
    public boolean wasRestored() {
        return restored;
    }

    /**
     * Whether a replay has skipped damage since {@link #clearMarkers}. It may have lost removals, so like a restored
     * store, this one may hold records that were purged.
     */
    public boolean hasSkippedDamage() {
        return skippedDamage;
    }

    /**
     * Clears the markers of a restore and of skipped damage once the generation is durably raised, which a peer can
     * make happen twice. Blocks.
     */
    public void clearMarkers() throws IOException {
        DamageMarker.delete(ports.files());
        skippedDamage = false;
        if (restored) {
            ports.files().delete(Restore.MARKER_FILE);
            ports.files().forceDirectory("");
            restored = false;
        }
    }

    /**
     * Snapshots all durable data into {@code snapshots/NAME} while writes continue. The snapshot uses disk space only
     * for files that the engine deletes later. Callable from any thread.
     *
     * @param name an unused name of letters, digits, dots and dashes
     * @param companions small files to include with the data
     */
    public void snapshot(String name, List<SnapshotCompanion> companions, SnapshotListener listener) {
        requireSnapshotName(name);
        ports.background().execute(() -> new Snapshot(context, name, List.copyOf(companions), listener).start());
    }

    /**
     * Deletes a snapshot, complete or not, unless it is being written. Callable from any thread; the callbacks run on
     * the background executor.
     */
    public void deleteSnapshot(String name, Runnable onDeleted, Consumer<IOException> onFailed) {
        requireSnapshotName(name);
        ports.background().execute(new SnapshotDeletion(context, name, onDeleted, onFailed)::start);
    }

    private static void requireSnapshotName(String name) {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9.-]{0,63}")) {
            throw new IllegalArgumentException("'" + name + "' is not a valid snapshot name");
        }
    }

    /**
     * Describes a snapshot directory.
     *
     * @param directory the path relative to the data directory
     * @param complete whether its file list exists and the file sizes match; checksums are verified only on restore
     * @param cluster the cluster snapshot that it is part of, or {@code null}
     */
    public record SnapshotSummary(
            String name,
            String directory,
            boolean complete,
            int files,
            long bytes,
            @Nullable ClusterManifest cluster) {}

    /** Lists the snapshots by name. Blocks on disk I/O, so call it on the background executor. */
    public List<SnapshotSummary> snapshots() {
        return Snapshot.list(ports.files());
    }

    /**
     * Records the cluster snapshot that a local snapshot is part of. Blocks on disk I/O, so call it on the background
     * executor.
     *
     * @return {@code false} if there is no complete snapshot with that name
     */
    public boolean writeClusterManifest(String name, ClusterManifest cluster) {
        return Snapshot.writeClusterManifest(ports.files(), name, cluster);
    }

    /** A snapshot's copy of a companion file. */
    public DurableCell companionCell(String name, SnapshotCompanion companion) {
        return companion.cellIn(ports.files(), Snapshot.DIRECTORY + "/" + name + "/");
    }

    /** Notified on the background executor when a compaction has finished. */
    @FunctionalInterface
    public interface CompactionListener {
        /** Reports the number of the log's segments and their size on disk, excluding the active one. */
        void onCompacted(int segments, long bytes);
    }

    /**
     * Seals the active segment and flushes the whole index, so that recovery needs none of the earlier log, and then
     * lets the compactor reclaim the segments that are dead enough. Callable from any thread.
     */
    public void compact(CompactionListener listener) {
        compact(Compactor.Goal.RECLAIM, listener);
    }

    /** Like {@link #compactThoroughly}, but never rewrites the whole log for the sake of a few dropped values. */
    public void compactAfterDrop() {
        compactAndPack(Compactor.Goal.REWRITE_MOSTLY_LIVE, (segments, bytes) -> {});
    }

    /**
     * Like {@link #compact}, and also rewrites the segments that are mostly live; after a drop, all that may hold a dead
     * record. It then packs all segments, if this node packs any, updates the size metrics, and starts to drop the index's stale entries.
     */
    public void compactThoroughly(CompactionListener listener) {
        boolean erases = context.diskPressure().hasDroppedBuckets;
        compactAndPack(
                erases ? Compactor.Goal.REMOVE_ALL_DEAD : Compactor.Goal.REWRITE_MOSTLY_LIVE, (segments, bytes) -> {
                    for (int shard = 0; shard < settings.shards(); shard++) {
                        List<GroupMaintenance> groups = maintenance.get(shard);
                        ports.shardLoops().get(shard).execute(() -> groups.forEach(GroupMaintenance::dropStaleEntries));
                    }
                    listener.onCompacted(segments, bytes);
                });
    }

    private void compactAndPack(Compactor.Goal goal, CompactionListener listener) {
        CompactionListener measuring = (segments, bytes) ->
                StorageSizeCollector.start(context, shards, () -> listener.onCompacted(segments, bytes));
        compact(goal, (segments, bytes) -> {
            if (ports.compression().obstacle() == null) {
                compact(Compactor.Goal.PACK, measuring);
            } else {
                measuring.onCompacted(segments, bytes);
            }
        });
    }

    /** Why this node does not pack segments, or {@code null} if it does. Call on the background executor. */
    public @Nullable String packingObstacle() {
        return Packer.obstacle(context);
    }

    /** The expected bytes on disk for each logical byte that this node stores, 0..1. Callable from any thread. */
    public double diskShare() {
        return ports.compression().obstacle() == null ? context.diskPressure().diskShare : 1;
    }

    private void compact(Compactor.Goal goal, CompactionListener listener) {
        Compactor.Request request = compactor.new Request(settings.shards(), goal, listener);
        context.writer().seal(() -> {
            for (int shard = 0; shard < settings.shards(); shard++) {
                List<GroupMaintenance> shardMaintenance = maintenance.get(shard);
                ShardLog log = shards.get(shard).log();
                ports.shardLoops().get(shard).execute(() -> {
                    long end = log.committedEnd();
                    shardMaintenance.forEach(group -> group.advanceTo(end));
                    ports.background().execute(() -> request.onFlushRequested(end));
                });
            }
        });
    }

    /** Receives a snapshot's progress and result on the background executor. */
    public interface SnapshotListener {
        /** Reports how many files have been linked and read. */
        default void onFile(int done, int total) {}

        /** The snapshot is complete and durable in this directory. */
        void onTaken(String directory);

        /** The snapshot was aborted. A directory without a file list is not a snapshot and can be deleted. */
        void onFailed(IOException failure);
    }

    /**
     * The log position up to which data is known to be fsynced and survives a power failure. It never decreases, even
     * across restarts. Call it on the first shard's loop.
     */
    public long syncedEnd() {
        boolean syncsOnInterval = settings.log().sync() == SyncMode.INTERVAL;
        return syncsOnInterval ? forcedEnd : shards.get(0).log().committedEnd();
    }

    /**
     * Asynchronously flushes every group, so that recovery needs none of the earlier log. Used in tests and before a
     * planned restart. Callable from any thread.
     */
    public void flush() {
        for (int shard = 0; shard < settings.shards(); shard++) {
            List<GroupMaintenance> shardMaintenance = maintenance.get(shard);
            ShardLog log = shards.get(shard).log();
            ports.shardLoops()
                    .get(shard)
                    .execute(() -> shardMaintenance.forEach(group -> group.advanceTo(log.committedEnd())));
        }
    }

    /**
     * Reports the store's size, and checks that the segments' files are intact. It also looks for dead segments if the
     * packer has no ticks that do so, because a few small removals can free many segments without sealing one. Call it
     * every few seconds, from any thread.
     */
    public void inspect() {
        reportSize();
        ports.background().execute(() -> {
            if (SegmentWatch.check(context)) {
                compact((segments, bytes) -> {});
            } else if (!ports.compression().isAvailable()) {
                compactor.checkForWork();
            }
        });
    }

    /** Whether records exist only in a file that was deleted, and would be lost by a stop. Callable from any thread. */
    public boolean hasUnsavedRecords() {
        return context.segments().hasDeletedFiles();
    }

    /** Asynchronously reports the store's current size to the metrics. Callable from any thread. */
    public void reportSize() {
        StorageSizeCollector.start(context, shards, () -> {});
    }

    /**
     * Verifies the checksums of all sorted runs and sealed segments, and reports damage as a read would. Callable from
     * any thread, but only one scrub may run at a time.
     *
     * @param onEnd called on the background executor, unless the engine stops first
     */
    public void scrub(Runnable onEnd) {
        ports.background().execute(() -> new Scrub(context, recovered.groups(), onEnd).start());
    }

    /**
     * Shuts down cleanly: copies the records of deleted segments, rejects new writes, commits and acknowledges earlier
     * ones, seals the log and marks the directory as clean. Callable from any thread; {@code onClosed} runs on the background executor at the end.
     */
    public void close(Runnable onClosed) {
        ports.background().execute(() -> {
            SegmentWatch.check(context);
            if (hasUnsavedRecords()) {
                compact((segments, bytes) -> closeShards(onClosed));
            } else {
                closeShards(onClosed);
            }
        });
    }

    private void closeShards(Runnable onClosed) {
        context.halt();
        Countdown shardsClosed =
                new Countdown(settings.shards(), () -> context.writer().close(end -> onLogClosed(end, onClosed)));
        for (int shard = 0; shard < settings.shards(); shard++) {
            ShardStorage storage = shards.get(shard);
            List<GroupMaintenance> shardMaintenance = maintenance.get(shard);
            ports.shardLoops().get(shard).execute(() -> {
                shardMaintenance.forEach(GroupMaintenance::stop);
                storage.log().close(() -> {
                    storage.close();
                    ports.writer().execute(shardsClosed::countDown);
                });
            });
        }
    }

    private void onLogClosed(long end, Runnable onClosed) {
        ports.background().execute(() -> {
            context.manifest().stop();
            compactor.packer().stop();
            try {
                for (SegmentCatalog.Segment segment : context.segments().all()) {
                    segment.file.close();
                }
                CleanMarker.write(ports.files(), end);
                lock.close();
            } catch (Exception e) {
                ports.fatal().onFatal("the data directory could not be marked as cleanly closed", e);
            }
            onClosed.run();
        });
    }

    /** Counts down on the writer's executor. */
    private static final class Countdown {
        private final Runnable onZero;
        private int remaining;

        Countdown(int count, Runnable onZero) {
            this.remaining = count;
            this.onZero = onZero;
        }

        void countDown() {
            if (--remaining == 0) {
                onZero.run();
            }
        }
    }
}
