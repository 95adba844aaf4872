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
                    (JsonNode one) -> one.path("millis").asDouble())
            .reversed();

    /** A disk is slow if its fsyncs take at least this long and {@code OUTLIER_FACTOR} times as long as any other's. */
    private static final double SLOW_MILLIS = 20;

    private static final double OUTLIER_FACTOR = 5;
    /** The minimum number of samples, because a single slow fsync can have any cause. */
    private static final int MIN_SLOW_SYNCS = 3;

    private SlowRequests() {}

    /** @param nodes the responses, by node name */
    static ObjectNode merged(Map<String, JsonNode> nodes, int limit) {
        List<ObjectNode> requests = new ArrayList<>();
        List<ObjectNode> syncs = new ArrayList<>();
        Map<String, ObjectNode> forwarded = new HashMap<>();
        nodes.forEach((name, node) -> {
            for (JsonNode request : node.path("requests")) {
                ObjectNode copy = withNode(name, request);
                requests.add(copy);
                if (request.path("passedOn").asBoolean()) {
                    forwarded.put(id(request), copy);
                }
            }
            node.path("fsyncs").forEach(sync -> syncs.add(withNode(name, sync)));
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
        ObjectNode all = Json.object();
        put(all.putArray("requests"), requests, limit);
        // Keep every node's fsyncs, so that the fastest disk can be compared with the slowest.
        put(all.putArray("fsyncs"), syncs, syncs.size());
        return all;
    }

    private static void put(ArrayNode list, List<ObjectNode> all, int limit) {
        all.stream().sorted(SLOWEST_FIRST).limit(limit).forEach(list::add);
    }

    private static ObjectNode withNode(String node, JsonNode document) {
        ObjectNode copy = Json.object().put("node", node);
        return copy.setAll((ObjectNode) document);
    }

    private static String id(JsonNode request) {
        return request.path("id").asText() + " " + PrintableName.of(request);
    }

    static String text(JsonNode all) {
        if (all.path("requests").isEmpty()) {
            return "no key requests in the last hour\n";
        }
        TextTable table = new TextTable(
                "MILLIS", "AT", "NODE", "WHAT", "STATUS", "WHO", "WAITED LONGEST FOR", "REPLICAS (MILLIS)");
        for (JsonNode request : all.path("requests")) {
            JsonNode known = request.has("there") ? request.get("there") : request;
            table.row(
                    millis(request),
                    seconds(request),
                    request.path("node").asText(),
                    request.path("operation").asText() + " " + PrintableName.of(request),
                    request.path("status").asText("-"),
                    request.path("who").asText().replaceAll("\\p{Cntrl}", "?"),
                    longest(known),
                    replicas(known));
        }
        return table.text() + slowDisk(all.path("fsyncs")) + syncs(all.path("fsyncs"));
    }

    private static String seconds(JsonNode document) {
        return document.path("at").asText().replaceFirst("\\.\\d+Z$", "Z");
    }

    private static String millis(JsonNode document) {
        return String.format(Locale.ROOT, "%.1f", document.path("millis").asDouble());
    }

    private static String longest(JsonNode request) {
        JsonNode longest = request.path("longest");
        String phase = longest.path("phase").asText();
        String description = switch (phase) {
            case "queue" -> "the queue on " + request.path("node").asText();
            case "answer" -> "the response of " + request.path("node").asText();
            case "all" -> request.path("node").asText();
            default -> longest.path("node").asText() + " to " + phase.replace('-', ' ');
        };
        return description + ", " + millis(longest);
    }

    private static String replicas(JsonNode request) {
        StringJoiner all = new StringJoiner(", ");
        for (JsonNode replica : request.path("replicas")) {
            String time = replica.has("millis") ? millis(replica) : "no response";
            all.add(replica.path("node").asText() + " "
                    + (replica.has("failure") ? replica.path("failure").asText() : time));
        }
        return all.toString();
    }

    /** Names the disk that is much slower than all others, if any, based on each node's median recorded fsync. */
    private static String slowDisk(JsonNode all) {
        Map<String, List<JsonNode>> byNode = new HashMap<>();
        all.forEach(sync -> byNode.computeIfAbsent(sync.path("node").asText(), node -> new ArrayList<>())
                .add(sync));
        List<JsonNode> medians = byNode.values().stream()
                .map(syncs -> syncs.get(syncs.size() / 2))
                .sorted(SLOWEST_FIRST)
                .toList();
        if (medians.size() < 2) {
            return "";
        }
        JsonNode slowest = medians.get(0);
        double millis = slowest.path("millis").asDouble();
        String node = slowest.path("node").asText();
        boolean isOutlier = millis >= SLOW_MILLIS
                && millis >= OUTLIER_FACTOR * medians.get(1).path("millis").asDouble();
        return isOutlier && byNode.getOrDefault(node, List.of()).size() >= MIN_SLOW_SYNCS
                ? "\nthe disk of " + node + " is slow: its slower fsyncs take " + millis(slowest) + " ms, those of "
                        + medians.get(1).path("node").asText() + " " + millis(medians.get(1)) + "\n"
                : "";
    }

    /** Each node's slowest fsync, which shows whether the disk caused a slow replica write. */
    private static String syncs(JsonNode all) {
        Map<String, JsonNode> worst = new HashMap<>();
        all.forEach(sync -> worst.putIfAbsent(sync.path("node").asText(), sync));
        if (worst.isEmpty()) {
            return "";
        }
        TextTable table = new TextTable("SLOWEST FSYNC", "AT", "NODE", "RECORDS");
        worst.values().stream()
                .sorted(SLOWEST_FIRST)
                .forEach(sync -> table.row(
                        millis(sync),
                        seconds(sync),
                        sync.path("node").asText(),
                        sync.path("records").asText()));
        return "\n" + table.text();
    }
}
