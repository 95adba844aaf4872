package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.replication.snapshot.Snapshots;
import io.gramme.node.store.storage.engine.ClusterManifest;
import io.gramme.node.store.storage.engine.ClusterManifest.Part;
import io.gramme.node.store.storage.engine.Engine.SnapshotSummary;
import io.gramme.ring.Epoch;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates, lists and deletes this node's snapshot parts. To take a cluster snapshot, a client requests a part with the
 * same name from every node, then records the outcome of all parts on each node. That manifest ties the parts into one
 * snapshot, which may be incomplete.
 */
public final class SnapshotRoutes implements AdminRoutes {
    private static final String SNAPSHOT = "/v1/admin/snapshot";
    private static final String NAME_PATTERN = "[A-Za-z0-9][A-Za-z0-9.-]{0,63}";
    private static final int MAX_PARTS = 4096;
    private static final int MAX_TEXT_LENGTH = 1_000;
    private static final int MAX_DOCUMENT_BYTES = 1 << 20;

    private final Snapshots snapshots;

    public SnapshotRoutes(Snapshots snapshots) {
        this.snapshots = snapshots;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("POST", SNAPSHOT, this::create);
        routes.on("GET", SNAPSHOT, this::list);
        routes.on("PUT", SNAPSHOT + "/", this::putManifest);
        routes.on("DELETE", SNAPSHOT + "/", this::delete);
    }

    private static boolean checkName(HttpExchange exchange, String name) {
        boolean valid = name.matches(NAME_PATTERN);
        if (!valid) {
            exchange.problem(Problem.invalidParameter(
                    "a snapshot name must have 1 to 64 letters, digits, dots or dashes, and start with a"
                            + " letter or digit"));
        }
        return valid;
    }

    private boolean checkReady(HttpExchange exchange) {
        boolean ready = snapshots.isReady();
        if (!ready) {
            exchange.problem(OperatorRoutes.storeNotOpenProblem());
        }
        return ready;
    }

    private void create(HttpExchange exchange) {
        OperatorRoutes.withBody(exchange, json -> {
            String name = json.path("name").asText(snapshots.defaultName());
            if (checkName(exchange, name) && checkReady(exchange)) {
                TaskRoutes.respondAccepted(exchange, snapshots.create(name));
            }
        });
    }

    private void delete(HttpExchange exchange) {
        String name = exchange.path().substring(SNAPSHOT.length() + 1);
        if (checkName(exchange, name) && checkReady(exchange)) {
            snapshots.list(parts -> {
                if (parts.stream().anyMatch(part -> part.summary().name().equals(name))) {
                    TaskRoutes.respondAccepted(exchange, snapshots.delete(name));
                } else {
                    exchange.problem(Problem.of(404, "no-such-snapshot", "this node has no part of snapshot " + name));
                }
            });
        }
    }

    private void list(HttpExchange exchange) {
        snapshots.list(parts -> {
            ObjectNode json = Json.object();
            ArrayNode entries = json.putArray("snapshots");
            parts.forEach(part -> entries.add(document(part)));
            json.put(
                    "restore",
                    "gramme snapshot restore PATH DIRECTORY restores a part into an empty directory, from"
                            + " which a node can start");
            exchange.json(200, json);
        });
    }

    private static ObjectNode document(Snapshots.Part part) {
        SnapshotSummary snapshot = part.summary();
        ObjectNode json = Json.object()
                .put("name", snapshot.name())
                .put("path", part.path())
                .put("complete", snapshot.complete())
                .put("files", snapshot.files())
                .put("bytes", snapshot.bytes());
        Epoch epoch = part.epoch();
        if (epoch != null) {
            json.put("epoch", HttpExchange.formatEpoch(epoch));
        }
        ClusterManifest manifest = snapshot.cluster();
        if (manifest != null) {
            ObjectNode cluster =
                    json.putObject("cluster").put("id", manifest.id()).put("complete", manifest.isComplete());
            ArrayNode parts = cluster.putArray("parts");
            for (ClusterManifest.Part nodePart : manifest.parts()) {
                ObjectNode partJson =
                        parts.addObject().put("node", nodePart.node()).put("complete", nodePart.isComplete());
                if (!nodePart.isComplete()) {
                    partJson.put("problem", nodePart.problem());
                }
            }
        }
        return json;
    }

    private void putManifest(HttpExchange exchange) {
        String name = exchange.path().substring(SNAPSHOT.length() + 1);
        exchange.readBody(MAX_DOCUMENT_BYTES, body -> {
            JsonNode json = Json.parse(body);
            String id = json == null ? "" : json.path("id").asText("");
            List<Part> parts = json == null ? List.of() : parseParts(json);
            if (id.isEmpty() || id.length() > MAX_TEXT_LENGTH || parts.isEmpty()) {
                exchange.problem(
                        Problem.invalidParameter(
                                "the body must have the form {\"id\": TEXT, \"parts\": [{\"node\": NAME, \"problem\": TEXT}]}"));
            } else if (checkName(exchange, name) && checkReady(exchange)) {
                snapshots.writeManifest(name, id, parts, found -> {
                    if (found) {
                        exchange.empty(204);
                    } else {
                        exchange.problem(Problem.of(
                                404, "no-such-snapshot", "this node has no complete part of snapshot " + name));
                    }
                });
            }
        });
    }

    /** Parses the parts. Returns an empty list if there are none or any is invalid. */
    private static List<Part> parseParts(JsonNode json) {
        List<Part> parts = new ArrayList<>();
        for (JsonNode part : json.path("parts")) {
            JsonNode node = part.path("node");
            JsonNode problem = part.path("problem");
            boolean valid = node.isTextual() && (problem.isTextual() || problem.isMissingNode());
            if (!valid || node.asText().length() > MAX_TEXT_LENGTH || parts.size() >= MAX_PARTS) {
                return List.of();
            }
            String text = problem.asText("");
            parts.add(new Part(node.asText(), text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH))));
        }
        return parts;
    }
}
