package io.gramme.chaos.system.upgrade;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Checks the routes of collections on every node, before and after the feature level rises. */
final class ItemChecks {
    private static final String TIMEOUT = "?timeout=15s";

    private final RealCluster cluster;
    private final Consumer<String> onFault;

    ItemChecks(RealCluster cluster, Consumer<String> onFault) {
        this.cluster = cluster;
        this.onFault = onFault;
    }

    void expectRefusals() {
        for (RealNode node : cluster.nodes()) {
            for (RawRequest request : List.of(
                    put("/v1/items/orders/early/1"),
                    request("GET", "/v1/items/orders/early/1"),
                    request("GET", "/v1/items/orders/early"),
                    request("GET", "/v1/count/orders"),
                    request("POST", "/v1/clear/orders"))) {
                RawAnswer response = cluster.exchange(node, request);
                if (response.status() != 409 || !text(response).contains("older-members")) {
                    unexpected(node, request, response, "409 older-members");
                }
            }
        }
    }

    /** Writes an item through each node to a new collection, and reads the collection in reverse through each node. */
    void expectCollection(String key) {
        String collection = "/v1/items/orders/" + key;
        for (RealNode node : cluster.nodes()) {
            RawRequest put = put(collection + "/" + node.number());
            RawAnswer response = cluster.exchange(node, put);
            if (response.status() != 204) {
                unexpected(node, put, response, "204");
            }
        }
        for (RealNode node : cluster.nodes()) {
            RawRequest range = RawRequest.of("GET", collection + TIMEOUT + "&reverse=true", Map.of());
            RawAnswer response = cluster.exchange(node, range);
            if (!ListWalk.json(response).findValuesAsText("sort").equals(List.of("3", "2", "1"))) {
                unexpected(node, range, response, "the items 3, 2 and 1");
            }
        }
    }

    private static RawRequest request(String method, String path) {
        return RawRequest.of(method, path + TIMEOUT, Map.of());
    }

    private static RawRequest put(String path) {
        byte[] value = "an order".getBytes(StandardCharsets.UTF_8);
        return new RawRequest("PUT", path + TIMEOUT, Map.of("Content-Type", "text/plain"), value);
    }

    private void unexpected(RealNode node, RawRequest request, RawAnswer response, String expected) {
        onFault.accept(node.name() + " responded to " + request + " with " + response.status() + " " + text(response)
                + " instead of " + expected);
    }

    private static String text(RawAnswer response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }
}
