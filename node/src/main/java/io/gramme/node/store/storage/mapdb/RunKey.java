package io.gramme.node.store.storage.mapdb;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key as MapDB handles it: either an array or a view into a mapped page, which lets a search compare in place without
 * allocating. A view is reused for the next node, because MapDB's search does not retain it.
 */
final class RunKey {
    private static final VarHandle LONG_IN_ARRAY =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte @Nullable [] array;
    private @Nullable ByteBuffer page;
    private int offset;
    private int length;

    /** An empty key, to be set with {@code pointTo}. */
    RunKey() {}

    RunKey(byte[] array) {
        this.array = array;
    }

    void pointTo(byte[] bytes) {
        array = bytes;
    }

    void pointTo(ByteBuffer bytes, int from, int count) {
        array = null;
        page = bytes;
        offset = from;
        length = count;
    }

    /** The key's array. Not available for a view. */
    byte[] array() {
        if (array == null) {
            throw new IllegalStateException("a view of a page has no array");
        }
        return array;
    }

    int compareTo(RunKey other) {
        if (array != null) {
            return other.array != null
                    ? Arrays.compareUnsigned(array, other.array)
                    : compare(array, 0, other.bytes(), other.offset, other.length);
        }
        return other.array != null
                ? -compare(other.array, 0, bytes(), offset, length)
                : Arrays.compareUnsigned(copy(), other.copy());
    }

    private ByteBuffer bytes() {
        if (page == null) {
            throw new IllegalStateException("an empty key");
        }
        return page;
    }

    private byte[] copy() {
        byte[] copied = new byte[length];
        bytes().get(offset, copied);
        return copied;
    }

    /** Compares the array's bytes, starting at {@code from}, with a range of a big-endian buffer, unsigned. */
    static int compare(byte[] key, int from, ByteBuffer bytes, int offset, int length) {
        int order = compareBytes(key, from, bytes, offset, Math.min(key.length - from, length));
        return order != 0 ? order : key.length - from - length;
    }

    /** Compares exactly {@code count} bytes of each side, unsigned. */
    static int compareBytes(byte[] key, int from, ByteBuffer bytes, int offset, int count) {
        int i = 0;
        for (; i + Long.BYTES <= count; i += Long.BYTES) {
            long left = (long) LONG_IN_ARRAY.get(key, from + i);
            long right = bytes.getLong(offset + i);
            if (left != right) {
                return Long.compareUnsigned(left, right);
            }
        }
        for (; i < count; i++) {
            int order = (key[from + i] & 0xff) - (bytes.get(offset + i) & 0xff);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }
}
