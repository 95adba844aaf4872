package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.SegmentScan;
import io.gramme.node.store.storage.log.SyncedEnd;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fsynced part of the value log as a list of changes (decision 70). A reader that continues from its
 * {@link ChangeLogPosition} encounters the newest frame of every key that has changed since, and no segment is kept for
 * it.
 *
 * <p>That works because compaction only moves frames forward. A moved frame repeats an earlier one, so it is passed on
 * only if the reader may have skipped its source. All frames of a segment have been moved before it is deleted, so the
 * gap is closed once the reader reaches the end of the log.
 *
 * <p>Thread-safe. Reads run on the background executor.
 */
public final class ChangeLog {
    /** The limits of one read, which other background work has to wait for. */
    private static final int MAX_STEP_BYTES = 512 << 10;

    private static final int MAX_STEP_CHANGES = 512;

    private final EngineContext context;

    /**
     * The result of a read.
     *
     * @param syncedEnd the fsynced end of the log when the read began
     */
    public record Step<T>(List<T> changes, ChangeLogPosition next, long syncedEnd) {}

    ChangeLog(EngineContext context) {
        this.context = context;
    }

    public SyncedEnd syncedEnd() {
        return context.writer().syncedEnd();
    }

    /**
     * Reads the next frames.
     *
     * @param select turns a frame into a change, or into {@code null} to leave it out. It must not keep the frame
     * @param onStep called on the background executor, with {@code null} if the log is closed or unreadable
     */
    public <T> void read(
            ChangeLogPosition from, Function<Frame, @Nullable T> select, Consumer<@Nullable Step<T>> onStep) {
        context.background().execute(() -> {
            Step<T> step;
            try {
                step = context.isHalted() ? null : new Reader<>(from, select).run();
            } catch (IOException e) {
                step = null;
            }
            onStep.accept(step);
        });
    }

    private final class Reader<T> {
        private final long end = syncedEnd().position();
        private final Function<Frame, @Nullable T> select;
        private final List<T> changes = new ArrayList<>();
        private long position;
        private long gapStart;
        private int bytes;

        Reader(ChangeLogPosition from, Function<Frame, @Nullable T> select) {
            this.select = select;
            // A position beyond the end was issued before this disk was replaced by an older copy.
            ChangeLogPosition valid = from.position() > end ? ChangeLogPosition.BEGINNING : from;
            this.position = valid.position();
            this.gapStart = valid.gapStart();
        }

        Step<T> run() throws IOException {
            while (position < end && !hasReachedLimit()) {
                SegmentCatalog.Segment segment = context.segments().atOrAfter(LogPosition.segment(position));
                if (segment == null) {
                    // The writer's announcement of a new segment is queued behind this task.
                    break;
                } else if (segment.number == LogPosition.segment(position)) {
                    scan(segment);
                } else {
                    skipTo(LogPosition.of(segment.number, 0));
                }
            }
            return new Step<>(
                    changes,
                    position == end ? ChangeLogPosition.at(end) : new ChangeLogPosition(position, gapStart),
                    end);
        }

        private boolean hasReachedLimit() {
            return bytes >= MAX_STEP_BYTES || changes.size() >= MAX_STEP_CHANGES;
        }

        private void skipTo(long next) {
            gapStart = Math.min(gapStart, position);
            position = Math.min(next, end);
        }

        private void scan(SegmentCatalog.Segment segment) throws IOException {
            long segmentEnd = Math.min(end, LogPosition.of(segment.number + 1, 0));
            boolean isLastSegment = segment.number == LogPosition.segment(end);
            int limit = isLastSegment ? LogPosition.offset(end) : Math.toIntExact(segment.file.size());
            SegmentScan scan = SegmentScan.of(segment.file, segment.number, LogPosition.offset(position), limit);
            Frame frame = scan.next();
            while (frame != null) {
                visit(frame);
                frame = hasReachedLimit() ? null : scan.next();
            }
            position = LogPosition.of(segment.number, scan.offset());
            if (scan.endReason() == SegmentScan.EndReason.SEALED) {
                position = segmentEnd;
            } else if (position < end && !hasReachedLimit()) {
                // A torn tail or damage. Other owners' logs have whatever was acknowledged here.
                SegmentScan.Batch batch = scan.nextBatch(scan.offset() + 1);
                skipTo(batch == null ? segmentEnd : LogPosition.of(segment.number, batch.offset()));
            }
        }

        private void visit(Frame frame) {
            bytes += frame.frameBytes();
            T change = frame.type().isMoved() && frame.originalPosition() < gapStart ? null : select.apply(frame);
            if (change != null) {
                changes.add(change);
            }
        }
    }
}
