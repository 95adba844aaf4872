package io.gramme.cli.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses metrics in the Prometheus text format for display. Histograms are summarized as quantiles. */
public final class Metrics {
    private static final Pattern SAMPLE = Pattern.compile("([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\\{(.*)})? (\\S+)");
    private static final Pattern UPPER_BOUND_LABEL = Pattern.compile(",?le=\"([^\"]*)\"");
    private static final double[] QUANTILES = {0.5, 0.99};

    /** One sample line. */
    private record Sample(String name, String labels, double value) {}

    /** The histogram of one label set: cumulative counts, by ascending upper bound. */
    private static final class Histogram {
        final List<double[]> buckets = new ArrayList<>();
        double sum;
        double count;

        /** The upper bound of the bucket that holds the quantile. */
        double quantile(double q) {
            for (double[] bucket : buckets) {
                if (bucket[1] >= q * count) {
                    return bucket[0];
                }
            }
            return Double.POSITIVE_INFINITY;
        }
    }

    /**
     * A metric prepared for output.
     *
     * @param labels the labels in Prometheus syntax, or an empty string
     * @param text the value for table output
     * @param document the value for JSON output
     */
    public record DisplayedMetric(String name, String labels, String text, ObjectNode document) {}

    private final List<Sample> samples = new ArrayList<>();
    private final Map<String, String> types = new LinkedHashMap<>();

    private Metrics() {}

    public static Metrics parse(String text) {
        Metrics metrics = new Metrics();
        text.lines().forEach(line -> {
            if (line.startsWith("# TYPE ")) {
                String[] fields = line.split(" ", -1);
                metrics.types.put(fields[2], fields[3]);
            }
            Matcher matcher = SAMPLE.matcher(line);
            if (!line.startsWith("#") && matcher.matches()) {
                String labels = matcher.group(2) == null ? "" : matcher.group(2);
                metrics.samples.add(new Sample(matcher.group(1), labels, parseNumber(matcher.group(3))));
            }
        });
        return metrics;
    }

    private static double parseNumber(String text) {
        return switch (text) {
            case "+Inf" -> Double.POSITIVE_INFINITY;
            case "-Inf" -> Double.NEGATIVE_INFINITY;
            default -> Double.parseDouble(text);
        };
    }

    public boolean has(String name) {
        return samples.stream().anyMatch(sample -> sample.name.equals(name));
    }

    /** The sum over all label sets, or 0 if the metric does not exist. */
    public double sum(String name) {
        return samples.stream()
                .filter(sample -> sample.name.equals(name))
                .mapToDouble(Sample::value)
                .sum();
    }

    /** The sum over the samples that have the given label, such as {@code kind="free"}. */
    public double sum(String name, String label) {
        return samples.stream()
                .filter(sample -> sample.name.equals(name) && sample.labels.contains(label))
                .mapToDouble(Sample::value)
                .sum();
    }

    /** All metrics in input order, with histograms last. */
    public List<DisplayedMetric> displayed() {
        Map<String, Histogram> histograms = new LinkedHashMap<>();
        List<DisplayedMetric> metrics = new ArrayList<>();
        for (Sample sample : samples) {
            String histogramName = histogramNameOf(sample.name);
            if (histogramName.isEmpty()) {
                ObjectNode document = document(sample.name, sample.labels).put("value", sample.value);
                metrics.add(new DisplayedMetric(sample.name, sample.labels, formatValue(sample.value), document));
            } else {
                add(histograms, histogramName, sample);
            }
        }
        histograms.forEach((key, histogram) -> metrics.add(displayed(key, histogram)));
        return metrics;
    }

    private String histogramNameOf(String sample) {
        for (String suffix : List.of("_bucket", "_sum", "_count")) {
            String histogramName =
                    sample.endsWith(suffix) ? sample.substring(0, sample.length() - suffix.length()) : "";
            if ("histogram".equals(types.get(histogramName))) {
                return histogramName;
            }
        }
        return "";
    }

    private static void add(Map<String, Histogram> histograms, String histogramName, Sample sample) {
        Matcher bound = UPPER_BOUND_LABEL.matcher(sample.labels);
        boolean isBucket = bound.find();
        String labels = isBucket ? bound.replaceFirst("").replaceFirst("^,", "") : sample.labels;
        Histogram histogram = histograms.computeIfAbsent(histogramName + "{" + labels, key -> new Histogram());
        if (isBucket) {
            histogram.buckets.add(new double[] {parseNumber(bound.group(1)), sample.value});
        } else if (sample.name.endsWith("_sum")) {
            histogram.sum = sample.value;
        } else {
            histogram.count = sample.value;
        }
    }

    private static DisplayedMetric displayed(String key, Histogram histogram) {
        int brace = key.indexOf('{');
        String name = key.substring(0, brace);
        String labels = key.substring(brace + 1);
        double mean = histogram.count == 0 ? 0 : histogram.sum / histogram.count;
        ObjectNode document = document(name, labels)
                .put("count", Math.round(histogram.count))
                .put("sum", histogram.sum)
                .put("mean", mean);
        StringBuilder text = new StringBuilder(formatValue(histogram.count) + " mean " + formatThreeDigits(mean));
        for (double q : QUANTILES) {
            double bound = histogram.count == 0 ? 0 : histogram.quantile(q);
            document.put("p" + Math.round(q * 100), bound);
            text.append(" p").append(Math.round(q * 100)).append("≤").append(formatThreeDigits(bound));
        }
        return new DisplayedMetric(name, labels, text.toString(), document);
    }

    private static ObjectNode document(String name, String labels) {
        return Json.object().put("name", name).put("labels", labels);
    }

    private static String formatValue(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : formatThreeDigits(value);
    }

    private static String formatThreeDigits(double value) {
        return String.format(Locale.ROOT, "%.3g", value);
    }
}
