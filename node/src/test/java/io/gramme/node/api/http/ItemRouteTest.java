package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The routes of items and range queries. */
class ItemRouteTest {
    private static final String ROOM = "/v1/items/chat/room7";

    private final SimHttpCluster cluster = SimHttpCluster.start(4);

    private Response put(String target, String value) {
        Map<String, String> text = Map.of("Content-Type", "text/plain");
        Response response = cluster.data(0).request("PUT", target, text, value.getBytes(StandardCharsets.UTF_8));
        assertThat(response.status()).as(response.text()).isEqualTo(204);
        return response;
    }

    private void putAll(String... sortKeys) {
        for (String sort : sortKeys) {
            put(ROOM + "/" + sort, "value of " + sort);
        }
    }

    /** Follows the links through all pages, changing the node for each. */
    private List<String> sortKeys(String query) {
        List<String> found = new ArrayList<>();
        String target = ROOM + query;
        for (int page = 0; target != null; page++) {
            Response response = cluster.data(page % 4).get(target);
            assertThat(response.status()).as(response.text()).isEqualTo(200);
            for (JsonNode item : response.json().path("items")) {
                found.add(
                        item.has("sort")
                                ? item.path("sort").asText()
                                : item.path("sortBase64").asText());
            }
            String link = response.header("Link");
            assertThat(link != null).isEqualTo(response.json().has("next"));
            target = link == null ? null : link.substring(1, link.indexOf('>'));
        }
        return found;
    }

    @Test
    void itemsAreIndependentOfEachOtherAndOfThePlainKey() {
        put("/v1/kv/chat/room7", "plain");
        String context = put(ROOM + "/a", "one").header("Gramme-Context");
        put(ROOM + "/b", "two");
        put(ROOM + "/b", "three");

        assertThat(cluster.data(1).get("/v1/kv/chat/room7").text()).isEqualTo("plain");
        assertThat(cluster.data(2).get(ROOM + "/a").text()).isEqualTo("one");
        Response siblings = cluster.data(3).get(ROOM + "/b");
        assertThat(siblings.status()).isEqualTo(300);
        assertThat(siblings.json().path("sort").asText()).isEqualTo("b");
        for (String other : List.of(ROOM + "/b", "/v1/kv/chat/room7")) {
            Response misused = cluster.data(0).request("DELETE", other, Map.of("Gramme-Context", context), new byte[0]);
            assertThat(misused.problemType()).isEqualTo("invalid-context");
        }
    }

    @Test
    void everyNodeCoordinatesWritesOfItems() {
        for (int node = 0; node < 4; node++) {
            assertThat(cluster.data(node).send("PUT", ROOM + "/" + node, "v").status())
                    .isEqualTo(204);
        }
        assertThat(sortKeys("")).containsExactly("0", "1", "2", "3");
    }

    @Test
    void selectsByPrefixAndBoundsInBothDirections() {
        putAll("b2", "a", "%FF", "b1", "b", "c", "b3", "%2E%2E", "a%2Fz");
        put("/v1/items/chat/room70/a", "another collection");
        put("/v1/items/chat/room/7a", "another collection");

        assertThat(sortKeys("?limit=2")).containsExactly("..", "a", "a/z", "b", "b1", "b2", "b3", "c", "/w==");
        assertThat(sortKeys("?limit=4&reverse")).containsExactly("/w==", "c", "b3", "b2", "b1", "b", "a/z", "a", "..");
        assertThat(sortKeys("?prefix=b&limit=1")).containsExactly("b", "b1", "b2", "b3");
        assertThat(sortKeys("?from=b1&to=c&reverse=true&limit=1")).containsExactly("b3", "b2", "b1");
        assertThat(sortKeys("?prefix=b&from=a&to=b2&values=false")).containsExactly("b", "b1");
        assertThat(sortKeys("?prefix=%FF")).containsExactly("/w==");
        assertThat(sortKeys("?from=b&to=b")).isEmpty();
        assertThat(sortKeys("?prefix=a&from=c")).isEmpty();
    }

    @Test
    void aFullLastPageHasNoCursor() {
        putAll("a", "b");
        assertThat(cluster.data(0).get(ROOM + "?limit=2").json().has("next")).isFalse();
    }

    @Test
    void aContextFromARangeReplacesItsItem() {
        putAll("a");
        JsonNode item = cluster.data(1).get(ROOM).json().path("items").path(0);
        assertThat(item.path("siblings").path(0).path("text").asText()).isEqualTo("value of a");

        Map<String, String> headers = Map.of(
                "Gramme-Context",
                item.path("context").asText(),
                "If-Match",
                '"' + item.path("etag").asText() + '"');
        assertThat(cluster.data(2)
                        .request("DELETE", ROOM + "/a", headers, new byte[0])
                        .status())
                .isEqualTo(204);
        assertThat(sortKeys("")).isEmpty();
    }

