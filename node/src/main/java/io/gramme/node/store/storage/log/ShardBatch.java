package io.gramme.node.store.storage.log;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The frames that one shard submits to one commit, in a buffer that begins with space for the batch frame. The writer
 * owns it from submission to commit; at all other times the shard's event loop does.
 */
final class ShardBatch {
    private static final int INITIAL_BUFFER_BYTES = 64 << 10;
    /** A buffer larger than this is not reused for the next batch. */
    private static final int MAX_REUSED_BYTES = 1 << 20;

    private ByteBuffer buffer = ByteBuffer.allocateDirect(INITIAL_BUFFER_BYTES);
    private CommitCallback[] callbacks = new CommitCallback[64];
    private int[] offsets = new int[64];
    private int frameCount;
    private long reservedBytes;
    /** When the batch's fsync began and ended; both are 0 until then. */
    long forceStartNanos;

    long forceEndNanos;

    /** The bytes that belong to no record. */
    int framingBytes;

    ShardBatch() {
        clear();
    }

    /** Empties the batch for reuse. */
    void clear() {
        if (buffer.capacity() > MAX_REUSED_BYTES) {
            buffer = ByteBuffer.allocateDirect(INITIAL_BUFFER_BYTES);
        }
        buffer.clear().position(FrameFormat.BATCH_FRAME_BYTES);
        Arrays.fill(callbacks, 0, frameCount, null);
        frameCount = 0;
        reservedBytes = 0;
        framingBytes = FrameFormat.BATCH_FRAME_BYTES;
        forceStartNanos = 0;
        forceEndNanos = 0;
    }

    boolean isEmpty() {
        return frameCount == 0;
    }

    /** The bytes that the batch will occupy in the segment. */
    int bytes() {
        return buffer.position();
    }

    /** Bytes of the reservations that its frames used. */
    long reservedBytes() {
        return reservedBytes;
    }

    /** The buffer, positioned at its end and grown if necessary to take this many more bytes. */
    ByteBuffer ensureCapacity(int bytes) {
        if (buffer.remaining() < bytes) {
            int required = Math.addExact(buffer.position(), bytes);
            int newCapacity = (int) Math.min(Integer.MAX_VALUE - 8L, Math.max(2L * buffer.capacity(), required));
            buffer = ByteBuffer.allocateDirect(newCapacity).put(buffer.flip());
        }
        return buffer;
    }

    /** Registers the callback for the frame that begins at {@code offset} in the buffer. */
    void add(int offset, long reserved, CommitCallback callback) {
        if (frameCount == callbacks.length) {
            callbacks = Arrays.copyOf(callbacks, 2 * frameCount);
            offsets = Arrays.copyOf(offsets, 2 * frameCount);
        }
        callbacks[frameCount] = callback;
        offsets[frameCount] = offset;
        frameCount++;
        reservedBytes += reserved;
    }

    int frameCount() {
        return frameCount;
    }

    CommitCallback callback(int index) {
        return callbacks[index];
    }

    int offset(int index) {
        return offsets[index];
    }

    /** The buffer, for the writer to fill in the batch frame and append. */
    ByteBuffer buffer() {
        return buffer;
    }
}
