package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/** Merges the slowest requests of all nodes. A forwarded write appears once, with the timings of both nodes. */
final class SlowRequests {
    private static final Comparator<JsonNode> SLOWEST_FIRST = Comparator.comparingDouble(
                    (JsonNode entry) -> entry.path("millis").asDouble())
            .reversed();

    /** A disk is slow if its fsyncs take at least this long and {@code OUTLIER_FACTOR} times as long as any other's. */
    private static final double SLOW_FSYNC_MILLIS = 20;

    private static final double OUTLIER_FACTOR = 5;
    /** The minimum number of samples, because a single slow fsync can have any cause. */
    private static final int MIN_SLOW_FSYNCS = 3;

    private SlowRequests() {}

    /** @param responses the responses, by node name */
    static ObjectNode merge(Map<String, JsonNode> responses, int limit) {
        List<ObjectNode> requests = new ArrayList<>();
        List<ObjectNode> fsyncs = new ArrayList<>();
        Map<String, ObjectNode> forwarded = new HashMap<>();
        responses.forEach((name, response) -> {
            for (JsonNode request : response.path("requests")) {
                ObjectNode copy = withNode(name, request);
                requests.add(copy);
                if (request.path("passedOn").asBoolean()) {
                    forwarded.put(id(request), copy);
                }
            }
            response.path("fsyncs").forEach(fsync -> fsyncs.add(withNode(name, fsync)));
        });
        Set<String> matched = new HashSet<>();
        for (ObjectNode request : requests) {
            ObjectNode remote = forwarded.get(id(request));
            if (remote != null && !request.path("passedOn").asBoolean()) {
                request.set("there", remote);
                matched.add(id(request));
            }
        }
        requests.removeIf(request -> request.path("passedOn").asBoolean() && matched.contains(id(request)));
        ObjectNode summary = Json.object();
        addSlowest(summary.putArray("requests"), requests, limit);
        // Keep every node's fsyncs, so that the fastest disk can be compared with the slowest.
        addSlowest(summary.putArray("fsyncs"), fsyncs, fsyncs.size());
        return summary;
    }

    private static void addSlowest(ArrayNode list, List<ObjectNode> entries, int limit) {
        entries.stream().sorted(SLOWEST_FIRST).limit(limit).forEach(list::add);
    }

    private static ObjectNode withNode(String node, JsonNode document) {
        ObjectNode copy = Json.object().put("node", node);
        return copy.setAll((ObjectNode) document);
    }

    private static String id(JsonNode request) {
        return request.path("id").asText() + " " + PrintableName.of(request);
    }

    static String format(JsonNode summary) {
        if (summary.path("requests").isEmpty()) {
            return "no key requests in the last hour\n";
        }
        TextTable table = new TextTable(
                "MILLIS", "AT", "NODE", "WHAT", "STATUS", "WHO", "WAITED LONGEST FOR", "REPLICAS (MILLIS)");
        for (JsonNode request : summary.path("requests")) {
            JsonNode detailed = request.has("there") ? request.get("there") : request;
            table.row(
                    formatMillis(request),
                    formatTime(request),
                    request.path("node").asText(),
                    request.path("operation").asText() + " " + PrintableName.of(request),
                    request.path("status").asText("-"),
                    request.path("who").asText().replaceAll("\\p{Cntrl}", "?"),
                    describeLongestPhase(detailed),
                    formatReplicas(detailed));
        }
        return table.text() + describeSlowDisk(summary.path("fsyncs")) + formatFsyncs(summary.path("fsyncs"));
    }

    private static String formatTime(JsonNode document) {
        return document.path("at").asText().replaceFirst("\\.\\d+Z$", "Z");
    }

    private static String formatMillis(JsonNode document) {
        return String.format(Locale.ROOT, "%.1f", document.path("millis").asDouble());
    }

    private static String describeLongestPhase(JsonNode request) {
        JsonNode longest = request.path("longest");
        String phase = longest.path("phase").asText();
        String description = switch (phase) {
            case "queue" -> "the queue on " + request.path("node").asText();
            case "answer" -> "the response of " + request.path("node").asText();
            case "all" -> request.path("node").asText();
            default -> longest.path("node").asText() + " to " + phase.replace('-', ' ');
        };
        return description + ", " + formatMillis(longest);
    }

    private static String formatReplicas(JsonNode request) {
        StringJoiner joiner = new StringJoiner(", ");
        for (JsonNode replica : request.path("replicas")) {
            String time = replica.has("millis") ? formatMillis(replica) : "no response";
            joiner.add(replica.path("node").asText() + " "
                    + (replica.has("failure") ? replica.path("failure").asText() : time));
        }
        return joiner.toString();
    }

    /** Names the disk that is much slower than all others, if any, based on each node's median recorded fsync. */
    private static String describeSlowDisk(JsonNode fsyncs) {
        Map<String, List<JsonNode>> byNode = new HashMap<>();
        fsyncs.forEach(fsync -> byNode.computeIfAbsent(fsync.path("node").asText(), node -> new ArrayList<>())
                .add(fsync));
        List<JsonNode> medians = byNode.values().stream()
                .map(samples -> samples.get(samples.size() / 2))
                .sorted(SLOWEST_FIRST)
                .toList();
        if (medians.size() < 2) {
            return "";
        }
        JsonNode slowest = medians.get(0);
        double millis = slowest.path("millis").asDouble();
        String node = slowest.path("node").asText();
        boolean isOutlier = millis >= SLOW_FSYNC_MILLIS
                && millis >= OUTLIER_FACTOR * medians.get(1).path("millis").asDouble();
        return isOutlier && byNode.getOrDefault(node, List.of()).size() >= MIN_SLOW_FSYNCS
                ? "\nthe disk of " + node + " is slow: its slower fsyncs take " + formatMillis(slowest)
                        + " ms, those of " + medians.get(1).path("node").asText() + " " + formatMillis(medians.get(1))
                        + "\n"
                : "";
    }

    /** Each node's slowest fsync, which shows whether the disk caused a slow replica write. */
    private static String formatFsyncs(JsonNode fsyncs) {
        Map<String, JsonNode> worst = new HashMap<>();
        fsyncs.forEach(fsync -> worst.putIfAbsent(fsync.path("node").asText(), fsync));
        if (worst.isEmpty()) {
            return "";
        }
        TextTable table = new TextTable("SLOWEST FSYNC", "AT", "NODE", "RECORDS");
        worst.values().stream()
                .sorted(SLOWEST_FIRST)
                .forEach(slowest -> table.row(
                        formatMillis(slowest),
                        formatTime(slowest),
                        slowest.path("node").asText(),
                        slowest.path("records").asText()));
        return "\n" + table.text();
    }
}