    @Test
    void expiredItemsDisappearAndCanBeWrittenAgain() {
        for (int i = 10; i < 60; i++) {
            put(ROOM + "/" + i + "?ttl=10s", "v");
        }
        putAll("99");
        assertThat(sortKeys("")).hasSize(51);
        cluster.run(Duration.ofSeconds(11));
        for (int node = 0; node < 4; node++) {
            assertThat(cluster.data(node).get(ROOM + "?r=3").json().findValuesAsText("sort"))
                    .containsExactly("99");
        }

        putAll("30");
        assertThat(sortKeys("?values=false")).containsExactly("30", "99");
    }

    @Test
    void rejectsACursorOfAnotherQuery() {
        putAll("a", "b", "c");
        String cursor = "cursor="
                + cluster.data(0).get(ROOM + "?limit=1").json().path("next").asText();

        assertThat(sortKeys("?limit=5&values=false&" + cursor)).containsExactly("b", "c");
        for (String other : List.of(
                ROOM + "?reverse&", ROOM + "?prefix=b&", ROOM + "?to=c&", ROOM + "0?", "/v1/kv/chat?items=true&")) {
            Response response = cluster.data(0).get(other + cursor);
            assertThat(response.status()).as(other).isEqualTo(400);
            assertThat(response.text()).contains("cursor was not issued");
        }
    }

    @Test
    void acceptsTheLongestKeysAndReportsTheLimitForLongerOnes() {
        String collection = "/v1/items/" + "b".repeat(128) + "/" + "k".repeat(1_017);
        put(collection + "/1234567", "v");
        put(collection + "/1234568", "v");
        String cursor =
                cluster.data(1).get(collection + "?limit=1").json().path("next").asText();
        assertThat(cluster.data(2).get(collection + "?cursor=" + cursor).json().findValuesAsText("sort"))
                .containsExactly("1234568");

        for (String tooLong : List.of("/12345678", "?prefix=12345678", "?from=12345678", "?to=12345678")) {
            Response response = cluster.data(0).get(collection + tooLong);
            assertThat(response.status()).isEqualTo(414);
            assertThat(response.text()).contains("together they may have at most 1024");
        }
    }

    @Test
    void explainsInvalidRequests() {
        Map.of(
                        ROOM + "/",
                        "the sort key is empty",
                        ROOM + "/a/b",
                        "%2F",
                        ROOM + "/%zz",
                        "malformed percent-escape",
                        ROOM + "?limit=1001",
                        "from 1 to 1000",
                        ROOM + "?from=b&to=a&reverse",
                        "from is the lower bound",
                        ROOM + "?r=4",
                        "allowed 1..3",
                        ROOM + "?sort=a",
                        "unknown parameter sort",
                        "/v1/items/chat",
                        "items=true")
                .forEach((target, explanation) -> {
                    Response response = cluster.data(0).get(target);
                    assertThat(response.status()).as(target).isEqualTo(400);
                    assertThat(response.json().path("detail").asText()).contains(explanation);
                });
        assertThat(cluster.data(0).send("DELETE", ROOM, "").text()).contains("POST /v1/clear/");
    }

    @Test
    void bucketListsShowItemsOnlyOnRequest() {
        put("/v1/kv/chat/room7", "plain");
        putAll("a", "b");
        put("/v1/items/chat/hall/a", "v");

        assertThat(cluster.data(0).get("/v1/kv/chat").json().path("keys").toString())
                .isEqualTo("[{\"key\":\"room7\"}]");
        assertThat(cluster.data(0)
                        .get("/v1/kv/chat?items=true&prefix=roo")
                        .json()
                        .path("keys")
                        .toString())
                .isEqualTo("[{\"key\":\"room7\"},{\"key\":\"room7\",\"sort\":\"a\"},"
                        + "{\"key\":\"room7\",\"sort\":\"b\"}]");
    }

    @Test
    void batchesLocateAndExplainTakeASortKey() {
        String operations = """
                {"operations":[{"op":"put","bucket":"chat","key":"room7","sort":"a","text":"v"},
                        {"op":"put","bucket":"chat","key":"room7","sort":"","text":"v"}]}""";
        JsonNode results =
                cluster.data(0).send("POST", "/v1/batch", operations).json().path("results");
        assertThat(results.findValuesAsText("sort")).containsExactly("a");
        assertThat(results.path(1).path("status").asInt()).isEqualTo(400);
        assertThat(sortKeys("")).containsExactly("a");

        JsonNode item = cluster.data(0).get("/v1/locate/chat/room7?sort=a").json();
        assertThat(cluster.data(0).get("/v1/locate/chat/room7?sort=%zz").status())
                .isEqualTo(400);
        JsonNode plain = cluster.data(0).get("/v1/locate/chat/room7").json();
        assertThat(item.path("owners")).isEqualTo(plain.path("owners"));
        assertThat(item.path("hash")).isNotEqualTo(plain.path("hash"));
        JsonNode explained =
                cluster.admin(0).get("/v1/admin/explain/chat/room7?sort=a").json();
        assertThat(explained.path("sort").asText()).isEqualTo("a");
        assertThat(explained.path("hash")).isEqualTo(item.path("hash"));
    }
}
