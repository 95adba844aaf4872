package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The status shows redundancy that a healthy cluster lacks or has lost. */
@Tag("full")
class SingleFailureSimTest {
    private SimNodes nodes;
    private SimHttpCluster cluster;

    /** @param zones one letter for each member */
    private void configure(String zones) {
        nodes = new SimNodes(zones.length(), Map.of("replication.partitions", "8"));
        cluster = new SimHttpCluster(nodes);
        IntStream.range(0, zones.length())
                .forEach(i -> nodes.specs().get(i).with("node.zone", zones.substring(i, i + 1)));
    }

    private void start(String zones) {
        configure(zones);
        cluster.startNodes(IntStream.range(0, zones.length()).toArray());
        cluster.run(Duration.ofSeconds(3));
    }

    private int startSpare(String zone) {
        int spare = nodes.add();
        nodes.specs().get(spare).with("node.replaceAfter", "10s").with("node.zone", zone);
        cluster.startNodes(spare);
        return spare;
    }

    private JsonNode status() {
        return cluster.admin(0).get("/v1/admin/cluster").json();
    }

    /** Each risk, followed by its members. */
    private List<String> risks() {
        return status().at("/singleFailure/risks")
                .valueStream()
                .map(risk -> risk.path("risk").asText()
                        + risk.path("members").toString().replace("\"", ""))
                .toList();
    }

    private void awaitRisks(String... expected) {
        cluster.await("the risks are " + List.of(expected), this::risks, List.of(expected)::equals);
    }

    private String metrics() {
        return cluster.admin(0).get("/metrics").text();
    }

    private boolean isMember(String name) {
        return status().path("members").findValuesAsText("name").contains(name);
    }

    private JsonNode send(String method, String path, String json) {
        var response = cluster.admin(0).send(method, "/v1/admin/" + path, json.replace('\'', '"'));
        assertThat(response.status()).as(response.text()).isBetween(200, 299);
        return response.json();
    }

    @Test
    void aRestoredVoterVotesAgainWithoutACommand() throws IOException {
        start("aaa");
        startSpare("a");
        SimFiles snapshot = nodes.backUp(2);
        nodes.stop(2);
        cluster.startNodes(2);
        nodes.stop(2);
        nodes.replaceDisk(2, snapshot);
        cluster.startNodes(2);
        cluster.run(Duration.ofSeconds(30));
        assertThat(risks()).isEmpty();

        nodes.kill(1);
        cluster.await("the spare has replaced n2", () -> isMember("n2"), present -> !present);
    }

    @Test
    void aSingleNodeIsHealthyButSurvivesNothing() {
        start("a");
        assertThat(status().path("state").asText()).isEqualTo("healthy");
        assertThat(status().at("/singleFailure/survivesNodeLoss").asBoolean(true))
                .isFalse();
        assertThat(risks()).containsExactly("quorum[n1]", "voters[n1]");
    }

    @Test
    void eachFailureShowsWhatTheNextOneWouldCost() {
        start("abc");
        assertThat(status().at("/singleFailure/survivesNodeLoss").asBoolean()).isTrue();
        assertThat(risks()).containsExactly("spare[n1,n2,n3]");
        assertThat(metrics()).contains("gramme_single_failure_risk{risk=\"quorum\"} 0\n");

        nodes.stop(2);
        awaitRisks("quorum[n1,n2]", "voters[n1,n2]");
        assertThat(status().path("state").asText()).isEqualTo("degraded");
        assertThat(metrics()).contains("gramme_single_failure_risk{risk=\"quorum\"} 1\n");

        nodes.stop(1);
        JsonNode health = cluster.await(
                "no partition has a quorum",
                () -> cluster.admin(0).get("/health/cluster").json(),
                json -> json.at("/partitions/withoutQuorum").asInt() == 8);
        assertThat(health.path("state").asText()).isEqualTo("unavailable");
        assertThat(health.path("status").asText()).isEqualTo("degraded");
    }

