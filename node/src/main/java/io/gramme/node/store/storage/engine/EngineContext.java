package io.gramme.node.store.storage.engine;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.DiskHeadroom;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.log.DiskSpaceState;
import io.gramme.node.store.storage.log.LogWriter;
import io.gramme.node.store.storage.log.SpaceClaims;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The state that an engine's components share. Its mutable state is confined to the background executor, to which the
 * event loops submit tasks.
 */
final class EngineContext {
    private static final long DELAY_MILLIS = 1_000;

    private final EngineSettings settings;
    private final EnginePorts ports;
    private final LogWriter writer;
    private final ManifestWriter manifest;
    private final SegmentCatalog segments;
    private final MergeQueue merges;
    private final Set<String> reportedPages = new HashSet<>();
    private final StorageMetrics metrics;
    private final List<Runnable> deferredDeletions = new ArrayList<>();
    private final Set<String> busySnapshots = new HashSet<>();
    private final WriteAllowance writeAllowance = new WriteAllowance();
    private final DiskPressure diskPressure = new DiskPressure();
    private final IndexSpace indexSpace = new IndexSpace();
    private boolean compactionUrgent;
    private int deletionHolds;
    private boolean halted;

    EngineContext(
            EngineSettings settings,
            EnginePorts ports,
            LogWriter writer,
            ManifestWriter manifest,
            SegmentCatalog segments) {
        this.settings = settings;
        this.ports = ports;
        this.writer = writer;
        this.manifest = manifest;
        this.segments = segments;
        this.merges = new MergeQueue(settings.smallMergeEntries());
        this.metrics = ports.meter().metrics().get();
        writer.onDiskSpace(ports.events()::onDiskSpace);
        writer.leaveSpaceFor(indexSpace::claims);
        manifest.retryWhenFull(this::isOutOfSpace, this::runAfterDelay);
    }

    EngineSettings settings() {
        return settings;
    }

    EnginePorts ports() {
        return ports;
    }

    LogWriter writer() {
        return writer;
    }

    ManifestWriter manifest() {
        return manifest;
    }

    /** The metrics for work on the background executor. */
    StorageMetrics backgroundMetrics() {
        return metrics;
    }

    long nowNanos() {
        return ports.meter().clock().monotonicNanos();
    }

    /** Background executor only. */
    SegmentCatalog segments() {
        return segments;
    }

    /** Background executor only. */
    MergeQueue merges() {
        return merges;
    }

    SerialExecutor background() {
        return ports.background();
    }

    /** Runs a task on the loop of a group's shard. */
    void runOnLoop(int group, Runnable task) {
        ports.shardLoops().get(IndexGroups.shardOf(group, settings.shards())).execute(task);
    }

    /** Runs the next step of background work when the throttle allows. */
    void runThrottled(long bytes, Runnable step) {
        ports.throttle().acquire(bytes, () -> ports.background().execute(step));
    }

    /**
     * Runs the next step of work that frees disk space. While compaction is urgent, the step neither waits for the
     * budget nor is charged to it, because the debt would starve repair. Background executor only.
     */
    void runReclaimStep(long bytes, Runnable step) {
        if (compactionUrgent) {
            ports.background().execute(step);
        } else {
            runThrottled(bytes, step);
        }
    }

    boolean isCompactionUrgent() {
        return compactionUrgent;
    }

    void setCompactionUrgent(boolean urgent) {
        compactionUrgent = urgent;
    }

    /** The limit on new data while compaction is behind. Any thread. */
    WriteAllowance writeAllowance() {
        return writeAllowance;
    }

    /** Any thread. */
    DiskPressure diskPressure() {
        return diskPressure;
    }

    /** Any thread. */
    IndexSpace indexSpace() {
        return indexSpace;
    }

    /** The free space that ordinary writes require. */
    long requiredBytes(Files.Space space) {
        return settings.log().disk().requiredBytes(space, indexSpace.claims());
    }

    /** The volume's space. Its total is 0 if it is unknown. */
    Files.Space space() {
        try {
            return ports.files().space();
        } catch (IOException e) {
            return new Files.Space(0, 0);
        }
    }

    /** The free space that no write to the log may use. */
    long floorBytes(Files.Space space) {
        return DiskSpaceState.compactionFloorBytes(settings.log().disk().reserveBytes(space.totalBytes()));
    }

