package io.gramme.bench.ycsb;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Detects the end of the warm-up: the throughput of the last ten seconds is at most 3 % above that of the previous ten,
 * and JIT compilers used less than 5 % of the CPU time of the client and servers. Throughput alone is not enough,
 * because it can be flat while compilers still use much of a small machine.
 */
final class WarmUpDetector {
    private static final int WINDOW_SECONDS = 10;
    private static final double MAX_THROUGHPUT_RATIO = 1.03;
    private static final double MAX_COMPILER_SHARE = 0.05;

    private final List<Totals> samples = new ArrayList<>();

    /** The cumulative counters of the client and the servers. */
    record Totals(long operations, long cpuNanos, long compilerNanos) {}

    /** Adds a sample. Call at the start and then once per second. */
    void add(Totals totals) {
        samples.add(totals);
    }

    boolean isWarm() {
        return samples.size() > 2 * WINDOW_SECONDS
                && growth(Totals::operations, 0) <= MAX_THROUGHPUT_RATIO * growth(Totals::operations, WINDOW_SECONDS)
                && compilerShare() < MAX_COMPILER_SHARE;
    }

    /** Returns the compilers' share of the CPU time in the last ten seconds, from 0 to 1. */
    double compilerShare() {
        return (double) growth(Totals::compilerNanos, 0) / Math.max(1, growth(Totals::cpuNanos, 0));
    }

    /** Sums the increases over one window. A total drops when a compiler thread exits; that second counts as zero. */
    private long growth(ToLongFunction<Totals> total, int secondsAgo) {
        int end = samples.size() - secondsAgo;
        long sum = 0;
        for (int i = Math.max(1, end - WINDOW_SECONDS); i < end; i++) {
            sum += Math.max(0, total.applyAsLong(samples.get(i)) - total.applyAsLong(samples.get(i - 1)));
        }
        return sum;
    }
}
