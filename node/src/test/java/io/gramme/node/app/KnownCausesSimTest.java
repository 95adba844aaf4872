package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.NodeWarning;
import io.gramme.ring.Epoch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cause that a node knows reaches its status, and is not mistaken for a loss. */
@Tag("full")
class KnownCausesSimTest {
    private static final String SECRET = "the secret of this test";

    private final SimNodes nodes = new SimNodes(3, Map.of("replication.partitions", "8", "cluster.secret", SECRET));
    private final SimHttpCluster cluster = new SimHttpCluster(nodes);

    private JsonNode status(int node) {
        return cluster.admin(node).get("/v1/admin/cluster").json();
    }

    private List<String> troubles(int node) {
        return status(node)
                .path("troubles")
                .valueStream()
                .map(trouble -> trouble.path("member").asText() + " "
                        + trouble.path("reason").asText())
                .toList();
    }

    private void awaitTrouble(int node, String trouble) {
        cluster.await(trouble, () -> troubles(node), troubles -> troubles.contains(trouble));
    }

    private void restartWithSecret(int node, String secret) {
        nodes.stop(node);
        nodes.specs().get(node).with("cluster.secret", secret);
        cluster.startWithoutWaiting(node);
    }

    @Test
    void aMemberWithTheWrongSecretIsNeverReadyAndBothSidesNameTheCause() {
        cluster.startNodes(0, 1, 2);
        restartWithSecret(2, "a secret of the next round");
        for (int step = 0; step < 1_500; step++) {
            cluster.run(Duration.ofMillis(100));
            assertThat(NodeHealth.unmetConditions(nodes.node(2))).isNotEmpty();
        }
        assertThat(cluster.admin(2).get("/health/ready").json().at("/codes/0").asText())
                .isEqualTo("refused");
        assertThat(nodes.isReady(0)).isTrue();
        for (int node : List.of(0, 2)) {
            assertThat(troubles(node)).containsExactly("n3 wrong-secret");
            assertThat(status(node).path("reasons").toString())
                    .contains("cluster.secret")
                    .doesNotContain("gramme plan", "recover");
        }
        var recovery = cluster.admin(2).send("POST", "/v1/admin/recover", "{\"lost\":[\"n1\",\"n2\"]}");
        assertThat(recovery.status()).isEqualTo(409);
        assertThat(recovery.text()).contains("no cluster.secret in common");

        restartWithSecret(2, SECRET);
        cluster.runUntil("it is ready", () -> nodes.isReady(2));
        cluster.await("the cluster is healthy", () -> troubles(0), List::isEmpty);
    }

    @Test
    void nobodyIsAdvisedToBeDeclaredLostWhileAMemberOnlyHasTheWrongSecret() {
        cluster.startNodes(0, 1, 2);
        cluster.withStrongKeys();
        restartWithSecret(2, "a secret of the next round");
        nodes.kill(1);
        awaitTrouble(0, "n2 dead");
        awaitTrouble(0, "n3 wrong-secret");
        assertThat(status(0).path("reasons").toString()).doesNotContain("recover --lost");
        assertThat(nodes.isReady(0)).isTrue();

        nodes.kill(2);
        cluster.run(Duration.ofSeconds(100));
        assertThat(status(0).path("reasons").toString()).contains("recover --lost n2,n3");
    }

    @Test
    void aSpareDoesNotReplaceAMemberThatOnlyHasTheWrongSecret() {
        cluster.startNodes(0, 1, 2);
        int spare = nodes.add();
        nodes.specs().get(spare).with("node.replaceAfter", "2m");
        cluster.startNodes(spare);
        nodes.kill(2);
        nodes.specs().get(2).with("cluster.secret", "a secret of the next round");
        cluster.startWithoutWaiting(2);
        cluster.run(Duration.ofMinutes(6));
        assertThat(status(0).at("/replacement/outage/brake").asText()).isEqualTo("not-dead");

        nodes.kill(2);
        cluster.run(Duration.ofMinutes(4));
        assertThat(status(0).path("members").findValuesAsText("name"))
                .contains("n4")
                .doesNotContain("n3");
    }

    @Test
    void oneNodeAgainstAnotherBlamesNeitherAndNamesTheAbsentThird() {
        cluster.startNodes(0, 1, 2);
        List.of(0, 1).forEach(nodes::stop);
        restartWithSecret(2, "a secret of the next round");
        cluster.startWithoutWaiting(0);
        cluster.run(Duration.ofSeconds(30));

        assertThat(troubles(0)).contains("n3 wrong-secret", "n2 unknown");
        assertThat(status(0).path("reasons").toString()).contains("whichever of n1 and n3 differs");
    }

    @Test
    void alarmsThatNeedAnOperatorStayInTheStatusOfAHealthyCluster() {
        cluster.startNodes(0, 1, 2);
        int stray = nodes.add();
        nodes.specs().get(stray).with("cluster.name", "another");
        cluster.startWithoutWaiting(stray);
        awaitTrouble(0, "n1 stray-node");
        nodes.kill(stray);

        Node node = nodes.node(0);
        Epoch epoch = node.views(0).current().epoch();
        node.control().execute(() -> {
            node.ringStore().offer(new byte[] {1, 2, 3});
            node.ringStore().onPeerHash(epoch, 42);
        });
        // Simulated nodes have no TLS. CertificateReloaderTest covers the detection.
        nodes.node(1).membership().onCondition(Condition.CERTIFICATE_HOST, true);
        awaitTrouble(0, "n2 certificate-host");
        assertThat(troubles(0)).contains("n1 ring-conflict", "n1 unreadable-metadata");
        assertThat(status(0).path("healthy").asBoolean()).isTrue();
        assertThat(status(0).path("troubles").findValuesAsText("warning"))
                .hasSize(4)
                .containsOnly("true");
    }

    /** The callers of these alarms have their own tests, and {@code WarningsReferenceTest} lists them. */
    @Test
    void aRaisedWarningIsReportedUntilItIsResolved() {
        cluster.startNodes(0, 1, 2);
        List<NodeWarning> warnings = List.of(
                NodeWarning.RELOAD_FAILED,
                NodeWarning.LOG_FILE,
                NodeWarning.WRONG_REGION,
                NodeWarning.CONFIG_CHANGED,
                NodeWarning.CONFIG_INVALID,
                NodeWarning.IGNORED_SETTING,
                NodeWarning.COPIED_DIRECTORY,
                NodeWarning.SETTINGS_CONFLICT);
        warnings.forEach(warning -> nodes.node(0).events().raise(warning, "the details"));
        assertThat(troubles(0))
                .containsExactly(
                        "n1 reload-failed",
                        "n1 log-file",
                        "n1 wrong-region",
                        "n1 config-changed",
                        "n1 config-invalid",
                        "n1 ignored-setting",
                        "n1 copied-directory",
                        "n1 settings-conflict");
        warnings.forEach(nodes.node(0).events()::resolve);
        assertThat(troubles(0)).isEmpty();

        nodes.node(0).events().raise(NodeWarning.SETTINGS_CONFLICT, "the name of a bucket");
        cluster.admin(0).send("POST", "/v1/admin/tokens", "{\"name\": \"root\", \"allow\": \"admin\"}");
        assertThat(cluster.admin(0).get("/health/cluster").text()).doesNotContain("the name of a bucket");
    }

    @Test
    void anAuditLogThatCannotBeWrittenIsAWarning() {
        cluster.startNodes(0, 1, 2);
        nodes.disk(0).setCapacity(1);
        nodes.node(0).audit().append("an event");
        awaitTrouble(0, "n1 audit-failing");
    }
}
