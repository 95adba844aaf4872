package io.gramme.testkit.load;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * The latencies and errors of the operations that were due in one period. Latency is measured from an operation's
 * scheduled start and includes retries and queueing. Thread-safe.
 */
public final class Phase {
    private static final long MAX_MICROS = 60_000_000;
    private static final int INITIAL_SPANS = 1 << 12;

    public final String name;
    private final ConcurrentHistogram micros = new ConcurrentHistogram(MAX_MICROS, 3);
    private final Map<String, LongAdder> retried = new ConcurrentSkipListMap<>();
    private final Map<String, LongAdder> failed = new ConcurrentSkipListMap<>();
    private final long startNanos = System.nanoTime();
    /** The scheduled start and the end of each operation, in pairs. */
    private long[] spans = new long[INITIAL_SPANS];

    private int filled;

    public Phase(String name) {
        this.name = name;
    }

    public void done(long dueNanos, long endNanos) {
        micros.recordValue(micros(dueNanos, endNanos));
        synchronized (this) {
            if (filled == spans.length) {
                spans = Arrays.copyOf(spans, 2 * filled);
            }
            spans[filled++] = dueNanos;
            spans[filled++] = endNanos;
        }
    }

    private static long micros(long dueNanos, long endNanos) {
        return Math.min(MAX_MICROS, Math.max(0, (endNanos - dueNanos) / 1_000));
    }

    /** Returns the p99 in milliseconds, without the operations whose start and end (in nanoseconds) match. */
    public synchronized double p99Excluding(BiPredicate<Long, Long> excluded) {
        Histogram rest = new Histogram(MAX_MICROS, 3);
        for (int i = 0; i < filled; i += 2) {
            if (!excluded.test(spans[i], spans[i + 1])) {
                rest.recordValue(micros(spans[i], spans[i + 1]));
            }
        }
        return rest.getValueAtPercentile(99) / 1_000.0;
    }

    public long startNanos() {
        return startNanos;
    }

    /** Counts a failed attempt that was retried. */
    void retried(String kind) {
        retried.computeIfAbsent(kind, k -> new LongAdder()).increment();
    }

    /** Counts an operation that failed permanently. */
    void failed(String kind) {
        failed.computeIfAbsent(kind, k -> new LongAdder()).increment();
    }

    public long requests() {
        return micros.getTotalCount();
    }

    public double millis(double percentile) {
        return micros.getValueAtPercentile(percentile) / 1_000.0;
    }

    public double maxMillis() {
        return micros.getMaxValue() / 1_000.0;
    }

    public long failures() {
        return failed.values().stream().mapToLong(LongAdder::sum).sum();
    }

    public long retries() {
        return retried.values().stream().mapToLong(LongAdder::sum).sum();
    }

    /** Describes the errors by kind, or returns "none". */
    public String errors() {
        StringBuilder text = new StringBuilder();
        failed.forEach((kind, count) ->
                text.append("FAILED ").append(count).append(" x ").append(kind).append("; "));
        retried.forEach(
                (kind, count) -> text.append(count).append(" x ").append(kind).append(" (retried); "));
        return text.isEmpty() ? "none" : text.substring(0, text.length() - 2);
    }
}
