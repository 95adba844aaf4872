package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.SimHttpCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No member and no record is given up while a harmless cause explains its absence, and each can be once none does. */
@Tag("full")
class LastResortSimTest {
    private static final String SECRET = "the secret of this test";
    private static final String OTHER_SECRET = "a secret of the next round";
    private static final String VALUE = "the-only-acknowledged-value";

    private final SimNodes nodes = new SimNodes(3, Map.of("replication.partitions", "8", "cluster.secret", SECRET));
    private final SimHttpCluster cluster = new SimHttpCluster(nodes);

    private JsonNode status(int node) {
        return cluster.admin(node).get("/v1/admin/cluster").json();
    }

    private String troubles(int node) {
        return status(node).path("troubles").toString();
    }

    private void awaitTrouble(int node, String text) {
        cluster.await(text, () -> troubles(node), troubles -> troubles.contains(text));
    }

    private int recover(int node, String lost) {
        return cluster.admin(node)
                .send("POST", "/v1/admin/recover", "{\"lost\":[" + lost.replaceAll("n\\d", "\"$0\"") + "]}")
                .status();
    }

    private String host(int node) {
        return nodes.specs().get(node).address.host();
    }

    private void restartWithSecret(int node, String secret) {
        nodes.stop(node);
        nodes.specs().get(node).with("cluster.secret", secret);
        cluster.startWithoutWaiting(node);
    }

