package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ListRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    @BeforeEach
    void fill() {
        SimHttpCluster.Port http = cluster.data(0);
        for (int i = 0; i < 25; i++) {
            http.request("PUT", "/v1/kv/listed/" + (i % 2 == 0 ? "even" : "odd") + i, Map.of(), "v".getBytes());
        }
        http.request("PUT", "/v1/kv/listed/%FF%00", Map.of(), "bytes".getBytes());
        http.request("PUT", "/v1/kv/listed/%2E%2E", Map.of(), "dots".getBytes());
        http.request("PUT", "/v1/kv/listed/even0", Map.of("Content-Type", "text/plain"), "sibling".getBytes());
        http.request("PUT", "/v1/kv/elsewhere/even0", Map.of(), "v".getBytes());
        for (int i = 1; i < 25; i += 4) {
            Response deleted = http.request("DELETE", "/v1/kv/listed/odd" + i + "?force=true", Map.of(), new byte[0]);
            assertThat(deleted.status()).isEqualTo(204);
        }
    }

    private Response list(String query) {
        return cluster.data(0).get("/v1/kv/listed" + query);
    }

    @Test
    void pagesCoverAllLiveKeysOnce() {
        TreeSet<String> seen = new TreeSet<>();
        int pages = 0;
        String cursor = "";
        do {
            Response response = list("?limit=7" + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.header("Gramme-Coverage")).isEqualTo("full");
            JsonNode json = response.json();
            assertThat(json.path("keys").size()).isLessThanOrEqualTo(7);
            for (JsonNode key : json.path("keys")) {
                assertThat(seen.add(
                                key.has("key")
                                        ? key.path("key").asText()
                                        : "base64 " + key.path("keyBase64").asText()))
                        .isTrue();
            }
            cursor = json.path("cursor").asText("");
            assertThat(cursor.isEmpty() ? null : response.header("Link"))
                    .isEqualTo(cursor.isEmpty() ? null : "</v1/kv/listed?limit=7&cursor=" + cursor + ">; rel=\"next\"");
            pages++;
        } while (!cursor.isEmpty());
        assertThat(pages).isGreaterThan(2);
        assertThat(seen)
                .hasSize(13 + 6 + 2)
                .contains("even0", "odd3", "..", "base64 /wA=")
                .doesNotContain("odd1");
    }

    @Test
    void filtersByBytePrefixAndReturnsValuesWithContexts() {
        JsonNode even = list("?prefix=even&values=true&limit=1000").json();
        assertThat(even.path("keys")).hasSize(13);
        for (JsonNode key : even.path("keys")) {
            assertThat(key.path("context").asText()).isNotEmpty();
            assertThat(key.path("siblings").size())
                    .isEqualTo(key.path("key").asText().equals("even0") ? 2 : 1);
        }
        assertThat(list("?prefix=%FF").json().path("keys").findValuesAsText("keyBase64"))
                .containsExactly("/wA=");
        assertThat(list("?prefix=nothing").json().path("keys")).isEmpty();
    }

    @Test
    void jsonLinesEndWithASummary() throws IOException {
        Map<String, String> acceptLines = Map.of("Accept", "application/x-ndjson");
        Response response = cluster.data(0).request("GET", "/v1/kv/listed", acceptLines, new byte[0]);
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.header("Content-Type")).isEqualTo("application/x-ndjson");
        assertThat(response.header("Gramme-Coverage")).as("the trailer").isEqualTo("full");
        List<JsonNode> documents = new ArrayList<>();
        for (String line : response.text().split("\n")) {
            documents.add(new ObjectMapper().readTree(line));
        }
        JsonNode summary = documents.remove(documents.size() - 1);
        assertThat(documents).hasSize(21);
        assertThat(summary.path("end").asBoolean()).isTrue();
        assertThat(summary.path("count").asInt()).isEqualTo(21);
        assertThat(summary.path("coverage").asText()).isEqualTo("full");
        Response limited = cluster.data(0).request("GET", "/v1/kv/listed?limit=3", acceptLines, new byte[0]);
        assertThat(limited.text().lines()).hasSize(4);
        assertThat(limited.text()).contains("\"cursor\"");
    }

    @Test
    void aCursorIsValidOnlyForItsBucketAndPrefix() {
        String cursor = list("?limit=2").json().path("cursor").asText();
        assertThat(list("?limit=2&cursor=" + cursor).status()).isEqualTo(200);
        assertThat(list("?prefix=e&cursor=" + cursor).problemType()).isEqualTo("invalid-parameter");
        assertThat(cluster.data(0).get("/v1/kv/elsewhere?cursor=" + cursor).problemType())
                .isEqualTo("invalid-parameter");
        Random random = new Random(16);
        for (int i = 0; i < 200; i++) {
            char[] forged = cursor.toCharArray();
            forged[random.nextInt(forged.length - 1)] ^= 1;
            assertThat(list("?cursor=" + new String(forged)).status())
                    .as(new String(forged))
                    .isEqualTo(400);
        }
    }

    @Test
    void rejectsInvalidRequests() {
        assertThat(list("?limit=0").problemType()).isEqualTo("invalid-parameter");
        assertThat(list("?limit=1001").problemType()).isEqualTo("invalid-parameter");
        assertThat(list("?r=4").problemType()).isEqualTo("invalid-parameter");
        assertThat(list("?prefix=" + "p".repeat(1025)).status()).isEqualTo(414);
        Map<String, String> xml = Map.of("Accept", "application/xml");
        assertThat(cluster.data(0)
                        .request("GET", "/v1/kv/listed", xml, new byte[0])
                        .status())
                .isEqualTo(406);
        Response delete = cluster.data(0).send("DELETE", "/v1/kv/listed", "");
        assertThat(delete.status()).isEqualTo(405);
        assertThat(delete.header("Allow")).isEqualTo("GET, HEAD, POST");
        assertThat(delete.text()).contains("to address a value, add its key: /v1/kv/{bucket}/{key}");
        Response head = cluster.data(0).send("HEAD", "/v1/kv/listed", "");
        assertThat(head.status()).isEqualTo(200);
        assertThat(head.header("Gramme-Coverage")).isEqualTo("full");
    }
}
