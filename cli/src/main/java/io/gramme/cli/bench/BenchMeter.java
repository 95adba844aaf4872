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
    private static final long MAX_LATENCY_MICROS = TimeUnit.MINUTES.toMicros(10);
    private static final int SIGNIFICANT_DIGITS = 3;
    static final double[] PERCENTILES = {50, 90, 99, 99.9};

    private final Histogram latencyMicros = new SynchronizedHistogram(MAX_LATENCY_MICROS, SIGNIFICANT_DIGITS);
    private final Map<String, Long> failures = new TreeMap<>();

    /** Records a successful operation. */
    public void onSuccess(long dueNanos, long endNanos) {
        latencyMicros.recordValue(
                Math.min(MAX_LATENCY_MICROS, Math.max(0, TimeUnit.NANOSECONDS.toMicros(endNanos - dueNanos))));
    }

    /** Counts a failed operation by kind. Failures are excluded from the latencies. */
    synchronized void onFailure(String kind) {
        failures.merge(kind, 1L, Long::sum);
    }

    long count() {
        return latencyMicros.getTotalCount();
    }

    synchronized Map<String, Long> failures() {
        return new LinkedHashMap<>(failures);
    }

    /** The latency at the given percentile, in milliseconds. */
    public double percentileMillis(double percentile) {
        return latencyMicros.getTotalCount() == 0 ? 0 : latencyMicros.getValueAtPercentile(percentile) / 1000.0;
    }

    public double maxMillis() {
        return latencyMicros.getMaxValue() / 1000.0;
    }

    ObjectNode document(String operation, double seconds) {
        ObjectNode json = Json.object();
        json.put("operation", operation);
        json.put("count", count());
        json.put("perSecond", Math.round(count() / seconds * 10) / 10.0);
        for (double percentile : PERCENTILES) {
            json.put(percentileName(percentile) + "Millis", percentileMillis(percentile));
        }
        json.put("maxMillis", maxMillis());
        ObjectNode failuresJson = json.putObject("failures");
        failures().forEach(failuresJson::put);
        return json;
    }

    static String percentileName(double percentile) {
        return "p"
                + (percentile == Math.rint(percentile)
                        ? Long.toString((long) percentile)
                        : Double.toString(percentile));
    }

    /** The histogram, for export to plotting tools. */
    Histogram histogram() {
        return latencyMicros;
    }
}
