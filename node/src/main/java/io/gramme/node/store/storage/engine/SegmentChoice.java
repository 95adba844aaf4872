package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.RunRemovals;
import io.gramme.node.store.storage.log.LogPosition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next segment to compact, based on the data that the shards still need. Each choice uses a new instance,
 * confined to the background executor.
 *
 * <p>A removal frame is needed while an older frame of its key may exist, so removals in the oldest segment can be
 * dropped. Segments without live bytes need no work; among the others, the priorities are:
 *
 * <ol>
 *   <li>Release the removals in the oldest segment.
 *   <li>Relocate the segment with the lowest live ratio, if that is below the threshold.
 *   <li>If removals that wait for older segments have become a large part of the log, relocate the oldest segment even
 *       though it is mostly live.
 * </ol>
 *
 * <p>Removals therefore remain a small part of the stored data, and each of their bytes causes at most
 * {@value #MAX_MOVE_RATIO} bytes to be moved.
 */
final class SegmentChoice {
    private static final int MAX_MOVE_RATIO = 16;
    /** The approximate size of a removal in the log and the index together. */
    private static final long REMOVAL_BYTES = 100;
    /** Waiting removals must amount to at least half a segment to justify a move. */
    private static final int MIN_SEGMENT_DIVISOR = 2;
    /** Keeps the backlog's limits from overflowing if regular flushes are disabled. */
    private static final long MAX_UNIT = Long.MAX_VALUE / 4;

    private final EngineContext context;
    private final List<LiveBytes> live = new ArrayList<>();
    private final List<RunRemovals> removals = new ArrayList<>();
    /** The segments that recovery did not need when the survey began, so the shards' counts include all their frames. */
    private final List<SegmentCatalog.Segment> flushed;

    private long committedEnd;

    SegmentChoice(EngineContext context) {
        this.context = context;
        this.flushed =
                context.segments().sealedBefore(context.manifest().current().minPosition());
    }

    /**
     * The data that one shard still needs.
     *
     * @param live the live bytes of each of its groups
     * @param removals the removals of each of its sorted runs
     * @param committedEnd the log position up to which it has committed
     */
    record ShardNeeds(List<LiveBytes> live, List<RunRemovals> removals, long committedEnd) {}

    /** The action to take on a segment. */
    enum Work {
        /** Release its removals. */
        RELEASE_REMOVALS,
        /** Move its live frames and delete it. */
        RELOCATE
    }

    record Chosen(SegmentCatalog.Segment segment, Work work, long committedEnd) {}

    void add(ShardNeeds needs) {
        live.addAll(needs.live());
        removals.addAll(needs.removals());
        committedEnd = Math.max(committedEnd, needs.committedEnd());
    }

    /** The highest log position that any shard has committed. */
    long committedEnd() {
        return committedEnd;
    }

    long liveBytes(SegmentCatalog.Segment segment) {
        long bytes = 0;
        for (LiveBytes ofGroup : live) {
            bytes += ofGroup.of(segment.number);
        }
        return bytes;
    }

    /** The segments that hold neither a live record nor a needed removal, and are not yet waiting for deletion. */
    List<SegmentCatalog.Segment> dead() {
        return flushed.stream()
                .filter(segment -> segment.relocatedUntil == 0 && liveBytes(segment) == 0)
                .toList();
    }

    /** Measures the space that compaction has yet to free. Damaged segments do not count, as it cannot free them. */
    CompactionBacklog backlog() {
        int firstUnflushed = LogPosition.segment(context.manifest().current().minPosition());
        long bytes = 0;
        long unflushed = 0;
        long liveBytes = 0;
        for (SegmentCatalog.Segment segment : context.segments().all()) {
            long needed = liveBytes(segment);
            liveBytes += needed;
            if (segment.relocatedUntil > 0) {
                bytes += segment.bytes;
            } else if (!segment.damaged
                    && needed < segment.bytes * context.settings().liveRatio()) {
                bytes += segment.bytes - needed;
                unflushed += segment.number >= firstUnflushed ? segment.bytes - needed : 0;
            }
        }
        EngineSettings settings = context.settings();
        long unit = Math.max(settings.flushAgeBytes(), 4L * settings.log().segmentBytes());
        return new CompactionBacklog(bytes, unflushed, liveBytes, context.headroomBytes(), Math.min(unit, MAX_UNIT));
    }

    /** The next segment and action, or {@code null} if there is nothing to do. */
    @Nullable
    Chosen choose() {
        SegmentCatalog.Segment oldest = oldest(flushed);
        if (oldest != null && !oldest.removalsReleased && removalsIn(oldest.number) > 0) {
            return new Chosen(oldest, Work.RELEASE_REMOVALS, committedEnd);
        }
        SegmentCatalog.Segment candidate = bestCandidate(flushed);
        if (candidate == null && oldest != null && hasRemovalBacklog(oldest)) {
            candidate = oldest;
        }
        return candidate == null ? null : new Chosen(candidate, Work.RELOCATE, committedEnd);
    }

    /** The oldest segment, if it is sealed, undamaged and not yet relocated. */
    private SegmentCatalog.@Nullable Segment oldest(List<SegmentCatalog.Segment> sealed) {
        if (sealed.isEmpty()) {
            return null;
        }
        SegmentCatalog.Segment first = sealed.get(0);
        boolean fit = first.number == context.segments().oldest() && !first.damaged && first.relocatedUntil == 0;
        return fit ? first : null;
    }

    /** Whether the oldest segment is about to be deleted, after which the removals of the next can be released. */
    boolean awaitsOldest() {
        SegmentCatalog segments = context.segments();
        return segments.exists(segments.oldest()) && segments.get(segments.oldest()).relocatedUntil > 0;
    }

    /**
     * The undamaged segment with the lowest live ratio below the threshold. Unless compaction is urgent, removals are not
     * copied while they may be about to be released.
     */
    private SegmentCatalog.@Nullable Segment bestCandidate(List<SegmentCatalog.Segment> sealed) {
        SegmentCatalog.Segment best = null;
        boolean sparesRemovals = awaitsOldest() && !context.isCompactionUrgent();
        double bestRatio = context.settings().liveRatio();
        for (SegmentCatalog.Segment segment : sealed) {
            double ratio = (double) liveBytes(segment) / segment.bytes;
            boolean eligible = segment.relocatedUntil == 0 && !segment.damaged;
            if (eligible && ratio < bestRatio && !(sparesRemovals && removalsIn(segment.number) > 0)) {
                best = segment;
                bestRatio = ratio;
            }
        }
        return best;
    }

    private long removalsIn(int segment) {
        return removals.stream()
                .mapToLong(run -> run.in(each -> each == segment))
                .sum();
    }

    private boolean hasRemovalBacklog(SegmentCatalog.Segment oldest) {
        long waiting = removals.stream()
                .mapToLong(run -> run.in(
                        each -> each > oldest.number && context.segments().exists(each)))
                .sum();
        long log = context.segments().all().stream()
                .mapToLong(segment -> segment.bytes)
                .sum();
        long bytes = waiting * REMOVAL_BYTES;
        return bytes >= context.settings().log().segmentBytes() / MIN_SEGMENT_DIVISOR && bytes >= log / MAX_MOVE_RATIO;
    }
}