    /**
     * The room for a file that replaces others: a packed segment, a merged run or a group's trees. It may borrow half of
     * the floor, so that it can still free a disk on which compaction has stopped.
     */
    long roomToRewrite(Files.Space space) {
        return space.totalBytes() == 0
                ? Long.MAX_VALUE
                : space.bytesForNewFiles() - floorBytes(space) / 2 - unwrittenMergeBytes();
    }

    /** The space that running merges have reserved and not used yet. */
    long unwrittenMergeBytes() {
        SpaceClaims claims = indexSpace.claims();
        return claims.mergingBytes() - claims.mergedBytes();
    }

    /** Runs the next step immediately, because it frees heap. Its bytes are charged, which delays other work. */
    void runUnthrottled(long bytes, Runnable step) {
        ports.throttle().charge(bytes);
        ports.background().execute(step);
    }

    /** Reports an unreadable page once and schedules the group's rebuild for the next start. Any engine thread. */
    void onIndexDamage(int group, IndexDamage damage) {
        ports.background().execute(() -> {
            if (reportedPages.size() < 10_000 && reportedPages.add(damage.run() + "/" + group + "/" + damage.page())) {
                manifest.publishRebuild(group);
                ports.events().onIndexDamage(group, damage);
            }
        });
    }

    /** Whether a lack of space explains a failed write, which is then retried later. */
    boolean isOutOfSpace() {
        return wasOutOfSpace(Long.MAX_VALUE);
    }

    /**
     * Whether a lack of space explains a failed write, either now or with the {@code freeBytes} that were free before
     * the write's cleanup.
     */
    boolean wasOutOfSpace(long freeBytes) {
        try {
            Files.Space space = ports.files().space();
            return DiskHeadroom.explainsFailedWrite(Math.min(freeBytes, space.bytesForNewFiles()), space.totalBytes());
        } catch (IOException e) {
            return false;
        }
    }

    /** Runs a task on the background executor after a second's delay. */
    void runAfterDelay(Runnable task) {
        runAfterDelay(DELAY_MILLIS, task);
    }

    void runAfterDelay(long delayMillis, Runnable task) {
        ports.writerTimers().schedule(delayMillis, () -> ports.background().execute(task));
    }

    void stopNode(String description, IOException cause) {
        halted = true;
        ports.fatal().onFatal(description + "; the node is stopping. Check the disk, then restart the node", cause);
    }

    /** Stops all further background steps. Background executor only. */
    void halt() {
        halted = true;
    }

    boolean isHalted() {
        return halted;
    }

    /** Makes a group's Merkle trees durable, if there is room for them. Background executor only. */
    void saveTrees(int group, byte[] encoded) {
        try {
            if (encoded.length <= roomToRewrite(space())) {
                GroupTrees.save(ports.files(), group, encoded);
            }
        } catch (IOException e) {
            // Without the saved trees, the next start recomputes them from the index.
            if (!isOutOfSpace()) {
                stopNode("the trees of group " + group + " could not be saved", e);
            }
        }
    }

    /** Deletes sorted runs that no durable manifest lists. Background executor only. */
    void deleteRuns(GroupStore group, List<String> names) {
        runOrDeferDeletion(() -> {
            try {
                group.index().delete(names);
            } catch (IOException e) {
                stopNode("index runs of group " + group.number + " could not be deleted", e);
            }
        });
    }

    /** The directories of the snapshots that are being written or deleted. Background executor only. */
    Set<String> busySnapshots() {
        return busySnapshots;
    }

    /** Called when the writing or deletion of a snapshot has ended, however it ended. Background executor only. */
    void onSnapshotChanged(String directory) {
        busySnapshots.remove(directory);
        IntStream.range(0, IndexGroups.COUNT).forEach(this::findLinkedRuns);
    }

    /** Records the runs of a group that snapshots link to. Blocks on disk I/O. */
    void findLinkedRuns(int group) {
        indexSpace.onLinked(group, Snapshot.linkedRunFiles(ports.files(), group));
    }

    /** Defers file deletions, for example while a snapshot links files. Background executor only. */
    void holdDeletions() {
        deletionHolds++;
    }

    /** Releases a {@link #holdDeletions()} and runs the deferred deletions if it was the last. */
    void releaseDeletions() {
        deletionHolds--;
        if (deletionHolds == 0) {
            List<Runnable> deletions = List.copyOf(deferredDeletions);
            deferredDeletions.clear();
            deletions.forEach(Runnable::run);
        }
    }

    /** Runs a deletion now or when the last hold ends; background executor only. */
    void runOrDeferDeletion(Runnable deletion) {
        if (deletionHolds > 0) {
            deferredDeletions.add(deletion);
        } else {
            deletion.run();
        }
    }
}
