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
    public enum Expectation {
        /** The log's last segment after an unclean stop: its tail may be torn. */
        MAY_BE_TORN,
        /** A segment that was sealed: it must end with its seal. */
        SEALED,
        /** A segment whose torn tail was truncated by an earlier recovery. */
        CUT
    }

    /**
     * @param end the offset after the last valid frame
     * @param torn whether the tail after {@code end} should be truncated
     * @param damage the ranges that should have been readable but are not
     */
    public record Walked(int end, boolean torn, List<LogDamage> damage) {}

    private final SegmentScan scan;
    private final int segment;
    private final Expectation expectation;
    private final int cutAt;
    private final List<LogDamage> damage = new ArrayList<>();

    /**
     * @param from the offset of a frame, or 0
     * @param cutAt the end of a truncated segment; ignored for other segments
     */
    public SegmentWalk(Files.ReadFile file, int segment, int from, Expectation expectation, int cutAt)
            throws IOException {
        this.scan = new SegmentScan(file, segment, from);
        this.segment = segment;
        this.expectation = expectation;
        this.cutAt = cutAt;
    }

    /** Visits every readable frame. */
    public Walked walk(Visitor visitor) throws IOException {
        while (true) {
            Frame frame = scan.next();
            while (frame != null) {
                visitor.visit(frame);
                frame = scan.next();
            }
            int stop = scan.offset();
            if (scan.ending() == SegmentScan.Ending.SEALED || (expectation == Expectation.CUT && stop >= cutAt)) {
                return new Walked(stop, false, damage);
            }
            SegmentScan.Batch beyond = batchBeyond(stop);
            if (beyond == null && expectation == Expectation.MAY_BE_TORN && !scan.hasBadSectors()) {
                return new Walked(stop, true, damage);
            }
            int goesOn = beyond == null ? scan.fileBytes() : beyond.offset();
            damage.add(new LogDamage(segment, stop, goesOn, "no valid frame"));
            if (beyond == null) {
                return new Walked(stop, false, damage);
            }
            scan.resume(goesOn);
        }
    }

    /** The batch at which to resume after damage, or {@code null} if the invalid frame is part of the tail. */
    private SegmentScan.@Nullable Batch batchBeyond(int stop) throws IOException {
        SegmentScan.Batch first = scan.nextBatch(stop + 1);
        if (expectation != Expectation.MAY_BE_TORN) {
            return first;
        }
        for (SegmentScan.Batch batch = first; batch != null; batch = scan.nextBatch(batch.offset() + 1)) {
            if (batch.durableOffset() > stop) {
                return first;
            }
        }
        return null;
    }
}
