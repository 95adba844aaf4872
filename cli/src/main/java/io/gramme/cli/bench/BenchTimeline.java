package io.gramme.cli.bench;

import io.gramme.cli.bench.BenchTrend.Second;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Summarises the successful operations of a run by the second in which they end. Thread-safe. */
final class BenchTimeline {
    private static final int SIGNIFICANT_DIGITS = 3;

    private final long startNanos;
    private final List<Second> completed = new ArrayList<>();
    private final Histogram currentMicros = new Histogram(SIGNIFICANT_DIGITS);

    BenchTimeline(long startNanos) {
        this.startNanos = startNanos;
    }

    synchronized void onSuccess(long dueNanos, long endNanos) {
        completeUpTo(TimeUnit.NANOSECONDS.toSeconds(endNanos - startNanos));
        currentMicros.recordValue(Math.max(0, TimeUnit.NANOSECONDS.toMicros(endNanos - dueNanos)));
    }

    /** Returns the first seconds of the run. Call after it has ended. */
    synchronized List<Second> firstSeconds(int count) {
        completeUpTo(count);
        return List.copyOf(completed.subList(0, count));
    }

    private void completeUpTo(long second) {
        while (completed.size() < second) {
            completed.add(new Second(currentMicros.getTotalCount(), currentMicros.getValueAtPercentile(50)));
            currentMicros.reset();
        }
    }
}
