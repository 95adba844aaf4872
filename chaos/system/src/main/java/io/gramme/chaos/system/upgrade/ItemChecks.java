package io.gramme.chaos.system.upgrade;

import static io.gramme.testkit.load.Responses.describe;
import static io.gramme.testkit.load.Responses.json;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Checks the routes of collections on every node, before and after the feature level rises. */
record ItemChecks(RealCluster cluster, Violations violations) {
    private static final String TIMEOUT_QUERY = "?timeout=15s";

    void expectRefusals() {
        for (RealNode node : cluster.nodes()) {
            for (RawRequest request : List.of(
                    put("/v1/items/orders/early/1"),
                    request("GET", "/v1/items/orders/early/1"),
                    request("GET", "/v1/items/orders/early"),
                    request("GET", "/v1/count/orders"),
                    request("POST", "/v1/clear/orders"))) {
                violations.expect(node, request, 409, "older-members");
            }
        }
    }

    /** Writes an item through each node to a new collection, and reads the collection in reverse through each node. */
    void expectCollection(String key) {
        String collection = "/v1/items/orders/" + key;
        for (RealNode node : cluster.nodes()) {
            violations.expect(node, put(collection + "/" + node.number()), 204, "");
        }
        for (RealNode node : cluster.nodes()) {
            RawRequest range = RawRequest.of("GET", collection + TIMEOUT_QUERY + "&reverse=true", Map.of());
            RawAnswer response = cluster.exchange(node, range);
            if (!json(response).findValuesAsText("sort").equals(List.of("3", "2", "1"))) {
                violations.add(node.name() + " responded to " + range + " with " + describe(response)
                        + " instead of the items 3, 2 and 1");
            }
        }
    }

    private static RawRequest request(String method, String path) {
        return RawRequest.of(method, path + TIMEOUT_QUERY, Map.of());
    }

    private static RawRequest put(String path) {
        byte[] value = "an order".getBytes(StandardCharsets.UTF_8);
        return new RawRequest("PUT", path + TIMEOUT_QUERY, Map.of("Content-Type", "text/plain"), value);
    }
}
