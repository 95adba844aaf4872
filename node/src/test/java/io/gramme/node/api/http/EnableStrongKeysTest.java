package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** {@code POST /v1/admin/cluster/strong}. */
class EnableStrongKeysTest {
    private static final String ENABLE = "/v1/admin/cluster/strong";

    private static Ring ring(SimHttpCluster cluster, int node) {
        return Objects.requireNonNull(cluster.node(node).views(0).current().ring());
    }

    @Test
    void enablesStrongKeysOnceOnAllNodes() {
        SimHttpCluster cluster = SimHttpCluster.start(3);
        assertThat(cluster.admin(1).get("/v1/admin/cluster").text()).contains("\"strongKeys\":false");
        assertThat(cluster.admin(1).get("/v1/admin/explain/b/k?strong=true").problemType())
                .isEqualTo("strong-disabled");

        Response first = cluster.admin(0).send("POST", ENABLE, "");
        cluster.runUntil(
                "all nodes have strong keys enabled",
                () -> IntStream.range(0, 3).allMatch(node -> ring(cluster, node).hasStrongKeys()));
        Response again = cluster.admin(2).send("POST", ENABLE, "");

        assertThat(first.status()).isEqualTo(200);
        assertThat(again.text()).isEqualTo(first.text()).contains("\"strongKeys\":true");
        assertThat(cluster.admin(1).get("/v1/admin/cluster").text()).contains("\"strongKeys\":true");
        assertThat(cluster.admin(1).get("/v1/admin/events").text()).containsOnlyOnce("strong keys and locks are now");
        assertThat(cluster.admin(0).get("/v1/admin/audit").text()).contains("cluster enable strong");
        assertThat(cluster.admin(0).send("POST", "/v1/admin/upgrade", "").status())
                .isEqualTo(200);
        assertThat(ring(cluster, 0).hasStrongKeys()).isTrue();
    }

    @Test
    void concurrentRequestsAllSucceed() {
        SimHttpCluster cluster = SimHttpCluster.start(3);
        List<PlanResult> results = new ArrayList<>();
        IntStream.range(0, 3)
                .mapToObj(cluster::node)
                .forEach(node -> node.control()
                        .execute(() -> node.rebalancer().plans().enableStrongKeys(Deadline.NONE, results::add)));
        cluster.runUntil("all requests complete", () -> results.size() == 3);
        assertThat(results).hasOnlyElementsOfType(PlanResult.Decided.class);
    }

    @Test
    void refusesBelowFeatureLevelFour() {
        SimHttpCluster cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(3), 3, Map.of());
        Response refused = cluster.admin(0).send("POST", ENABLE, "");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.problemType()).isEqualTo("older-members");
        assertThat(refused.text()).contains("gramme cluster upgrade");
        assertThat(ring(cluster, 0).hasStrongKeys()).isFalse();
    }
}
