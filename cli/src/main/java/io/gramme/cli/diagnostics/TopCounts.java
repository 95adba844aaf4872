package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Sums the counts of the most requested keys or buckets over all nodes. */
final class TopCounts {
    private static final List<String> IDENTITY_FIELDS =
            List.of("bucket", "bucketBase64", "key", "keyBase64", "sort", "sortBase64", "strong");
    private static final List<String> SUMMED_FIELDS = List.of("requests", "reads", "writes", "bytes", "error");

    private TopCounts() {}

    /**
     * Merges the nodes' reports into one document of the same format.
     *
     * @param subject "keys" or "buckets"
     * @param sortField the field to sort by
     */
    static ObjectNode merge(Collection<JsonNode> reports, String subject, String sortField, int limit) {
        Map<String, ObjectNode> rows = new TreeMap<>();
        long others = 0;
        for (JsonNode nodeReport : reports) {
            others += nodeReport.path("others").asLong();
            nodeReport
                    .path(subject)
                    .forEach(row -> add(rows, row, nodeReport.path("others").asLong()));
        }
        long totalOthers = others;
        rows.values().forEach(row -> {
            // A node that omits an entry may have counted up to its "others" value for it.
            long othersOfListingNodes = row.remove("named").asLong();
            row.put("error", row.path("error").asLong() + totalOthers - othersOfListingNodes);
        });
        List<ObjectNode> sorted = new ArrayList<>(rows.values());
        sorted.sort(
                Comparator.comparingLong((ObjectNode row) -> row.path(sortField).asLong())
                        .reversed());
        ObjectNode summary = Json.object();
        summary.put(
                "seconds",
                reports.stream()
                        .mapToDouble(report -> report.path("seconds").asDouble())
                        .max()
                        .orElse(0));
        summary.put(
                "requests",
                reports.stream().mapToLong(r -> r.path("requests").asLong()).sum());
        summary.put("others", others);
        ArrayNode entries = summary.putArray(subject);
        sorted.stream().limit(limit).forEach(entries::add);
        return summary;
    }

    private static void add(Map<String, ObjectNode> rows, JsonNode row, long others) {
        ObjectNode identity = Json.object();
        IDENTITY_FIELDS.stream().filter(row::has).forEach(field -> identity.set(field, row.get(field)));
        ObjectNode sum = rows.computeIfAbsent(Json.compact(identity), absentKey -> identity);
        SUMMED_FIELDS.forEach(field ->
                sum.put(field, sum.path(field).asLong() + row.path(field).asLong()));
        sum.put("named", sum.path("named").asLong() + others);
    }

    static String format(JsonNode summary, String subject) {
        if (summary.path(subject).isEmpty()) {
            return "no client requests in the last 30 seconds\n";
        }
        double seconds = Math.max(1, summary.path("seconds").asDouble());
        double total = Math.max(1, summary.path("requests").asDouble());
        TextTable table = new TextTable(
                subject.equals("keys") ? "KEY" : "BUCKET",
                "SHARE",
                "PER SECOND",
                "REQUESTS",
                "READS",
                "WRITES",
                "BYTES");
        for (JsonNode row : summary.path(subject)) {
            long requests = row.path("requests").asLong();
            table.row(
                    PrintableName.of(row),
                    String.format(Locale.ROOT, "%.1f%%", 100 * requests / total),
                    String.format(Locale.ROOT, "%.1f", requests / seconds),
                    requests,
                    row.path("reads").asText(),
                    row.path("writes").asText(),
                    row.path("bytes").asText());
        }
        return table.text();
    }
}
