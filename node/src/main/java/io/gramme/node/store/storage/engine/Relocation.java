package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.LogDamage;
import io.gramme.node.store.storage.log.SegmentScan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one segment and has the shards either move their live frames or only release their removals, and records the
 * outcome in the segment's catalog entry.
 *
 * <p>Normally one chunk is in flight, and each waits for the background budget. While compaction is urgent, several are
 * in flight, because one chunk per fsync is less than clients can write. Confined to the background executor.
 */
final class Relocation {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int CHUNK_FRAMES = 500;
    private static final long URGENT_BYTES_IN_FLIGHT = 16L * CHUNK_BYTES;

    private final EngineContext context;
    private final List<ShardCompactor> shardCompactors;
    private final SegmentCatalog.Segment segment;
    private final boolean removalsOnly;
    private final boolean isOldest;
    private final Runnable onEnd;
    /** The buffers of finished chunks. Most records in a chunk are dead, so an array for each would be wasted. */
    private final Deque<ByteBuffer> spareBuffers = new ArrayDeque<>();

    private @Nullable SegmentScan scan;
    private long requiredPosition;
    private long bytesInFlight;
    private boolean readQueued;
    private boolean awaitsBudget;
    private boolean allRead;
    private boolean ended;

    Relocation(
            EngineContext context,
            List<ShardCompactor> shardCompactors,
            SegmentSelector.Selection chosen,
            Runnable onEnd) {
        this.context = context;
        this.shardCompactors = shardCompactors;
        this.segment = chosen.segment();
        this.removalsOnly = chosen.action() == SegmentSelector.Action.RELEASE_REMOVALS;
        this.isOldest = segment.number == context.segments().oldest();
        this.requiredPosition = chosen.committedEnd();
        this.onEnd = onEnd;
    }

    SegmentCatalog.Segment segment() {
        return segment;
    }

    /** Schedules the next step. Call it to start, and whenever compaction may have become urgent. */
    void proceed() {
        if (ended || context.isHalted()) {
            return;
        }
        if (allRead || segment.damaged) {
            endIfDone();
        } else if (context.isCompactionUrgent()) {
            if (!readQueued && bytesInFlight < URGENT_BYTES_IN_FLIGHT) {
                readQueued = true;
                context.background().execute(() -> {
                    readQueued = false;
                    read();
                });
            }
        } else if (!awaitsBudget && !readQueued && bytesInFlight == 0) {
            awaitsBudget = true;
            context.runThrottled(CHUNK_BYTES, () -> {
                awaitsBudget = false;
                read();
            });
        }
    }

    private void read() {
        if (!allRead && !segment.damaged && !context.isHalted()) {
            try {
                if (scan == null) {
                    scan = new SegmentScan(segment.file, segment.number, 0);
                }
                readChunk(scan);
            } catch (IOException e) {
                onUnreadable(scan == null ? 0 : scan.offset(), String.valueOf(e.getMessage()));
            }
        }
        proceed();
    }

    private void readChunk(SegmentScan segmentScan) throws IOException {
        List<Frame> frames = new ArrayList<>();
        ByteBuffer buffer = spareBuffers.isEmpty() ? ByteBuffer.allocate(bufferBytes()) : spareBuffers.pop();
        int bytes = 0;
        while (bytes < CHUNK_BYTES && frames.size() < CHUNK_FRAMES) {
            Frame frame = segmentScan.next();
            if (frame == null) {
                onLastFrame(segmentScan);
                break;
            }
            bytes += frame.frameBytes();
            if (!removalsOnly || frame.header() == null) {
                frames.add(frame.detached(buffer));
            }
        }
        context.backgroundMetrics().compacted(bytes, 0);
        if (frames.isEmpty()) {
            spareBuffers.push(buffer);
        } else {
            send(frames, buffer, Math.max(bytes, CHUNK_BYTES));
        }
    }

    private int bufferBytes() {
        return Math.min(CHUNK_BYTES, segment.bytes);
    }

    private void send(List<Frame> frames, ByteBuffer buffer, int bytes) {
        bytesInFlight += bytes;
        int[] pendingReplies = {shardCompactors.size()};
        for (ShardCompactor shard : shardCompactors) {
            shard.move(frames, isOldest, (committedUntil, complete) -> {
                requiredPosition = Math.max(requiredPosition, committedUntil);
                segment.damaged |= !complete;
                if (--pendingReplies[0] == 0) {
                    bytesInFlight -= bytes;
                    spareBuffers.push(buffer.clear());
                    proceed();
                }
            });
        }
    }

    private void onLastFrame(SegmentScan segmentScan) {
        allRead = true;
        Integer truncatedAt = context.manifest().current().truncations().get(segment.number);
        if (segmentScan.endReason() != SegmentScan.EndReason.SEALED
                && (truncatedAt == null || segmentScan.offset() < truncatedAt)) {
            onUnreadable(segmentScan.offset(), "no valid frame");
        }
    }

    private void onUnreadable(int offset, String reason) {
        segment.damaged = true;
        context.ports().events().onLogDamage(new LogDamage(segment.number, offset, segment.bytes, reason));
    }

    private void endIfDone() {
        if (bytesInFlight > 0) {
            return;
        }
        ended = true;
        if (!segment.damaged && removalsOnly) {
            segment.removalsReleased = true;
        } else if (!segment.damaged) {
            segment.deletableAfterPosition = requiredPosition;
        }
        onEnd.run();
    }
}
