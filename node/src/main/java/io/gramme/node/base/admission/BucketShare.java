package io.gramme.node.base.admission;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A bucket's claim on the pools of a node (decision 81).
 *
 * @param name must not be modified
 */
public record BucketShare(ByteBuffer name, int weight) {
    public static final int MAX_WEIGHT = 16;
    static final int DEFAULT_WEIGHT = 4;

    /** @param weight 0 for the default */
    public static BucketShare of(byte[] bucket, int weight) {
        return new BucketShare(ByteBuffer.wrap(bucket), weight == 0 ? DEFAULT_WEIGHT : weight);
    }

    /** Stands for the buckets of a caller's batch, which are unknown until it has been read. */
    public static BucketShare ofCaller(String caller) {
        return of(("\0" + caller).getBytes(StandardCharsets.UTF_8), 0);
    }

    /**
     * Whether the bucket may take more of a pool. By default, one greedy bucket gets four fifths and two get four ninths
     * each, so a quiet bucket finds room.
     */
    boolean allows(long held, long free) {
        return held < weight * free;
    }
}
