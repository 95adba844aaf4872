package io.gramme.ring;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A bucket and a key, both as bytes, with the 64-bit hash that places them on the ring. The hash function never
 * changes.
 *
 * <p>Immutable. The arrays are shared, not copied, so callers must not modify them.
 */
public final class Key {
    /** The maximum length of a bucket name, in bytes. The length is encoded in one byte. */
    public static final int MAX_BUCKET_BYTES = 128;
    /** The maximum length of a key, in bytes. */
    public static final int MAX_KEY_BYTES = 1024;

    private final byte[] bucket;
    private final byte[] name;
    private final long hash;

    private Key(byte[] bucket, byte[] name) {
        if (bucket.length < 1 || bucket.length > MAX_BUCKET_BYTES) {
            throw new IllegalArgumentException("bucket of " + bucket.length + " bytes, allowed 1.." + MAX_BUCKET_BYTES);
        }
        if (name.length < 1 || name.length > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("key of " + name.length + " bytes, allowed 1.." + MAX_KEY_BYTES);
        }
        this.bucket = bucket;
        this.name = name;
        this.hash = KeyHash.of(bucket, name);
    }

    public static Key of(byte[] bucket, byte[] name) {
        return new Key(bucket, name);
    }

    /** Creates a key from UTF-8 text, for tests and tools. */
    public static Key of(String bucket, String name) {
        return new Key(bucket.getBytes(StandardCharsets.UTF_8), name.getBytes(StandardCharsets.UTF_8));
    }

    /** The bucket name, 1 to 128 bytes. */
    public byte[] bucket() {
        return bucket;
    }

    /** The key within its bucket, 1 to 1024 bytes. */
    public byte[] name() {
        return name;
    }

    /** The first 64 bits of Murmur3 x64-128 over (bucket length, bucket, key); unsigned. */
    public long hash() {
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Key key
                && hash == key.hash
                && Arrays.equals(bucket, key.bucket)
                && Arrays.equals(name, key.name);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash);
    }

    /** The bucket and key as text, for messages. Not reversible unless both are valid UTF-8. */
    @Override
    public String toString() {
        return new String(bucket, StandardCharsets.UTF_8) + "/" + new String(name, StandardCharsets.UTF_8);
    }
}
