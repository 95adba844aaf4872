package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.app.PlanCalls;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.StrongRegionFixture;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.ring.ProvisionalNames;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ring changes that depend on nodes that are down, and the remedies if nodes fail after the commit. */
@Tag("full")
class PlanLivenessSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(80);
    private static final Duration DETECTION_WAIT = Duration.ofSeconds(30);

    private static RegionFixture bootstrap(String layout) {
        return RegionFixture.bootstrap(layout, ROUND_TRIP);
    }

    private static void killAndWait(RegionFixture fixture, int... nodes) {
        IntStream.of(nodes).forEach(fixture.nodes::kill);
        fixture.run(DETECTION_WAIT);
    }

    private static String remedy(PlanCalls operator, String reason) {
        JsonNode problems = operator.clusterStatus().path("troubles");
        assertThat(problems.findValuesAsText("reason")).contains(reason);
        return problems.findValuesAsText("next")
                .get(problems.findValuesAsText("reason").indexOf(reason));
    }

    @Test
    void refusesToRemoveTheOnlyLiveRegionWhenStagingAndAtTheCommit() {
        RegionFixture fixture = bootstrap("eu:3,us:3");
        PlanCalls operator = new PlanCalls(fixture, 0);
        PlanCalls otherOperator = new PlanCalls(fixture, 1);
        JsonNode plan = operator.stage("region/remove", "{'region':'eu'}");
        killAndWait(fixture, 3, 4, 5);

        assertThat(PlanCalls.problem(operator.tryCommit(plan)))
                .contains("nodes-down", "no remaining region", "n4 (dead), n5 (dead), n6 (dead)");
        assertThat(otherOperator.expectProblem("plan/region/remove", "{'region':'eu'}"))
                .contains("nodes-down");

        fixture.http.startNodes(3, 4, 5);
        fixture.run(DETECTION_WAIT);
        assertThat(operator.tryCommit(plan).status()).isEqualTo(200);
    }

    @Test
    void refusesToRemoveARegionIfTheRemainingOneHasVotersButNoQuorums() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP, Map.of("replication.n", "1"));
        fixture.nodes.kill(2);
        fixture.runUntil(
                "n3 is suspected",
                () -> fixture.node(0)
                                .views(0)
                                .current()
                                .peer(fixture.ringIndex(2))
                                .liveness()
                        == Liveness.SUSPECT);

        assertThat(new PlanCalls(fixture, 0).expectProblem("plan/region/remove", "{'region':'us'}"))
                .contains("no remaining region", "n3 (suspect)");
    }

    @Test
    void healthFailsIfNoRegionServesAndTheLastLagReportStillCounts() {
        RegionFixture fixture = bootstrap("eu:3,us:3");
        PlanCalls operator = new PlanCalls(fixture, 0);
        fixture.run(DETECTION_WAIT);
        JsonNode plan = operator.stage("region/remove", "{'region':'eu'}");
        IntStream.of(3, 4, 5).forEach(fixture.nodes::kill);
        assertThat(operator.tryCommit(plan).status()).isEqualTo(200);
        assertThat(fixture.http.admin(0).get("/health/cluster").status()).isEqualTo(200);
        fixture.run(DETECTION_WAIT);

        assertThat(fixture.http.admin(0).get("/health/cluster").status()).isEqualTo(503);
        assertThat(remedy(operator, "region-leaving")).contains("start the nodes of us");
        assertThat(fixture.http
                        .admin(0)
                        .get("/v1/admin/regions")
                        .json()
                        .at("/regions/1")
                        .has("replicatedUntil"))
                .isTrue();
        assertThat(remedy(operator, "region-unreachable")).endsWith("recover --lost-region us");
        operator.post("recover", "{'lostRegion':'us'}");
        assertThat(fixture.http.admin(0).get("/health/cluster").status()).isEqualTo(200);
    }

    @Test
    void aFillingRegionConfirmsNoWrites() {
        RegionFixture fixture = bootstrap("eu:3");
        int addedNode = fixture.startNode("us");
        new PlanCalls(fixture, 0).commit("region/add", "{'region':'us','n':1}");

        fixture.runUntil(
                "us confirms the writes of eu",
                () -> fixture.node(addedNode)
                        .regionStatus()
                        .missingSinceMillis(0)
                        .isPresent());

        assertThat(fixture.ring(addedNode).region().isServing()).isTrue();
    }

    @Test
    void refusesAnUnreachableHomeRegionEvenIfTheVotersKeepTheirMajority() {
        RegionFixture fixture = bootstrap("eu:3,us:2,za:1");
        fixture.cut("za");
        fixture.run(DETECTION_WAIT);

        assertThat(new PlanCalls(fixture, 0).expectProblem("plan/region/set", "{'region':'za','home':true}"))
                .contains("nodes-down", "new home region za", "n6 (dead)");
    }

    @Test
    void refusesAHandoverOfStrongKeysWhoseOwnersAreDown() {
        RegionFixture fixture = new StrongRegionFixture("eu:3,us:3").regionFixture;
        killAndWait(fixture, 1, 2);

        assertThat(new PlanCalls(fixture, 0).expectProblem("plan/region/set", "{'region':'us','home':true}"))
                .contains("nodes-down", "could not hand over", "n2 (dead), n3 (dead)");
    }

    @Test
    void statusShowsAHandoverThatACutHasInterrupted() {
        RegionFixture fixture = new StrongRegionFixture("eu:3,us:3").regionFixture;
        PlanCalls operator = new PlanCalls(fixture, 0);
        JsonNode plan = operator.stage("region/set", "{'region':'us','home':true}");
        fixture.cut("us");
        assertThat(operator.tryCommit(plan).status()).isEqualTo(200);
        fixture.run(DETECTION_WAIT);

        assertThat(remedy(operator, "strong-handover"))
                .startsWith("repair the link to us")
                .endsWith("--lost-region us");
        assertThat(operator.expectProblem("plan/region/set", "{'region':'eu','home':true}"))
                .contains("still-needed", "gramme cluster status");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "3"})
    void theAdvisedRecoveryEndsARemovalThatWaitsForADeadNode(String replicas) {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:4", ROUND_TRIP, Map.of("replication.n", replicas));
        PlanCalls operator = new PlanCalls(fixture, 0);
        killAndWait(fixture, 5);
        for (int i = 0; i < 20; i++) {
            assertThat(fixture.http.data(3).send("PUT", "/v1/kv/b/k" + i, "v").status())
                    .isEqualTo(204);
        }

        JsonNode plan = operator.commit("region/remove", "{'region':'us'}");
        fixture.run(DETECTION_WAIT);
        String remedy = remedy(operator, "dead");
        Response recovered = operator.post("recover", "{'lost':['n6']}");

        assertThat(recovered.status()).as(recovered.text()).isEqualTo(200);
        fixture.runUntil("us has left", () -> !fixture.ring(0).regions().isMultiRegion());
        assertThat(plan.path("warnings").toString()).contains("n6 (dead)", "gramme cluster recover --lost n6");
        assertThat(remedy).endsWith("gramme cluster recover --lost n6");
        for (int i = 0; i < 20; i++) {
            assertThat(fixture.http.data(0).get("/v1/kv/b/k" + i).text()).isEqualTo("v");
        }
    }

    @Test
    void refusesToLowerNOntoADeadOwnerUnlessThePlanRemovesIt() {
        RegionFixture fixture = bootstrap("eu:4");
        PlanCalls operator = new PlanCalls(fixture, 0);
        killAndWait(fixture, 3);

        assertThat(operator.expectProblem("plan/region/set", "{'n':1}")).contains("nodes-down", "n4 (dead)");

        operator.stage("leave", "{'node':'n4'}");
        operator.commit("region/set", "{'n':1}");
        fixture.awaitBalanced();
    }

    @Test
    void aReplicaSetDoesNotShrinkOntoAnOwnerThatDiedAfterTheCommit() {
        RegionFixture fixture = bootstrap("eu:3");
        PlanCalls operator = new PlanCalls(fixture, 0);
        operator.commit("region/set", "{'n':1}");
        killAndWait(fixture, 2);

        assertThat(operator.clusterStatus().at("/partitions/withoutQuorum").asInt())
                .isZero();
        assertThat(operator.clusterStatus().path("reasons").toString()).contains("cannot shrink");
        fixture.http.startNodes(2);
        fixture.awaitBalanced();
    }

    @Test
    void refusesToRemoveAMemberWithoutWhichTheVotersHaveNoLiveMajority() {
        RegionFixture fixture = bootstrap("eu:4");
        int[] voters = IntStream.range(0, 4)
                .filter(node -> fixture.ring(0).voters().contains(fixture.ringIndex(node)))
                .toArray();
        killAndWait(
                fixture,
                IntStream.range(0, 4)
                        .filter(node -> node != voters[0] && node != voters[1])
                        .toArray());

        assertThat(new PlanCalls(fixture, voters[0]).expectProblem("plan/leave", "{'node':'n" + (voters[1] + 1) + "'}"))
                .contains("nodes-down", "voters");
    }

    @Test
    void distinguishesADeadMemberFromItsReplacementOfTheSameName() {
        RegionFixture fixture = bootstrap("eu:3");
        String deadName = ProvisionalNames.provisionalName(
                "n3", fixture.node(2).views(0).current().self());
        killAndWait(fixture, 2);
        fixture.nodes.replaceDisk(2, SimFiles.empty());
        fixture.http.startWithoutWaiting(2);
        fixture.run(DETECTION_WAIT);
        String newName = ProvisionalNames.provisionalName(
                "n3", fixture.node(2).views(0).current().self());

        JsonNode plan = new PlanCalls(fixture, 0).stage("replace", "{'node':'n3','by':'" + newName + "'}");
        assertThat(plan.path("nodes").findValuesAsText("node")).contains(deadName, "n3");
        assertThat(plan.path("transfers").findValuesAsText("from")).containsExactly(deadName);
        assertThat(plan.path("transfers").findValuesAsText("to")).containsExactly("n3");
    }

    @Test
    void refusesToCancelTheReplacementOfMembersThatWouldBeDeadVoters() {
        RegionFixture fixture = bootstrap("eu:3");
        PlanCalls operator = new PlanCalls(fixture, 0);
        fixture.cluster.enableStrongKeys();
        fixture.startNode("eu");
        fixture.startNode("eu");
        operator.stage("replace", "{'node':'n2','by':'n4'}");
        operator.commit("replace", "{'node':'n3','by':'n5'}");
        killAndWait(fixture, 1, 2);

        assertThat(PlanCalls.problem(fixture.http.admin(0).send("DELETE", "/v1/admin/plan?cancel=true", "")))
                .contains("nodes-down", "voters");
    }

    @Test
    void refusesToCommitTheJoinOfANodeThatHasDiedSinceItWasStaged() {
        RegionFixture fixture = bootstrap("eu:3");
        PlanCalls operator = new PlanCalls(fixture, 0);
        int addedNode = fixture.startNode("us");
        JsonNode plan = operator.stage("region/add", "{'region':'us','n':1}");
        killAndWait(fixture, addedNode);

        assertThat(PlanCalls.problem(operator.tryCommit(plan))).contains("nodes-down", "n4");
    }

    private static RegionFixture withOneNodeRestartedAlone() {
        RegionFixture fixture = new StrongRegionFixture("eu:3,us:1").regionFixture;
        killAndWait(fixture, 0, 1, 2, 3);
        fixture.http.startWithoutWaiting(0);
        fixture.run(DETECTION_WAIT);
        return fixture;
    }

    @Test
    void everyRemedyLeadsToTheRecoveryIfARestartedNodeHasSeenNoOtherVoter() {
        RegionFixture fixture = withOneNodeRestartedAlone();
        PlanCalls operator = new PlanCalls(fixture, 0);

        assertThat(remedy(operator, "region-unreachable")).endsWith("recover --lost-region us");
        assertThat(operator.expectProblem("plan/region/remove", "{'region':'us','lost':true}"))
                .contains("recover --lost-region us");
        assertThat(operator.expectProblem("recover", "{'lost':['n2']}")).contains("nodes-down", "--lost-region");
        Response recovered = operator.post("recover", "{'lostRegion':'us'}");
        assertThat(recovered.status()).as(recovered.text()).isEqualTo(200);
    }

    @Test
    void aRecoveryWaitsForVotersThatARestartedNodeHasNotSeenYet() {
        RegionFixture fixture = withOneNodeRestartedAlone();
        fixture.cluster.loop.schedule(Duration.ofSeconds(1).toNanos(), "start", () -> {
            fixture.http.startWithoutWaiting(1);
            fixture.http.startWithoutWaiting(2);
        });

        assertThat(new PlanCalls(fixture, 0).expectProblem("recover", "{'lostRegion':'us'}"))
                .contains("group-has-majority");
    }

    @Test
    void refusesToDeclareLiveVotersLost() {
        assertThat(new PlanCalls(bootstrap("eu:3"), 0).expectProblem("recover", "{'lost':['n2','n3']}"))
                .contains("still-needed", "n2, n3");
    }

    @Test
    void acceptsRegionNamesInAnyLetterCase() {
        RegionFixture fixture = bootstrap("eu:3");
        PlanCalls operator = new PlanCalls(fixture, 0);
        fixture.startNode("us");

        assertThat(operator.commit("region/add", "{'region':'US','n':1}")
                        .path("region")
                        .asText())
                .isEqualTo("us");
        assertThat(operator.expectProblem("recover", "{'lostRegion':'US'}")).contains("not down: n4");
    }
}
