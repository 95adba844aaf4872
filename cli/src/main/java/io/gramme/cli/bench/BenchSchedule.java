package io.gramme.cli.bench;

/**
 * A deterministic benchmark schedule. Operation i starts at i/rate seconds and reads or writes a uniformly chosen key.
 * The same seed gives the same schedule. Immutable.
 */
public final class BenchSchedule {
    private final double rate;
    private final int readPercent;
    private final int keys;
    private final long seed;

    /**
     * Creates a schedule.
     *
     * @param rate operations per second, above 0
     * @param readPercent the percentage of reads, 0 to 100
     * @param keys the number of distinct keys, at least 1
     */
    public BenchSchedule(double rate, int readPercent, int keys, long seed) {
        this.rate = rate;
        this.readPercent = readPercent;
        this.keys = keys;
        this.seed = seed;
    }

    /** The scheduled start of operation i, in nanoseconds after the start of the run. */
    public long dueNanos(long i) {
        return (long) (i / rate * 1e9);
    }

    public boolean isRead(long i) {
        return Long.remainderUnsigned(splitMix(2 * i), 100) < readPercent;
    }

    public int key(long i) {
        return (int) Long.remainderUnsigned(splitMix(2 * i + 1), keys);
    }

    /** SplitMix64's output function, which maps each i to a pseudorandom number. */
    private long splitMix(long i) {
        long z = seed + i * 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
