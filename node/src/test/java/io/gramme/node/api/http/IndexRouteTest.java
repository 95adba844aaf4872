package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.cluster.transport.FindMessage;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The routes that create, report and drop indexes. */
@Tag("full")
class IndexRouteTest {
    private static final String CITY = " {\"fields\":[\"/city\"]}";

    private static SimHttpClient client(SimHttpCluster cluster, int node) {
        return new SimHttpClient(cluster.data(node));
    }

    private static SimHttpCluster oneNode() {
        return SimHttpCluster.start(1, Map.of("replication.n", "1"));
    }

    @Test
    void everyNodeKnowsAnIndexOnceItsCreationReturnsAndNoneAfterItsDrop() {
        SimHttpCluster cluster = SimHttpCluster.start(3, Map.of("node.shards", "2"));
        client(cluster, 0).expect(201, "PUT /v1/indexes/users/by-city" + CITY);
        for (int node = 0; node < 3; node++) {
            assertThat(cluster.node(node).indexes(1).get(new byte[] {'u', 's', 'e', 'r', 's'}, "by-city"))
                    .isNotNull();
        }
        JsonNode status = cluster.await(
                "all nodes have built the index",
                () -> cluster.data(1).get("/v1/indexes/users").json().at("/indexes/0"),
                json -> json.path("pendingNodes").isEmpty());
        assertThat(status.toString().replace('"', '\''))
                .isEqualTo("{'bucket':'users','name':'by-city','fields':['/city'],'ignoreCase':false,"
                        + "'entersArrays':true,'state':'ready','overflow':false,"
                        + "'readyPartitions':16,'partitions':16,'pendingNodes':[]}");

        cluster.nodes().kill(2);
        JsonNode withoutOne = cluster.data(1).get("/v1/indexes/users/by-city").json();
        assertThat(withoutOne.path("state").asText()).isEqualTo("ready");
        assertThat(withoutOne.path("pendingNodes").toString()).isEqualTo("[\"n3\"]");
        Response created = cluster.data(0).send("PUT", "/v1/indexes/others/by-zip", "{\"fields\":[\"/zip\"]}");
        assertThat(created.json().at("/warnings/0").asText()).startsWith("not yet applied on n3 (unreachable)");

        assertThat(client(cluster, 0)
                        .expect(200, "DELETE /v1/indexes/users/by-city")
                        .text())
                .contains("\"pendingNodes\":[\"n3\"]");
        client(cluster, 1).expectRejected(404, "no-such-index", "GET /v1/indexes/users/by-city");
        assertThat(cluster.admin(0).get("/v1/admin/audit").text())
                .contains("index create users/by-city /city", "index drop users/by-city");
    }

    @Test
    void estimatesTheRemainingTimeOfABuild() {
        SimHttpCluster cluster =
                SimHttpCluster.start(1, Map.of("replication.n", "1", "node.shards", "1", "repair.throttle", "64KiB/s"));
        for (int i = 0; i < 480; i++) {
            client(cluster, 0).expect(204, "PUT /v1/kv/users/k" + i + " {}");
        }
        client(cluster, 0).expect(201, "PUT /v1/indexes/users/by-city" + CITY);
        Supplier<JsonNode> status =
                () -> cluster.data(0).get("/v1/indexes/users/by-city").json();

        // At 16 keys a second, the build takes 30 s.
        cluster.run(Duration.ofSeconds(15));
        assertThat(status.get().path("progress").asDouble()).isBetween(0.35, 0.6);
        assertThat(status.get().path("remainingSeconds").asInt()).isBetween(10, 25);

        cluster.run(Duration.ofSeconds(30));
        assertThat(status.get().path("state").asText()).isEqualTo("ready");
        assertThat(status.get().has("progress")).isFalse();
    }

    @Test
    void explainsInvalidDefinitions() {
        SimHttpClient client = client(oneNode(), 0);
        Map.of(
                        "b/a%20b" + CITY,
                        "the index name 'a b' is invalid",
                        "b/" + "a".repeat(65) + CITY,
                        "1 to 64",
                        "b/i {\"fields\":\"/city\"}",
                        "an array of strings",
                        "b/i {\"fields\":[1]}",
                        "an array of strings",
                        "b/i {\"fields\":[\"/a\"],\"unique\":true}",
                        "the member fields",
                        "b/i {\"fields\":[\"/a\"],\"ignoreCase\":\"yes\"}",
                        "true or false",
                        "b/i {\"fields\":[]}",
                        "1 to 3 fields",
                        "b/i {\"fields\":[\"city\"]}",
                        "begin it with a slash",
                        "b/i?unique=true" + CITY,
                        "unique")
                .forEach((request, detail) -> assertThat(
                                client.expectRejected(400, "invalid-parameter", "PUT /v1/indexes/" + request)
                                        .text())
                        .contains(detail));
        assertThat(client.expect(200, "GET /v1/indexes/b").json().path("indexes"))
                .isEmpty();
    }

