package io.gramme.node.cluster.buckets;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A bucket name, compared in unsigned byte order. The array is not copied and must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the contents
record BucketName(byte[] bytes) implements Comparable<BucketName> {
    static final int MAX_BYTES = 128;

    BucketName {
        if (bytes.length < 1 || bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("bucket of " + bytes.length + " bytes, allowed 1.." + MAX_BYTES);
        }
    }

    @Override
    public int compareTo(BucketName other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BucketName name && Arrays.equals(bytes, name.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
