package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DiskHeadroom;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.RunRemovals;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.SegmentFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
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
 * <p>The threshold rises as the disk fills, because deletes and moved partitions free a small part of every segment. Such
 * costly segments are relocated one at a time, and not while a snapshot links to them, which would free nothing.
 *
 * <p>Removals therefore remain a small part of the stored data, and each of their bytes causes at most
 * {@value #MAX_MOVE_RATIO} bytes to be moved.
 */
final class SegmentSelector {
    private static final double FULL_DISK_LIVE_RATIO = 0.98;

    private static final int MAX_MOVE_RATIO = 16;
    /** The approximate size of a removal in the log and the index together. */
    private static final long REMOVAL_BYTES = 100;
    /** Waiting removals must amount to at least half a segment to justify a move. */
    private static final int MIN_SEGMENT_DIVISOR = 2;
    /** Keeps the backlog's limits from overflowing if regular flushes are disabled. */
    private static final long MAX_UNIT_BYTES = Long.MAX_VALUE / 4;

    private final EngineContext context;
    private final List<LiveBytes> live = new ArrayList<>();
    private final List<RunRemovals> removals = new ArrayList<>();
    /**
     * The segments that recovery did not need when the survey began, so the shards' counts include all their frames.
     */
    private final List<SegmentCatalog.Segment> flushed;

    private final ToDoubleFunction<SegmentCatalog.Segment> requestedLiveRatio;
    private final Files.Space space;
    private final DiskHeadroom headroom;
    private @Nullable Set<String> linkedSegments;
    private long committedEnd;
    private long indexBytes;

    SegmentSelector(EngineContext context, ToDoubleFunction<SegmentCatalog.Segment> requestedLiveRatio) {
        this.context = context;
        this.requestedLiveRatio = requestedLiveRatio;
        this.space = context.space();
        this.headroom = new DiskHeadroom(space, context.requiredBytes(space));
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
    record ShardUsage(List<LiveBytes> live, List<RunRemovals> removals, long committedEnd, long indexBytes) {}

    /** The action to take on a segment. */
    enum Action {
        /** Release its removals. */
        RELEASE_REMOVALS,
        /** Move its live frames and delete it. */
        RELOCATE
    }

    record Selection(SegmentCatalog.Segment segment, Action action, long committedEnd) {}

    void add(ShardUsage usage) {
        live.addAll(usage.live());
        removals.addAll(usage.removals());
        indexBytes += usage.indexBytes();
        committedEnd = Math.max(committedEnd, usage.committedEnd());
    }

    /** The highest log position that any shard has committed. */
    long committedEnd() {
        return committedEnd;
    }

    long liveBytes(SegmentCatalog.Segment segment) {
        long bytes = 0;
        for (LiveBytes groupBytes : live) {
            bytes += groupBytes.of(segment.number);
        }
        return bytes;
    }

    /** The segments that hold neither a live record nor a needed removal, and are not yet waiting for deletion. */
    List<SegmentCatalog.Segment> deadSegments() {
        return flushed.stream()
                .filter(segment -> segment.deletableAfterPosition == 0 && liveBytes(segment) == 0)
                .toList();
    }

    /**
     * Measures the logical bytes that compaction has yet to free. Damaged and pinned segments do not count, as it cannot
     * free them.
     */
    CompactionBacklog backlog(Predicate<SegmentCatalog.Segment> isPinned) {
        int firstUnflushed = LogPosition.segment(context.manifest().current().minPosition());
        long bytes = 0;
        long unflushedBytes = 0;
        long liveBytes = 0;
        for (SegmentCatalog.Segment segment : context.segments().all()) {
            long segmentLiveBytes = liveBytes(segment);
            liveBytes += segmentLiveBytes;
            if (segment.deletableAfterPosition > 0) {
                bytes += segment.bytes;
            } else if (!segment.damaged
                    && segmentLiveBytes < segment.bytes * context.settings().liveRatio()
                    && !isPinned.test(segment)) {
                bytes += segment.bytes - segmentLiveBytes;
                unflushedBytes += segment.number >= firstUnflushed ? segment.bytes - segmentLiveBytes : 0;
            }
        }
        EngineSettings settings = context.settings();
        long unitBytes =
                Math.max(settings.maxUnflushedLogBytes(), 4L * settings.log().segmentBytes());
        return new CompactionBacklog(
                bytes, unflushedBytes, liveBytes, headroom.bytes(), Math.min(unitBytes, MAX_UNIT_BYTES));
    }

    /** The disk's state when the survey began. */
    DiskHeadroom headroom() {
        return headroom;
    }

    /** The bytes on disk for each logical byte of the sealed segments. */
    double diskShare() {
        long diskBytes = context.segments().all().stream()
                .mapToLong(SegmentCatalog.Segment::diskBytes)
                .sum();
        return diskBytes == 0 ? 1 : Math.min(1, (double) diskBytes / logBytes());
    }

    long logBytes() {
        return context.segments().all().stream()
                .mapToLong(segment -> segment.bytes)
                .sum();
    }

    /** Whether work is about to free space. Moved records leave stale index entries, which only a merge removes. */
    boolean isFreeingSpace() {
        return hasPendingDeletion()
                || (headroom.needsUrgentCompaction() && context.merges().isBusy());
    }

    private boolean hasPendingDeletion() {
        return context.segments().all().stream().anyMatch(segment -> segment.deletableAfterPosition > 0);
    }

    /** The next segment and action, or {@code null} if there is nothing to do. */
    @Nullable
    Selection choose(Predicate<SegmentCatalog.Segment> isAllowed) {
        SegmentCatalog.Segment oldest = oldestIfEligible(flushed);
        if (oldest != null && !oldest.removalsReleased && removalsIn(oldest.number) > 0) {
            return new Selection(oldest, Action.RELEASE_REMOVALS, committedEnd);
        }
        SegmentCatalog.Segment candidate =
                bestCandidate(flushed.stream().filter(isAllowed).toList());
        if (candidate == null
                && oldest != null
                && hasRemovalBacklog(oldest)
                && isAllowed.test(oldest)
                && roomToRelocate(oldest) <= movableBytes()) {
            candidate = oldest;
        }
        return candidate == null ? null : new Selection(candidate, Action.RELOCATE, committedEnd);
    }

    /** The oldest segment, if it is sealed, undamaged and not yet relocated. */
    private SegmentCatalog.@Nullable Segment oldestIfEligible(List<SegmentCatalog.Segment> sealed) {
        if (sealed.isEmpty()) {
            return null;
        }
        SegmentCatalog.Segment first = sealed.get(0);
        boolean eligible = first.number == context.segments().oldest()
                && !first.damaged
                && !first.busy
                && first.deletableAfterPosition == 0;
        return eligible ? first : null;
    }

    /** Whether the oldest segment is about to be deleted, after which the removals of the next can be released. */
    private boolean isOldestPendingDeletion() {
        SegmentCatalog segments = context.segments();
        return segments.exists(segments.oldest()) && segments.get(segments.oldest()).deletableAfterPosition > 0;
    }

    /**
     * The undamaged segment with the lowest live ratio below the threshold. Unless compaction is urgent, removals are
     * not copied while they may be about to be released.
     */
    private SegmentCatalog.@Nullable Segment bestCandidate(List<SegmentCatalog.Segment> sealed) {
        SegmentCatalog.Segment best = null;
        boolean skipsRemovals = isOldestPendingDeletion() && !context.isCompactionUrgent();
        boolean allowsCostly = !isFreeingSpace();
        double pressureRatio = liveRatioUnderPressure();
        long movableBytes = movableBytes();
        double bestRatio = 1;
        for (SegmentCatalog.Segment segment : sealed) {
            long liveBytes = liveBytes(segment);
            double ratio = (double) liveBytes / segment.bytes;
            boolean eligible = segment.deletableAfterPosition == 0
                    && (!segment.damaged || context.segments().needsRescue(segment))
                    && !segment.busy
                    && roomToRelocate(segment) <= movableBytes;
            if (eligible && segment.fileDeleted) {
                return segment;
            } else if (!eligible || ratio >= bestRatio) {
                continue;
            }
            double costlyRatio = Math.max(pressureRatio, requestedLiveRatio.applyAsDouble(segment));
            boolean worthwhile = ratio < context.settings().liveRatio()
                    ? !(headroom.needsUrgentCompaction() && isLinked(segment))
                    : allowsCostly
                            && liveBytes < costlyRatio * (segment.bytes - segment.framingBytes)
                            && !isLinked(segment);
            if (worthwhile && !(skipsRemovals && removalsIn(segment.number) > 0)) {
                best = segment;
                bestRatio = ratio;
            }
        }
        return best;
    }

    /** Rises from the configured ratio once the headroom is smaller than the space above the watermark. */
    private double liveRatioUnderPressure() {
        double configured = context.settings().liveRatio();
        if (headroom.bytes() >= headroom.requiredBytes()) {
            return configured;
        }
        double pressure = Math.min(
                1, (1 - (double) headroom.bytes() / headroom.requiredBytes()) / (1 - DiskHeadroom.URGENT_FRACTION));
        return configured + pressure * (FULL_DISK_LIVE_RATIO - configured);
    }

    /** The live bytes that can be copied and indexed again. A relocation that stops halfway frees nothing. */
    private long movableBytes() {
        if (space.totalBytes() == 0) {
            return Long.MAX_VALUE;
        }
        long usableBytes = space.freeBytes() - context.floorBytes(space) - context.unwrittenMergeBytes();
        return (long) (usableBytes / (1 + Math.min(1, (double) indexBytes / Math.max(1, logBytes()))));
    }

    /** The room that a relocation needs. One that expands the data must leave enough to pack it again. */
    private long roomToRelocate(SegmentCatalog.Segment segment) {
        return liveBytes(segment) + (expansionBytes(segment) > 0 ? segment.diskBytes() : 0);
    }

    /** How much more the relocation of a segment would write than it frees, which only a packed one can. */
    long expansionBytes(SegmentCatalog.Segment segment) {
        return segment.isPacked() ? Math.max(0, liveBytes(segment) - segment.diskBytes()) : 0;
    }

    long roomForPacking() {
        return context.roomToRewrite(space);
    }

    /** Whether packing a segment would free space that compaction is not about to free. A snapshot's link keeps it. */
    boolean staysInLog(SegmentCatalog.Segment segment) {
        long liveBytes = liveBytes(segment);
        boolean isMostlyLive = liveBytes >= segment.bytes * context.settings().liveRatio();
        return (isMostlyLive || liveBytes > Math.max(0, movableBytes())) && !isLinked(segment);
    }

    private boolean isLinked(SegmentCatalog.Segment segment) {
        return linkedSegments().contains(SegmentFile.path(segment.number));
    }

    Set<String> linkedSegments() {
        if (linkedSegments == null) {
            linkedSegments = Snapshot.linkedSegments(context.ports().files());
        }
        return linkedSegments;
    }

    private long removalsIn(int segment) {
        return removals.stream()
                .mapToLong(run -> run.countIn(number -> number == segment))
                .sum();
    }

    private boolean hasRemovalBacklog(SegmentCatalog.Segment oldest) {
        long waitingRemovals = removals.stream()
                .mapToLong(run -> run.countIn(
                        number -> number > oldest.number && context.segments().exists(number)))
                .sum();
        long bytes = waitingRemovals * REMOVAL_BYTES;
        return bytes >= context.settings().log().segmentBytes() / MIN_SEGMENT_DIVISOR
                && bytes >= logBytes() / MAX_MOVE_RATIO;
    }
}
