package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routes that count and clear. */
class SweepRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    @BeforeEach
    void fill() {
        for (int i = 0; i < 10; i++) {
            for (String path : List.of("kv/chat/room", "kv/other/room", "items/chat/room1/", "items/chat/hall/")) {
                assertThat(cluster.data(0)
                                .send("PUT", "/v1/" + path + i, "v".repeat(1_000))
                                .status())
                        .isEqualTo(204);
            }
        }
    }

    private String count(String target) {
        JsonNode json = cluster.data(1).get("/v1/count/" + target).json();
        assertThat(json.path("complete").asBoolean()).as(json.toString()).isTrue();
        return json.path("keys") + " keys, " + json.path("items") + " items";
    }

    /** Returns the deletes of each step, and changes the node for each. */
    private List<Integer> clear(String target) {
        List<Integer> steps = new ArrayList<>();
        for (String cursor = ""; ; ) {
            Response response = cluster.data(steps.size() % 3).send("POST", "/v1/clear/" + target + cursor, "");
            assertThat(response.status()).as(response.text()).isEqualTo(200);
            steps.add(response.json().path("deleted").asInt());
            if (response.json().path("complete").asBoolean()) {
                return steps;
            }
            cursor = "&cursor=" + response.json().path("next").asText();
        }
    }

    @Test
    void countsKeysItemsAndBytes() {
        assertThat(count("chat")).isEqualTo("10 keys, 20 items");
        assertThat(count("chat?prefix=room1")).isEqualTo("1 keys, 10 items");
        assertThat(count("chat/hall?from=2&to=5")).isEqualTo("0 keys, 3 items");
        assertThat(count("unknown")).isEqualTo("0 keys, 0 items");
        assertThat(cluster.data(0).get("/v1/count/chat").json().path("bytes").asLong())
                .isBetween(30_000L, 34_000L);
    }

    @ParameterizedTest
    @CsvSource({"GET, kv", "POST, clear"})
    void aStepReportsHowManyOfABucketsKeysPrecedeIt(String method, String route) {
        for (int i = 0; i < 400; i++) {
            cluster.data(0).send("PUT", "/v1/kv/many/k" + i, "v");
        }
        JsonNode step = cluster.data(0)
                .send(method, "/v1/" + route + "/many?limit=300", "")
                .json();

        assertThat(step.path("progress").asDouble()).isBetween(0.6, 0.85);
    }

    @Test
    void clearsABucketInStepsAndLeavesOthersAlone() {
        assertThat(clear("chat?limit=8")).containsExactly(8, 8, 8, 6);
        assertThat(count("chat")).isEqualTo("0 keys, 0 items");
        assertThat(count("other")).isEqualTo("10 keys, 0 items");
        assertThat(cluster.data(2).get("/v1/items/chat/hall/3").status()).isEqualTo(404);
        assertThat(clear("chat?limit=8")).containsExactly(0);
    }

    @Test
    void clearsPartOfACollectionButNotThePlainKeyOfTheSameName() {
        assertThat(clear("chat/room1?to=5&limit=3")).containsExactly(3, 2);
        assertThat(cluster.data(0).get("/v1/items/chat/room1").json().findValuesAsText("sort"))
                .containsExactly("5", "6", "7", "8", "9");
        assertThat(count("chat")).isEqualTo("10 keys, 15 items");
    }

    @Test
    void onlyAllowedWebPagesMayClear() {
        SimHttpCluster corsCluster =
                SimHttpCluster.start(1, Map.of("listen.allowedOrigins", "https://app.example.org"));
        Map.of(
                        Map.of("Origin", "https://other.example.org", "Sec-Fetch-Site", "same-site"), 403,
                        Map.of("Origin", "null"), 403,
                        Map.of("Origin", "https://app.example.org"), 200,
                        Map.of("Origin", "http://localhost"), 200,
                        Map.of("Origin", "https://proxy.example.org", "Sec-Fetch-Site", "same-origin"), 200)
                .forEach((headers, status) -> assertThat(corsCluster
                                .data(0)
                                .request("POST", "/v1/clear/chat", headers, new byte[0])
                                .status())
                        .as(headers.toString())
                        .isEqualTo(status));
    }

    @Test
    void anInvalidClearDeletesNothing() {
        assertThat(cluster.data(0).send("POST", "/v1/clear/chat/", "").text()).contains("the key is empty");
        assertThat(cluster.data(0).send("POST", "/v1/clear/chat?to=5", "").text())
                .contains("unknown parameter to");
        assertThat(cluster.data(0).send("POST", "/v1/clear/chat/hall/3", "").status())
                .isEqualTo(400);
        assertThat(cluster.data(0).send("POST", "/v1/clear/chat?w=4", "").text())
                .contains("allowed 1..3");
        assertThat(cluster.data(0).get("/v1/clear/chat").status()).isEqualTo(405);
        assertThat(count("chat")).isEqualTo("10 keys, 20 items");
    }
}
