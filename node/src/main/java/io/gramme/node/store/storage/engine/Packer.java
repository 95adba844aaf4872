package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.SegmentFile;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when sealed segments are packed, one at a time, as a part of the {@link Compactor}'s surveys (decision 78).
 * Normally a segment waits until it has aged, because frequently overwritten data dies before that, and until
 * compaction is idle. Confined to the background executor.
 *
 * <p>Everything reaches the log uncompressed, so data can need many times its final space for a while. Three rules keep
 * that from filling the disk:
 *
 * <ul>
 *   <li>Near the watermark, packing ignores the age and the background budget, and writers wait if it falls behind.
 *       That covers clients, hints, transfers, repair and retirement.
 *   <li>Relocating a packed segment can write more than it frees. Near the watermark, or once this expansion amounts to
 *       a segment, packing goes first. On a full disk, the active segment is sealed so that it can be packed too.
 *   <li>A node that does not pack makes no such relocation near the watermark.
 * </ul>
 */
final class Packer {
    /** The number of ticks in {@link EngineSettings#packAfterMillis}. */
    private static final int TICKS_TO_AGE = 10;

    private static final int MAX_FAILURES = 3;
    /** Less expansion than this part of a segment does not justify a short segment. */
    private static final int SEAL_DIVISOR = 8;
    /** Writers never wait for this many segments, because one is being packed while the next is sealed. */
    private static final int TOLERATED_SEGMENTS = 2;

    private final EngineContext context;
    private final List<ShardCompactor> shards;
    private final Runnable checkForWork;
    private final int segmentBytes;
    private @Nullable Packing packing;
    /** The bytes that relocations have written beyond those that they free, and that no packing has recovered. */
    private long expansionBytes;

    Packer(EngineContext context, List<ShardCompactor> shards, Runnable checkForWork) {
        this.context = context;
        this.shards = shards;
        this.checkForWork = checkForWork;
        this.segmentBytes = context.settings().log().segmentBytes();
    }

    /** Starts periodic surveys, because no event marks that a segment has aged or that the feature level has risen. */
    void startTicks() {
        if (context.ports().compression().isAvailable()) {
            context.runAfterDelay(Math.max(1, context.settings().packAfterMillis() / TICKS_TO_AGE), this::onTick);
        }
    }

    private void onTick() {
        if (!context.isHalted()) {
            context.diskPressure().packingFailure = null;
            context.segments().sealedBefore(Long.MAX_VALUE).forEach(segment -> segment.ageTicks++);
            checkForWork.run();
            startTicks();
        }
    }

    /** An operator may have repaired the disk, so a request tries every segment again. */
    void forgetFailures() {
        context.diskPressure().packingFailure = null;
        context.segments().all().forEach(segment -> segment.packingFailures = 0);
    }

    /** Why segments stay unpacked although they could be packed, or {@code null} if none does. */
    static @Nullable String obstacle(EngineContext context) {
        String obstacle = context.ports().compression().obstacle();
        if (obstacle != null || context.diskPressure().packingFailure != null) {
            return obstacle != null ? obstacle : context.diskPressure().packingFailure;
        }
        Set<String> linked = Snapshot.linkedSegments(context.ports().files());
        long count = context.segments().all().stream()
                .filter(segment -> isPackable(segment) && linked.contains(SegmentFile.path(segment.number)))
                .count();
        return count == 0 ? null : "a snapshot links to " + count + " of them; delete it with gramme snapshot delete";
    }

    private static boolean isPackable(SegmentCatalog.Segment segment) {
        return segment.isSealed()
                && !segment.isPacked()
                && !segment.incompressible
                && !segment.damaged
                && !segment.fileDeleted
                && segment.packingFailures < MAX_FAILURES
                && segment.deletableAfterPosition == 0
                && !segment.busy;
    }

    /** A failure pauses packing until the next tick. */
    private boolean canPack() {
        return context.diskPressure().packingFailure == null
                && context.ports().compression().obstacle() == null;
    }

