package io.gramme.testkit.real;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends plain HTTP requests for one bucket to a given node, without retries. Keys must not need escaping. */
record Kv(RealCluster cluster, String bucket) {
    private static final int MAX_IN_FLIGHT = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** A blind put with the bucket's settings. */
    RawAnswer put(RealNode at, String key, String value) {
        return put(at, key, value, "", null);
    }

    /**
     * Writes a value.
     *
     * @param query a query string such as {@code w=1}, or empty
     * @param context the context of an earlier response, or {@code null} for a blind write
     */
    RawAnswer put(RealNode at, String key, String value, String query, @Nullable String context) {
        Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "text/plain"));
        if (context != null) {
            headers.put("Gramme-Context", context);
        }
        return cluster.exchange(at, putRequest(key, value, query, headers));
    }

    RawRequest putRequest(String key, String value, String query, Map<String, String> headers) {
        return new RawRequest("PUT", path(key, query), headers, value.getBytes(StandardCharsets.UTF_8));
    }

    RawAnswer get(RealNode at, String key, String query) {
        return cluster.exchange(at, getRequest(key, query));
    }

    RawRequest getRequest(String key, String query) {
        return RawRequest.of("GET", path(key, query), Map.of("Accept", "*/*"));
    }

    /** Reads many keys through one node and describes those that do not have exactly the expected value. */
    List<String> missing(RealNode at, Map<String, String> expected, String query) {
        List<String> missing = new ArrayList<>();
        List<Map.Entry<String, String>> all = new ArrayList<>(expected.entrySet());
        for (int from = 0; from < all.size(); from += MAX_IN_FLIGHT) {
            List<Map.Entry<String, String>> some = all.subList(from, Math.min(all.size(), from + MAX_IN_FLIGHT));
            List<CompletableFuture<RawAnswer>> responses = some.stream()
                    .map(one -> cluster.client().exchange(at.data(), getRequest(one.getKey(), query), TIMEOUT))
                    .toList();
            for (int i = 0; i < some.size(); i++) {
                List<String> values = values(responses.get(i).join());
                if (!values.equals(List.of(some.get(i).getValue()))) {
                    missing.add(some.get(i).getKey() + " at " + at.name() + " is " + values);
                }
            }
        }
        return missing;
    }

    private String path(String key, String query) {
        return "/v1/kv/" + bucket + "/" + key + (query.isEmpty() ? "" : "?" + query);
    }

    /** Returns a key's values, or an empty list if it is not found. Fails on an error status. */
    List<String> values(RealNode at, String key, String query) {
        return values(get(at, key, query));
    }

    static List<String> values(RawAnswer response) {
        if (response.status() == 404) {
            return List.of();
        }
        if (response.status() == 200) {
            return List.of(text(response));
        }
        if (response.status() != 300) {
            throw new AssertionError("status " + response.status() + ": " + text(response));
        }
        List<String> values = new ArrayList<>();
        json(response)
                .path("siblings")
                .forEach(sibling -> values.add(sibling.path("text").asText()));
        return values;
    }

    static String context(RawAnswer response) {
        String context = response.header("gramme-context");
        if (context == null) {
            throw new AssertionError("status " + response.status() + " without a context: " + text(response));
        }
        return context;
    }

    static String text(RawAnswer response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    static JsonNode json(RawAnswer response) {
        try {
            return JSON.readTree(response.body());
        } catch (IOException broken) {
            throw new AssertionError("invalid JSON: " + text(response), broken);
        }
    }
}
