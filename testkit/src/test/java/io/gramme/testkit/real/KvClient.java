package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Responses;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Builds requests for one bucket and sends them to a given node, without retries. Keys must not need escaping. */
record KvClient(RealCluster cluster, String bucket) {
    private static final int MAX_IN_FLIGHT = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** A blind put with the bucket's settings. */
    RawAnswer put(RealNode node, String key, String value) {
        return put(node, key, value, "", null);
    }

    /**
     * Writes a value.
     *
     * @param query a query string such as {@code w=1}, or empty
     * @param context the context of an earlier response, or {@code null} for a blind write
     */
    RawAnswer put(RealNode node, String key, String value, String query, @Nullable String context) {
        Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "text/plain"));
        if (context != null) {
            headers.put("Gramme-Context", context);
        }
        return cluster.exchange(node, putRequest(key, value, query, headers));
    }

    RawRequest putRequest(String key, String value, String query, Map<String, String> headers) {
        return new RawRequest("PUT", path(key, query), headers, value.getBytes(StandardCharsets.UTF_8));
    }

    RawAnswer get(RealNode node, String key, String query) {
        return cluster.exchange(node, getRequest(key, query));
    }

    RawRequest getRequest(String key, String query) {
        return RawRequest.of("GET", path(key, query), Map.of("Accept", "*/*"));
    }

    /** Reads many keys through one node and describes those that do not have exactly the expected value. */
    List<String> findMismatches(RealNode node, Map<String, String> expected, String query) {
        List<String> keys = List.copyOf(expected.keySet());
        Map<String, RawAnswer> responses = new ConcurrentHashMap<>();
        BulkRunner.run(
                keys.size(),
                MAX_IN_FLIGHT,
                number -> cluster.client()
                        .exchange(node.data(), getRequest(keys.get(number), query), TIMEOUT)
                        .thenAccept(response -> responses.put(keys.get(number), response)));
        return keys.stream()
                .filter(key -> !values(responses.get(key)).equals(List.of(expected.get(key))))
                .map(key -> key + " at " + node.name() + " is " + values(responses.get(key)))
                .toList();
    }

    /** Pauses the other nodes to check that this node's own storage has every value. */
    void assertStoredAt(RealNode node, Map<String, String> expected) {
        List<RealNode> others =
                cluster.nodes().stream().filter(other -> other != node).toList();
        others.forEach(RealNode::pause);
        try {
            assertThat(findMismatches(node, expected, "r=1")).isEmpty();
        } finally {
            others.forEach(RealNode::resume);
        }
    }

    private String path(String key, String query) {
        return "/v1/kv/" + bucket + "/" + key + (query.isEmpty() ? "" : "?" + query);
    }

    /** Returns a key's values, or an empty list if it is not found. Fails on an error status. */
    List<String> values(RealNode node, String key, String query) {
        return values(get(node, key, query));
    }

    static List<String> values(RawAnswer response) {
        return Responses.texts(Responses.values(response));
    }

    static String context(RawAnswer response) {
        return Responses.header(response, "gramme-context");
    }
}