    /** @param requestedPosition the position before which an operator wants all segments packed */
    Plan plan(SegmentSelector survey, long requestedPosition) {
        return new Plan(survey, LogPosition.segment(requestedPosition));
    }

    /** The consequences of one survey. */
    final class Plan {
        private final SegmentSelector survey;
        private final int requestedSegment;
        private final boolean goesFirst;
        private final List<SegmentCatalog.Segment> due;

        private Plan(SegmentSelector survey, int requestedSegment) {
            this.survey = survey;
            this.requestedSegment = requestedSegment;
            this.goesFirst = survey.headroom().needsEarlyPacking(segmentBytes) || expansionBytes >= segmentBytes;
            this.due = !canPack()
                    ? List.of()
                    : context.segments().all().stream().filter(this::isDue).toList();
        }

        private boolean isDue(SegmentCatalog.Segment segment) {
            return isPackable(segment)
                    && (goesFirst || segment.number < requestedSegment || segment.ageTicks >= TICKS_TO_AGE)
                    && segment.packedBytesEstimate < survey.roomForPacking()
                    && survey.staysInLog(segment);
        }

        private boolean hasWork() {
            return packing != null || !due.isEmpty();
        }

        /** Whether packing is about to free space that is needed. */
        boolean isPressing() {
            return goesFirst && hasWork();
        }

        /** Whether an operator's request has to wait for packing. */
        boolean delaysRequests() {
            return packing != null || isPressing() || (!due.isEmpty() && due.get(0).number < requestedSegment);
        }

        boolean limitsWriters() {
            return survey.headroom().needsUrgentPacking(segmentBytes)
                    && due.stream().mapToLong(segment -> segment.bytes).sum()
                            > (long) TOLERATED_SEGMENTS * segmentBytes;
        }

        /** Whether a segment cannot be relocated for as long as the disk is this full. */
        boolean pins(SegmentCatalog.Segment segment) {
            return survey.headroom().needsEarlyPacking(segmentBytes)
                    && !canPack()
                    && survey.expansionBytes(segment) > 0;
        }

        boolean allowsRelocation(SegmentCatalog.Segment segment) {
            return !pins(segment) && !(isPressing() && survey.expansionBytes(segment) > 0);
        }

        /** Starts or resumes the work, once the compactor has made its own choice. */
        void execute(boolean isRelocating) {
            if (packing == null && (goesFirst || !isRelocating)) {
                due.stream().filter(segment -> !segment.busy).findFirst().ifPresent(Packer.this::start);
            }
            if (packing != null) {
                packing.proceed(survey.headroom().needsEarlyPacking(segmentBytes)
                        || (goesFirst && context.isCompactionUrgent()));
            } else if (goesFirst && due.isEmpty()) {
                // Whatever can still be recovered is in the active segment.
                expansionBytes = Math.min(expansionBytes, LogPosition.offset(survey.committedEnd()));
                if (!isRelocating
                        && canPack()
                        && survey.headroom().needsUrgentCompaction()
                        && expansionBytes >= segmentBytes / SEAL_DIVISOR) {
                    expansionBytes = 0;
                    context.writer().seal(() -> {});
                }
            }
        }
    }

    void onRelocated(SegmentCatalog.Segment segment) {
        expansionBytes += Math.max(0, segment.movedBytes - segment.diskBytes());
    }

    private void start(SegmentCatalog.Segment segment) {
        segment.busy = true;
        packing = new Packing(context, shards, segment, () -> onEnded(segment));
    }

    private void onEnded(SegmentCatalog.Segment segment) {
        packing = null;
        segment.busy = false;
        if (segment.isPacked()) {
            long freedBytes = Math.max(0, segment.bytes - segment.diskBytes());
            expansionBytes = Math.max(0, expansionBytes - freedBytes);
            context.writeAllowance().onFreed(freedBytes);
        }
        checkForWork.run();
    }

    void stop() {
        if (packing != null) {
            packing.cancel();
        }
    }
}
