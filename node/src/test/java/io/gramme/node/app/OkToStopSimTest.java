package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.SimHttpCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member may stop unless that makes requests fail, and the status and readiness show what the answer is based on. */
@Tag("full")
class OkToStopSimTest {
    private SimHttpCluster cluster;

    private void start(int nodes) {
        cluster = SimHttpCluster.start(nodes, Map.of("replication.partitions", "8"));
        cluster.run(Duration.ofSeconds(5));
    }

    /** Returns "yes", or the refusal. */
    private String ask(int node, String member) {
        var response = cluster.admin(node).get("/v1/admin/ok-to-stop?member=" + member);
        return response.status() == 200
                ? "yes"
                : response.status() + " " + response.json().path("detail").asText();
    }

    private JsonNode status(int node) {
        return cluster.admin(node).get("/v1/admin/cluster").json();
    }

    private void block(int from, int to) {
        var specs = cluster.nodes().specs();
        cluster.nodes()
                .cluster()
                .net
                .blockOneWay(
                        List.of(specs.get(from).address.host()),
                        List.of(specs.get(to).address.host()));
    }

    @Test
    void everyMemberOfAHealthyClusterAndALoneNodeMayStop() {
        start(3);
        assertThat(List.of(ask(0, "n1"), ask(0, "n2"), ask(1, "n3"))).containsOnly("yes");
        assertThat(ask(0, "n9")).startsWith("404");

        start(1);
        assertThat(cluster.admin(0).get("/v1/admin/ok-to-stop").status()).isEqualTo(200);
    }

    @Test
    void twoNodesNeedEachOther() {
        start(2);

        assertThat(ask(0, "n1")).contains("409 if n1 stopped now, reads in 8 partitions", "need every owner");
    }

    @Test
    void aFullDiskProtectsTheOtherMembersButNotItsOwn() {
        start(3);
        cluster.nodes().fillDisk(2);
        cluster.run(Duration.ofSeconds(2));

        assertThat(ask(1, "n1"))
                .isEqualTo("409 if n1 stopped now, writes in 8 partitions would fail, because n3 reports disk-full");
        assertThat(ask(1, "n3")).isEqualTo("yes");
    }

    @Test
    void aCrashCountsBeforeGossipNoticesIt() {
        start(3);
        cluster.nodes().kill(2);

        assertThat(ask(0, "n1")).contains("n3 is down");
        assertThat(ask(0, "n3")).isEqualTo("yes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCutLinkProtectsTheMemberThatReachesBothEnds(boolean bothWays) {
        start(3);
        block(1, 2);
        if (bothWays) {
            block(2, 1);
        }

        assertThat(ask(0, "n1")).contains("would fail", "n2 cannot reach n3");
        assertThat(ask(0, "n2")).isEqualTo("yes");
        assertThat(ask(1, "n1")).contains("unknown, because n2 cannot reach n3");

        cluster.run(Duration.ofSeconds(30));
        for (int node = 0; node < 3; node++) {
            assertThat(status(node).path("state").asText()).isEqualTo("degraded");
            assertThat(status(node).at("/singleFailure/risks/0/members").toString())
                    .contains("n1");
        }
        assertThat(status(0).path("troubles").findValuesAsText("reason")).containsOnly("cut-link");
        cluster.nodes().heal();
        cluster.await(
                "health", () -> status(0), status -> status.path("healthy").asBoolean());
        cluster.await("a yes", () -> ask(0, "n1"), "yes"::equals);
    }

    @Test
    void aNodeThatIsCutOffTellsALoadBalancerThatAsksAndMayRestart() {
        start(3);
        cluster.nodes().isolate(2);
        cluster.run(Duration.ofSeconds(40));

        assertThat(cluster.admin(2).get("/health/ready").status()).isEqualTo(200);
        assertThat(cluster.admin(2).get("/health/ready?majority=true").text()).contains("not ready", "\"majority\"");
        assertThat(cluster.admin(0).get("/health/ready?majority=true").status()).isEqualTo(200);
        assertThat(ask(2, "n3")).isEqualTo("yes");
        assertThat(ask(2, "n1")).startsWith("409");
    }

    @Test
    void aNodeWhoseConnectionsAreBlockedLacksAMajorityAlthoughItsGossipPasses() {
        start(3);
        cluster.nodes().cluster().net.passDatagrams();
        cluster.nodes().isolate(2);
        for (int request = 0; request < 20; request++) {
            cluster.data(2).get("/v1/kv/b/k");
            cluster.run(Duration.ofSeconds(1));
        }

        assertThat(cluster.admin(2).get("/health/ready?majority=true").status()).isEqualTo(503);
        assertThat(cluster.admin(0).get("/health/ready?majority=true").status()).isEqualTo(200);
        assertThat(status(0).at("/singleFailure/risks/0/members").toString()).contains("n1", "n2");
    }

    @Test
    void theLastReadableCopyStaysWhileTheOtherOwnersRecover() {
        start(3);
        for (int index = 1; index < 3; index++) {
            Node node = cluster.node(index);
            node.control().execute(() -> node.shards.trust().setSweeping(true));
        }
        cluster.run(Duration.ofSeconds(1));

        assertThat(ask(0, "n1")).contains("8 partitions would have no readable copy", "n2 reports untrusted");
    }

    @Test
    void aBucketThatAlwaysNeedsEveryOwnerBlocksNoRestart() {
        start(3);
        cluster.data(0).send("PUT", "/v1/buckets/all", "{\"r\":3,\"w\":3,\"pw\":3}");

        assertThat(ask(0, "n2")).isEqualTo("yes");
        assertThat(status(0).at("/singleFailure/risks").toString()).contains("bucket-quorum");
    }

    @Test
    void aBucketWithoutFallbacksCountsIfAFaultHasUsedItsMargin() {
        start(5);
        cluster.data(0).send("PUT", "/v1/buckets/strict", "{\"pw\":2}");
        cluster.nodes().fillDisk(4);
        cluster.run(Duration.ofSeconds(2));

        assertThat(ask(0, "n1") + ask(0, "n2") + ask(0, "n3")).contains("in buckets with the quorums of strict");
    }
}
