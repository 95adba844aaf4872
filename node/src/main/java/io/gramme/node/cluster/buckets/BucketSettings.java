package io.gramme.node.cluster.buckets;

import org.jspecify.annotations.Nullable;

/**
 * The settings of a bucket; {@code null} means the node's default.
 *
 * @param r responses that a read needs, 1..N
 * @param w fsynced acknowledgements that a write needs, 1..N
 * @param pr how many of R must be owners, 0..N
 * @param pw how many of W must be owners, 0..N
 * @param sloppy whether fallbacks may replace unreachable owners
 * @param siblings how concurrent writes are resolved; immutable once set
 * @param ttlMillis the TTL of a value from its write, or 0 for no expiry
 * @param requireContext whether an overwrite or delete must carry a causal context
 * @param maxValueBytes maximum value size, 1..8 MiB
 * @param availability availability objective: requests per 100,000 that must be served
 * @param latencyMillis latency objective for the 99th percentile
 * @param expiryEvents whether change feeds report expired values promptly, instead of when they are purged
 * @param readRegions the regions that must reach the quorum of a read
 * @param writeRegions the regions that must reach the quorum of a write
 * @param policy the settings that only the cluster's administrator may change
 */
public record BucketSettings(
        @Nullable Integer r,
        @Nullable Integer w,
        @Nullable Integer pr,
        @Nullable Integer pw,
        @Nullable Boolean sloppy,
        @Nullable Siblings siblings,
        @Nullable Long ttlMillis,
        @Nullable Boolean requireContext,
        @Nullable Integer maxValueBytes,
        @Nullable Integer availability,
        @Nullable Integer latencyMillis,
        @Nullable Boolean expiryEvents,
        @Nullable RegionQuorum readRegions,
        @Nullable RegionQuorum writeRegions,
        BucketPolicy policy) {
    /** All settings at their defaults. */
    public static final BucketSettings NONE = new BucketSettings(null, null, null, null, null, null, null, null, null);

    /** Creates settings without objectives, expiry events and regions. */
    public BucketSettings(
            @Nullable Integer r,
            @Nullable Integer w,
            @Nullable Integer pr,
            @Nullable Integer pw,
            @Nullable Boolean sloppy,
            @Nullable Siblings siblings,
            @Nullable Long ttlMillis,
            @Nullable Boolean requireContext,
            @Nullable Integer maxValueBytes) {
        this(
                r,
                w,
                pr,
                pw,
                sloppy,
                siblings,
                ttlMillis,
                requireContext,
                maxValueBytes,
                null,
                null,
                null,
                null,
                null,
                BucketPolicy.NONE);
    }

    /** Returns these settings with another value of {@code expiryEvents}. */
    public BucketSettings withExpiryEvents(@Nullable Boolean value) {
        return new BucketSettings(
                r,
                w,
                pr,
                pw,
                sloppy,
                siblings,
                ttlMillis,
                requireContext,
                maxValueBytes,
                availability,
                latencyMillis,
                value,
                readRegions,
                writeRegions,
                policy);
    }

    /** Returns these settings with other values of {@code readRegions} and {@code writeRegions}. */
    public BucketSettings withRegions(@Nullable RegionQuorum read, @Nullable RegionQuorum write) {
        return new BucketSettings(
                r,
                w,
                pr,
                pw,
                sloppy,
                siblings,
                ttlMillis,
                requireContext,
                maxValueBytes,
                availability,
                latencyMillis,
                expiryEvents,
                read,
                write,
                policy);
    }

    /** Whether the bucket has its own availability or latency objective. */
    public boolean hasObjective() {
        return availability != null || latencyMillis != null;
    }

    /** How concurrent writes are resolved. */
    public enum Siblings {
        /** All concurrent versions are kept and returned. */
        KEEP("keep"),
        /** The version with the highest timestamp is kept; the others are discarded and counted. */
        LWW("lww"),
        /** Values are JSON documents, and concurrent changes are merged. Needs feature level 4. */
        MERGE("merge");

        private final String text;

        Siblings(String text) {
            this.text = text;
        }

        /** The name in the API. Must never change. */
        public String text() {
            return text;
        }
    }
}
