package io.gramme.client;

import java.util.Arrays;

/** Tracks the 95th percentile of the last 256 read latencies, the threshold for hedging. Thread-safe. */
final class Latencies {
    private static final int WINDOW_SIZE = 256;
    private static final int MIN_SAMPLES = 64;
    private static final int RECOUNT = 32;

    private final long[] nanos = new long[WINDOW_SIZE];
    private int samples;
    private long percentile = -1;

    synchronized void record(long elapsedNanos) {
        nanos[samples % WINDOW_SIZE] = elapsedNanos;
        // Keeps the position when the count wraps.
        samples = samples == Integer.MAX_VALUE ? WINDOW_SIZE + (samples % WINDOW_SIZE) : samples + 1;
        if (samples >= MIN_SAMPLES && samples % RECOUNT == 0) {
            long[] sorted = Arrays.copyOf(nanos, Math.min(samples, WINDOW_SIZE));
            Arrays.sort(sorted);
            percentile = sorted[sorted.length * 95 / 100];
        }
    }

    /** Returns the percentile in nanoseconds, or -1 until 64 latencies have been recorded. */
    synchronized long p95() {
        return percentile;
    }
}
