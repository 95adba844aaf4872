package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.cluster.membership.Liveness;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ring changes that depend on nodes that are down, and the remedies if nodes fail after the commit. */
class PlanLivenessSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(80);
    private static final Duration DETECTION = Duration.ofSeconds(30);

    private static RegionScene bootstrap(String layout) {
        return RegionScene.bootstrap(layout, ROUND_TRIP);
    }

    private static void killAndWait(RegionScene scene, int... nodes) {
        IntStream.of(nodes).forEach(scene.nodes::kill);
        scene.run(DETECTION);
    }

    private static String remedy(PlanCalls operator, String reason) {
        JsonNode problems = operator.cluster().path("troubles");
        assertThat(problems.findValuesAsText("reason")).contains(reason);
        return problems.findValuesAsText("next")
                .get(problems.findValuesAsText("reason").indexOf(reason));
    }

    @Test
    void refusesToRemoveTheOnlyLiveRegionWhenStagingAndAtTheCommit() {
        RegionScene scene = bootstrap("eu:3,us:3");
        PlanCalls operator = new PlanCalls(scene, 0);
        PlanCalls other = new PlanCalls(scene, 1);
        JsonNode plan = operator.stage("region/remove", "{'region':'eu'}");
        killAndWait(scene, 3, 4, 5);

        assertThat(PlanCalls.problem(operator.tryCommit(plan)))
                .contains("nodes-down", "no remaining region", "n4 (dead), n5 (dead), n6 (dead)");
        assertThat(other.refusal("plan/region/remove", "{'region':'eu'}")).contains("nodes-down");

        scene.http.startNodes(3, 4, 5);
        scene.run(DETECTION);
        assertThat(operator.tryCommit(plan).status()).isEqualTo(200);
    }

    @Test
    void refusesToRemoveARegionIfTheRemainingOneHasVotersButNoQuorums() {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP, Map.of("replication.n", "1"));
        scene.nodes.kill(2);
        scene.runUntil(
                "n3 is suspected",
                () -> scene.node(0).views(0).current().peer(scene.ringIndex(2)).liveness() == Liveness.SUSPECT);

        assertThat(new PlanCalls(scene, 0).refusal("plan/region/remove", "{'region':'us'}"))
                .contains("no remaining region", "n3 (suspect)");
    }

    @Test
    void healthFailsIfNoRegionServesAndTheLastLagReportStillCounts() {
        RegionScene scene = bootstrap("eu:3,us:3");
        PlanCalls operator = new PlanCalls(scene, 0);
        scene.run(DETECTION);
        JsonNode plan = operator.stage("region/remove", "{'region':'eu'}");
        IntStream.of(3, 4, 5).forEach(scene.nodes::kill);
        assertThat(operator.tryCommit(plan).status()).isEqualTo(200);
        assertThat(scene.http.admin(0).get("/health/cluster").status()).isEqualTo(200);
        scene.run(DETECTION);

        assertThat(scene.http.admin(0).get("/health/cluster").status()).isEqualTo(503);
        assertThat(remedy(operator, "region-leaving")).contains("start the nodes of us");
        assertThat(scene.http
                        .admin(0)
                        .get("/v1/admin/regions")
                        .json()
                        .at("/regions/1")
                        .has("replicatedUntil"))
                .isTrue();
        assertThat(remedy(operator, "region-unreachable")).endsWith("recover --lost-region us");
        operator.post("recover", "{'lostRegion':'us'}");
        assertThat(scene.http.admin(0).get("/health/cluster").status()).isEqualTo(200);
    }

    @Test
    void aFillingRegionConfirmsNoWrites() {
        RegionScene scene = bootstrap("eu:3");
        int added = scene.start("us");
        new PlanCalls(scene, 0).commit("region/add", "{'region':'us','n':1}");

        scene.runUntil(
                "us vouches for the writes of eu",
                () -> scene.node(added).regions().missingSinceMillis(0).isPresent());

        assertThat(scene.ring(added).region().isServing()).isTrue();
    }

    @Test
    void refusesAnUnreachableHomeRegionEvenIfTheVotersKeepTheirMajority() {
        RegionScene scene = bootstrap("eu:3,us:2,za:1");
        scene.cut("za");
        scene.run(DETECTION);

        assertThat(new PlanCalls(scene, 0).refusal("plan/region/set", "{'region':'za','home':true}"))
                .contains("nodes-down", "new home region za", "n6 (dead)");
    }

    @Test
    void refusesAHandoverOfStrongKeysWhoseOwnersAreDown() {
        RegionScene scene = new StrongRegions("eu:3,us:3").scene;
        killAndWait(scene, 1, 2);

        assertThat(new PlanCalls(scene, 0).refusal("plan/region/set", "{'region':'us','home':true}"))
                .contains("nodes-down", "could not hand over", "n2 (dead), n3 (dead)");
    }

    @Test
    void statusShowsAHandoverThatACutHasInterrupted() {
        RegionScene scene = new StrongRegions("eu:3,us:3").scene;
        PlanCalls operator = new PlanCalls(scene, 0);
        JsonNode plan = operator.stage("region/set", "{'region':'us','home':true}");
        scene.cut("us");
        assertThat(operator.tryCommit(plan).status()).isEqualTo(200);
        scene.run(DETECTION);

        assertThat(remedy(operator, "strong-handover"))
                .startsWith("repair the link to us")
                .endsWith("--lost-region us");
        assertThat(operator.refusal("plan/region/set", "{'region':'eu','home':true}"))
                .contains("still-needed", "gramme cluster status");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "3"})
    void theAdvisedRecoveryEndsARemovalThatWaitsForADeadNode(String replicas) {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:4", ROUND_TRIP, Map.of("replication.n", replicas));
        PlanCalls operator = new PlanCalls(scene, 0);
        killAndWait(scene, 5);
        for (int i = 0; i < 20; i++) {
            assertThat(scene.http.data(3).send("PUT", "/v1/kv/b/k" + i, "v").status())
                    .isEqualTo(204);
        }

        JsonNode plan = operator.commit("region/remove", "{'region':'us'}");
        scene.run(DETECTION);
        String remedy = remedy(operator, "dead");
        Response recovered = operator.post("recover", "{'lost':['n6']}");

        assertThat(recovered.status()).as(recovered.text()).isEqualTo(200);
        scene.runUntil("us has left", () -> !scene.ring(0).regions().isSeveral());
        assertThat(plan.path("warnings").toString()).contains("n6 (dead)", "gramme cluster recover --lost n6");
        assertThat(remedy).endsWith("gramme cluster recover --lost n6");
        for (int i = 0; i < 20; i++) {
            assertThat(scene.http.data(0).get("/v1/kv/b/k" + i).text()).isEqualTo("v");
        }
    }

    @Test
    void refusesToLowerNOntoADeadOwnerUnlessThePlanRemovesIt() {
        RegionScene scene = bootstrap("eu:4");
        PlanCalls operator = new PlanCalls(scene, 0);
        killAndWait(scene, 3);

        assertThat(operator.refusal("plan/region/set", "{'n':1}")).contains("nodes-down", "n4 (dead)");

        operator.stage("leave", "{'node':'n4'}");
        operator.commit("region/set", "{'n':1}");
        scene.untilBalanced();
    }

    @Test
    void aReplicaSetDoesNotShrinkOntoAnOwnerThatDiedAfterTheCommit() {
        RegionScene scene = bootstrap("eu:3");
        PlanCalls operator = new PlanCalls(scene, 0);
        operator.commit("region/set", "{'n':1}");
        killAndWait(scene, 2);

        assertThat(operator.cluster().at("/partitions/withoutQuorum").asInt()).isZero();
        assertThat(operator.cluster().path("reasons").toString()).contains("cannot shrink");
        scene.http.startNodes(2);
        scene.untilBalanced();
    }

    @Test
    void refusesToRemoveAMemberWithoutWhichTheVotersHaveNoLiveMajority() {
        RegionScene scene = bootstrap("eu:4");
        int[] voters = IntStream.range(0, 4)
                .filter(node -> scene.ring(0).group().contains(scene.ringIndex(node)))
                .toArray();
        killAndWait(
                scene,
                IntStream.range(0, 4)
                        .filter(node -> node != voters[0] && node != voters[1])
                        .toArray());

        assertThat(new PlanCalls(scene, voters[0]).refusal("plan/leave", "{'node':'n" + (voters[1] + 1) + "'}"))
                .contains("nodes-down", "voters");
    }

    @Test
    void refusesToCancelTheReplacementOfMembersThatWouldBeDeadVoters() {
        RegionScene scene = bootstrap("eu:3");
        PlanCalls operator = new PlanCalls(scene, 0);
        scene.cluster.enableStrongKeys();
        scene.start("eu");
        scene.start("eu");
        operator.stage("replace", "{'node':'n2','by':'n4'}");
        operator.commit("replace", "{'node':'n3','by':'n5'}");
        killAndWait(scene, 1, 2);

        assertThat(PlanCalls.problem(scene.http.admin(0).send("DELETE", "/v1/admin/plan?cancel=true", "")))
                .contains("nodes-down", "voters");
    }

    @Test
    void refusesToCommitTheJoinOfANodeThatHasDiedSinceItWasStaged() {
        RegionScene scene = bootstrap("eu:3");
        PlanCalls operator = new PlanCalls(scene, 0);
        int added = scene.start("us");
        JsonNode plan = operator.stage("region/add", "{'region':'us','n':1}");
        killAndWait(scene, added);

        assertThat(PlanCalls.problem(operator.tryCommit(plan))).contains("nodes-down", "n4");
    }

    private static RegionScene withOneNodeRestartedAlone() {
        RegionScene scene = new StrongRegions("eu:3,us:1").scene;
        killAndWait(scene, 0, 1, 2, 3);
        scene.http.launch(0);
        scene.run(DETECTION);
        return scene;
    }

    @Test
    void everyRemedyLeadsToTheRecoveryIfARestartedNodeHasSeenNoOtherVoter() {
        RegionScene scene = withOneNodeRestartedAlone();
        PlanCalls operator = new PlanCalls(scene, 0);

        assertThat(remedy(operator, "region-unreachable")).endsWith("recover --lost-region us");
        assertThat(operator.refusal("plan/region/remove", "{'region':'us','lost':true}"))
                .contains("recover --lost-region us");
        assertThat(operator.refusal("recover", "{'lost':['n2']}")).contains("nodes-down", "--lost-region");
        Response recovered = operator.post("recover", "{'lostRegion':'us'}");
        assertThat(recovered.status()).as(recovered.text()).isEqualTo(200);
    }

    @Test
    void aRecoveryWaitsForVotersThatARestartedNodeHasNotSeenYet() {
        RegionScene scene = withOneNodeRestartedAlone();
        scene.cluster.loop.schedule(Duration.ofSeconds(1).toNanos(), "start", () -> {
            scene.http.launch(1);
            scene.http.launch(2);
        });

        assertThat(new PlanCalls(scene, 0).refusal("recover", "{'lostRegion':'us'}"))
                .contains("group-has-majority");
    }

    @Test
    void refusesToDeclareLiveVotersLost() {
        assertThat(new PlanCalls(bootstrap("eu:3"), 0).refusal("recover", "{'lost':['n2','n3']}"))
                .contains("still-needed", "n2, n3");
    }

    @Test
    void acceptsRegionNamesInAnyLetterCase() {
        RegionScene scene = bootstrap("eu:3");
        PlanCalls operator = new PlanCalls(scene, 0);
        scene.start("us");

        assertThat(operator.commit("region/add", "{'region':'US','n':1}")
                        .path("region")
                        .asText())
                .isEqualTo("us");
        assertThat(operator.refusal("recover", "{'lostRegion':'US'}")).contains("not down: n4");
    }
}
