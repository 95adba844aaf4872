package io.gramme.node.cluster.transport.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Collects the frames of one event loop turn for a single write. Not thread-safe. */
final class FrameBatch {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int INITIAL_BYTES = 8 * 1024;
    /** A buffer that has grown beyond this size is discarded after the turn. */
    private static final int MAX_RETAINED_BYTES = 256 * 1024;

    private final CRC32C crc = new CRC32C();
    private byte[] bytes = new byte[INITIAL_BYTES];
    private int length;
    private int frameStart;

    /** Begins a frame with a body of at most {@code maxBodyBytes} bytes, including the kind. */
    FrameBatch begin(byte kind, int maxBodyBytes) {
        int needed = length + FrameKind.HEADER_BYTES + maxBodyBytes;
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(needed, bytes.length * 2));
        }
        frameStart = length;
        length += FrameKind.HEADER_BYTES;
        bytes[length++] = kind;
        return this;
    }

    FrameBatch putInt(int value) {
        INT.set(bytes, length, value);
        length += 4;
        return this;
    }

    FrameBatch putLong(long value) {
        LONG.set(bytes, length, value);
        length += 8;
        return this;
    }

    FrameBatch put(byte[] source, int from, int count) {
        System.arraycopy(source, from, bytes, length, count);
        length += count;
        return this;
    }

    /** Ends the frame by writing its length and checksum. */
    void end() {
        int bodyStart = frameStart + FrameKind.HEADER_BYTES;
        crc.reset();
        crc.update(bytes, bodyStart, length - bodyStart);
        INT.set(bytes, frameStart, length - bodyStart);
        INT.set(bytes, frameStart + 4, (int) crc.getValue());
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    void clear() {
        length = 0;
        if (bytes.length > MAX_RETAINED_BYTES) {
            bytes = new byte[INITIAL_BYTES];
        }
    }

    static int readInt(byte[] source, int offset) {
        return (int) INT.get(source, offset);
    }

    static long readLong(byte[] source, int offset) {
        return (long) LONG.get(source, offset);
    }

    static void writeInt(byte[] target, int offset, int value) {
        INT.set(target, offset, value);
    }

    static void writeLong(byte[] target, int offset, long value) {
        LONG.set(target, offset, value);
    }
}
