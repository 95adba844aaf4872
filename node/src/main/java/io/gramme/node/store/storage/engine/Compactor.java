package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reclaims the space of overwritten and removed records. It copies the live frames of a mostly dead segment to the end
 * of the log, and deletes the segment once no recovery can need it.
 *
 * <p>A segment is deleted only when every group's position in a durable manifest is past all writes that made its
 * frames dead. Until then, a crash would leave an index that still points to those frames.
 *
 * <p>After every sealed segment and manifest write, it surveys the shards' live bytes. Segments without any are dropped
 * unread, and the {@link CompactionBacklog} sets the pace of compaction and of writers. Surveys continue during a
 * relocation, because a throttled one can take longer than clients need to fill the disk. The same surveys drive the
 * {@link Packer}.
 *
 * <p>Confined to the background executor. Relocates one segment at a time.
 */
final class Compactor {
    private final EngineContext context;
    private final List<ShardCompactor> shardCompactors;
    private final Packer packer;
    private final List<Request> requests = new ArrayList<>();
    private @Nullable Relocation relocation;
    private boolean surveying;
    private boolean surveyAgain;
    /** The highest position that the manifest has been asked to reach. */
    private long requestedFlushPosition;

    Compactor(EngineContext context, List<ShardCompactor> shardCompactors) {
        this.context = context;
        this.shardCompactors = shardCompactors;
        this.packer = new Packer(context, shardCompactors, this::checkForWork);
    }

    Packer packer() {
        return packer;
    }

    /** Deletes obsolete segments and looks for the next one to relocate. Called after any relevant change. */
    void checkForWork() {
        if (context.isHalted()) {
            return;
        }
        deleteUnusedSegments();
        if (surveying) {
            surveyAgain = true;
            return;
        }
        surveying = true;
        SegmentSelector selector = new SegmentSelector(context, this::requestedLiveRatio);
        int[] pendingReplies = {shardCompactors.size()};
        shardCompactors.forEach(shard -> shard.reportUsage(usage -> {
            selector.add(usage);
            if (--pendingReplies[0] == 0 && !context.isHalted()) {
                onSurveyed(selector);
            }
        }));
    }

    private void onSurveyed(SegmentSelector selector) {
        surveying = false;
        dropDeadSegments(selector);
        Packer.Plan packing = packer.plan(selector, requestedPackingPosition());
        applyBackpressure(selector, packing);
        SegmentSelector.Selection chosen = relocation == null ? selector.choose(packing::allowsRelocation) : null;
        if (chosen != null) {
            chosen.segment().busy = true;
            // Only a rescue chooses a damaged segment. It copies the frames up to the damage, which it finds again.
            chosen.segment().damaged = false;
            chosen.segment().movedBytes = selector.liveBytes(chosen.segment());
            relocation = new Relocation(context, shardCompactors, chosen, () -> onRelocationEnded(chosen.segment()));
        }
        context.diskPressure().tight = selector.headroom().isTight(selector.logBytes());
        context.diskPressure().reclaiming = relocation != null || selector.isFreeingSpace() || packing.isPressing();
        context.diskPressure().diskShare = selector.diskShare();
        context.diskPressure().linkedSegments =
                context.writer().diskSpace().isFull() ? selector.linkedSegments() : Set.of();
        boolean isIdle = relocation == null && !selector.isFreeingSpace() && !packing.delaysRequests();
        packing.execute(relocation != null);
        if (relocation != null) {
            relocation.proceed();
        }
        if (surveyAgain) {
            surveyAgain = false;
            checkForWork();
        } else if (isIdle) {
            completeRequests();
        }
    }

    private void dropDeadSegments(SegmentSelector selector) {
        List<SegmentCatalog.Segment> dead = new ArrayList<>(selector.deadSegments());
        if (relocation != null) {
            dead.remove(relocation.segment());
        }
        if (!dead.isEmpty()) {
            dead.forEach(segment -> segment.deletableAfterPosition = selector.committedEnd());
            flushTo(selector.committedEnd());
            // The manifest may already be there, in which case no write of it follows.
            surveyAgain = true;
        }
    }

    private void applyBackpressure(SegmentSelector selector, Packer.Plan packing) {
        CompactionBacklog backlog = selector.backlog(packing::pins);
        context.setCompactionUrgent(backlog.isUrgent() || selector.headroom().needsUrgentCompaction());
        context.diskPressure().packingBehind = packing.limitsWriters();
        if (backlog.limitsWriters() || packing.limitsWriters()) {
            context.writeAllowance().startLimiting(context.settings().log().segmentBytes());
        } else {
            context.writeAllowance().stopLimiting();
        }
        if (backlog.needsFlush() && context.manifest().current().minPosition() >= requestedFlushPosition) {
            flushTo(selector.committedEnd());
        }
    }

