package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one segment to its end, skipping damaged ranges, and distinguishes a torn tail from damage.
 *
 * <p>An invalid frame is a torn tail only if it is in the log's last segment and no valid later batch records that its
 * offset was already durable. The writer appends batches in sequence, so everything before a batch's durable offset had
 * been fsynced. Any other invalid frame is damage.
 */
public final class SegmentWalk {
    /** Receives the frames in order. */
    @FunctionalInterface
    public interface Visitor {
        void visit(Frame frame) throws IOException;
    }

    /** The expected ending of a segment. */
    public enum ExpectedEnd {
        /** The log's last segment after an unclean stop: its tail may be torn. */
        MAY_BE_TORN,
        /** A segment that was sealed: it must end with its seal. */
        SEALED,
        /** A segment whose torn tail was truncated by an earlier recovery. */
        TRUNCATED
    }

    /**
     * @param end the offset after the last valid frame
     * @param hasTornTail whether the tail after {@code end} should be truncated
     * @param damage the ranges that should have been readable but are not
     */
    public record Result(int end, boolean hasTornTail, List<LogDamage> damage) {}

    private final SegmentScan scan;
    private final int segment;
    private final ExpectedEnd expectedEnd;
    private final int truncatedAt;
    private final List<LogDamage> damage = new ArrayList<>();

    /**
     * @param from the offset of a frame, or 0
     * @param truncatedAt the end of a truncated segment; ignored for other segments
     */
    public SegmentWalk(Files.ReadFile file, int segment, int from, ExpectedEnd expectedEnd, int truncatedAt)
            throws IOException {
        this.scan = new SegmentScan(file, segment, from);
        this.segment = segment;
        this.expectedEnd = expectedEnd;
        this.truncatedAt = truncatedAt;
    }

    /**
     * Makes the frames at the end of the log durable for which no later batch records a successful fsync. If theirs
     * failed, they are only in the page cache, and a node that replayed them would acknowledge a retry of their writes.
     * Call it before the replay, so that pages that are evicted in between cannot differ from those that are replayed.
     *
     * @param from the offset of a frame before which everything is durable, or 0
     */
    public static void rewriteUnconfirmedTail(Files files, Files.ReadFile file, int segment, int from)
            throws IOException {
        SegmentWalk walk = new SegmentWalk(file, segment, from, ExpectedEnd.MAY_BE_TORN, 0);
        int end = walk.walk(frame -> {}).end();
        if (walk.scan.endReason() == SegmentScan.EndReason.SEALED) {
            files.rewrite(SegmentFile.path(segment), end, end + FrameFormat.SEAL_FRAME_BYTES);
        } else {
            files.rewrite(SegmentFile.path(segment), Math.max(from, walk.scan.syncedOffset()), end);
        }
    }

    /** Visits every readable frame. */
    public Result walk(Visitor visitor) throws IOException {
        while (true) {
            Frame frame = scan.next();
            while (frame != null) {
                visitor.visit(frame);
                frame = scan.next();
            }
            int stopOffset = scan.offset();
            if (scan.endReason() == SegmentScan.EndReason.SEALED
                    || (expectedEnd == ExpectedEnd.TRUNCATED && stopOffset >= truncatedAt)) {
                return new Result(stopOffset, false, damage);
            }
            SegmentScan.Batch resumeBatch = findResumeBatch(stopOffset);
            if (resumeBatch == null && expectedEnd == ExpectedEnd.MAY_BE_TORN && !scan.hasBadSectors()) {
                return new Result(stopOffset, true, damage);
            }
            int resumeOffset = resumeBatch == null ? scan.fileBytes() : resumeBatch.offset();
            damage.add(new LogDamage(segment, stopOffset, resumeOffset, "no valid frame"));
            if (resumeBatch == null) {
                return new Result(stopOffset, false, damage);
            }
            scan.resumeAt(resumeOffset);
        }
    }

    /** The batch at which to resume after damage, or {@code null} if the invalid frame is part of the tail. */
    private SegmentScan.@Nullable Batch findResumeBatch(int stopOffset) throws IOException {
        SegmentScan.Batch first = scan.nextBatch(stopOffset + 1);
        if (expectedEnd != ExpectedEnd.MAY_BE_TORN) {
            return first;
        }
        for (SegmentScan.Batch batch = first; batch != null; batch = scan.nextBatch(batch.offset() + 1)) {
            if (batch.durableOffset() > stopOffset) {
                return first;
            }
        }
        return null;
    }
}