    @Test
    void warnsOfMissingRowsOnlyInMergeBuckets() {
        SimHttpClient client = client(oneNode(), 0);
        client.expect(201, "PUT /v1/buckets/docs {\"siblings\":\"merge\"}");
        String compound = " {\"fields\":[\"/a\",\"/b\"]}";
        assertThat(List.of("plain/two" + compound, "docs/one" + CITY, "docs/two" + compound))
                .map(request -> client.expect(201, "PUT /v1/indexes/" + request)
                        .json()
                        .path("warnings")
                        .size())
                .containsExactly(0, 1, 2);
    }

    @Test
    void limitsTheIndexesOfABucketAndOfTheCluster() {
        SimHttpClient client = client(oneNode(), 0);
        for (int i = 0; i < 320; i++) {
            client.expect(201, "PUT /v1/indexes/b" + i / 8 + "/i" + i % 8 + CITY);
            if (i == 7) {
                assertThat(client.expect(409, "PUT /v1/indexes/b0/more" + CITY).text())
                        .contains("at most 8 indexes");
            }
        }
        assertThat(client.expect(409, "PUT /v1/indexes/other/i" + CITY).text()).contains("at most 320 indexes");
        client.expect(200, "PUT /v1/indexes/b0/i0" + CITY);
        client.expect(200, "DELETE /v1/indexes/b0/i0");
        client.expect(201, "PUT /v1/indexes/other/i" + CITY);
    }

    @Test
    void changesNeedAdminAndStatusesNeedReadOnTheBucket() {
        SimHttpCluster cluster = oneNode();
        SimHttpClient admin = new SimHttpClient(cluster.admin(0));
        String[] root = bearer(admin.expect(201, "POST /v1/admin/tokens {\"name\":\"root\",\"allow\":\"admin\"}"));
        String[] app = bearer(admin.expect(
                201, "POST /v1/admin/tokens {\"name\":\"app\",\"allow\":\"read,write\",\"buckets\":\"b\"}", root));
        SimHttpClient client = client(cluster, 0);
        client.expect(201, "PUT /v1/indexes/b/i" + CITY, root);
        client.expect(401, "GET /v1/indexes/b");
        client.expect(200, "GET /v1/indexes/b", app);
        client.expect(200, "GET /v1/indexes/b/i", app);
        client.expect(403, "GET /v1/indexes/other", app);
        client.expect(403, "GET /v1/indexes/other/i", app);
        client.expect(403, "PUT /v1/indexes/b/j" + CITY, app);
        client.expect(403, "DELETE /v1/indexes/b/i", app);
    }

    private static String[] bearer(Response created) {
        return new String[] {
            "Authorization", "Bearer " + created.json().path("token").asText()
        };
    }

    @Test
    void sendsAndStoresNothingBelowLevelFive() {
        SimHttpCluster cluster = SimHttpCluster.startAt(new FeatureLevel(4, "0.4.0"), 3, Map.of());
        List<Object> sent = new ArrayList<>();
        cluster.nodes().intercept((node, message) -> {
            if (message instanceof FindMessage) {
                sent.add(message);
            }
            return message;
        });
        SimHttpClient client = client(cluster, 0);
        assertThat(client.expectRejected(409, "older-members", "PUT /v1/indexes/b/i" + CITY)
                        .text())
                .contains("gramme cluster upgrade");
        client.expectRejected(409, "older-members", "DELETE /v1/indexes/b/i");
        assertThat(client.expect(200, "GET /v1/indexes/b").json().path("indexes"))
                .isEmpty();
        cluster.nodes().kill(2);
        cluster.run(Duration.ofSeconds(40));
        cluster.startNodes(2);
        assertThat(sent).isEmpty();
        assertThat(List.of(0, 1, 2))
                .noneMatch(node -> cluster.nodes().disk(node).exists("meta/indexes"));
    }
}
