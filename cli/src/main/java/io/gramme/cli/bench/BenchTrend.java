package io.gramme.cli.bench;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Whether the results of a run were still improving, as they do while the nodes' JVMs compile their code. A cluster
 * that cannot sustain the rate shows this as rising throughput, and one that can only as falling latency.
 *
 * <p>The first fifth of the run is ignored, because the client warms up too. The rest is divided into eight slices,
 * each represented by its median second, so that a stall or a burst has little effect. An improvement must be both
 * consistent (the Mann-Kendall test) and large enough to matter.
 */
enum BenchTrend {
    IMPROVING,
    NOT_IMPROVING,
    /** The run was too short, or had too few responses, to distinguish a trend from noise. */
    UNKNOWN;

    static final int MIN_SECONDS = 10;

    private static final int IGNORED_DIVISOR = 5;
    private static final int SLICES = 8;

    /** Of the 28 pairs of slices. Independent noise reaches this in 1.6 % of runs. */
    private static final int MIN_IMPROVED_PAIRS = 23;

    /** The minimum ratio of the last four slices to the first four. */
    private static final double MIN_GAIN = 1.1;

    /** The successful operations that ended in one second, and their median latency; 0 if there were none. */
    record Second(long operations, long medianMicros) {
        private double inverseLatency() {
            return operations == 0 ? 0 : 1.0 / Math.max(1, medianMicros);
        }
    }

    /**
     * @param requestedSeconds the scheduled duration, which an overloaded run exceeds
     * @param seconds every complete second of the run, in order; at least those of the scheduled duration
     */
    static BenchTrend of(double requestedSeconds, List<Second> seconds) {
        if (requestedSeconds < MIN_SECONDS) {
            return UNKNOWN;
        }
        List<Second> considered = seconds.subList(seconds.size() / IGNORED_DIVISOR, seconds.size());
        double[] throughput = slices(considered, Second::operations);
        if (median(throughput) == 0) {
            return UNKNOWN;
        }
        return rises(throughput) || rises(slices(considered, Second::inverseLatency)) ? IMPROVING : NOT_IMPROVING;
    }

    /** The value in JSON output. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static double[] slices(List<Second> seconds, ToDoubleFunction<Second> figure) {
        return IntStream.range(0, SLICES)
                .mapToObj(i -> seconds.subList(i * seconds.size() / SLICES, (i + 1) * seconds.size() / SLICES))
                .mapToDouble(slice -> median(slice.stream().mapToDouble(figure).toArray()))
                .toArray();
    }

    private static boolean rises(double[] slices) {
        int improvedPairs = 0;
        for (int later = 1; later < SLICES; later++) {
            for (int earlier = 0; earlier < later; earlier++) {
                improvedPairs += slices[later] > slices[earlier] ? 1 : 0;
            }
        }
        double before = median(Arrays.copyOfRange(slices, 0, SLICES / 2));
        double after = median(Arrays.copyOfRange(slices, SLICES / 2, SLICES));
        return improvedPairs >= MIN_IMPROVED_PAIRS && after >= MIN_GAIN * before;
    }

    private static double median(double[] values) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
