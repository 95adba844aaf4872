package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Metric;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * A histogram of non-negative numbers over the life of the process. It consists of cells that record without locks and
 * are merged on each scrape. Values keep two significant digits, so a value within 1 % of a bucket's bound may be
 * counted in the wrong bucket; the sum is exact. A cell uses about 50 KiB.
 *
 * <p>Dropwizard's {@code Histogram} is not used because it samples, and samples from several nodes cannot be
 * aggregated.
 */
final class Distribution implements Metric {
    private static final int SIGNIFICANT_DIGITS = 2;

    private final long maxValue;
    private final Histogram total;
    private final LongAdder sum = new LongAdder();
    private final List<Cell> cells = new CopyOnWriteArrayList<>();

    /** @param maxValue the largest tracked value; larger ones are clamped in the buckets but not in the sum */
    Distribution(long maxValue) {
        this.maxValue = maxValue;
        this.total = new Histogram(maxValue, SIGNIFICANT_DIGITS);
    }

    /** Creates a cell, which performs best if only one thread records to it. */
    Cell cell() {
        Cell cell = new Cell();
        cells.add(cell);
        return cell;
    }

    /** Returns everything recorded so far. */
    synchronized Snapshot snapshot(List<Long> bounds) {
        for (Cell cell : cells) {
            cell.drainTo(total);
        }
        List<Long> counts = bounds.stream()
                .map(bound -> bound >= maxValue ? total.getTotalCount() : total.getCountBetweenValues(0, bound))
                .toList();
        return new Snapshot(counts, total.getTotalCount(), sum.sum());
    }

    /** The count of values at or below each bound, the total count, and the sum. */
    record Snapshot(List<Long> cumulative, long count, long sum) {}

    /** One recorder's part of the histogram. */
    final class Cell {
        private final Recorder recorder = new Recorder(maxValue, SIGNIFICANT_DIGITS);
        private final Histogram interval = new Histogram(maxValue, SIGNIFICANT_DIGITS);

        private Cell() {}

        /** Wait-free; a negative number counts as 0. */
        void record(long number) {
            long value = Math.max(0, number);
            recorder.recordValue(Math.min(value, maxValue));
            sum.add(value);
        }

        private void drainTo(Histogram target) {
            interval.reset();
            recorder.getIntervalHistogramInto(interval);
            target.add(interval);
        }
    }
}