    @Test
    void aBucketThatNeedsAllOwnersIsARisk() {
        start("abc");
        cluster.data(0).send("PUT", "/v1/buckets/relaxed", "{\"r\":1}");
        assertThat(risks()).containsExactly("spare[n1,n2,n3]");
        cluster.data(0).send("PUT", "/v1/buckets/strict", "{\"r\":3}");
        awaitRisks("bucket-quorum[n1,n2,n3]", "spare[n1,n2,n3]");
    }

    @Test
    void aZoneWithTwoOfThreeNodesIsARisk() {
        start("aab");
        assertThat(risks()).containsExactly("zone-quorum[n1,n2]", "zone-voters[n1,n2]", "spare[n1,n2,n3]");
    }

    @Test
    void aSpareProtectsItsZoneUntilItCrashes() {
        start("abc");
        int spare = startSpare("c");
        awaitRisks("spare[n1,n2]");

        nodes.kill(spare);
        cluster.await(
                "the spare is dead",
                this::status,
                json -> json.at("/replacement/deadSpares/0").asText().equals("n4"));
        assertThat(risks()).containsExactly("spare[n1,n2,n3]");
        assertThat(status().path("troubles").findValuesAsText("reason")).containsExactly("spare-dead");
        assertThat(status().path("healthy").asBoolean()).isTrue();
        assertThat(metrics()).contains("gramme_member_warning{member=\"n4\",reason=\"spare-dead\"} 1\n");

        cluster.startNodes(spare);
        awaitRisks("spare[n1,n2]");
        assertThat(metrics()).doesNotContain("spare-dead");
        nodes.stop(spare);
        awaitRisks("spare[n1,n2,n3]");
        assertThat(status().path("troubles")).as("it was stopped on purpose").isEmpty();
    }

    @Test
    void aBackupAgentIsARiskUnlessAnotherOneWaitsForIt() {
        start("a");
        send("PUT", "backup/progress", "{'location':'/b','agent':'x'}");
        assertThat(risks()).contains("backup-agent[]");
        send("PUT", "backup/progress", "{'location':'/b','standbyFor':'x'}");
        assertThat(risks()).doesNotContain("backup-agent[]");
        cluster.run(Duration.ofSeconds(91));
        assertThat(risks()).as("the waiting agent is silent").contains("backup-agent[]");

        send("PUT", "backup/progress", "{'location':'/b','standbyFor':'x'}");
        send("PUT", "backup/progress", "{'location':'/b','agent':'y'}");
        assertThat(risks()).as("it has taken over").contains("backup-agent[]");
    }

    @Test
    void anAgentOfAnOlderReleaseIsAWarning() {
        start("a");
        for (String release : List.of("", ",'release':'0.5.12'")) {
            assertThat(send("PUT", "backup/progress", "{'location':'/b','agent':'x'" + release + "}")
                            .path("agentOutdated")
                            .asBoolean())
                    .isTrue();
            assertThat(status().path("troubles").findValuesAsText("reason")).containsExactly("backup-agent-outdated");
        }
        for (String release : List.of(Version.TEXT, "0.100.0")) {
            send("PUT", "backup/progress", "{'location':'/b','agent':'x','release':'" + release + "'}");
            assertThat(status().path("troubles")).isEmpty();
        }
    }

    @Test
    void agentsAreNotRecordedInAFormatThatOlderNodesCannotRead() {
        configure("a");
        nodes.setMaxLevel(0, new FeatureLevel(FeatureLevel.BACKUP_AGENTS - 1, "0.6.0"));
        cluster.startNodes(0);
        JsonNode backup = send("PUT", "backup/progress", "{'location':'/b','agent':'x','release':'0.7.0'}");
        assertThat(backup.has("agentRelease") || backup.has("standby")).isFalse();
        assertThat(cluster.admin(0)
                        .send("PUT", "/v1/admin/backup/progress", "{\"standbyFor\":\"x\"}")
                        .status())
                .isEqualTo(400);
    }
}
