package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.RunBuild;
import io.gramme.node.store.storage.log.DiskSpaceState;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.ShardLog;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Schedules and drives one group's flushes and merges. Each builds a sorted run in the background, installs it on the
 * loop, writes the manifest, and only then deletes the replaced runs. Confined to the group's event loop.
 */
final class GroupMaintenance {
    /** The flush threshold on a full disk. It is low because deleted data is reclaimed only after a flush. */
    private static final long DISK_FULL_FLUSH_BYTES = 4 << 10;
    /** The minimum number of disk checks between such flushes, whose fsyncs compete with client deletes. */
    private static final int MIN_DISK_FULL_CHECKS = 5;

    /** The growth of a delta that is reported to the log writer at once. */
    private static final long GROWTH_STEP_BYTES = 64 << 10;
    /** Bounds the bytes that a merge rewrites for each byte of markers that it drops. */
    private static final int MAX_REWRITE_RATIO = 128;

    private final GroupStore group;
    private final ShardLog log;
    private final EngineContext context;
    private GroupState installed;
    private int oldestSegment;
    /** The highest log position that the manifest has been asked to reach. */
    private long targetPosition;

    private int diskFullChecks = MIN_DISK_FULL_CHECKS;
    private long reportedDeltaBytes;
    /** Whether removals wait for the next merge. The background executor reads it too. */
    private volatile boolean hasWaiters;

    private boolean flushing;
    /** Whether recovery wrote runs that the manifest does not list yet. Only a flush may publish them. */
    private boolean spilled;

    private boolean damaged;
    /** Whether an operator's compaction has asked for a merge of all runs. */
    private boolean owesFullMerge;

    private volatile boolean mergeWasRefused;
    private boolean stopped;

    /** @param manifestState the group's state in the manifest */
    GroupMaintenance(GroupStore group, ShardLog log, EngineContext context, GroupState manifestState) {
        this.group = group;
        this.log = log;
        this.context = context;
        this.installed = manifestState;
        this.spilled = !manifestState.runs().equals(group.index().runs());
        this.oldestSegment = context.segments().oldest();
        this.reportedDeltaBytes = group.index().deltaBytes();
        context.findLinkedRuns(group.number);
        claimSpace();
    }

    /** Starts a flush if one is due. Called after each of the shard's commits and when a segment begins. */
    void flushIfDue() {
        claimSpace();
        if (flushing || stopped) {
            return;
        }
        boolean isOverdue = spilled || unflushedLogBytes() >= context.settings().maxUnflushedLogBytes();
        boolean hasDroppable = group.hasDroppableRemovalsBefore(oldestSegment);
        if (hasDroppable
                || group.terms().awaitsFlush()
                || (hasWaiters && group.index().unflushedMarkerBytes() > maxMarkerBytes() / 4)
                || group.index().deltaBytes() >= context.settings().deltaBytes()) {
            flush();
        } else if (isOverdue) {
            advanceTo(log.committedEnd());
        }
    }

    /** Claims the space for the group's next flush and merge. An entry takes less of it than of the heap. */
    private void claimSpace() {
        long deltaBytes = group.index().deltaBytes();
        context.indexSpace()
                .onResized(
                        group.number,
                        deltaBytes + group.terms().uncommittedBytes(),
                        group.index().runBytes());
        if (deltaBytes >= reportedDeltaBytes + GROWTH_STEP_BYTES) {
            context.writer().onIndexGrown(deltaBytes - reportedDeltaBytes);
            reportedDeltaBytes = deltaBytes;
        }
        reportedDeltaBytes = Math.min(reportedDeltaBytes, deltaBytes);
    }

    /**
     * Whether removals that write markers must wait, because these take space until a merge drops them. If so, it
     * starts the flush or merge that ends the wait. If that merge has no room, or would free nothing because of a
     * snapshot, they go on until the disk is nearly full.
     *
     * @param isBackground whether the removal is background work, which goes on in the space of deletes too, because it
     *     may free the disk
     */
    boolean isBehindWithMarkers(boolean isBackground) {
        long bytes = group.index().markerBytes()
                + group.index().unflushedMarkerBytes()
                + group.terms().uncommittedBytes();
        DiskSpaceState disk = context.writer().diskSpace();
        boolean lacksSpace = disk.isNearlyFull()
                && (!isBackground || disk.slackBytes() < disk.claims().unflushedBytes());
        boolean isBehind = !damaged && bytes > maxMarkerBytes() && (lacksSpace || canDropMarkers(disk));
        if (isBehind) {
            hasWaiters = true;
            context.runOnLoop(group.number, this::startDueWork);
        }
        return isBehind;
    }

