package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;

/** A request for a change feed in NDJSON to a node of a {@link SimHttpCluster} cluster. */
final class SimFeed {
    private final SimHttpCluster cluster;
    private final SimRequest request;

    /** Sends the request and runs until the response has begun. */
    SimFeed(SimHttpCluster cluster, SimHttpCluster.Port port, String target, Map<String, String> headers) {
        this.cluster = cluster;
        this.request = port.begin("GET", target, headers, new byte[0]);
        cluster.runUntil("the response begins", () -> request.writeCount() > 0);
    }

    SimFeed(SimHttpCluster cluster, String target) {
        this(cluster, cluster.data(0), target, Map.of());
    }

    static List<JsonNode> lines(Response response) {
        return response.text()
                .lines()
                .map(line -> new Response(200, Map.of(), line.getBytes(UTF_8)).json())
                .toList();
    }

    static List<JsonNode> ofType(Response response, String type) {
        return lines(response).stream()
                .filter(line -> line.path("type").asText().equals(type))
                .toList();
    }

    /** Returns the keys of the {@code value} events. */
    static List<String> keys(Response response) {
        return ofType(response, "value").stream()
                .map(event -> event.path("key").asText())
                .toList();
    }

    static String lastCursor(Response response) {
        List<JsonNode> cursors = ofType(response, "cursor");
        return cursors.get(cursors.size() - 1).path("cursor").asText();
    }

    SimRequest request() {
        return request;
    }

    Response response() {
        return request.response();
    }

    List<JsonNode> ofType(String type) {
        return ofType(response(), type);
    }

    void awaitKey(String key) {
        cluster.await("the feed delivers " + key, () -> keys(response()), keys -> keys.contains(key));
    }

    /** Runs until the response has ended, and returns its last line. */
    JsonNode awaitEnd() {
        cluster.runUntil("the feed ends", request::isDone);
        List<JsonNode> lines = lines(response());
        return lines.get(lines.size() - 1);
    }
}
