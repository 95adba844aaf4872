package io.gramme.node.api.http.admin;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Hides the names of buckets and keys in metrics from callers that may not see them, such as a metrics-only access token. All buckets
 * are merged into the label {@code other}, so alerts still fire for them.
 */
final class BucketLabelRedactor {
    private static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"";
    private static final Pattern BUCKET_LABEL = Pattern.compile("\\{bucket=" + QUOTED + "(?:,key=" + QUOTED + ")?");
    private static final String MERGED_LABEL = Matcher.quoteReplacement("{bucket=\"other\"");

    private BucketLabelRedactor() {}

    /** @param metrics metrics in Prometheus text format, with the bucket as the first label and any key as the second */
    static String redact(String metrics) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        // Not lines(): it also splits at a carriage return, which a bucket name may contain.
        for (String line : metrics.split("\n", -1)) {
            if (BUCKET_LABEL.matcher(line).find()) {
                int lastSpace = line.lastIndexOf(' ');
                String series =
                        BUCKET_LABEL.matcher(line.substring(0, lastSpace)).replaceFirst(MERGED_LABEL);
                values.computeIfAbsent(series, _ -> new ArrayList<>()).add(line.substring(lastSpace + 1));
            } else {
                values.put(line, List.of());
            }
        }
        return values.entrySet().stream()
                .map(entry -> entry.getValue().isEmpty()
                        ? entry.getKey()
                        : entry.getKey() + " " + aggregate(entry.getKey(), entry.getValue()))
                .collect(Collectors.joining("\n"));
    }

    /** Sums counters and sizes, and takes the fullest quota. For objectives, takes the median, which is the setting of most buckets. */
    private static String aggregate(String series, List<String> values) {
        if (series.startsWith("gramme_bucket_quota")) {
            return Collections.max(values, Comparator.comparingDouble(Double::parseDouble));
        } else if (series.contains("_total{") || series.startsWith("gramme_bucket_")) {
            return String.valueOf(values.stream().mapToLong(Long::parseLong).sum());
        }
        return values.stream()
                .sorted(Comparator.comparingDouble(Double::parseDouble))
                .toList()
                .get(values.size() / 2);
    }
}