    private void onRelocationEnded(SegmentCatalog.Segment segment) {
        relocation = null;
        segment.busy = false;
        if (segment.deletableAfterPosition > 0) {
            packer.onRelocated(segment);
        } else if (segment.damaged) {
            context.segments().endRescue(segment.number);
        }
        flushTo(segment.deletableAfterPosition);
        checkForWork();
    }

    private void flushTo(long position) {
        if (position > requestedFlushPosition) {
            requestedFlushPosition = position;
            shardCompactors.forEach(shard -> shard.advanceTo(position));
        }
    }

    /** The live ratio below which a request wants a segment rewritten. Later segments are not part of it. */
    private double requestedLiveRatio(SegmentCatalog.Segment segment) {
        double ratio = 0;
        for (Request request : requests) {
            ratio = segment.number < LogPosition.segment(request.position)
                    ? Math.max(ratio, request.goal.liveRatio)
                    : ratio;
        }
        return ratio;
    }

    /** The position before which a request wants all segments packed. */
    private long requestedPackingPosition() {
        return requests.stream()
                .filter(request -> request.goal == Goal.PACK)
                .mapToLong(request -> request.position)
                .max()
                .orElse(LogPosition.START);
    }

    /** Called when compaction is idle. Notifies the requests whose position a durable manifest has reached. */
    private void completeRequests() {
        long minPosition = context.manifest().durablePosition();
        for (Request request : List.copyOf(requests)) {
            if (request.pendingShards == 0 && minPosition >= request.position) {
                requests.remove(request);
                List<SegmentCatalog.Segment> sealed = context.segments().sealedBefore(Long.MAX_VALUE);
                request.listener.onCompacted(
                        sealed.size(),
                        sealed.stream()
                                .mapToLong(SegmentCatalog.Segment::diskBytes)
                                .sum());
            }
        }
    }

    /** What a request does besides the usual compaction. */
    enum Goal {
        RECLAIM(0),
        REWRITE_MOSTLY_LIVE(0.95),
        REMOVE_ALL_DEAD(1),
        PACK(0);

        private final double liveRatio;

        Goal(double liveRatio) {
            this.liveRatio = liveRatio;
        }
    }

    /** An operator's request to compact everything written so far. Confined to the background executor. */
    final class Request {
        private final Engine.CompactionListener listener;
        private final Goal goal;
        private int pendingShards;
        private long position = Long.MAX_VALUE;

        Request(int shards, Goal goal, Engine.CompactionListener listener) {
            this.goal = goal;
            this.listener = listener;
            this.pendingShards = shards;
        }

        /** Records that a shard has asked its groups to advance the manifest to this position. */
        void onFlushRequested(long end) {
            position = Math.min(position, end);
            if (--pendingShards == 0) {
                requests.add(this);
                if (goal == Goal.PACK) {
                    packer.forgetFailures();
                }
                checkForWork();
            }
        }
    }

    private void deleteUnusedSegments() {
        List<SegmentCatalog.Segment> deletable =
                context.segments().deletable(context.manifest().durablePosition());
        for (SegmentCatalog.Segment segment : deletable) {
            context.segments().remove(segment.number);
            context.writeAllowance().onFreed(segment.bytes - segment.movedBytes);
            context.runOrDeferDeletion(() -> new Deletion(segment).start());
        }
        if (!deletable.isEmpty()) {
            int oldest = context.segments().oldest();
            shardCompactors.forEach(shard -> shard.onOldestSegmentChanged(oldest));
        }
    }

    /** Removes a segment from every shard and then deletes its file. */
    private final class Deletion {
        private final SegmentCatalog.Segment segment;
        private int pendingDrops = shardCompactors.size();

        Deletion(SegmentCatalog.Segment segment) {
            this.segment = segment;
        }

        void start() {
            shardCompactors.forEach(shard -> shard.dropSegment(segment.number, this::onDropped));
        }

        private void onDropped() {
            if (--pendingDrops > 0 || context.isHalted()) {
                return;
            }
            try {
                segment.file.close();
                if (context.ports().files().exists(SegmentFile.path(segment.number))) {
                    context.ports().files().delete(SegmentFile.path(segment.number));
                }
                context.ports().files().forceDirectory(SegmentFile.DIRECTORY);
                context.manifest().removeTruncationOffset(segment.number);
            } catch (IOException e) {
                context.stopNode("segment " + segment.number + " could not be deleted", e);
            }
        }
    }
}
