package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rules of RFC 9110 that the routes implement. {@link HttpSemanticsIT} covers those of the parser and connection.
 */
class HttpSemanticsTest {
    private static final String SIBLINGS_TYPE = "application/vnd.gramme.siblings+json";

    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    private Response send(String method, String target, String body, String... headerLines) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (String line : headerLines) {
            String[] parts = line.split(": ", 2);
            headers.put(parts[0], parts[1]);
        }
        return cluster.data(0).request(method, target, headers, body.getBytes(StandardCharsets.UTF_8));
    }

    private Response put(String path, String value, String... headerLines) {
        return send("PUT", path, value, headerLines);
    }

    private static void assertRefused(Response response, int status, String type, String expectedDetail) {
        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.problemType()).isEqualTo(type);
        assertThat(response.json().path("detail").asText()).contains(expectedDetail);
    }

    @Test
    void aValueOfTheSiblingsTypeIsWrappedIfTheClientAsksForThatType() {
        String path = "/v1/kv/semantics/wrapped";
        put(path, "{\"siblings\":[]}", "Content-Type: " + SIBLINGS_TYPE);

        assertThat(send("GET", path, "", "Accept: " + SIBLINGS_TYPE).json().path("siblings"))
                .hasSize(1);
        assertThat(send("GET", path, "").text()).isEqualTo("{\"siblings\":[]}");
    }

    @Test
    void aDeleteWithAnUnsupportedHeaderDeletesNothing() {
        String path = "/v1/kv/semantics/kept";
        put(path, "v");
        String target = path + "?force=true";
        String since = "If-Unmodified-Since: Thu, 01 Jan 2026 00:00:00 GMT";
        assertRefused(send("DELETE", target, "", since), 400, "unsupported-header", "If-Unmodified-Since");
        assertRefused(send("DELETE", target, "", "X-HTTP-Method: GET"), 400, "unsupported-header", "X-HTTP-Method");
        assertThat(cluster.data(0).get(path).text()).isEqualTo("v");
    }

    @Test
    void rejectsHeadersThatChangeTheMeaningOfAWrite() {
        String path = "/v1/kv/semantics/meaning";
        String type = "unsupported-header";
        assertRefused(put(path, "tail", "Content-Range: bytes 5-8/9"), 400, type, "Content-Range");
        Response compressed = put(path, "v", "Content-Encoding: gzip");
        assertRefused(compressed, 415, type, "Content-Encoding");
        assertThat(compressed.header("Accept-Encoding")).isEqualTo("identity");
        assertRefused(put(path, "v", "X-HTTP-Method-Override: DELETE"), 400, type, "X-HTTP-Method-Override");
        assertRefused(
                put(path, "v", "If-Unmodified-Since: Thu, 01 Jan 2026 00:00:00 GMT"), 400, type, "If-Unmodified-Since");
        assertRefused(put(path, "v", "Trailer: Gramme-Meta-Sum"), 400, type, "Trailer");

        assertThat(cluster.data(0).get(path).status()).isEqualTo(404);
        assertThat(put(path, "v", "Content-Encoding: identity", "X-HTTP-Method-Override: put")
                        .status())
                .isEqualTo(204);
    }

    @Test
    void comparesEntityTagsAsSpecified() {
        String path = "/v1/kv/semantics/conditions";
        String etag = put(path, "v").header("ETag");
        assertThat(put(path, "w", "If-Match: \"*\"").status())
                .as("a tag that is an asterisk")
                .isEqualTo(412);
        assertThat(put(path, "w", "If-Match: *, " + etag).status()).isEqualTo(400);
        assertThat(put(path, "w", "If-None-Match: \"*\"").status()).isEqualTo(400);
        Map<String, String> weak = Map.of("If-None-Match", "W/" + etag);
        assertThat(cluster.data(0).request("GET", path, weak, new byte[0]).status())
                .as("reads compare weakly")
                .isEqualTo(304);
        Map<String, String> both = Map.of("If-None-Match", etag, "If-Match", "\"other\"");
        assertThat(cluster.data(0).request("GET", path, both, new byte[0]).status())
                .as("If-Match comes first")
                .isEqualTo(412);
    }

    @ParameterizedTest
    @ValueSource(strings = {"W/\"%s\"", "\"%s-gzip\"", "W/\"%s-br\"", "\"%s-zstd\""})
    void conditionsAcceptAnETagThatACompressingProxyHasChanged(String proxyFormat) {
        cluster.withStrongKeys();
        for (String path : List.of("/v1/kv/semantics/k", "/v1/items/semantics/k/s", "/v1/strong/semantics/k")) {
            String etag = proxyFormat.formatted(put(path, "v").header("ETag").replace("\"", ""));
            assertThat(send("GET", path, "", "If-None-Match: " + etag).status()).isEqualTo(304);
            assertThat(send("GET", path, "", "If-Match: " + etag).status()).isEqualTo(200);
            assertThat(put(path, "w", "If-Match: " + etag).status()).isEqualTo(204);
            assertThat(put(path, "x", "If-Match: " + etag).status())
                    .as("outdated")
                    .isEqualTo(412);
            assertThat(send("GET", path, "", "If-Match: " + etag).status()).isEqualTo(412);
            assertThat(put(path, "x", "If-Match: W/*").status()).isEqualTo(412);
        }
    }

    @Test
    void theSiblingsDocumentHasItsOwnETag() {
        String path = "/v1/kv/semantics/representations";
        put(path, "v");
        Response document = cluster.data(0).request("GET", path, Map.of("Accept", SIBLINGS_TYPE), new byte[0]);
        Map<String, String> ifNoneMatch = Map.of("If-None-Match", document.header("ETag"));
        assertThat(cluster.data(0)
                        .request("GET", path, ifNoneMatch, new byte[0])
                        .text())
                .isEqualTo("v");
        Map<String, String> sameRepresentation =
                Map.of("Accept", SIBLINGS_TYPE, "If-None-Match", document.header("ETag"));
        Response unchanged = cluster.data(0).request("GET", path, sameRepresentation, new byte[0]);
        assertThat(unchanged.status()).isEqualTo(304);
        assertThat(unchanged.header("ETag")).isEqualTo(document.header("ETag"));
        assertThat(unchanged.header("Vary")).contains("Accept");
    }

    @Test
    void theRingSupportsConditionalRequests() {

        String etag = send("GET", "/v1/ring", "").header("ETag");
        assertThat(send("GET", "/v1/ring", "", "If-None-Match: \"x\", W/" + etag)
                        .status())
                .isEqualTo(304);
    }

    @Test
    void everyNodeReturnsTheLargestAcceptedMetadata() {
        String path = "/v1/kv/semantics/bounds";
        String[] maxHeaders = new String[680];
        Arrays.setAll(maxHeaders, i -> "Gramme-Meta-" + (1000 + i) + ": " + "x".repeat(8));
        assertThat(put(path, "v", maxHeaders).status()).isEqualTo(204);
        for (int node = 0; node < 3; node++) {
            Response read = cluster.data(node).get(path);
            assertThat(read.status()).isEqualTo(200);
            assertThat(read.header("Gramme-Meta-1679")).isEqualTo("xxxxxxxx");
        }
    }
}
