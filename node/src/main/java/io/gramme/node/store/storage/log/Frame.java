package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A put or removal frame that was read from a segment and has a valid checksum.
 *
 * @param position the log position at which the frame begins
 * @param frameBytes the frame's total length
 * @param originalPosition the original position of a moved frame; otherwise {@link LogPosition#START}
 * @param header the record's header, or {@code null} for a removal
 * @param record a view of the record's bytes that is valid until the next frame is read, or {@code null} for a removal
 */
public record Frame(
        FrameType type,
        long sequence,
        long position,
        int frameBytes,
        long originalPosition,
        KeySpace keySpace,
        Key key,
        @Nullable Header header,
        @Nullable ByteBuffer record) {
    private static final KeySpace[] SPACES = KeySpace.values();
    private static final int SEQUENCE_OFFSET = 9;

    /** A copy of the record's bytes; only for frames that carry one. */
    public byte[] recordBytes() {
        ByteBuffer view = recordView();
        byte[] bytes = new byte[view.remaining()];
        view.get(bytes);
        return bytes;
    }

    /** Returns this frame with a copy of the record's bytes, so that it remains valid after the next read. */
    public Frame detached() {
        return withRecord(record == null ? null : ByteBuffer.wrap(recordBytes()));
    }

    /** Like {@link #detached()}, but appends the copy to the given buffer if it fits there. */
    public Frame detached(ByteBuffer buffer) {
        if (record == null || record.remaining() > buffer.remaining()) {
            return detached();
        }
        ByteBuffer copy = buffer.slice(buffer.position(), record.remaining());
        buffer.put(record.duplicate());
        return withRecord(copy);
    }

    private Frame withRecord(@Nullable ByteBuffer copy) {
        return new Frame(type, sequence, position, frameBytes, originalPosition, keySpace, key, header, copy);
    }

    /** The record's bytes; only for frames that carry one. */
    public ByteBuffer recordView() {
        if (record == null) {
            throw new IllegalStateException("a removal has no record");
        }
        return record.duplicate();
    }

    /** The record's header; only for frames that carry one. */
    public Header recordHeader() {
        if (header == null) {
            throw new IllegalStateException("a removal has no header");
        }
        return header;
    }

    /** Reads the sequence number of a frame that a scan has already verified. */
    public static long sequenceAt(Files.ReadFile segment, int offset) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(FrameFormat.HEADER_BYTES);
        segment.read(offset, header);
        return header.getLong(SEQUENCE_OFFSET);
    }

    /**
     * Whether a complete frame with a correct checksum begins at {@code start}.
     *
     * @param bytes readable up to its limit
     */
    static boolean isValid(ByteBuffer bytes, int start, CRC32C crc) {
        if (bytes.limit() - start < FrameFormat.HEADER_BYTES) {
            return false;
        }
        int length = bytes.getInt(start);
        long end = (long) start + FrameFormat.HEADER_BYTES + length;
        return length > 0
                && end <= bytes.limit()
                && FrameType.isKnown(bytes.get(start + 8))
                && bytes.getInt(start + 4) == FrameFormat.checksum(bytes, start, (int) end, crc);
    }

    /**
     * Parses the frame at {@code start}, which must be {@link #isValid} and have a key.
     *
     * @return {@code null} if the payload is inconsistent, which indicates a bug because the checksum is correct
     */
    static @Nullable Frame parse(ByteBuffer bytes, int start, long position) {
        FrameType type = FrameType.of(bytes.get(start + 8));
        long sequence = bytes.getLong(start + SEQUENCE_OFFSET);
        int frameBytes = FrameFormat.HEADER_BYTES + bytes.getInt(start);
        ByteBuffer payload = bytes.duplicate();
        payload.limit(start + frameBytes).position(start + FrameFormat.HEADER_BYTES);
        int fixedBytes = FrameFormat.KEY_LENGTHS_BYTES
                + (type.isMoved() ? FrameFormat.SOURCE_BYTES : 0)
                + (type.hasRecord() ? FrameFormat.RECORD_HEADER_BYTES : 0);
        if (payload.remaining() < fixedBytes) {
            return null;
        }
        long originalPosition = type.isMoved() ? payload.getLong() : LogPosition.START;
        int keySpace = payload.get();
        int bucketLength = payload.get() & 0xff;
        int nameLength = payload.getShort() & 0xffff;
        boolean fits = payload.remaining()
                >= bucketLength + nameLength + (type.hasRecord() ? FrameFormat.RECORD_HEADER_BYTES : 0);
        if (!fits || keySpace < 0 || keySpace >= SPACES.length) {
            return null;
        }
        byte[] bucket = new byte[bucketLength];
        byte[] name = new byte[nameLength];
        payload.get(bucket).get(name);
        Header header = type.hasRecord() ? FrameFormat.getHeader(payload) : null;
        ByteBuffer record = type.hasRecord() ? payload.slice() : null;
        try {
            Key key = Key.ofFields(bucket, name);
            return new Frame(
                    type, sequence, position, frameBytes, originalPosition, SPACES[keySpace], key, header, record);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
