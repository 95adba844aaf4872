package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Readiness, health and explanations of strong keys through restarts and restores. */
class OperateStrongKeysTest {
    private static final String KEY = "/v1/strong/b/k";

    private static SimHttpCluster start(int size) {
        SimHttpCluster cluster = SimHttpCluster.start(size);
        assertThat(cluster.admin(0).send("POST", "/v1/admin/cluster/strong", "").status())
                .isEqualTo(200);
        cluster.runUntil(
                "all nodes have strong keys",
                () -> IntStream.range(0, size)
                        .allMatch(node -> ring(cluster, node).hasStrongKeys()));
        return cluster;
    }

    private static Ring ring(SimHttpCluster cluster, int node) {
        return Objects.requireNonNull(cluster.node(node).views(0).current().ring());
    }

    private static String awaitText(SimHttpCluster cluster, int node, String path, String expected) {
        return cluster.await(
                path + " reports " + expected,
                () -> cluster.admin(node).get(path).text(),
                text -> text.contains(expected));
    }

    private static void restore(SimHttpCluster cluster, int node, SimFiles backup) {
        cluster.nodes().stop(node);
        cluster.nodes().replaceDisk(node, backup);
        cluster.startWithoutWaiting(node);
    }

    /** Stops one node as soon as another is ready, and changes keys in all partitions through the latter. */
    private static void assertServedWithout(SimHttpCluster cluster, int ready, int stopped) {
        cluster.runUntil("the node is ready", () -> cluster.nodes().isReady(ready));
        cluster.nodes().kill(stopped);
        for (int i = 0; i < 40; i++) {
            Response added = cluster.data(ready).send("POST", KEY + i + "?add=1", "");
            assertThat(added.status()).as(added.text()).isEqualTo(200);
        }
    }

    @Test
    void aRestartedNodeVotesOnceItIsReady() {
        SimHttpCluster cluster = start(3);
        cluster.nodes().stop(1);
        cluster.startWithoutWaiting(1);
        assertServedWithout(cluster, 1, 2);
    }

    @Test
    void aRestoredNodeIsReadyOnlyAfterItsRejoin() throws IOException {
        SimHttpCluster cluster = start(3);
        restore(cluster, 1, cluster.nodes().backUp(1));
        assertServedWithout(cluster, 1, 2);
    }

    @Test
    void aRejoinThatWaitsForAnOwnerDoesNotBlockReadiness() throws IOException {
        SimHttpCluster cluster = start(3);
        SimFiles backup = cluster.nodes().backUp(1);
        cluster.nodes().stop(2);
        restore(cluster, 1, backup);
        assertThat(awaitText(cluster, 0, "/health/cluster", "strong-rejoining"))
                .contains("with owners that are down: n3", "strong-no-majority");
        cluster.runUntil("the node is ready", () -> cluster.nodes().isReady(1));
        assertThat(cluster.admin(0).get("/v1/admin/explain/b/k?strong=true").text())
                .contains("\"voting\":false");

        cluster.startNodes(2);
        awaitText(cluster, 0, "/health/cluster", "\"status\":\"healthy\"");
    }

    @Test
    void aRestoredMajorityWaitsForARecoveryWithoutLostMembers() throws IOException {
        SimHttpCluster cluster = start(5);
        Ring ring = ring(cluster, 0);
        List<Integer> restored = IntStream.range(0, 5)
                .filter(node -> !ring.voters()
                        .nodes()
                        .contains(cluster.node(node).views(0).current().selfIndex()))
                .boxed()
                .toList();
        int other = IntStream.range(0, 5)
                .filter(node -> !restored.contains(node))
                .findFirst()
                .orElseThrow();
        String name = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(key -> restored.stream()
                        .allMatch(node -> ring.isOwner(
                                ring.partition(Key.of("b", key)),
                                cluster.node(node).views(0).current().selfIndex())))
                .findFirst()
                .orElseThrow();
        assertThat(cluster.data(other)
                        .send("PUT", "/v1/strong/b/" + name, "kept")
                        .status())
                .isEqualTo(204);
        for (int node : restored) {
            SimFiles backup = cluster.nodes().backUp(node);
            cluster.nodes().stop(node);
            cluster.nodes().replaceDisk(node, backup);
        }
        restored.forEach(cluster::startWithoutWaiting);
        awaitText(cluster, other, "/health/cluster", "strong-needs-recovery");
        cluster.run(Duration.ofSeconds(5));
        assertThat(restored).allMatch(cluster.nodes()::isReady);
        assertThat(cluster.data(other).get("/v1/strong/b/" + name).problemType())
                .isEqualTo("no-majority");

        JsonNode recovered =
                cluster.admin(other).send("POST", "/v1/admin/recover", "{}").json();
        assertThat(recovered.path("strongHistoryAtRisk"))
                .extracting(JsonNode::asInt)
                .contains(ring.partition(Key.of("b", name)));
        awaitText(cluster, other, "/health/cluster", "\"status\":\"healthy\"");
        assertThat(cluster.data(other).get("/v1/strong/b/" + name).text()).isEqualTo("kept");
        assertThat(cluster.admin(other).get("/v1/admin/audit").text()).contains("\"cluster recover\"");
    }

    @Test
    void explainsVotesAndCopies() {
        SimHttpCluster cluster = start(3);
        cluster.nodes().stop(2);
        Response put = cluster.data(0).request("PUT", KEY, Map.of("Gramme-Fence", "7"), new byte[1]);
        cluster.startNodes(2);
        cluster.admin(2).send("POST", "/v1/admin/repair", "");
        awaitText(cluster, 0, "/v1/admin/explain/b/k?strong=true", "\"agreement\":\"same\"");

        JsonNode explained =
                cluster.admin(0).get("/v1/admin/explain/b/k?strong=true").json();
        assertThat(explained.path("replicas")).hasSize(3).allSatisfy(replica -> {
            JsonNode record = replica.path("record");
            boolean missedWrite = replica.path("node").asText().equals("n3");
            assertThat(record.path("heldAs").asText()).isEqualTo(missedWrite ? "copy" : "vote");
            assertThat(record.path("version").asText()).isEqualTo(put.header("Gramme-Version"));
            assertThat(record.path("fence").asText()).isEqualTo("7");
            assertThat(record.path("receipts").asInt()).isOne();
            assertThat(record.path("ballot").asText()).matches("1\\.1/\\d+/n[12]");
            assertThat(replica.path("promise").asText())
                    .isEqualTo(missedWrite ? "null" : record.path("ballot").asText());
            assertThat(replica.path("voting").asBoolean()).isTrue();
        });
        assertThat(cluster.admin(0).get("/v1/admin/explain/b/k").text()).doesNotContain("record", "promise");
    }
}
