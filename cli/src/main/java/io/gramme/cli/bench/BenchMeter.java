package io.gramme.cli.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * Records the latencies of one kind of operation. To avoid coordinated omission, latency is measured from an
 * operation's scheduled start, not from the time it was sent. Thread-safe.
 */
public final class BenchMeter {
    private static final long HIGHEST_MICROS = TimeUnit.MINUTES.toMicros(10);
    private static final int DIGITS = 3;
    static final double[] PERCENTILES = {50, 90, 99, 99.9};

    private final Histogram micros = new SynchronizedHistogram(HIGHEST_MICROS, DIGITS);
    private final Map<String, Long> failures = new TreeMap<>();

    /** Records a successful operation. */
    public void onDone(long dueNanos, long endNanos) {
        micros.recordValue(Math.min(HIGHEST_MICROS, Math.max(0, TimeUnit.NANOSECONDS.toMicros(endNanos - dueNanos))));
    }

    /** Counts a failed operation by kind. Failures are excluded from the latencies. */
    synchronized void onFailed(String kind) {
        failures.merge(kind, 1L, Long::sum);
    }

    long count() {
        return micros.getTotalCount();
    }

    synchronized Map<String, Long> failures() {
        return new LinkedHashMap<>(failures);
    }

    /** The latency at the given percentile, in milliseconds. */
    public double millis(double percentile) {
        return micros.getTotalCount() == 0 ? 0 : micros.getValueAtPercentile(percentile) / 1000.0;
    }

    public double maxMillis() {
        return micros.getMaxValue() / 1000.0;
    }

    ObjectNode document(String operation, double seconds) {
        ObjectNode json = Json.object();
        json.put("operation", operation);
        json.put("count", count());
        json.put("perSecond", Math.round(count() / seconds * 10) / 10.0);
        for (double percentile : PERCENTILES) {
            json.put(name(percentile) + "Millis", millis(percentile));
        }
        json.put("maxMillis", maxMillis());
        ObjectNode failed = json.putObject("failures");
        failures().forEach(failed::put);
        return json;
    }

    static String name(double percentile) {
        return "p"
                + (percentile == Math.rint(percentile)
                        ? Long.toString((long) percentile)
                        : Double.toString(percentile));
    }

    /** The histogram, for export to plotting tools. */
    Histogram histogram() {
        return micros;
    }
}
