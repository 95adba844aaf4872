package io.gramme.node.replication.region;

/** Limits a shard's push rounds to their share of {@code regions.throttle}. Pure: monotonic time is an argument. */
final class Throttle {
    private final long bytesPerSecond;
    private long freeAtMicros = Long.MIN_VALUE;

    Throttle(long bytesPerSecond) {
        this.bytesPerSecond = Math.max(1, bytesPerSecond);
    }

    /** Charges bytes, and returns how long the caller must wait before it sends them. */
    long reserve(long bytes, long nowMillis) {
        long startMicros = Math.max(freeAtMicros, nowMillis * 1_000);
        freeAtMicros = startMicros + bytes * 1_000_000 / bytesPerSecond;
        return (startMicros - nowMillis * 1_000) / 1_000;
    }
}
