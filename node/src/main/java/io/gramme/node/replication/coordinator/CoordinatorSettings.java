package io.gramme.node.replication.coordinator;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.store.causality.RecordCodec;
import java.util.Objects;

/**
 * A node's default quorums and replica timeouts.
 *
 * @param r responses that a read needs, unless the request or the bucket sets R; may be {@link #MAJORITY}
 * @param w acknowledgements that a write needs, unless the request or the bucket sets W; may be {@link #MAJORITY}
 * @param pr how many of R must be owners
 * @param pw how many of W must be owners
 * @param sloppy whether fallbacks may replace unreachable owners
 * @param replicaTimeoutMillis the timeout for one replica
 * @param fallbackDelayMillis how long to wait for owners before fallbacks are contacted
 * @param hedgeReadsFrom the reads per second from which a shard first queries only R owners
 * @param maxValueBytes the size to which a document may grow, unless its bucket has its own limit
 * @param maxRecordBytes the largest record that a node can store
 */
public record CoordinatorSettings(
        int r,
        int w,
        int pr,
        int pw,
        boolean sloppy,
        int replicaTimeoutMillis,
        int fallbackDelayMillis,
        int hedgeReadsFrom,
        int maxValueBytes,
        int maxRecordBytes) {
    /** As R or W: a majority of the replica set, whatever its size is. */
    public static final int MAJORITY = 0;

    /** Majorities, sloppy quorum; 1.5 s replica timeout; fallbacks are contacted after 250 ms. */
    public static final CoordinatorSettings DEFAULT =
            new CoordinatorSettings(MAJORITY, MAJORITY, 0, 0, true, 1_500, 250, 1_000, 1 << 20, 32 << 20);

    /** Returns these settings with a bucket's own quorums. */
    public CoordinatorSettings withQuorumsOf(BucketSettings bucket) {
        return new CoordinatorSettings(
                Objects.requireNonNullElse(bucket.r(), r),
                Objects.requireNonNullElse(bucket.w(), w),
                Objects.requireNonNullElse(bucket.pr(), pr),
                Objects.requireNonNullElse(bucket.pw(), pw),
                Objects.requireNonNullElse(bucket.sloppy(), sloppy),
                replicaTimeoutMillis,
                fallbackDelayMillis,
                hedgeReadsFrom,
                maxValueBytes,
                maxRecordBytes);
    }

    /** The size to which a write may grow a record. Clients get half, so that concurrent writes can be merged. */
    public long maxWrittenBytes(WriteRequest.Options options) {
        return Math.min(options.scaleLimit(maxRecordBytes / 2), maxRecordBytes - RecordCodec.MARKER_BYTES);
    }
}
