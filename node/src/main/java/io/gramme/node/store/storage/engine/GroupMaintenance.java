package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.RunBuild;
import io.gramme.node.store.storage.log.DiskSpaceState;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.ShardLog;
import java.util.List;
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

    private final GroupStore group;
    private final ShardLog log;
    private final EngineContext context;
    private GroupState installed;
    private int oldestSegment;
    /** The highest log position that the manifest has been asked to reach. */
    private long targetPosition;

    private int diskFullChecks = MIN_DISK_FULL_CHECKS;
    private boolean flushing;
    /** Whether recovery wrote runs that the manifest does not list yet. Only a flush may publish them. */
    private boolean spilled;

    private boolean damaged;
    private boolean stopped;

    /** @param manifestState the group's state in the manifest */
    GroupMaintenance(GroupStore group, ShardLog log, EngineContext context, GroupState manifestState) {
        this.group = group;
        this.log = log;
        this.context = context;
        this.installed = manifestState;
        this.spilled = !manifestState.runs().equals(group.index().runs());
        this.oldestSegment = context.segments().oldest();
    }

    /** Starts a flush if one is due. Called after each of the shard's commits and when a segment begins. */
    void flushIfDue() {
        if (flushing || stopped) {
            return;
        }
        boolean isOverdue = spilled || unflushedLogBytes() >= context.settings().maxUnflushedLogBytes();
        boolean hasDroppable = group.hasDroppableRemovalsBefore(oldestSegment);
        if (hasDroppable
                || group.terms().awaitsFlush()
                || group.index().deltaBytes() >= context.settings().deltaBytes()) {
            flush();
        } else if (isOverdue) {
            advanceTo(log.committedEnd());
        }
    }

    /** Whether a flush has begun and its manifest is not durable yet. Until then, no other flush can start. */
    boolean isFlushing() {
        return flushing;
    }

    /** Called after each check that finds the disk full, which is once a second. */
    void onDiskFull() {
        diskFullChecks++;
        if (diskFullChecks >= MIN_DISK_FULL_CHECKS && unflushedLogBytes() >= DISK_FULL_FLUSH_BYTES) {
            diskFullChecks = 0;
            advanceTo(log.committedEnd());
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
        if (active.flushedState() == null && !(progress instanceof RunBuild.InProgress)) {
            context.background().execute(() -> context.merges().onEnded(active.inputEntries()));
        }
        if (progress instanceof RunBuild.InProgress inProgress) {
            Runnable next = () -> step(build, active, inProgress.bytes());
            if (active.flushedState() == null) {
                context.runReclaimStep(inProgress.bytes() - bytesBefore, next);
            } else {
                context.runUnthrottled(inProgress.bytes() - bytesBefore, next);
            }
        } else if (progress instanceof RunBuild.Done) {
            context.backgroundMetrics().runBuilt(build.writtenEntries(), context.nowNanos() - active.startNanos());
            context.runOnLoop(group.number, () -> onBuilt(build, active.flushedState()));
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

    /** A merge temporarily needs as much free space as the runs that it replaces. */
    private boolean hasSpaceToMerge() {
        DiskSpaceState diskSpace = log.diskSpace();
        return !diskSpace.isFull()
                || diskSpace.space().bytesForNewFiles() / 5 * 4 > group.index().runBytes();
    }

    private void onBuilt(RunBuild build, @Nullable GroupState flushedState) {
        if (stopped) {
            return;
        }
        List<String> replaced = group.index().install(build);
        if (flushedState != null) {
            installFlushed(flushedState);
            return;
        }
        installed = installed.withRuns(group.index().runs());
        context.manifest().publish(installed, () -> {
            context.deleteRuns(group, replaced);
            context.runOnLoop(group.number, this::mergeIfDue);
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
        if (spilled || damaged || stopped || !hasSpaceToMerge()) {
            return;
        }
        RunBuild.RemovalFilter removalFilter = removal -> !context.segments().exists(removal.segment());
        RunBuild build = group.index().planMerge(removalFilter);
        if (build == null) {
            build = group.index().planMergeOfRemovals(oldestSegment, removalFilter);
        }
        boolean isFull = log.diskSpace().isFull();
        if (build == null && isFull && group.index().mayHaveStaleEntries()) {
            build = group.index().planFullMerge(removalFilter);
        }
        if (build != null) {
            RunBuild planned = build;
            // On a full disk, even small merges take turns.
            long entries = Math.max(
                    group.index().inputEntries(planned),
                    isFull ? context.settings().smallMergeEntries() + 1 : 0);
            Runnable start = () -> step(planned, new ActiveBuild(context.nowNanos(), null, entries), 0);
            context.background().execute(() -> context.merges().submit(entries, start));
        }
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
