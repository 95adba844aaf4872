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
public final class PhaseStats {
    private static final long MAX_MICROS = 60_000_000;
    private static final int INITIAL_SPANS = 1 << 12;

    public final String name;
    private final ConcurrentHistogram histogram = new ConcurrentHistogram(MAX_MICROS, 3);
    private final Map<String, LongAdder> retriesByKind = new ConcurrentSkipListMap<>();
    private final Map<String, LongAdder> failuresByKind = new ConcurrentSkipListMap<>();
    private final long startNanos = System.nanoTime();
    /** The scheduled start and the end of each operation, in pairs. */
    private long[] spans = new long[INITIAL_SPANS];

    private int spansLength;

    public PhaseStats(String name) {
        this.name = name;
    }

    public void recordLatency(long dueNanos, long endNanos) {
        histogram.recordValue(latencyMicros(dueNanos, endNanos));
        synchronized (this) {
            if (spansLength == spans.length) {
                spans = Arrays.copyOf(spans, 2 * spansLength);
            }
            spans[spansLength++] = dueNanos;
            spans[spansLength++] = endNanos;
        }
    }

    private static long latencyMicros(long dueNanos, long endNanos) {
        return Math.min(MAX_MICROS, Math.max(0, (endNanos - dueNanos) / 1_000));
    }

    /** Returns the p99 in milliseconds, without the operations whose start and end (in nanoseconds) match. */
    public synchronized double p99MillisExcluding(BiPredicate<Long, Long> excluded) {
        Histogram included = new Histogram(MAX_MICROS, 3);
        for (int i = 0; i < spansLength; i += 2) {
            if (!excluded.test(spans[i], spans[i + 1])) {
                included.recordValue(latencyMicros(spans[i], spans[i + 1]));
            }
        }
        return included.getValueAtPercentile(99) / 1_000.0;
    }

    public long startNanos() {
        return startNanos;
    }

    /** Counts a failed attempt that was retried. */
    void recordRetry(String kind) {
        retriesByKind.computeIfAbsent(kind, k -> new LongAdder()).increment();
    }

    /** Counts an operation that failed permanently. */
    void recordFailure(String kind) {
        failuresByKind.computeIfAbsent(kind, k -> new LongAdder()).increment();
    }

    public long requestCount() {
        return histogram.getTotalCount();
    }

    public double percentileMillis(double percentile) {
        return histogram.getValueAtPercentile(percentile) / 1_000.0;
    }

    public double maxMillis() {
        return histogram.getMaxValue() / 1_000.0;
    }

    public long failures() {
        return failuresByKind.values().stream().mapToLong(LongAdder::sum).sum();
    }

    public long retries() {
        return retriesByKind.values().stream().mapToLong(LongAdder::sum).sum();
    }

    /** Describes the errors by kind, or returns "none". */
    public String describeErrors() {
        StringBuilder text = new StringBuilder();
        failuresByKind.forEach((kind, count) ->
                text.append("FAILED ").append(count).append(" x ").append(kind).append("; "));
        retriesByKind.forEach(
                (kind, count) -> text.append(count).append(" x ").append(kind).append(" (retried); "));
        return text.isEmpty() ? "none" : text.substring(0, text.length() - 2);
    }
}
