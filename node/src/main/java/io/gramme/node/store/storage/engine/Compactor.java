package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
 * relocation, because a throttled one can take longer than clients need to fill the disk.
 *
 * <p>Confined to the background executor. Relocates one segment at a time.
 */
final class Compactor {
    private final EngineContext context;
    private final List<ShardCompactor> movers;
    private final List<Request> requests = new ArrayList<>();
    private @Nullable Relocation relocation;
    private boolean surveying;
    private boolean surveyAgain;
    /** The highest position that the manifest has been asked to reach. */
    private long flushingTo;

    Compactor(EngineContext context, List<ShardCompactor> movers) {
        this.context = context;
        this.movers = movers;
    }

    /** Deletes obsolete segments and looks for the next one to relocate. Called after any relevant change. */
    void consider() {
        if (context.isHalted()) {
            return;
        }
        deleteUnusedSegments();
        if (surveying) {
            surveyAgain = true;
            return;
        }
        surveying = true;
        SegmentChoice choice = new SegmentChoice(context);
        int[] repliesDue = {movers.size()};
        movers.forEach(mover -> mover.reportNeeds(needs -> {
            choice.add(needs);
            if (--repliesDue[0] == 0 && !context.isHalted()) {
                onSurveyed(choice);
            }
        }));
    }

    private void onSurveyed(SegmentChoice choice) {
        surveying = false;
        dropDead(choice);
        setPace(choice);
        SegmentChoice.Chosen chosen = relocation == null ? choice.choose() : null;
        if (chosen != null) {
            chosen.segment().movedBytes = choice.liveBytes(chosen.segment());
            relocation = new Relocation(context, movers, chosen, () -> onRelocationEnded(chosen.segment()));
        }
        if (relocation != null) {
            relocation.proceed();
        }
        if (surveyAgain) {
            surveyAgain = false;
            consider();
        } else if (relocation == null && !choice.awaitsOldest()) {
            settled();
        }
    }

    private void dropDead(SegmentChoice choice) {
        List<SegmentCatalog.Segment> dead = new ArrayList<>(choice.dead());
        if (relocation != null) {
            dead.remove(relocation.segment());
        }
        if (!dead.isEmpty()) {
            dead.forEach(segment -> segment.relocatedUntil = choice.committedEnd());
            flushTo(choice.committedEnd());
            // The manifest may already be there, in which case no write of it follows.
            surveyAgain = true;
        }
    }

    private void setPace(SegmentChoice choice) {
        CompactionBacklog backlog = choice.backlog();
        context.compactionUrgent(backlog.isUrgent());
        if (backlog.limitsWriters()) {
            context.allowance().limit(context.settings().log().segmentBytes());
        } else {
            context.allowance().lift();
        }
        if (backlog.needsFlush() && context.manifest().current().minPosition() >= flushingTo) {
            flushTo(choice.committedEnd());
        }
    }

    private void onRelocationEnded(SegmentCatalog.Segment segment) {
        relocation = null;
        flushTo(segment.relocatedUntil);
        consider();
    }

    private void flushTo(long position) {
        if (position > flushingTo) {
            flushingTo = position;
            movers.forEach(mover -> mover.advanceTo(position));
        }
    }

    /** Called when compaction is idle. Notifies the requests whose position a durable manifest has reached. */
    private void settled() {
        long minPosition = context.manifest().current().minPosition();
        for (Request request : List.copyOf(requests)) {
            if (request.shardsDue == 0 && minPosition >= request.position) {
                requests.remove(request);
                List<SegmentCatalog.Segment> sealed = context.segments().sealedBefore(Long.MAX_VALUE);
                request.listener.onSettled(
                        sealed.size(),
                        sealed.stream().mapToLong(segment -> segment.bytes).sum());
            }
        }
    }

    /** An operator's request to compact everything written so far. Confined to the background executor. */
    final class Request {
        private final Engine.CompactionListener listener;
        private int shardsDue;
        private long position = Long.MAX_VALUE;

        Request(int shards, Engine.CompactionListener listener) {
            this.listener = listener;
            this.shardsDue = shards;
        }

        /** Records that a shard has asked its groups to advance the manifest to this position. */
        void asked(long end) {
            position = Math.min(position, end);
            if (--shardsDue == 0) {
                requests.add(this);
                consider();
            }
        }
    }

    private void deleteUnusedSegments() {
        List<SegmentCatalog.Segment> deletable =
                context.segments().deletable(context.manifest().current().minPosition());
        for (SegmentCatalog.Segment segment : deletable) {
            context.segments().remove(segment.number);
            context.allowance().onFreed(segment.bytes - segment.movedBytes);
            context.whenNotHeld(() -> new Deletion(segment).start());
        }
        if (!deletable.isEmpty()) {
            int oldest = context.segments().oldest();
            movers.forEach(mover -> mover.onOldestSegment(oldest));
        }
    }

    /** Removes a segment from every shard and then deletes its file. */
    private final class Deletion {
        private final SegmentCatalog.Segment segment;
        private int dropsDue = movers.size();

        Deletion(SegmentCatalog.Segment segment) {
            this.segment = segment;
        }

        void start() {
            movers.forEach(mover -> mover.drop(segment.number, this::onDropped));
        }

        private void onDropped() {
            if (--dropsDue > 0 || context.isHalted()) {
                return;
            }
            try {
                segment.file.close();
                context.ports().files().delete(SegmentFile.path(segment.number));
                context.ports().files().forceDirectory(SegmentFile.DIRECTORY);
                context.manifest().forgetCut(segment.number);
            } catch (IOException fault) {
                context.fatal("segment " + segment.number + " could not be deleted", fault);
            }
        }
    }
}