    private boolean canDropMarkers(DiskSpaceState disk) {
        IndexGroup index = group.index();
        return disk.hasRoomToCopy(index.runBytes())
                && growthBytes(index.runs(), index.runBytes(), index.markerBytes()) <= 0;
    }

    /**
     * The space that a merge takes for as long as snapshots link to its inputs. It saves the markers that it drops, and
     * as much again for the entries that they hide. A merge that takes none can start whenever it has room.
     */
    private long growthBytes(List<String> inputs, long maxBytes, long markerBytes) {
        return Math.min(maxBytes, context.indexSpace().linkedBytes(group.number, inputs) - 2 * markerBytes);
    }

    /** The markers of all groups may take a quarter of the space that deletes can use. */
    private long maxMarkerBytes() {
        long shareBytes = context.writer().diskSpace().slackBytes() / 4 / IndexGroups.COUNT;
        return Math.max(shareBytes, group.index().runBytes() / MAX_REWRITE_RATIO);
    }

    void startDueWork() {
        flushIfDue();
        if (!flushing) {
            mergeIfDue();
        }
    }

    /** Merges all runs after the flush in progress, if they may hold entries that newer ones have replaced. */
    void dropStaleEntries() {
        owesFullMerge = true;
        startDueWork();
    }

    /** Whether the last merge did not start, for lack of space or because of a snapshot. */
    boolean mergeWasRefused() {
        return mergeWasRefused;
    }

    private boolean isLinked(String run) {
        return context.indexSpace().linkedBytes(group.number, List.of(run)) > 0;
    }

    /** Whether a flush has begun and its manifest is not durable yet. Until then, no other flush can start. */
    boolean isFlushing() {
        return flushing;
    }

    /** Called after each check that finds the disk full, which is once a second. */
    void onDiskFull() {
        diskFullChecks++;
        long unflushedBytes = Math.max(unflushedLogBytes(), group.index().unflushedMarkerBytes());
        if (diskFullChecks >= MIN_DISK_FULL_CHECKS && unflushedBytes >= DISK_FULL_FLUSH_BYTES) {
            diskFullChecks = 0;
            advanceTo(log.committedEnd());
            if (!flushing && !stopped) {
                // Discards add markers without advancing the log.
                flush();
            }
        } else if (!flushing) {
            mergeIfDue();
        }
    }

    /** Bytes of log that a restart would have to replay for this group. */
    private long unflushedLogBytes() {
        long end = log.committedEnd();
        long segments = (long) LogPosition.segment(end) - LogPosition.segment(installed.position());
        return segments * context.settings().log().segmentBytes()
                + LogPosition.offset(end)
                - LogPosition.offset(installed.position());
    }

    /** Advances the group's manifest position to a committed position, flushing the delta if it is not empty. */
    void advanceTo(long position) {
        targetPosition = Math.max(targetPosition, position);
        if (flushing || stopped || installed.position() >= position) {
            return;
        }
        if (group.index().canFreeze()) {
            flush();
        } else {
            flushing = true;
            GroupState state = group.capture(log.committedEnd());
            byte[] trees = group.trees().encode(state.position());
            context.writer()
                    .barrier(() -> context.background().execute(() -> {
                        context.saveTrees(group.number, trees);
                        context.runOnLoop(group.number, () -> installFlushed(state));
                    }));
        }
    }

    private void flush() {
        if (!group.index().canFreeze()) {
            return;
        }
        flushing = true;
        GroupState state = group.capture(log.committedEnd());
        byte[] trees = group.trees().encode(state.position());
        RunBuild build = group.freeze();
        context.writer()
                .barrier(() -> context.background().execute(() -> {
                    context.saveTrees(group.number, trees);
                    step(build, new ActiveBuild(context.nowNanos(), state, 0), 0);
                }));
    }

