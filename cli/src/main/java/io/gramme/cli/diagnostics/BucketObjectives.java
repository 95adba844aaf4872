package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import io.gramme.common.text.Units;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/** Aggregates the buckets' service level objectives over all nodes and computes the remaining error budgets. */
final class BucketObjectives {
    private static final List<String> IDENTITY_FIELDS = List.of("bucket", "bucketBase64", "others", "objective");
    private static final List<String> SUMMED_FIELDS = List.of("requests", "missed", "hourRequests", "hourMissed");

    private static final long HOUR_SECONDS = 3_600;
    private static final long DAY_SECONDS = 24 * HOUR_SECONDS;
    private static final long MONTH_SECONDS = 30 * DAY_SECONDS;

    private BucketObjectives() {}

    /** @param reports one report per node */
    static ObjectNode merge(Collection<JsonNode> reports, int limit) {
        Map<String, ObjectNode> rows = new TreeMap<>();
        reports.forEach(report -> report.path("objectives").forEach(row -> add(rows, row)));
        List<ObjectNode> sorted = new ArrayList<>(rows.values());
        sorted.forEach(row -> {
            row.put("budgetLeft", round(1 - burnRate(row, "requests", "missed")));
            row.put("burnRate", round(burnRate(row, "hourRequests", "hourMissed")));
        });
        sorted.sort(Comparator.comparingDouble(row -> row.path("budgetLeft").asDouble()));
        ObjectNode summary = Json.object();
        summary.put(
                "seconds",
                reports.stream()
                        .mapToLong(r -> r.path("seconds").asLong())
                        .max()
                        .orElse(0));
        ArrayNode objectives = summary.putArray("objectives");
        sorted.stream().limit(limit).forEach(objectives::add);
        return summary;
    }

    private static void add(Map<String, ObjectNode> rows, JsonNode row) {
        ObjectNode identity = Json.object();
        IDENTITY_FIELDS.stream().filter(row::has).forEach(field -> identity.set(field, row.get(field)));
        ObjectNode sum = rows.computeIfAbsent(Json.compact(identity), absentKey -> {
            if (row.has("withinMillis")) {
                identity.set("withinMillis", row.get("withinMillis"));
            }
            identity.set("allowed", row.get("allowed"));
            return identity;
        });
        SUMMED_FIELDS.forEach(field ->
                sum.put(field, sum.path(field).asLong() + row.path(field).asLong()));
    }

    /** The ratio of missed requests to allowed misses. */
    private static double burnRate(JsonNode row, String requestsField, String missedField) {
        double missed = row.path(missedField).asDouble();
        return missed == 0
                ? 0
                : missed
                        / (row.path(requestsField).asDouble()
                                * row.path("allowed").asDouble());
    }

    private static double round(double number) {
        return Math.round(number * 1e3) / 1e3;
    }

    /** @param reports the reports of the nodes; a recently started node covers only a short period */
    static String format(JsonNode summary, Collection<JsonNode> reports) {
        if (summary.path("objectives").isEmpty()) {
            return "no client requests since the nodes started\n";
        }
        TextTable table = new TextTable("BUCKET", "OBJECTIVE", "KEPT", "BUDGET LEFT", "BURN RATE", "REQUESTS");
        for (JsonNode row : summary.path("objectives")) {
            double requests = Math.max(1, row.path("requests").asDouble());
            double missed = row.path("missed").asDouble();
            table.row(
                    row.path("others").asBoolean() ? "(all others)" : PrintableName.of(row),
                    formatObjective(row),
                    String.format(Locale.ROOT, "%.3f%%", 100 * (1 - missed / requests)),
                    String.format(
                            Locale.ROOT, "%.0f%%", 100 * row.path("budgetLeft").asDouble()),
                    String.format(Locale.ROOT, "%.1f", row.path("burnRate").asDouble()),
                    row.path("requests").asLong());
        }
        return table.text() + describePeriod(reports);
    }

    /** Notes the period covered. Counters reset on restart, which can hide a spent budget. */
    private static String describePeriod(Collection<JsonNode> reports) {
        LongSummaryStatistics seconds = reports.stream()
                .mapToLong(report -> report.path("seconds").asLong())
                .summaryStatistics();
        if (seconds.getMin() >= MONTH_SECONDS) {
            return "";
        }
        String shortest = approximateDuration(seconds.getMin());
        String longest = approximateDuration(seconds.getMax());
        return "\ncounted since the nodes started, " + (shortest.equals(longest) ? "" : shortest + " to ") + longest
                + " ago\n";
    }

    private static String approximateDuration(long seconds) {
        long unitSeconds = seconds >= 2 * DAY_SECONDS
                ? DAY_SECONDS
                : seconds >= 2 * HOUR_SECONDS ? HOUR_SECONDS : seconds >= 120 ? 60 : 1;
        return Units.formatMillis(seconds / unitSeconds * unitSeconds * 1_000);
    }

    private static String formatObjective(JsonNode row) {
        String percentage = Units.formatPercent(
                (int) Math.round(100_000 * (1 - row.path("allowed").asDouble())));
        return row.has("withinMillis")
                ? percentage + " within "
                        + Units.formatMillis(row.path("withinMillis").asLong())
                : percentage + " available";
    }
}
