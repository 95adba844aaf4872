package io.gramme.node.store.storage.log;

import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.Key;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The bytes of a frame, format version 1, big-endian:
 *
 * <pre>
 * length  4   bytes of the payload
 * crc     4   CRC32C of everything else in the frame
 * type    1   {@link FrameType}
 * seq     8   per-group sequence; 0 for SEGMENT, BATCH and SEAL
 * payload
 *   SEGMENT       magic 4, format 2, segment 4
 *   BATCH         segment 4, own offset 4, durable offset 4
 *   PUT           key, header, record          MOVED_PUT     source position 8, key, header, record
 *   REMOVE        key                          MOVED_REMOVE  source position 8, key
 *   SEAL          segment 4, own offset 4
 * key     space 1, bucket length 1, name length 2, bucket, name (the two fields of {@link Key})
 * header  version hash 8, flags 4, HLC 8, expiry 8
 * </pre>
 */
final class FrameFormat {
    static final int FORMAT = 1;
    static final int MAGIC = 0x47524d4c;
    static final int HEADER_BYTES = 17;
    static final int SEGMENT_FRAME_BYTES = HEADER_BYTES + 10;
    static final int BATCH_FRAME_BYTES = HEADER_BYTES + 12;
    static final int SEAL_FRAME_BYTES = HEADER_BYTES + 8;
    static final int KEY_LENGTHS_BYTES = 4;
    static final int RECORD_HEADER_BYTES = 28;
    static final int SOURCE_BYTES = 8;
    /** The maximum payload length, excluding the record itself. */
    static final int MAX_OVERHEAD_BYTES = SOURCE_BYTES + KEY_LENGTHS_BYTES + Key.MAX_FIELD_BYTES + RECORD_HEADER_BYTES;

    private static final int TYPE_OFFSET = 8;

    private FrameFormat() {}

    /** The encoded length of a frame's key. */
    static int keyBytes(Key key) {
        return KEY_LENGTHS_BYTES + key.fieldBytes();
    }

    /** Starts a frame at the buffer's position and returns that position, which must be passed to {@link #finish}. */
    static int begin(ByteBuffer buffer, FrameType type, long sequence) {
        int start = buffer.position();
        buffer.putLong(0).put(type.code()).putLong(sequence);
        return start;
    }

    /** Fills in length and checksum of the frame that began at {@code start} and ends at the buffer's position. */
    static void finish(ByteBuffer buffer, int start, CRC32C crc) {
        int end = buffer.position();
        buffer.putInt(start, end - start - HEADER_BYTES);
        buffer.putInt(start + 4, checksum(buffer, start, end, crc));
    }

    /** Computes a frame's checksum over all fields but the checksum. Preserves the buffer's position and limit. */
    static int checksum(ByteBuffer buffer, int start, int end, CRC32C crc) {
        int position = buffer.position();
        int limit = buffer.limit();
        crc.reset();
        buffer.limit(start + 4).position(start);
        crc.update(buffer);
        buffer.limit(end).position(start + TYPE_OFFSET);
        crc.update(buffer);
        buffer.limit(limit).position(position);
        return (int) crc.getValue();
    }

    static void putKey(ByteBuffer buffer, KeySpace space, Key key) {
        buffer.put((byte) space.code())
                .put((byte) key.bucketField().length)
                .putShort((short) key.nameField().length)
                .put(key.bucketField())
                .put(key.nameField());
    }

    static void putHeader(ByteBuffer buffer, Header header) {
        buffer.putLong(header.versionHash())
                .putInt(header.flags())
                .putLong(header.hlc())
                .putLong(header.expiryMillis());
    }

    static Header getHeader(ByteBuffer buffer) {
        return new Header(buffer.getLong(), buffer.getInt(), buffer.getLong(), buffer.getLong());
    }

    static void putSegmentFrame(ByteBuffer buffer, int segment, CRC32C crc) {
        int start = begin(buffer, FrameType.SEGMENT, 0);
        buffer.putInt(MAGIC).putShort((short) FORMAT).putInt(segment);
        finish(buffer, start, crc);
    }

    /** Whether the bytes begin with the first frame of this segment. */
    static boolean isSegmentFrame(ByteBuffer bytes, int segment) {
        ByteBuffer expected = ByteBuffer.allocate(SEGMENT_FRAME_BYTES);
        putSegmentFrame(expected, segment, new CRC32C());
        return bytes.limit() >= SEGMENT_FRAME_BYTES && expected.flip().equals(bytes.slice(0, SEGMENT_FRAME_BYTES));
    }

    static void putSealFrame(ByteBuffer buffer, int segment, int offset, CRC32C crc) {
        int start = begin(buffer, FrameType.SEAL, 0);
        buffer.putInt(segment).putInt(offset);
        finish(buffer, start, crc);
    }

    /** Writes the batch frame at the start of the buffer, preserving its position. */
    static void putBatchFrame(ByteBuffer buffer, long position, int durableOffset, CRC32C crc) {
        int end = buffer.position();
        buffer.position(0);
        int start = begin(buffer, FrameType.BATCH, 0);
        buffer.putInt(LogPosition.segment(position))
                .putInt(LogPosition.offset(position))
                .putInt(durableOffset);
        finish(buffer, start, crc);
        buffer.position(end);
    }
}
