package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.app.PlanCalls;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.SimNodes;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator adds, changes, removes and loses regions through the admin routes. */
@Tag("full")
class RegionPlansSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(80);
    private static final int KEY_COUNT = 20;

    private static void writeAllKeys(RegionFixture fixture, int node, String query) {
        for (int i = 0; i < KEY_COUNT; i++) {
            Response response = fixture.http.data(node).send("PUT", "/v1/kv/b/k" + i + query, "v" + i);
            assertThat(response.status()).as(response.text()).isEqualTo(204);
        }
    }

    private static void assertHasAllKeys(RegionFixture fixture, int node) {
        for (int i = 0; i < KEY_COUNT; i++) {
            assertThat(fixture.http.data(node).get("/v1/kv/b/k" + i).text()).isEqualTo("v" + i);
        }
    }

    private static void killRegion(RegionFixture fixture, String region) {
        Arrays.stream(fixture.nodesIn(region)).forEach(fixture.nodes::kill);
        fixture.run(Duration.ofSeconds(30));
    }

    private static List<String> regionNames(RegionFixture fixture, int node) {
        return fixture.ring(node).regions().all().stream().map(Region::name).toList();
    }

    private static void awaitOnlyRegion(RegionFixture fixture, String region) {
        fixture.runUntil(
                "only " + region + " is left",
                () -> Arrays.stream(fixture.nodesIn(region))
                        .allMatch(node -> regionNames(fixture, node).equals(List.of(region))));
    }

    @Test
    void refusesEveryRegionEditBelowFeatureLevelFour() {
        SimNodes nodes = new SimNodes(1, Map.of());
        nodes.setMaxLevel(0, new FeatureLevel(3, "0.3.0"));
        SimHttpCluster http = new SimHttpCluster(nodes);
        http.startNodes(0);

        Map.of(
                        "plan/region/add", "{\"region\":\"us\"}",
                        "plan/region/set", "{\"n\":1}",
                        "plan/region/remove", "{\"region\":\"default\"}",
                        "recover", "{\"lostRegion\":\"default\"}")
                .forEach((path, body) -> assertThat(http.admin(0)
                                .send("POST", "/v1/admin/" + path, body)
                                .problemType())
                        .as(path)
                        .isEqualTo("older-members"));
    }

    @Test
    void namesTheRegionAndAddsAnotherWithAllItsWaitingNodes() {
        RegionFixture fixture = RegionFixture.bootstrap("default:3", ROUND_TRIP);
        writeAllKeys(fixture, 0, "");
        PlanCalls operator = new PlanCalls(fixture, 1);
        assertThat(operator.clusterStatus().has("regions")).isFalse();
        operator.commit("region/set", "{'name':'eu'}");
        assertThat(operator.expectProblem("plan/region/add", "{'region':'us'}"))
                .contains("no-nodes", "node.region: us");
        int firstUsNode = fixture.startNode("us");
        fixture.startNode("us");
        fixture.startNode("asia");
        assertThat(operator.expectProblem("plan/join", "{'node':'n4'}")).contains("gramme plan region add");

        JsonNode plan = operator.commit("region/add", "{'region':'us','n':2}");

        assertThat(plan.path("region").asText()).isEqualTo("us");
        assertThat(plan.path("nodes").findValuesAsText("node")).containsExactly("n4", "n5");
        assertThat(plan.path("moves").asInt()).isEqualTo(2 * 16);
        assertThat(plan.path("bytes").asLong()).isPositive();
        fixture.runUntil(
                "the new ring is published",
                () -> fixture.node(1).views(0).current().ring().regions().isMultiRegion());
        JsonNode cluster = operator.clusterStatus();
        assertThat(cluster.path("regions").findValuesAsText("state")).containsExactly("serving", "filling");
        assertThat(cluster.path("members").findValuesAsText("region")).containsExactly("eu", "eu", "eu", "us", "us");
        assertThat(cluster.path("members").findValuesAsText("partitions")).containsOnly("16");
        assertThat(cluster.path("withoutSeat").findValuesAsText("region")).containsExactly("asia");
        fixture.runUntil(
                "us serves",
                () -> fixture.ring(firstUsNode).regions().isMultiRegion()
                        && fixture.ring(firstUsNode).region().isServing());
        fixture.run(Duration.ofSeconds(1));
        assertHasAllKeys(fixture, firstUsNode);
    }

    @Test
    void changesAnotherRegionsMembersAndNFromAnyNodeButOnlyOneRegionPerPlan() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        writeAllKeys(fixture, 0, "?regions=each");
        int addedNode = fixture.startNode("us");
        PlanCalls operator = new PlanCalls(fixture, 0);

        JsonNode joinPlan = operator.stage("join", "{'node':'n7'}");
        assertThat(operator.expectProblem("plan/weight", "{'node':'n1','weight':2}"))
                .contains("only one region");
        assertThat(operator.expectProblem("plan/region/set", "{'n':2}")).contains("name one of eu, us");
        operator.commit("region/set", "{'region':'us','n':4,'home':true}");
        fixture.run(Duration.ofSeconds(2));
        fixture.awaitBalanced();

        assertThat(joinPlan.path("region").asText()).isEqualTo("us");
        assertThat(joinPlan.path("nodes").findValuesAsText("node")).containsExactlyInAnyOrder("n4", "n5", "n6", "n7");
        assertThat(joinPlan.path("moves").asInt()).isEqualTo(12);
        assertThat(joinPlan.path("bytes").asLong()).isPositive();
        assertThat(fixture.ring(0).current(0).size()).isEqualTo(3);
        assertThat(fixture.ring(addedNode).current(0).size()).isEqualTo(4);
        assertThat(fixture.ring(0).regions().home().name()).isEqualTo("us");
        assertHasAllKeys(fixture, addedNode);
    }

    @Test
    void removingTheOldestRegionLeavesNothingBehind() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        fixture.cut("eu");
        writeAllKeys(fixture, 0, "");
        fixture.heal();
        fixture.run(Duration.ofSeconds(5));
        PlanCalls operator = new PlanCalls(fixture, 3);

        operator.commit("region/remove", "{'region':'eu'}");
        awaitOnlyRegion(fixture, "us");
        killRegion(fixture, "eu");

        assertHasAllKeys(fixture, 4);
        assertMembersAre(fixture, operator, "n4", "n5", "n6");
        fixture.startNode("us");
        operator.commit("join", "{'node':'n7'}");
        fixture.awaitBalanced();
    }

    @Test
    void dropsALostRegionByAPlanOnlyWhileItsNodesAreDown() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        writeAllKeys(fixture, 3, "?regions=each");
        PlanCalls operator = new PlanCalls(fixture, 0);
        String lostBody = "{'region':'us','lost':true}";
        assertThat(operator.expectProblem("plan/region/remove", lostBody)).contains("not down: n4, n5, n6");
        fixture.cut("us");
        fixture.run(Duration.ofSeconds(30));
        assertThat(operator.expectProblem("recover", "{'lostRegion':'us'}")).contains("plan region remove --lost");

        JsonNode plan = operator.stage("region/remove", lostBody);
        fixture.heal();
        fixture.run(Duration.ofSeconds(30));
        assertThat(PlanCalls.problem(operator.tryCommit(plan))).contains("not down");
        killRegion(fixture, "us");
        assertThat(operator.tryCommit(plan).status()).isEqualTo(200);

        assertThat(plan.path("region").asText()).isEqualTo("us");
        assertThat(plan.path("moves").asInt()).isZero();
        awaitOnlyRegion(fixture, "eu");
        assertHasAllKeys(fixture, 1);
        assertMembersAre(fixture, operator, "n1", "n2", "n3");
        assertRefusedOnReturn(fixture, "us", 0);
    }

    /** scylladb#23227: losing one of two data centres took two rolling restarts. */
    @Test
    void recoversFromTheLossOfTheHomeRegionWithOneRequestAndNoRestart() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        writeAllKeys(fixture, 0, "?regions=each");
        PlanCalls operator = new PlanCalls(fixture, 4);
        assertThat(operator.expectProblem("recover", "{'lostRegion':'eu'}")).contains("not down: n1, n2, n3");
        killRegion(fixture, "eu");
        assertThat(operator.expectProblem("recover", "{'lostRegion':'us'}")).contains("not down: n4, n5, n6");
        assertThat(operator.expectProblem("plan/region/remove", "{'region':'eu','lost':true}"))
                .contains("gramme cluster recover --lost-region eu");

        Response recovered = operator.post("recover", "{'lostRegion':'eu'}");

        assertThat(recovered.json().path("epoch").asText()).startsWith("2.");
        assertThat(regionNames(fixture, 4)).containsExactly("us");
        awaitOnlyRegion(fixture, "us");
        assertHasAllKeys(fixture, 3);
        assertThat(fixture.http
                        .data(5)
                        .send("PUT", "/v1/kv/b/new?regions=each", "v")
                        .status())
                .isEqualTo(204);
        assertMembersAre(fixture, operator, "n4", "n5", "n6");
        operator.commit("weight", "{'node':'n4','weight':2}");
        assertRefusedOnReturn(fixture, "eu", 4);
    }

    private static void assertMembersAre(RegionFixture fixture, PlanCalls operator, String... names) {
        fixture.run(Duration.ofSeconds(10));
        JsonNode cluster = operator.clusterStatus();
        assertThat(cluster.path("members").findValuesAsText("name")).containsExactlyInAnyOrder(names);
        assertThat(cluster.path("withoutSeat")).isEmpty();
        assertThat(cluster.path("reasons")).isEmpty();
        for (int node : fixture.nodesIn(cluster.path("region").asText())) {
            assertThat(fixture.http
                            .admin(node)
                            .get("/v1/admin/hints")
                            .json()
                            .path("pending")
                            .asInt())
                    .isZero();
        }
    }

    private static void assertRefusedOnReturn(RegionFixture fixture, String region, int survivor) {
        List<Member> members = fixture.ring(survivor).members().all();
        Arrays.stream(fixture.nodesIn(region)).forEach(fixture.http::startWithoutWaiting);
        fixture.run(Duration.ofSeconds(30));

        assertThat(fixture.ring(survivor).members().all()).isEqualTo(members);
        assertThat(new PlanCalls(fixture, survivor).clusterStatus().path("withoutSeat"))
                .isEmpty();
        for (int node : fixture.nodesIn(region)) {
            assertThat(fixture.http
                            .admin(node)
                            .get("/health/ready")
                            .json()
                            .path("codes")
                            .toString())
                    .contains("removed");
            assertThat(fixture.http.data(node).send("PUT", "/v1/kv/b/late", "v").status())
                    .isEqualTo(503);
        }
    }
}
