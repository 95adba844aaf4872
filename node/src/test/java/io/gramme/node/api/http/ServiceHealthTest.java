package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The probes agree with what requests can do, also while the nodes are up. */
@Tag("full")
class ServiceHealthTest {
    private SimHttpCluster cluster;

    private int put(int node, String target) {
        return cluster.data(node)
                .request("PUT", "/v1/kv/b/" + target, Map.of(), new byte[1])
                .status();
    }

    private Response health(int node) {
        return cluster.admin(node).get("/health/cluster");
    }

    private List<String> reasons(int node) {
        return health(node)
                .json()
                .path("troubles")
                .valueStream()
                .map(reason -> reason.path("member").asText() + " "
                        + reason.path("reason").asText())
                .toList();
    }

    private List<String> readinessCodes(int node) {
        JsonNode codes = cluster.admin(node).get("/health/ready").json().path("codes");
        return codes.valueStream().map(JsonNode::asText).toList();
    }

    private JsonNode admin(int node, String path, String body) {
        Response response = cluster.admin(node).send("POST", "/v1/admin/" + path, body);
        assertThat(response.status()).as(response.text()).isBetween(200, 204);
        return response.json();
    }

    @Test
    void aReplacedNodeThatReturnsServesNothing() {
        cluster = SimHttpCluster.start(4, Map.of("cluster.seeds", "127.0.0.70:7072,127.0.0.71:7172,127.0.0.72:7272"));
        assertThat(put(0, "old?w=3")).isEqualTo(204);
        cluster.nodes().kill(2);
        cluster.run(Duration.ofSeconds(20));
        JsonNode plan = admin(0, "plan/replace", "{\"node\":\"n3\",\"by\":\"n4\"}");
        Map<String, String> ifMatch = Map.of("If-Match", '"' + plan.path("etag").asText() + '"');
        cluster.admin(0).request("POST", "/v1/admin/plan/commit", ifMatch, new byte[0]);
        assertThat(cluster.admin(0)
                        .get("/v1/admin/cluster")
                        .json()
                        .path("movingPartitions")
                        .asInt())
                .isPositive();
        cluster.run(Duration.ofSeconds(150));
        assertThat(cluster.admin(0).get("/v1/admin/members").json().path("members"))
                .hasSize(3);

        cluster.startWithoutWaiting(2);
        cluster.run(Duration.ofSeconds(90));

        assertThat(readinessCodes(2)).containsExactly("removed");
        assertThat(cluster.data(2).get("/v1/kv/b/old?r=1").status()).isEqualTo(503);
        assertThat(put(2, "new?w=1")).isEqualTo(503);
        assertThat(reasons(2)).containsExactly("n3 removed");
        assertThat(health(2).status()).isEqualTo(503);
        assertThat(reasons(0)).isEmpty();
    }

    @Test
    void aNodeWithAStalledDiskIsNotReadyUntilTheDiskResponds() {
        cluster = SimHttpCluster.start(3);
        cluster.nodes().slowDownFsyncs(0, Duration.ofSeconds(40));
        assertThat(put(1, "k")).isEqualTo(204);
        cluster.nodes().slowDownFsyncs(0, Duration.ZERO);
        cluster.run(Duration.ofSeconds(10));

        for (int second = 0; second < 20; second++) {
            assertThat(readinessCodes(0)).containsExactly("shard-stuck");
            assertThat(reasons(0)).containsExactly("n1 shard-stuck");
            assertThat(readinessCodes(1)).isEmpty();
            cluster.run(Duration.ofSeconds(1));
        }

        cluster.runUntil("it is ready", () -> cluster.nodes().isReady(0));
        assertThat(reasons(0)).doesNotContain("n1 shard-stuck");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aStallOfAllDisksLeavesANodeReadyToServeReads(int secondsApart) {
        cluster = SimHttpCluster.start(3);
        assertThat(put(0, "k?w=3")).isEqualTo(204);
        for (int node = 0; node < 3; node++) {
            cluster.nodes().slowDownFsyncs(node, Duration.ofSeconds(100));
            cluster.data(node).begin("PUT", "/v1/kv/b/stalls" + node, Map.of(), new byte[1]);
            cluster.run(Duration.ofSeconds(secondsApart));
        }
        cluster.run(Duration.ofSeconds(40));

        assertThat(readinessCodes(2)).isEmpty();
        assertThat(cluster.data(2).get("/v1/kv/b/k").status()).isEqualTo(200);
        assertThat(reasons(2)).containsExactly("n3 shard-stuck");
    }

    @Test
    void aSoleMemberWithAStalledDiskStaysReady() {
        cluster = SimHttpCluster.start(1);
        cluster.nodes().slowDownFsyncs(0, Duration.ofSeconds(40));
        put(0, "k");
        cluster.run(Duration.ofSeconds(10));

        assertThat(reasons(0)).containsExactly("n1 shard-stuck");
        assertThat(readinessCodes(0)).isEmpty();
    }

    @Test
    void aClusterInWhichAllNodesAreDrainedHasNoQuorum() {
        cluster = SimHttpCluster.start(3);
        admin(0, "drain", "");
        admin(1, "drain", "");
        cluster.run(Duration.ofSeconds(10));
        assertThat(put(2, "k")).isEqualTo(204);
        assertThat(health(0).json().path("status").asText()).isEqualTo("healthy");

        admin(2, "drain", "");
        cluster.run(Duration.ofSeconds(10));

        assertThat(put(2, "k")).isEqualTo(503);
        assertThat(health(0).status()).isEqualTo(503);
        assertThat(reasons(0)).containsExactly("default all-drained");
    }

    @Test
    void anIsolatedNodeHasNoQuorumBeforeItDeclaresItsPeersDead() {
        cluster = SimHttpCluster.start(5);
        cluster.nodes().isolate(0);
        cluster.run(Duration.ofSeconds(6));

        assertThat(reasons(0)).containsExactly("n1 no-majority");
        assertThat(health(0).json().at("/partitions/withoutQuorum").asInt()).isEqualTo(16);
    }

    @Test
    void fullOwnersDoNotCountForAQuorumButStayReady() {
        cluster = SimHttpCluster.start(3);
        cluster.nodes().fillDisk(0);
        cluster.run(Duration.ofSeconds(20));
        assertThat(put(1, "k")).isEqualTo(204);
        assertThat(health(1).status()).isEqualTo(200);
        assertThat(health(1).json().at("/partitions/ok").asInt()).isZero();

        cluster.nodes().fillDisk(1);
        cluster.run(Duration.ofSeconds(20));

        assertThat(put(2, "other")).isGreaterThanOrEqualTo(500);
        assertThat(health(2).status()).isEqualTo(503);
        IntStream.range(0, 3).forEach(node -> assertThat(readinessCodes(node)).isEmpty());
        assertThat(cluster.data(0).get("/v1/kv/b/k").status()).isEqualTo(200);
    }
}
