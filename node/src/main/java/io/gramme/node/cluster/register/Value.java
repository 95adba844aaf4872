package io.gramme.node.cluster.register;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An immutable register value: at most {@link #MAX_BYTES} opaque bytes, compared by content. */
public final class Value {
    /** 1 MiB, ten times the size of a ring version with 4,096 partitions and 1,000 members. */
    public static final int MAX_BYTES = 1 << 20;

    private final byte[] bytes;

    private Value(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Creates a value from a copy of these bytes.
     *
     * @throws IllegalArgumentException if there are more than {@link #MAX_BYTES}
     */
    public static Value of(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("a value of " + bytes.length + " bytes exceeds " + MAX_BYTES);
        }
        return new Value(bytes.clone());
    }

    /** A copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** The size in bytes. */
    public int size() {
        return bytes.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Value that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Value[" + bytes.length + " bytes, hash " + Integer.toHexString(hashCode()) + "]";
    }
}
