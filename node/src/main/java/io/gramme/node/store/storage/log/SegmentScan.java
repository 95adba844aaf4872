package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the frames of one segment in order. Not thread-safe; the caller retains ownership of the file.
 *
 * <p>The scan stops at the seal, at the end of the file or at the first invalid frame. The caller can use
 * {@link #nextBatch} to distinguish a torn tail from corruption.
 */
public final class SegmentScan {
    /** The reason why {@link #next()} found no more frames. */
    public enum EndReason {
        /** At the seal. */
        SEALED,
        /** At the end of the file, the zeros of a preallocated tail, or a torn or damaged frame. */
        STOPPED
    }

    /**
     * A valid batch frame found after an invalid frame.
     *
     * @param offset the offset at which it begins
     * @param durableOffset everything before this offset was durable when the batch was written
     */
    public record Batch(int offset, int durableOffset) {}

    private static final int WINDOW_BYTES = 1 << 20;
    private static final int SMALL_WINDOW_BYTES = 64 << 10;
    private static final int SECTOR_BYTES = PackedLayout.BLOCK_BYTES;
    /** With more unreadable sectors the disk is considered failed, and the scan throws instead of skipping them. */
    private static final int MAX_BAD_SECTORS = 64;

    private final Files.ReadFile file;
    private final int segment;
    private final int end;
    private final CRC32C crc = new CRC32C();
    private ByteBuffer window;
    private int windowStart;
    private int offset;
    private int syncedOffset;
    private int badSectors;
    private EndReason endReason = EndReason.STOPPED;

    /**
     * @param from offset of a frame, or 0
     */
    public SegmentScan(Files.ReadFile file, int segment, int from) throws IOException {
        this(file, segment, from, Math.toIntExact(file.size()), WINDOW_BYTES);
    }

    /** Returns a scan that ends at an offset and reads little ahead, for a caller that may stop early. */
    public static SegmentScan of(Files.ReadFile file, int segment, int from, int end) {
        return new SegmentScan(file, segment, from, end, SMALL_WINDOW_BYTES);
    }

    /** Whether the last bytes of a file are the segment's seal. */
    public static boolean endsWithSeal(Files.ReadFile file, int segment) {
        try {
            int size = Math.toIntExact(file.size());
            SegmentScan scan = of(file, segment, Math.max(0, size - FrameFormat.SEAL_FRAME_BYTES), size);
            return scan.next() == null && scan.endReason() == EndReason.SEALED;
        } catch (IOException e) {
            return false;
        }
    }

    private SegmentScan(Files.ReadFile file, int segment, int from, int end, int windowBytes) {
        this.file = file;
        this.segment = segment;
        this.end = end;
        this.offset = from;
        this.window = ByteBuffer.allocate(Math.min(windowBytes, Math.max(64, end - from)));
        this.window.limit(0);
        this.windowStart = from;
    }

    /**
     * The next frame with a key, or {@code null}; {@link #endReason()} and {@link #offset()} then give reason and
     * place.
     */
    public @Nullable Frame next() throws IOException {
        while (loadFrame()) {
            int windowOffset = offset - windowStart;
            FrameType type = FrameType.of(window.get(windowOffset + 8));
            if (type == FrameType.SEAL) {
                endReason = EndReason.SEALED;
                return null;
            }
            int frameBytes = FrameFormat.HEADER_BYTES + window.getInt(windowOffset);
            if (type.hasKey()) {
                Frame frame = Frame.parse(window, windowOffset, LogPosition.of(segment, offset));
                if (frame != null) {
                    offset += frameBytes;
                }
                return frame;
            }
            if (!matchesLocation(type, windowOffset)) {
                return null;
            }
            if (type == FrameType.BATCH) {
                syncedOffset = window.getInt(windowOffset + FrameFormat.HEADER_BYTES + 8);
            }
            offset += frameBytes;
        }
        return null;
    }

    /** Whether a segment or batch frame records the location at which it was found. */
    private boolean matchesLocation(FrameType type, int windowOffset) {
        int payloadOffset = windowOffset + FrameFormat.HEADER_BYTES;
        if (type == FrameType.SEGMENT) {
            return offset == 0
                    && window.getInt(payloadOffset) == FrameFormat.MAGIC
                    && window.getInt(payloadOffset + 6) == segment;
        }
        return offset > 0 && window.getInt(payloadOffset) == segment && window.getInt(payloadOffset + 4) == offset;
    }

    /** Loads the frame at the offset into the window. Returns {@code false} if there is no valid frame. */
    private boolean loadFrame() throws IOException {
        int windowOffset = offset - windowStart;
        if (window.limit() - windowOffset < FrameFormat.HEADER_BYTES && !refill(FrameFormat.HEADER_BYTES)) {
            return false;
        }
        windowOffset = offset - windowStart;
        int length = window.getInt(windowOffset);
        long frameBytes = (long) FrameFormat.HEADER_BYTES + length;
        if (length <= 0 || frameBytes > end - offset) {
            return false;
        }
        if (window.limit() - windowOffset < frameBytes && !refill((int) frameBytes)) {
            return false;
        }
        return Frame.isValid(window, offset - windowStart, crc);
    }

    /** Moves the window to the offset, with at least that many bytes in it. */
    private boolean refill(int bytes) throws IOException {
        if (end - offset < bytes) {
            return false;
        }
        if (window.capacity() < bytes) {
            window = ByteBuffer.allocate(bytes);
        }
        window.clear();
        windowStart = offset;
        read(offset, window);
        window.flip();
        return window.limit() >= bytes;
    }

    /** Fills the buffer like {@code file.read}, but returns unreadable sectors as zeros, which never form a frame. */
    private void read(int from, ByteBuffer into) throws IOException {
        try {
            file.read(from, into);
            return;
        } catch (IOException e) {
            into.clear().limit(Math.min(into.capacity(), end - from));
        }
        while (into.hasRemaining()) {
            int bytesToSectorEnd = SECTOR_BYTES - (from + into.position()) % SECTOR_BYTES;
            ByteBuffer sector = into.slice().limit(Math.min(bytesToSectorEnd, into.remaining()));
            int bytes = sector.limit();
            try {
                file.read((long) from + into.position(), sector);
            } catch (IOException sectorFailure) {
                // Like wrong bytes in any other segment, corrupt blocks do not indicate a failed disk.
                if (!(sectorFailure instanceof PackedSegment.CorruptException) && ++badSectors > MAX_BAD_SECTORS) {
                    throw sectorFailure;
                }
                sector.clear().limit(bytes).put(new byte[bytes]);
            }
            into.position(into.position() + bytes);
        }
    }

    /** Whether any sector was unreadable, in which case an apparently torn tail may have been complete. */
    boolean hasBadSectors() {
        return badSectors > 0;
    }

    /** The offset up to which the last batch so far records a successful fsync; 0 before the first batch. */
    int syncedOffset() {
        return syncedOffset;
    }

    public EndReason endReason() {
        return endReason;
    }

    /** The scan's offset: after the last frame returned, or at the point where it stopped. */
    public int offset() {
        return offset;
    }

    /** The file's length in bytes, preallocated space included. */
    public int fileBytes() {
        return end;
    }

    /** Continues the scan at another frame. */
    public void resumeAt(int frameOffset) {
        offset = frameOffset;
        windowStart = frameOffset;
        window.limit(0);
    }

    /**
     * Finds the first valid batch frame at or after an offset. A batch frame records its own location, so bytes inside
     * a record are not mistaken for one.
     */
    public @Nullable Batch nextBatch(int from) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.min(WINDOW_BYTES, Math.max(0, end - from)));
        int start = from;
        while (end - start >= FrameFormat.BATCH_FRAME_BYTES) {
            bytes.clear();
            read(start, bytes);
            bytes.flip();
            int lastCandidate = bytes.limit() - FrameFormat.BATCH_FRAME_BYTES;
            for (int index = 0; index <= lastCandidate; index++) {
                if (isBatch(bytes, index, start + index)) {
                    return new Batch(start + index, bytes.getInt(index + FrameFormat.HEADER_BYTES + 8));
                }
            }
            start += lastCandidate + 1;
        }
        return null;
    }

    private boolean isBatch(ByteBuffer bytes, int index, int position) {
        return bytes.get(index + 8) == FrameType.BATCH.code()
                && bytes.getInt(index) == FrameFormat.BATCH_FRAME_BYTES - FrameFormat.HEADER_BYTES
                && bytes.getInt(index + FrameFormat.HEADER_BYTES) == segment
                && bytes.getInt(index + FrameFormat.HEADER_BYTES + 4) == position
                && Frame.isValid(bytes, index, crc);
    }
}
