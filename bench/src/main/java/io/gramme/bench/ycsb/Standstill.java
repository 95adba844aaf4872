package io.gramme.bench.ycsb;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Says when a store and its client are warm: throughput of the last ten seconds is at most 3 % above that of the ten seconds
 * before, and just-in-time compilers took less than 5 % of their processor time. Throughput alone says too little: it can be level
 * while compilers still take much of a small machine.
 */
final class Standstill {
    private static final int WINDOW = 10;
    private static final double CLIMB = 1.03;
    private static final double COMPILING = 0.05;

    private final List<Totals> seconds = new ArrayList<>();

    /** What client and servers have done so far. */
    record Totals(long operations, long processorNanos, long compilerNanos) {}

    /** At the start, and after each second. */
    void add(Totals totals) {
        seconds.add(totals);
    }

    boolean isReached() {
        return seconds.size() > 2 * WINDOW
                && growth(Totals::operations, 0) <= CLIMB * growth(Totals::operations, WINDOW)
                && compilerShare() < COMPILING;
    }

    /** Of the processor time of the last ten seconds, 0 to 1. */
    double compilerShare() {
        return (double) growth(Totals::compilerNanos, 0) / Math.max(1, growth(Totals::processorNanos, 0));
    }

    /** A total falls when a compiler's thread ends; that second then counts for nothing. */
    private long growth(ToLongFunction<Totals> total, int secondsAgo) {
        int end = seconds.size() - secondsAgo;
        long sum = 0;
        for (int i = Math.max(1, end - WINDOW); i < end; i++) {
            sum += Math.max(0, total.applyAsLong(seconds.get(i)) - total.applyAsLong(seconds.get(i - 1)));
        }
        return sum;
    }
}