    /** Returns the response of the step that fails, or of the commit. */
    private String commit(String edit, String body) {
        var staged = cluster.admin(0).send("POST", "/v1/admin/plan/" + edit, body);
        var last = staged.status() != 200
                ? staged
                : cluster.admin(0)
                        .request(
                                "POST",
                                "/v1/admin/plan/commit?allowFewer=true",
                                Map.of("If-Match", staged.header("ETag")),
                                new byte[0]);
        return last.status() + " " + last.text();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeWhosePacketsAreDroppedDoesNotGiveUpThePeersThatItHears(boolean restarts) {
        cluster.startNodes(0, 1, 2);
        nodes.cluster().net.blockOneWay(List.of(host(2)), List.of(host(0), host(1)));
        if (restarts) {
            cluster.run(Duration.ofSeconds(60));
            restartWithSecret(2, SECRET);
            cluster.run(Duration.ofSeconds(4));
        }

        for (int second = 0; second < 120; second++) {
            cluster.run(Duration.ofSeconds(1));
            assertThat(recover(2, "n1,n2")).as("after %d s", second).isEqualTo(409);
            assertThat(troubles(2)).as("after %d s", second).doesNotContain("recover --lost");
        }
        assertThat(troubles(2)).contains("n1 is running, because its packets arrive", "open UDP and TCP");

        nodes.kill(0);
        nodes.kill(1);
        awaitTrouble(2, "recover --lost");
        assertThat(recover(2, "n1,n2")).isEqualTo(200);
    }

    @Test
    void crashedMembersCanBeDeclaredLostAsSoonAsTheyAreDead() {
        cluster.startNodes(0, 1, 2);
        nodes.kill(0);
        nodes.stop(1);
        awaitTrouble(2, "n1 is dead");

        assertThat(recover(2, "n1,n2")).isEqualTo(200);
    }

    @Test
    void theOnlyNodeWithASecretNamesTheCauseAndGivesUpNobody() {
        nodes.specs().forEach(spec -> spec.with("cluster.secret", ""));
        cluster.startNodes(0, 1, 2);
        restartWithSecret(2, SECRET);
        cluster.run(Duration.ofSeconds(15));

        assertThat(troubles(2)).contains("wrong-secret").doesNotContain("recover --lost");
        assertThat(nodes.isReady(2)).isFalse();
        assertThat(recover(2, "n1,n2")).isEqualTo(409);

        restartWithSecret(2, "");
        cluster.runUntil("it is ready", () -> nodes.isReady(2));
    }

    @Test
    void noPlanRemovesAMemberThatOnlyHasTheWrongSecret() {
        cluster.startNodes(0, 1, 2);
        cluster.startNodes(nodes.add());
        restartWithSecret(2, OTHER_SECRET);
        awaitTrouble(0, "wrong-secret");

        String replacement = "{\"node\":\"n3\",\"by\":\"n4\"}";
        assertThat(commit("replace", replacement)).startsWith("409").contains("n3 is running", "cluster.secret");
        cluster.admin(0).send("DELETE", "/v1/admin/plan", "");
        assertThat(commit("leave", "{\"node\":\"n3\"}")).startsWith("409").contains("n3 is running");
        cluster.admin(0).send("DELETE", "/v1/admin/plan", "");

        nodes.kill(2);
        cluster.run(Duration.ofMinutes(2));
        assertThat(commit("replace", replacement)).startsWith("20");
    }

    @Test
    void aSpareWithTheWrongSecretIsNotCalledDead() {
        cluster.startNodes(0, 1, 2);
        int spare = nodes.add();
        nodes.specs().get(spare).with("node.replaceAfter", "30m");
        cluster.startNodes(spare);
        cluster.run(Duration.ofSeconds(5));
        nodes.kill(spare);
        nodes.specs().get(spare).with("cluster.secret", OTHER_SECRET);
        cluster.startWithoutWaiting(spare);
        cluster.run(Duration.ofSeconds(60));
        assertThat(troubles(0)).contains("n4, a spare, is running", "cluster.secret");

        nodes.kill(spare);
        cluster.run(Duration.ofMinutes(2));
        assertThat(troubles(0)).contains("n4, a spare, is dead");
    }

    @Test
    void aNodeThatWasDeclaredLostIsToldToSaveItsWrites() {
        cluster.startNodes(0, 1, 2);
        nodes.isolate(2);
        awaitTrouble(2, "recover --lost");
        assertThat(recover(2, "n1,n2")).isEqualTo(200);
        nodes.heal();
        cluster.run(Duration.ofSeconds(70));

        assertThat(List.of(troubles(0), cluster.admin(0).get("/health/ready").text()))
                .allSatisfy(text -> assertThat(text)
                        .contains("removed", "gramme snapshot export")
                        .doesNotContain("empty"));
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void anUnreadableRecordWaitsForAnOwnerThatIsBeingReplaced(boolean foundAtStartup, boolean ownerReturns)
            throws IOException {
        cluster.startNodes(0, 1, 2);
        nodes.stop(2);
        cluster.run(Duration.ofSeconds(2));
        assertThat(cluster.data(0).send("PUT", "/v1/kv/b/k", VALUE).status()).isEqualTo(204);
        nodes.kill(1);
        nodes.stop(0);
        if (foundAtStartup) {
            nodes.disk(0).flipBitsInLog(VALUE);
        }
        cluster.startWithoutWaiting(0);
        if (!foundAtStartup) {
            nodes.disk(0).flipBitsInLog(VALUE);
        }
        cluster.startNodes(2, nodes.add());
        cluster.run(Duration.ofSeconds(15));
        assertThat(commit("replace", "{\"node\":\"n2\",\"by\":\"n4\"}")).startsWith("20");
        for (int step = 0; step < 12; step++) {
            cluster.run(Duration.ofSeconds(10));
            assertThat(cluster.data(0).get("/v1/kv/b/k").status()).isEqualTo(503);
        }
        assertThat(troubles(2)).contains(foundAtStartup ? "untrusted" : "failing-keys", "recover --lost n2");

        if (ownerReturns) {
            cluster.startWithoutWaiting(1);
        } else {
            assertThat(recover(2, "n2")).isEqualTo(200);
        }
        cluster.run(Duration.ofMinutes(3));
        assertThat(status(0).path("healthy").asBoolean()).as(troubles(0)).isTrue();
        assertThat(status(0).path("members").findValuesAsText("name")).containsExactlyInAnyOrder("n1", "n3", "n4");
        assertThat(cluster.data(0).get("/v1/kv/b/k").status()).isEqualTo(ownerReturns ? 200 : 404);
    }
}
