package io.gramme.ring;

import java.nio.ByteBuffer;

/** Deterministically hashes a few numbers into one. Used to randomize choices, not to place keys. */
public final class NumberHash {
    private NumberHash() {}

    public static long of(long... parts) {
        ByteBuffer bytes = ByteBuffer.allocate(parts.length * Long.BYTES);
        for (long part : parts) {
            bytes.putLong(part);
        }
        return KeyHash.murmur3(bytes.array());
    }
}
