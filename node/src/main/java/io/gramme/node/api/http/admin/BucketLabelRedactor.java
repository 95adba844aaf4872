package io.gramme.node.api.http.admin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Hides bucket names in metrics from callers that may not see them, such as a metrics-only access token. All buckets
 * are merged into the label {@code other}, so alerts still fire for them.
 */
final class BucketLabelRedactor {
    private static final Pattern BUCKET = Pattern.compile("\\{bucket=\"(?:[^\"\\\\]|\\\\.)*+\"");
    private static final String ALL = Matcher.quoteReplacement("{bucket=\"other\"");

    private BucketLabelRedactor() {}

    /** @param metrics metrics in Prometheus text format, with the bucket as the first label */
    static String of(String metrics) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        // Not lines(): it also splits at a carriage return, which a bucket name may contain.
        for (String line : metrics.split("\n", -1)) {
            if (BUCKET.matcher(line).find()) {
                int end = line.lastIndexOf(' ');
                String series = BUCKET.matcher(line.substring(0, end)).replaceFirst(ALL);
                values.computeIfAbsent(series, each -> new ArrayList<>()).add(line.substring(end + 1));
            } else {
                values.put(line, List.of());
            }
        }
        return values.entrySet().stream()
                .map(one -> one.getValue().isEmpty()
                        ? one.getKey()
                        : one.getKey() + " " + together(one.getKey(), one.getValue()))
                .collect(Collectors.joining("\n"));
    }

    /** Sums counters. For objectives, takes the median, which is the setting of most buckets. */
    private static String together(String series, List<String> values) {
        if (series.contains("_total{")) {
            return String.valueOf(values.stream().mapToLong(Long::parseLong).sum());
        }
        return values.stream()
                .sorted(Comparator.comparingDouble(Double::parseDouble))
                .toList()
                .get(values.size() / 2);
    }
}
