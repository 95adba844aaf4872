package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.node.cluster.transport.sim.SimNetwork;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Causes the readiness codes and health reasons that no feature's tests do; see {@link SignalsReferenceTest}. */
@Tag("full")
class SignalsTest {
    private final SimNodes nodes = new SimNodes(3, Map.of("replication.partitions", "8"));
    private final SimHttpCluster cluster = new SimHttpCluster(nodes);
    private final SimNetwork net = nodes.cluster().net;
    private final Set<String> seen = new HashSet<>();

    /** Returns each problem that a node reports, as the member and the reason. */
    static List<String> reasons(Node node) {
        return NodeHealth.sample(node).problems().stream()
                .map(problem -> problem.member() + " " + problem.reason())
                .toList();
    }

    private void awaitReason(int node, String reason) {
        cluster.await(reason, () -> reasons(nodes.node(node)), reasons -> reasons.contains(reason));
    }

    /** Records a node's readiness codes and health reasons every millisecond, until it is ready. */
    private void watchUntilReady(int node) {
        cluster.runUntil("it is ready", () -> {
            NodeHealth.unmetConditions(nodes.node(node)).forEach(unmet -> seen.add(unmet.code()));
            seen.addAll(reasons(nodes.node(node)));
            return nodes.isReady(node);
        });
    }

    private String host(int node) {
        return nodes.specs().get(node).address.host();
    }

    @Test
    void aNewNodeReportsEachStageOfItsStart() {
        List.of(0, 1, 2).forEach(node -> nodes.slowDownFsyncs(node, Duration.ofMillis(5)));
        List.of(0, 1, 2).forEach(cluster::startWithoutWaiting);
        watchUntilReady(0);
        assertThat(seen).contains("starting", "ring", "store", "settings");

        cluster.admin(0).send("POST", "/v1/admin/drain", "");
        watchOnce(0);
        assertThat(seen).contains("drained");
    }

    private void watchOnce(int node) {
        cluster.admin(node).get("/health/ready").json().path("codes").forEach(code -> seen.add(code.asText()));
    }

    @Test
    void aRestoredNodeWaitsForItsPeers() throws IOException {
        cluster.startNodes(0, 1, 2);
        cluster.withStrongKeys();
        cluster.admin(0).send("POST", "/v1/admin/tokens", "{\"name\": \"root\", \"allow\": \"admin\"}");
        SimFiles snapshot = nodes.backUp(2);
        nodes.stop(2);
        cluster.startNodes(2);
        nodes.stop(2);
        nodes.replaceDisk(2, snapshot);
        nodes.addLatency(2, Duration.ofMillis(20));
        nodes.slowDownFsyncs(2, Duration.ofMillis(5));
        cluster.startWithoutWaiting(2);
        watchUntilReady(2);

        assertThat(seen).contains("disk-check", "tokens", "strong-rejoin", "n3 restored", "n3 untrusted");
    }

    @Test
    void absentMembersAreReportedByHowTheyLeft() {
        cluster.startNodes(0, 1, 2);
        nodes.stop(2);
        awaitReason(0, "n3 stopped");
        nodes.kill(1);
        awaitReason(0, "n2 dead");
        awaitReason(0, "n1 no-majority");
        nodes.stop(0);
        cluster.startWithoutWaiting(0);
        awaitReason(0, "n2 unknown");
    }

    @Test
    void aMembersConditionsReachItsPeers() {
        cluster.startNodes(0, 1, 2);
        nodes.keyFaults().inject((work, key) -> key.equals(Key.of("b", "bad")));
        cluster.data(1).get("/v1/kv/b/bad");
        awaitReason(0, "n2 failing-keys");
        nodes.fillDisk(1);
        awaitReason(0, "n2 disk-full");
        // Simulated nodes have no TLS. CertificateReloaderTest covers the detection.
        nodes.node(1).membership().onCondition(Condition.CERTIFICATE_FILES, true);
        nodes.node(1).membership().onCondition(Condition.CERTIFICATE_ENDS, true);
        awaitReason(0, "n2 certificate-files");
        awaitReason(0, "n2 certificate-ends");
        nodes.stepClock(2, Duration.ofHours(1));
        awaitReason(0, "n3 clock-ahead");
    }

    @Test
    void faultyLinksAreReportedByKind() {
        cluster.startNodes(0, 1, 2);
        net.blockOneWay(List.of(host(0)), List.of(host(1)));
        awaitReason(1, "n1 unheard");
        awaitReason(0, "n2 deaf");
        net.heal();
        net.setDefaultLink(Link.HEALTHY.with(new Link.Loss(0.2, 0, 0)));
        awaitReason(0, "n3 lossy");
    }

    @Test
    void blockedDatagramsAreReported() {
        cluster.startNodes(0, 1, 2);
        net.dropDatagrams();
        awaitReason(0, "n2 no-datagrams");
    }

    @Test
    void aPeerWhoseConnectionsBreakCountsForNoQuorum() {
        cluster.startNodes(0, 1, 2);
        net.setDefaultLink(Link.HEALTHY.with(new Link.Loss(0, 0, 1)));
        cluster.await(
                "the connections are reported",
                () -> cluster.data(0).get("/v1/kv/b/k").status() >= 500 ? reasons(nodes.node(0)) : List.<String>of(),
                reasons -> reasons.containsAll(List.of("n2 unconnected", "n3 unconnected")));

        assertThat(cluster.admin(0).get("/health/cluster").status()).isEqualTo(503);
    }

    @Test
    void aNodeThatKeepsPausingIsFlapping() {
        cluster.startNodes(0, 1, 2);
        for (int pause = 0; pause < 6; pause++) {
            nodes.process(1).pause();
            cluster.run(Duration.ofSeconds(4));
            nodes.process(1).resume();
            cluster.run(Duration.ofSeconds(4));
        }
        awaitReason(0, "n2 flapping");
    }

    @Test
    void anOverdueReplacementShowsItsBrake() {
        cluster.startNodes(0, 1, 2);
        int spare = nodes.add();
        nodes.specs().get(spare).with("node.replaceAfter", "10s").with("node.zone", "elsewhere");
        cluster.startNodes(spare);
        assertThat(cluster.admin(0).get("/metrics").text()).contains("gramme_replacement_overdue 0\n");
        nodes.kill(2);

        JsonNode replacement = cluster.await(
                "the delay has elapsed",
                () -> cluster.admin(0).get("/v1/admin/cluster").json().path("replacement"),
                json -> json.at("/outage/overdue").asBoolean());
        assertThat(replacement.at("/spares/0").asText()).isEqualTo("n4");
        assertThat(replacement.at("/outage/brake").asText()).isEqualTo("other-zone");
        assertThat(cluster.admin(0).get("/metrics").text()).contains("gramme_replacement_overdue 1\n");
    }
}
