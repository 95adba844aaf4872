package io.gramme.client;

import java.util.Arrays;

/** Tracks the 95th percentile of the last 256 read latencies, the threshold for hedging. Thread-safe. */
final class ReadLatencyTracker {
    private static final int WINDOW_SIZE = 256;
    private static final int MIN_SAMPLES = 64;
    private static final int RECOMPUTE_INTERVAL = 32;

    private final long[] samplesNanos = new long[WINDOW_SIZE];
    private int sampleCount;
    private long p95Nanos = -1;

    synchronized void record(long elapsedNanos) {
        samplesNanos[sampleCount % WINDOW_SIZE] = elapsedNanos;
        // Keeps the position when the count wraps.
        sampleCount = sampleCount == Integer.MAX_VALUE ? WINDOW_SIZE + (sampleCount % WINDOW_SIZE) : sampleCount + 1;
        if (sampleCount >= MIN_SAMPLES && sampleCount % RECOMPUTE_INTERVAL == 0) {
            long[] sorted = Arrays.copyOf(samplesNanos, Math.min(sampleCount, WINDOW_SIZE));
            Arrays.sort(sorted);
            p95Nanos = sorted[sorted.length * 95 / 100];
        }
    }

    /** Returns the percentile in nanoseconds, or -1 until 64 latencies have been recorded. */
    synchronized long p95Nanos() {
        return p95Nanos;
    }
}
