package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.RingMessage.RingBody;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** {@code POST /v1/admin/recover} and the health reports that lead to it, with strong keys enabled. */
class RecoverStrongKeysTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    private void enableStrongKeys() {
        assertThat(cluster.admin(0).send("POST", "/v1/admin/cluster/strong", "").status())
                .isEqualTo(200);
        cluster.runUntil(
                "all nodes have strong keys",
                () -> IntStream.range(0, 3).allMatch(node -> ring(node).hasStrongKeys()));
    }

    private Ring ring(int node) {
        return Objects.requireNonNull(cluster.node(node).views(0).current().ring());
    }

    private Response recover(String body) {
        return cluster.admin(0).send("POST", "/v1/admin/recover", body);
    }

    private String awaitHealth(String expected) {
        return cluster.await(
                "health reports " + expected,
                () -> cluster.admin(0).get("/health/cluster").text(),
                text -> text.contains(expected));
    }

    private String events() {
        return cluster.admin(0).get("/v1/admin/events").text();
    }

    @Test
    void rejectsARecoveryThatIsInvalidOrUnnecessary() {
        assertThat(recover("{\"lost\":[]}").problemType()).isEqualTo("invalid-parameter");
        enableStrongKeys();
        Epoch before = ring(0).epoch();
        assertThat(recover("{}").problemType()).isEqualTo("nothing-to-do");
        assertThat(recover("{\"lots\":[\"n3\"]}").problemType()).isEqualTo("invalid-parameter");
        assertThat(recover("{\"lost\":[\"n3\"]}").text()).contains("group-has-majority", "not down: n3");
        assertThat(ring(0).epoch()).isEqualTo(before);
    }

    @Test
    void oneLostMemberPutsNoHistoryAtRisk() {
        enableStrongKeys();
        cluster.nodes().stop(2);
        awaitHealth("n3 is stopped");
        assertThat(recover("{\"lost\":[\"n3\"]}").text()).isEqualTo("{\"epoch\":\"3\",\"strongHistoryAtRisk\":[]}");
        cluster.runUntil("the shard has the new ring", () -> ring(0).isLost(2));
        assertThat(events()).doesNotContain("may lack acknowledged changes");
    }

    @Test
    void aLostMajorityIsReportedWithItsPartitions() {
        enableStrongKeys();
        cluster.nodes().stop(1);
        cluster.nodes().stop(2);
        assertThat(awaitHealth("strong-no-majority")).contains("n2 is down, n3 is down");
        assertThat(recover("{\"lost\":[\"n2\",\"n3\"]}").text())
                .contains("\"epoch\":\"2.3\",\"strongHistoryAtRisk\":[0,1,2,");
        assertThat(events()).contains("may lack acknowledged changes", "restored: 0, 1, 2,");
    }

    @Test
    void refusesWhileALiveMemberHasANewerRing() {
        cluster.nodes().stop(0);
        cluster.nodes()
                .intercept((node, message) ->
                        message instanceof RingBody body ? new RingBody(body.epoch(), new byte[0]) : message);
        assertThat(cluster.admin(1).send("POST", "/v1/admin/cluster/strong", "").status())
                .isEqualTo(200);
        cluster.startNodes(0);
        cluster.nodes().stop(2);
        cluster.run(Duration.ofSeconds(10));
        assertThat(recover("{\"lost\":[\"n3\"]}").text())
                .contains("conflict", "n2 has ring 1.2", "run the command on n2");

        cluster.nodes().intercept((node, message) -> message);
        assertThat(recover("{\"lost\":[\"n3\"]}").text()).isEqualTo("{\"epoch\":\"3\",\"strongHistoryAtRisk\":[]}");
    }
}
