package io.gramme.common.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * A growable byte buffer for encoders; {@link ByteReader} decodes its output. Fixed-width numbers are big-endian.
 * Varints are unsigned, at most 63 bits, and written in their shortest form as little-endian groups of seven bits.
 */
public final class ByteSink {
    static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] bytes;
    private int size;
    private boolean skipsArrays;
    private int skippedBytes;

    public ByteSink(int initialCapacity) {
        bytes = new byte[Math.max(16, initialCapacity)];
    }

    /** Runs an encoder twice, first to measure its output, so that a result with large arrays is allocated once. */
    public static byte[] encodeMeasured(Consumer<ByteSink> encoder) {
        ByteSink trial = new ByteSink(0);
        trial.skipsArrays = true;
        encoder.accept(trial);
        ByteSink sink = new ByteSink(Math.addExact(trial.size, trial.skippedBytes));
        encoder.accept(sink);
        return sink.toByteArray();
    }

    /** Writes the low byte of the value. */
    public ByteSink fixed8(int value) {
        ensureCapacity(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public ByteSink varint(long value) {
        if (value < 0) {
            throw new IllegalArgumentException("negative varint " + value);
        }
        ensureCapacity((70 - Long.numberOfLeadingZeros(value | 1)) / 7);
        long remaining = value;
        while (remaining >= 0x80) {
            bytes[size++] = (byte) (remaining | 0x80);
            remaining >>>= 7;
        }
        bytes[size++] = (byte) remaining;
        return this;
    }

    public ByteSink fixed16(int value) {
        return fixed8(value >>> 8).fixed8(value);
    }

    public ByteSink fixed32(int value) {
        return fixed16(value >>> 16).fixed16(value);
    }

    public ByteSink fixed64(long value) {
        ensureCapacity(8);
        LONG.set(bytes, size, value);
        size += 8;
        return this;
    }

    /** Writes the bytes without their length. */
    public ByteSink array(byte[] array) {
        return slice(array, 0, array.length);
    }

    public ByteSink slice(byte[] array, int offset, int length) {
        if (skipsArrays) {
            skippedBytes = Math.addExact(skippedBytes, length);
            return this;
        }
        ensureCapacity(length);
        System.arraycopy(array, offset, bytes, size, length);
        size += length;
        return this;
    }

    /** Writes the length as a varint, then the bytes. */
    public ByteSink bytes(byte[] array) {
        return varint(array.length).array(array);
    }

    /** Writes the length as a varint, then the text in UTF-8. */
    public ByteSink text(String text) {
        return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    public int size() {
        return size;
    }

    /** Returns the bytes written so far. The array is the sink's own buffer if that is exactly full. */
    public byte[] toByteArray() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    /** Returns a copy of the bytes written so far, for a sink that is reused. */
    public byte[] copy() {
        return Arrays.copyOf(bytes, size);
    }

    /** Empties the sink and keeps its buffer. */
    public ByteSink clear() {
        size = 0;
        return this;
    }

    private void ensureCapacity(int extraBytes) {
        if (bytes.length - size < extraBytes) {
            bytes = Arrays.copyOf(bytes, Math.max(size + extraBytes, bytes.length + (bytes.length >> 1)));
        }
    }
}
