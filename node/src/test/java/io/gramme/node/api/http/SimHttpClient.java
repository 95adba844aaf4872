package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sends one-line requests to a port of a {@link SimHttpCluster} cluster. */
record SimHttpClient(SimHttpCluster.Port port) {
    /**
     * @param line the method, the target and an optional body, separated by spaces
     * @param headers names and values, alternating
     */
    Response send(String line, String... headers) {
        String[] parts = line.split(" ", 3);
        return port.request(parts[0], parts[1], map(headers), (parts.length < 3 ? "" : parts[2]).getBytes(UTF_8));
    }

    /** Like {@link #send}, and asserts the status. */
    Response expect(int status, String line, String... headers) {
        Response response = send(line, headers);
        assertThat(response.status()).as("%s: %s", line, response).isEqualTo(status);
        return response;
    }

    /** Like {@link #send}, and asserts a problem with the outcome {@code none}. */
    Response expectRejected(int status, String type, String line, String... headers) {
        Response response = send(line, headers);
        StatusTableTest.assertProblem(response, status, type, "none");
        return response;
    }

    /** Begins a watch without advancing time. */
    SimRequest watch(String target, String etag) {
        return port.begin("GET", target, Map.of("If-None-Match", etag, "Prefer", "wait=30"), new byte[0]);
    }

    /** Runs operations that are written with single quotes, and returns their results. */
    JsonNode batch(String query, List<String> operations, String... headers) {
        String body = ("[" + String.join(",", operations) + "]").replace('\'', '"');
        return expect(200, "POST /v1/batch" + query + " " + body, headers)
                .json()
                .path("results");
    }

    static long version(Response response) {
        return Long.parseLong(response.header("Gramme-Version"));
    }

    /** The headers of a first attempt, whose {@code since} is the version of an earlier response. */
    static String[] firstAttempt(String id, Response earlier) {
        return new String[] {"Idempotency-Key", id, "Gramme-Since", earlier.header("Gramme-Version")};
    }

    /** The headers of a later attempt. */
    static String[] retryAttempt(String id, Response earlier) {
        return new String[] {
            "Idempotency-Key", id, "Gramme-Since", earlier.header("Gramme-Version"), "Gramme-Repeat", "true"
        };
    }

    private static Map<String, String> map(String... pairs) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            headers.put(pairs[i], pairs[i + 1]);
        }
        return headers;
    }
}
