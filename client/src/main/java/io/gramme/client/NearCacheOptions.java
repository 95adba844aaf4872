package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * The bounds of a {@link NearCache}. Start with {@link #defaults()} and override individual settings. Immutable.
 */
public final class NearCacheOptions {
    private static final NearCacheOptions DEFAULTS =
            new NearCacheOptions(10_000, 32L << 20, Duration.ofSeconds(5), false);

    /** An idle feed is up to one and a half heartbeats behind, and the shortest heartbeat is one second. */
    private static final Duration MIN_STALENESS = Duration.ofSeconds(2);

    private static final Duration MAX_STALENESS = Duration.ofDays(1);
    private static final long MIN_HEARTBEAT_MILLIS = 1_000;
    private static final long MAX_HEARTBEAT_MILLIS = 5_000;

    private final int maxEntries;
    private final long maxBytes;
    private final Duration maxStaleness;
    private final boolean sharedValues;

    private NearCacheOptions(int maxEntries, long maxBytes, Duration maxStaleness, boolean sharedValues) {
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
        this.maxStaleness = maxStaleness;
        this.sharedValues = sharedValues;
    }

    /** Returns the default options: 10,000 entries, 32 MiB, a staleness of 5 seconds, and no shared values. */
    public static NearCacheOptions defaults() {
        return DEFAULTS;
    }

    /** Returns a copy that caches at most the given number of keys, including keys without a value. */
    public NearCacheOptions withMaxEntries(int entries) {
        if (entries < 1) {
            throw new IllegalArgumentException("maxEntries is " + entries + ": use 1 or more");
        }
        return new NearCacheOptions(entries, maxBytes, maxStaleness, sharedValues);
    }

    /** Returns a copy that limits the total size of the encoded keys and values. A larger value is never cached. */
    public NearCacheOptions withMaxBytes(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("maxBytes is " + bytes + ": use 1 or more");
        }
        return new NearCacheOptions(maxEntries, bytes, maxStaleness, sharedValues);
    }

    /**
     * Returns a copy with the given staleness bound: the longest time for which a read from memory may miss another
     * client's change. While the change feed is further behind, reads go to the cluster.
     *
     * @param bound from 2 seconds to 1 day
     */
    public NearCacheOptions withMaxStaleness(Duration bound) {
        if (requireNonNull(bound, "maxStaleness is null").compareTo(MIN_STALENESS) < 0
                || bound.compareTo(MAX_STALENESS) > 0) {
            throw new IllegalArgumentException("maxStaleness is " + bound
                    + ": use 2 seconds to 1 day, or read from the bucket itself if values must be more current");
        }
        return new NearCacheOptions(maxEntries, maxBytes, bound, sharedValues);
    }

    /**
     * Returns a copy with which all readers of a cached value receive the same decoded object. By default, each read
     * decodes its own. Use this only for immutable values, such as records of strings and numbers.
     */
    public NearCacheOptions withSharedValues() {
        return new NearCacheOptions(maxEntries, maxBytes, maxStaleness, true);
    }

    /** See {@link #withMaxEntries}. */
    public int maxEntries() {
        return maxEntries;
    }

    /** See {@link #withMaxBytes}. */
    public long maxBytes() {
        return maxBytes;
    }

    /** See {@link #withMaxStaleness}. */
    public Duration maxStaleness() {
        return maxStaleness;
    }

    /** See {@link #withSharedValues}. */
    public boolean sharedValues() {
        return sharedValues;
    }

    /** Returns a heartbeat with which an idle feed stays well within the staleness bound. */
    Duration heartbeat() {
        long quarterMillis = maxStaleness.toMillis() / 4;
        return Duration.ofMillis(Math.max(MIN_HEARTBEAT_MILLIS, Math.min(MAX_HEARTBEAT_MILLIS, quarterMillis)));
    }

    @Override
    public String toString() {
        return "NearCacheOptions[maxEntries=" + maxEntries + ", maxBytes=" + maxBytes + ", maxStaleness=" + maxStaleness
                + ", sharedValues=" + sharedValues + "]";
    }
}