    /**
     * A build in progress.
     *
     * @param flushedState the group's state once the run is installed; {@code null} for a merge
     * @param inputEntries the size of a merge's inputs, by which it is queued
     */
    private record ActiveBuild(long startNanos, @Nullable GroupState flushedState, long inputEntries) {}

    /** Runs on the background executor. */
    private void step(RunBuild build, ActiveBuild active, long bytesBefore) {
        if (context.isHalted()) {
            build.cancel();
            return;
        }
        RunBuild.Progress progress = build.step(context.settings().stepEntries());
        boolean hasFailed = progress instanceof RunBuild.DiskFailed || progress instanceof RunBuild.InputDamaged;
        if (hasFailed && active.flushedState() == null) {
            endMerge(build, active);
        }
        if (progress instanceof RunBuild.InProgress inProgress) {
            Runnable next = () -> step(build, active, inProgress.bytes());
            context.indexSpace().onWritten(build, inProgress.bytes());
            if (active.flushedState() != null) {
                context.runUnthrottled(inProgress.bytes() - bytesBefore, next);
            } else if (hasWaiters) {
                context.background().execute(next);
            } else {
                context.runReclaimStep(inProgress.bytes() - bytesBefore, next);
            }
        } else if (progress instanceof RunBuild.Done) {
            context.backgroundMetrics().runBuilt(build.writtenEntries(), context.nowNanos() - active.startNanos());
            context.runOnLoop(group.number, () -> onBuilt(build, active));
        } else if (progress instanceof RunBuild.InputDamaged inputDamaged) {
            context.runOnLoop(group.number, () -> onInputDamaged(build, inputDamaged.damage()));
        } else if (progress instanceof RunBuild.DiskFailed failure && context.wasOutOfSpace(failure.freeBytes())) {
            context.runAfterDelay(() -> context.runOnLoop(group.number, () -> retry(build, active)));
        } else if (progress instanceof RunBuild.DiskFailed failure) {
            context.stopNode("an index run of group " + group.number + " could not be written", failure.cause());
        }
    }

    /** Retries a build that ran out of disk space. Nothing was replaced, so the work is only delayed. */
    private void retry(RunBuild build, ActiveBuild active) {
        if (stopped) {
            return;
        }
        group.index().abandon(build);
        if (active.flushedState() == null) {
            mergeIfDue();
        } else {
            RunBuild next = group.index().restartFlush();
            context.background().execute(() -> step(next, active, 0));
        }
    }

    /** Frees a merge's reservation and lets the next merge start. Runs on the background executor. */
    private void endMerge(RunBuild merge, ActiveBuild active) {
        context.indexSpace().release(merge);
        context.background().execute(() -> context.merges().onEnded(active.inputEntries()));
    }

    private void onBuilt(RunBuild build, ActiveBuild active) {
        GroupState flushedState = active.flushedState();
        if (stopped) {
            return;
        }
        List<String> replaced = group.index().install(build);
        if (flushedState != null) {
            installFlushed(flushedState);
            return;
        }
        build.droppedIndexes().forEach(group.terms()::onDiscarded);
        hasWaiters = false;
        installed = installed.withRuns(group.index().runs());
        context.manifest().publish(installed, () -> {
            endMerge(build, active);
            context.deleteRuns(group, replaced);
            context.runOnLoop(group.number, () -> {
                mergeIfDue();
                flushIfDue();
            });
        });
    }

    private void installFlushed(GroupState flushedState) {
        if (stopped) {
            // The index may be closed, and would then list no runs.
            return;
        }
        spilled = false;
        installed = flushedState.withRuns(group.index().runs());
        context.manifest().publish(installed, () -> context.runOnLoop(group.number, this::onFlushed));
    }

    private void onFlushed() {
        flushing = false;
        group.terms().onFlushed();
        mergeIfDue();
        flushIfDue();
        // Serve a request that arrived during this flush, because no later event may trigger it.
        if (log.committedEnd() > installed.position()) {
            advanceTo(targetPosition);
        }
    }

