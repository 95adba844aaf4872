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
    private static final List<String> NAMES =
            List.of("bucket", "bucketBase64", "key", "keyBase64", "sort", "sortBase64", "strong");
    private static final List<String> SUMS = List.of("requests", "reads", "writes", "bytes", "error");

    private TopCounts() {}

    /**
     * Merges the nodes' reports into one document of the same format.
     *
     * @param subject "keys" or "buckets"
     * @param by the field to sort by
     */
    static ObjectNode merged(Collection<JsonNode> nodes, String subject, String by, int limit) {
        Map<String, ObjectNode> rows = new TreeMap<>();
        long others = 0;
        for (JsonNode node : nodes) {
            others += node.path("others").asLong();
            node.path(subject).forEach(row -> add(rows, row, node.path("others").asLong()));
        }
        long unnamed = others;
        rows.values().forEach(row -> {
            // A node that omits an entry may have counted up to its "others" value for it.
            long named = row.remove("named").asLong();
            row.put("error", row.path("error").asLong() + unnamed - named);
        });
        List<ObjectNode> sorted = new ArrayList<>(rows.values());
        sorted.sort(Comparator.comparingLong((ObjectNode row) -> row.path(by).asLong())
                .reversed());
        ObjectNode all = Json.object();
        all.put(
                "seconds",
                nodes.stream()
                        .mapToDouble(node -> node.path("seconds").asDouble())
                        .max()
                        .orElse(0));
        all.put(
                "requests",
                nodes.stream().mapToLong(node -> node.path("requests").asLong()).sum());
        all.put("others", others);
        ArrayNode list = all.putArray(subject);
        sorted.stream().limit(limit).forEach(list::add);
        return all;
    }

    private static void add(Map<String, ObjectNode> rows, JsonNode row, long others) {
        ObjectNode name = Json.object();
        NAMES.stream().filter(row::has).forEach(field -> name.set(field, row.get(field)));
        ObjectNode sum = rows.computeIfAbsent(Json.compact(name), first -> name);
        SUMS.forEach(field ->
                sum.put(field, sum.path(field).asLong() + row.path(field).asLong()));
        sum.put("named", sum.path("named").asLong() + others);
    }

    static String text(JsonNode all, String subject) {
        if (all.path(subject).isEmpty()) {
            return "no client requests in the last 30 seconds\n";
        }
        double seconds = Math.max(1, all.path("seconds").asDouble());
        double total = Math.max(1, all.path("requests").asDouble());
        TextTable table = new TextTable(
                subject.equals("keys") ? "KEY" : "BUCKET",
                "SHARE",
                "PER SECOND",
                "REQUESTS",
                "READS",
                "WRITES",
                "BYTES");
        for (JsonNode row : all.path(subject)) {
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
