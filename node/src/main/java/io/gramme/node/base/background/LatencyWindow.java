package io.gramme.node.base.background;

/**
 * A histogram of client request latencies in one window. Buckets grow by a quarter of an octave (19 %), which is
 * precise enough to detect a doubled p99. Recording and merging do not allocate.
 */
final class LatencyWindow {
    private static final int BUCKETS_PER_OCTAVE = 4;
    private static final int BUCKETS = 40 * BUCKETS_PER_OCTAVE;
    /** Latencies below about a microsecond fall into the first bucket. */
    private static final int MIN_NANOS_LOG2 = 10;

    private final int[] counts = new int[BUCKETS];
    private long total;

    void add(long nanos) {
        counts[bucket(nanos)]++;
        total++;
    }

    void add(LatencyWindow other) {
        for (int i = 0; i < BUCKETS; i++) {
            counts[i] += other.counts[i];
        }
        total += other.total;
    }

    long total() {
        return total;
    }

    /** The upper bound of the bucket that contains a percentile, in nanoseconds; 0 if empty. */
    long percentileNanos(int percent) {
        long above = total * (100 - percent) / 100;
        for (int i = BUCKETS - 1; i >= 0; i--) {
            above -= counts[i];
            if (above < 0) {
                return upperBoundNanos(i);
            }
        }
        return 0;
    }

    private static int bucket(long nanos) {
        if (nanos < 1L << MIN_NANOS_LOG2) {
            return 0;
        }
        int octave = 63 - Long.numberOfLeadingZeros(nanos);
        int quarter = (int) (nanos >>> (octave - 2)) & (BUCKETS_PER_OCTAVE - 1);
        return Math.min(BUCKETS - 1, (octave - MIN_NANOS_LOG2) * BUCKETS_PER_OCTAVE + quarter);
    }

    private static long upperBoundNanos(int bucket) {
        int octave = bucket / BUCKETS_PER_OCTAVE + MIN_NANOS_LOG2;
        return (1L << octave) + (long) (bucket % BUCKETS_PER_OCTAVE + 1) * (1L << (octave - 2));
    }
}