    /** Records that all segments before this one have been deleted. */
    void onOldestSegmentChanged(int segment) {
        oldestSegment = segment;
        mergeIfDue();
        flushIfDue();
    }

    private void mergeIfDue() {
        if (spilled || damaged || stopped) {
            return;
        }
        RunBuild.RemovalFilter removalFilter = removal -> !context.segments().exists(removal.segment());
        Set<Long> dropped = group.terms().discardable();
        boolean needsCleanup =
                !dropped.isEmpty() || (hasWaiters && group.index().markerBytes() > maxMarkerBytes() / 2);
        // While a snapshot prevents the merges of its runs, those after them must not pile up.
        RunBuild build = mergeWasRefused ? group.index().planMergeAfter(this::isLinked, removalFilter) : null;
        boolean limitsRuns = build != null;
        if (build == null && needsCleanup) {
            build = group.index().planCleanup(removalFilter, dropped);
        }
        if (build == null) {
            build = group.index().planMerge(removalFilter);
            limitsRuns = build != null;
        }
        if (build == null) {
            build = group.index().planMergeOfRemovals(oldestSegment, removalFilter);
        }
        boolean isFull = log.diskSpace().isFull();
        if (build == null && (isFull || (owesFullMerge && !flushing))) {
            boolean hasStaleEntries = group.index().mayHaveStaleEntries();
            build = hasStaleEntries ? group.index().planFullMerge(removalFilter) : null;
            // No merge is planned while another one runs.
            owesFullMerge &= hasStaleEntries && build == null;
        }
        if (build != null) {
            RunBuild planned = build;
            // If space is short, even small merges take turns.
            long entries = Math.max(
                    group.index().inputEntries(planned),
                    isFull || needsCleanup ? context.settings().smallMergeEntries() + 1 : 0);
            long markerBytes = limitsRuns ? 0 : group.index().markerBytes();
            boolean canWait =
                    !planned.droppedIndexes().isEmpty() && !group.terms().awaitsDiscard();
            Runnable start = () -> startMerge(planned, entries, markerBytes, canWait);
            context.background().execute(() -> context.merges().submit(entries, start));
        }
    }

    /**
     * Runs on the background executor. A merge without room lets the others go first.
     *
     * @param markerBytes the markers that the merge drops, or 0 if its purpose is to limit the number of runs
     * @param canWait whether it ends the drop of an index that has not been created again
     */
    private void startMerge(RunBuild merge, long entries, long markerBytes, boolean canWait) {
        ActiveBuild active = new ActiveBuild(context.nowNanos(), null, entries);
        context.findLinkedRuns(group.number);
        long growthBytes = growthBytes(merge.inputs(), merge.maxBytes(), markerBytes);
        boolean isFutile =
                growthBytes > 0 && markerBytes > 0 && merge.droppedIndexes().isEmpty();
        if (isFutile) {
            // Until the next removal has to wait, the ordinary merges get their turn.
            hasWaiters = false;
        }
        boolean starts = !isFutile
                && !fillsDisk(growthBytes, canWait)
                && context.indexSpace().tryReserve(merge, context.roomToRewrite(context.space()));
        mergeWasRefused = !starts;
        if (starts) {
            step(merge, active, 0);
        } else {
            endMerge(merge, active);
            context.runAfterDelay(() -> context.runOnLoop(group.number, () -> retry(merge, active)));
        }
    }

    /**
     * A merge does not free the inputs that a snapshot links to, so it must not take the space that clients need. One
     * that can wait leaves the space above the watermark a second time.
     */
    private boolean fillsDisk(long growthBytes, boolean canWait) {
        Files.Space space = context.space();
        long neededBytes = context.requiredBytes(space) * (canWait ? 2 : 1);
        return growthBytes > 0 && space.totalBytes() > 0 && growthBytes > context.roomToRewrite(space) - neededBytes;
    }

    /** Stops merging. The runs remain unchanged until the next start rebuilds the group. */
    private void onInputDamaged(RunBuild build, IndexDamage damage) {
        group.index().abandon(build);
        damaged = true;
        context.onIndexDamage(group.number, damage);
    }

    void stop() {
        stopped = true;
    }
}
