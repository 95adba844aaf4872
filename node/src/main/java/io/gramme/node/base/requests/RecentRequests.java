package io.gramme.node.base.requests;

import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** One shard's statistics of recent requests. Confined to the shard's event loop. */
public final class RecentRequests {
    private static final int MAX_KEYS = 256;
    private static final int MAX_BUCKETS = 64;
    private static final byte[] EMPTY = {};

    private final Slowest<SlowRequest> slowRequests = new Slowest<>();
    private final TopList<Key> keys = new TopList<>(MAX_KEYS);
    private final TopList<Bucket> buckets = new TopList<>(MAX_BUCKETS);
    private final RecentComparisons comparisons = new RecentComparisons();
    private final ObjectiveTracker objectives;
    private final BucketRequests byBucket = new BucketRequests();
    private Bucket lastBucket = new Bucket(EMPTY);

    /** @param levels the buckets' objectives */
    public RecentRequests(ServiceLevels levels, ObjectiveMetrics metrics) {
        objectives = new ObjectiveTracker(levels, metrics);
    }

    /** A bucket name that can be used as a map key. The array must not be modified. */
    public static final class Bucket {
        private final byte[] name;
        private final int hash;

        Bucket(byte[] name) {
            this.name = name;
            this.hash = Arrays.hashCode(name);
        }

        public byte[] name() {
            return name;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Bucket bucket && hash == bucket.hash && Arrays.equals(name, bucket.name);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /**
     * Counts a client request for one of this shard's keys.
     *
     * @param bytes the size of the value
     */
    public void onRequest(Key key, boolean write, long bytes, long nowNanos) {
        keys.count(key, write, bytes, nowNanos);
        if (key.isItem()) {
            // A collection can saturate its owners although each of its items is written only once.
            keys.countOutsideTotal(Key.of(key.bucket(), key.name()), write, bytes);
        }
        Bucket bucket = lastBucket;
        if (!Arrays.equals(bucket.name, key.bucket())) {
            bucket = new Bucket(key.bucket());
            lastBucket = bucket;
        }
        buckets.count(bucket, write, bytes, nowNanos);
    }

    /**
     * Counts a completed request on one of this loop's connections, even if the client has gone.
     *
     * @param succeeded whether the request succeeded or failed with a client error
     * @param nanos the time since the request was fully received; negative if no latency objective applies
     */
    public void onCompleted(byte[] bucket, boolean succeeded, long nanos, long nowNanos) {
        objectives.onCompleted(bucket, succeeded, nanos, nowNanos);
    }

    public BucketRequests byBucket() {
        return byBucket;
    }

    /** Thread-safe. */
    public RecentComparisons comparisons() {
        return comparisons;
    }

    Map<Bucket, ObjectiveTracker.BucketBudgets> budgets(long nowNanos) {
        return objectives.budgets(nowNanos);
    }

    /** Whether a request with this duration would be kept as a {@link SlowRequest}. */
    public boolean isSlow(long nanos, long nowNanos) {
        return slowRequests.accepts(nanos, nowNanos);
    }

    public void add(SlowRequest request) {
        slowRequests.add(request, request.nanos(), request.respondedNanos());
    }

    List<SlowRequest> slowRequests(long nowNanos) {
        return slowRequests.list(nowNanos);
    }

    Top<Key> topKeys(long nowNanos) {
        return new Top<>(keys.counts(nowNanos), keys.periodNanos(nowNanos));
    }

    Top<Bucket> topBuckets(long nowNanos) {
        return new Top<>(buckets.counts(nowNanos), buckets.periodNanos(nowNanos));
    }

    /**
     * The most requested items.
     *
     * @param periodNanos the period that the counts cover
     */
    public record Top<T>(Counts<T> counts, long periodNanos) {}
}
