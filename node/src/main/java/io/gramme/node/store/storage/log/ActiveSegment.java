package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The segment being appended to. It is fsynced and sealed before the next is created. Confined to the writer. */
final class ActiveSegment {
    private final LogSettings settings;
    private final Files files;
    private final LogListener listener;
    private final CRC32C crc = new CRC32C();
    private final int firstSegment;
    private Files.@Nullable AppendFile file;
    /** Belongs to the listener, and is used here only for the length of the file. */
    private Files.@Nullable ReadFile reader;

    private int segment;
    private int forcedOffset;
    private int framingBytes;

    ActiveSegment(LogSettings settings, Files files, LogListener listener, int firstSegment) {
        this.settings = settings;
        this.files = files;
        this.listener = listener;
        this.firstSegment = firstSegment;
        this.segment = firstSegment - 1;
    }

    private Files.AppendFile file() {
        if (file == null) {
            throw new IllegalStateException("the log has no active segment");
        }
        return file;
    }

    /** The end of the log, where the next frame is appended. */
    long position() {
        return file == null ? LogPosition.of(segment, forcedOffset) : LogPosition.of(segment, (int) file.position());
    }

    /** Whether this many bytes fit in the segment. An empty segment accepts a batch of any size. */
    boolean fits(int bytes) {
        long position = file().position();
        return position == FrameFormat.SEGMENT_FRAME_BYTES
                || position + bytes + FrameFormat.SEAL_FRAME_BYTES <= settings.segmentBytes();
    }

    /**
     * Appends a batch. After a failure, nothing but the same batch may follow.
     *
     * @return the log position of its batch frame
     */
    long append(ShardBatch batch) throws IOException {
        long base = position();
        // The append restores the length, so no later check would notice that the file was shortened.
        if (reader != null && reader.size() < file().position()) {
            listener.onShortened(segment);
        }
        ByteBuffer buffer = batch.buffer();
        FrameFormat.putBatchFrame(buffer, base, forcedOffset, crc);
        file().append(buffer.duplicate().flip());
        framingBytes += batch.framingBytes;
        return base;
    }

    void force() throws IOException {
        if (file().position() != forcedOffset) {
            file().force();
            forcedOffset = (int) file().position();
        }
    }

    /** Seals the current segment, if any, and creates the next with space for a batch of this size. */
    void roll(int batchBytes) throws IOException {
        if (file != null) {
            close();
        }
        int next = segment + 1;
        String path = SegmentFile.path(next);
        Files.AppendFile created = files.create(path);
        if (settings.preallocate()) {
            created.allocate(Math.max(settings.segmentBytes(), (long) batchBytes + (1 << 10)));
        }
        ByteBuffer first = ByteBuffer.allocate(FrameFormat.SEGMENT_FRAME_BYTES);
        FrameFormat.putSegmentFrame(first, next, crc);
        created.append(first.flip());
        created.force();
        files.forceDirectory(SegmentFile.DIRECTORY);
        file = created;
        segment = next;
        framingBytes = FrameFormat.SEGMENT_FRAME_BYTES + FrameFormat.SEAL_FRAME_BYTES;
        forcedOffset = FrameFormat.SEGMENT_FRAME_BYTES;
        reader = files.open(path);
        listener.onSegment(next, reader);
    }

    /** Fsyncs and seals the segment, leaving the log without an active one. */
    void close() throws IOException {
        force();
        ByteBuffer seal = ByteBuffer.allocate(FrameFormat.SEAL_FRAME_BYTES);
        FrameFormat.putSealFrame(seal, segment, (int) file().position(), crc);
        file().append(seal.flip());
        force();
        file().close();
        file = null;
        listener.onSealed(segment, forcedOffset, framingBytes);
    }
}
