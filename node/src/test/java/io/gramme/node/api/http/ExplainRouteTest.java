package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExplainRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    @Test
    void showsEveryReplicaWithItsDotsAndVersions() {
        cluster.data(0).send("PUT", "/v1/kv/explained/k", "one");
        cluster.data(0)
                .request("PUT", "/v1/kv/explained/k?w=3", Map.of("Content-Type", "text/plain"), "two!".getBytes());
        Response response = cluster.admin(0).get("/v1/admin/explain/explained/k");
        assertThat(response.status()).isEqualTo(200);
        JsonNode json = response.json();
        assertThat(json.path("replicas")).hasSize(3);
        for (JsonNode replica : json.path("replicas")) {
            assertThat(replica.path("role").asText()).isEqualTo("owner");
            assertThat(replica.path("status").asText()).isEqualTo("held");
            assertThat(replica.path("record").path("siblings")).hasSize(2);
            assertThat(replica.path("record").path("vector").size()
                            + replica.path("record").path("isolated").size())
                    .isPositive();
        }
        JsonNode siblings = json.path("replicas").get(0).path("record").path("siblings");
        assertThat(siblings.findValuesAsText("contentType")).containsExactly("text/plain");
        assertThat(siblings.findValuesAsText("size")).containsExactlyInAnyOrder("3", "4");
        assertThat(json.path("agreement").asText()).isEqualTo("same");
    }

    private void patch(int node, String target, String id, String body) {
        Map<String, String> headers =
                Map.of("Content-Type", "application/vnd.gramme.patch+json", "Idempotency-Key", id);
        Response response = cluster.data(node).request("PATCH", target, headers, body.getBytes(StandardCharsets.UTF_8));
        assertThat(response.status()).isEqualTo(204);
    }

    private List<JsonNode> records(String key) {
        List<JsonNode> records =
                cluster.admin(0).get("/v1/admin/explain/posts/" + key).json().findValues("record");
        assertThat(records).hasSize(3);
        return records;
    }

    @Test
    void showsADocumentAsOneValueAndCountsItsEntries() {
        cluster.data(0).send("PATCH", "/v1/buckets/posts", "{\"siblings\":\"merge\"}");
        String tags = IntStream.range(0, 500).mapToObj(Integer::toString).collect(Collectors.joining(","));
        patch(0, "/v1/kv/posts/1?w=3", "a", "{\"merge\":{\"t\":\"Hi\",\"u\":1},\"add\":{\"/tags\":[" + tags + "]}}");
        patch(1, "/v1/kv/posts/1?w=3", "b", "{\"inc\":{\"/a\":1,\"/b\":1,\"/c\":1,\"/d\":1}}");
        patch(2, "/v1/kv/posts/1?w=3", "c", "{\"merge\":{\"a\":null}}");
        patch(2, "/v1/kv/posts/1?w=3", "d", "{\"inc\":{\"/b\":1}}");
        patch(2, "/v1/kv/posts/1?w=3", "e", "{\"inc\":{\"/b\":1}}");
        JsonNode read = cluster.data(0)
                .request("GET", "/v1/kv/posts/1", Map.of("Accept", "application/vnd.gramme.siblings+json"), new byte[0])
                .json();
        assertThat(records("1")).allSatisfy(record -> {
            assertThat(record.path("mode").asText()).isEqualTo("merge");
            assertThat(record.path("siblings")).singleElement().satisfies(value -> {
                assertThat(value.path("tag")).isEqualTo(read.findValue("tag"));
                assertThat(value.path("size")).isEqualTo(read.findValue("size"));
                assertThat(value.has("dot")).isFalse();
            });
            assertThat(record.path("document").toString())
                    .startsWith("{\"registers\":2,\"elements\":500,\"shares\":4,\"resets\":1,\"receipts\":5,"
                            + "\"doubledPatches\":0,\"plainValues\":0,\"oldestReceipt\":\"20");
        });
    }

    @Test
    void distinguishesAnExpiredDocumentFromADeletedOne() {
        cluster.data(0).send("PATCH", "/v1/buckets/posts", "{\"siblings\":\"merge\"}");
        patch(0, "/v1/kv/posts/expired?w=3&ttl=1s", "a", "{\"inc\":{\"\":1}}");
        patch(0, "/v1/kv/posts/deleted?w=3", "b", "{\"inc\":{\"\":1}}");
        cluster.data(1).send("DELETE", "/v1/kv/posts/deleted?w=3&force=true", "");
        cluster.run(Duration.ofSeconds(2));
        assertThat(records("expired"))
                .allSatisfy(
                        record -> assertThat(record.findValuesAsText("expired")).containsExactly("true"));
        assertThat(records("deleted"))
                .allSatisfy(record ->
                        assertThat(record.findValuesAsText("tombstone")).containsExactly("true"));
    }

    @Test
    void reportsAbsentKeysAndRejectsInvalidOnes() {
        JsonNode json = cluster.admin(0)
                .get("/v1/admin/explain/explained/never%2Fthere%FF")
                .json();
        assertThat(json.path("keyBase64").asText()).isNotEmpty();
        assertThat(json.path("replicas").findValuesAsText("status")).containsOnly("absent");
        assertThat(cluster.admin(0).get("/v1/admin/explain/explained").problemType())
                .isEqualTo("invalid-parameter");
        assertThat(cluster.admin(0).get("/v1/admin/explain/b/k?x=1").problemType())
                .isEqualTo("invalid-parameter");
        Response wrongMethod = cluster.admin(0).send("POST", "/v1/admin/explain/b/k", "");
        assertThat(wrongMethod.status()).isEqualTo(405);
        assertThat(wrongMethod.header("Allow")).isEqualTo("GET, HEAD");
    }

    @Test
    void reportsThePartitionsLastRepair() {
        cluster.data(0).send("PUT", "/v1/kv/explained/repaired", "v");
        String path = "/v1/admin/explain/explained/repaired";
        int partition = cluster.admin(0).get(path).json().path("partition").asInt();
        Response repair = cluster.admin(0).send("POST", "/v1/admin/repair?partition=" + partition, "");
        assertThat(repair.status()).isEqualTo(202);
        cluster.await(
                "explain reports the repair",
                () -> cluster.admin(0).get(path).json().path("replicas"),
                replicas -> replicas.findValuesAsText("lastRepair").stream().anyMatch(time -> time.startsWith("20")));
    }
}
