package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.api.http.SimHttp;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An operator adds, changes, removes and loses regions through the admin routes. */
class RegionPlansSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(80);
    private static final int KEYS = 20;

    private static void write(RegionScene scene, int node, String query) {
        for (int i = 0; i < KEYS; i++) {
            Response stored = scene.http.data(node).send("PUT", "/v1/kv/b/k" + i + query, "v" + i);
            assertThat(stored.status()).as(stored.text()).isEqualTo(204);
        }
    }

    private static void assertHasAllKeys(RegionScene scene, int node) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(scene.http.data(node).get("/v1/kv/b/k" + i).text()).isEqualTo("v" + i);
        }
    }

    private static void destroy(RegionScene scene, String region) {
        Arrays.stream(scene.in(region)).forEach(scene.nodes::kill);
        scene.run(Duration.ofSeconds(30));
    }

    private static List<String> regions(RegionScene scene, int node) {
        return scene.ring(node).regions().all().stream().map(Region::name).toList();
    }

    private static void untilOnly(RegionScene scene, String region) {
        scene.runUntil(
                "only " + region + " is left",
                () -> Arrays.stream(scene.in(region))
                        .allMatch(node -> regions(scene, node).equals(List.of(region))));
    }

    @Test
    void refusesEveryRegionEditBelowFeatureLevelFour() {
        SimNodes nodes = new SimNodes(1, Map.of());
        nodes.setMaxLevel(0, new FeatureLevel(3, "0.3.0"));
        SimHttp http = new SimHttp(nodes);
        http.startNodes(0);

        Map.of(
                        "plan/region/add", "{\"region\":\"us\"}",
                        "plan/region/set", "{\"n\":1}",
                        "plan/region/remove", "{\"region\":\"default\"}",
                        "recover", "{\"lostRegion\":\"default\"}")
                .forEach((path, body) -> assertThat(http.admin(0)
                                .send("POST", "/v1/admin/" + path, body)
                                .problem())
                        .as(path)
                        .isEqualTo("older-members"));
    }

    @Test
    void namesTheRegionAndAddsAnotherWithAllItsWaitingNodes() {
        RegionScene scene = RegionScene.bootstrap("default:3", ROUND_TRIP);
        write(scene, 0, "");
        PlanCalls operator = new PlanCalls(scene, 1);
        assertThat(operator.cluster().has("regions")).isFalse();
        operator.commit("region/set", "{'name':'eu'}");
        assertThat(operator.refusal("plan/region/add", "{'region':'us'}")).contains("no-nodes", "node.region: us");
        int first = scene.start("us");
        scene.start("us");
        scene.start("asia");
        assertThat(operator.refusal("plan/join", "{'node':'n4'}")).contains("gramme plan region add");

        JsonNode plan = operator.commit("region/add", "{'region':'us','n':2}");

        assertThat(plan.path("region").asText()).isEqualTo("us");
        assertThat(plan.path("nodes").findValuesAsText("node")).containsExactly("n4", "n5");
        assertThat(plan.path("moves").asInt()).isEqualTo(2 * 16);
        assertThat(plan.path("bytes").asLong()).isPositive();
        JsonNode cluster = operator.cluster();
        assertThat(cluster.path("regions").findValuesAsText("state")).containsExactly("serving", "filling");
        assertThat(cluster.path("members").findValuesAsText("region")).containsExactly("eu", "eu", "eu", "us", "us");
        assertThat(cluster.path("members").findValuesAsText("partitions")).containsOnly("16");
        assertThat(cluster.path("withoutSeat").findValuesAsText("region")).containsExactly("asia");
        scene.runUntil(
                "us serves",
                () -> scene.ring(first).regions().isSeveral()
                        && scene.ring(first).region().isServing());
        scene.run(Duration.ofSeconds(1));
        assertHasAllKeys(scene, first);
    }

    @Test
    void changesAnotherRegionsMembersAndNFromAnyNodeButOnlyOneRegionPerPlan() {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        write(scene, 0, "?regions=each");
        int added = scene.start("us");
        PlanCalls operator = new PlanCalls(scene, 0);

        JsonNode join = operator.stage("join", "{'node':'n7'}");
        assertThat(operator.refusal("plan/weight", "{'node':'n1','weight':2}")).contains("only one region");
        assertThat(operator.refusal("plan/region/set", "{'n':2}")).contains("name one of eu, us");
        operator.commit("region/set", "{'region':'us','n':4,'home':true}");
        scene.run(Duration.ofSeconds(2));
        scene.untilBalanced();

        assertThat(join.path("region").asText()).isEqualTo("us");
        assertThat(join.path("nodes").findValuesAsText("node")).containsExactlyInAnyOrder("n4", "n5", "n6", "n7");
        assertThat(join.path("moves").asInt()).isEqualTo(12);
        assertThat(join.path("bytes").asLong()).isPositive();
        assertThat(scene.ring(0).current(0).size()).isEqualTo(3);
        assertThat(scene.ring(added).current(0).size()).isEqualTo(4);
        assertThat(scene.ring(0).regions().home().name()).isEqualTo("us");
        assertHasAllKeys(scene, added);
    }

    @Test
    void removingTheOldestRegionLeavesNothingBehind() {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        scene.cut("eu");
        write(scene, 0, "");
        scene.heal();
        scene.run(Duration.ofSeconds(5));
        PlanCalls operator = new PlanCalls(scene, 3);

        operator.commit("region/remove", "{'region':'eu'}");
        untilOnly(scene, "us");
        destroy(scene, "eu");

        assertHasAllKeys(scene, 4);
        assertOnlyKnows(scene, operator, "n4", "n5", "n6");
        scene.start("us");
        operator.commit("join", "{'node':'n7'}");
        scene.untilBalanced();
    }

    @Test
    void dropsALostRegionByAPlanOnlyWhileItsNodesAreDown() {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        write(scene, 3, "?regions=each");
        PlanCalls operator = new PlanCalls(scene, 0);
        String lost = "{'region':'us','lost':true}";
        assertThat(operator.refusal("plan/region/remove", lost)).contains("not down: n4, n5, n6");
        scene.cut("us");
        scene.run(Duration.ofSeconds(30));
        assertThat(operator.refusal("recover", "{'lostRegion':'us'}")).contains("plan region remove --lost");

        JsonNode plan = operator.stage("region/remove", lost);
        scene.heal();
        scene.run(Duration.ofSeconds(30));
        assertThat(PlanCalls.problem(operator.tryCommit(plan))).contains("not down");
        destroy(scene, "us");
        assertThat(operator.tryCommit(plan).status()).isEqualTo(200);

        assertThat(plan.path("region").asText()).isEqualTo("us");
        assertThat(plan.path("moves").asInt()).isZero();
        untilOnly(scene, "eu");
        assertHasAllKeys(scene, 1);
        assertOnlyKnows(scene, operator, "n1", "n2", "n3");
        assertRefusedOnReturn(scene, "us", 0);
    }

    /** scylladb#23227: losing one of two data centres took two rolling restarts. */
    @Test
    void recoversFromTheLossOfTheHomeRegionWithOneRequestAndNoRestart() {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        write(scene, 0, "?regions=each");
        PlanCalls operator = new PlanCalls(scene, 4);
        assertThat(operator.refusal("recover", "{'lostRegion':'eu'}")).contains("not down: n1, n2, n3");
        destroy(scene, "eu");
        assertThat(operator.refusal("recover", "{'lostRegion':'us'}")).contains("not down: n4, n5, n6");
        assertThat(operator.refusal("plan/region/remove", "{'region':'eu','lost':true}"))
                .contains("gramme cluster recover --lost-region eu");

        Response recovered = operator.post("recover", "{'lostRegion':'eu'}");

        assertThat(recovered.json().path("epoch").asText()).startsWith("2.");
        assertThat(regions(scene, 4)).containsExactly("us");
        untilOnly(scene, "us");
        assertHasAllKeys(scene, 3);
        assertThat(scene.http
                        .data(5)
                        .send("PUT", "/v1/kv/b/new?regions=each", "v")
                        .status())
                .isEqualTo(204);
        assertOnlyKnows(scene, operator, "n4", "n5", "n6");
        operator.commit("weight", "{'node':'n4','weight':2}");
        assertRefusedOnReturn(scene, "eu", 4);
    }

    private static void assertOnlyKnows(RegionScene scene, PlanCalls operator, String... names) {
        scene.run(Duration.ofSeconds(10));
        JsonNode cluster = operator.cluster();
        assertThat(cluster.path("members").findValuesAsText("name")).containsExactlyInAnyOrder(names);
        assertThat(cluster.path("withoutSeat")).isEmpty();
        assertThat(cluster.path("reasons")).isEmpty();
        for (int node : scene.in(cluster.path("region").asText())) {
            assertThat(scene.http
                            .admin(node)
                            .get("/v1/admin/hints")
                            .json()
                            .path("pending")
                            .asInt())
                    .isZero();
        }
    }

    private static void assertRefusedOnReturn(RegionScene scene, String region, int survivor) {
        List<Member> members = scene.ring(survivor).members().all();
        Arrays.stream(scene.in(region)).forEach(scene.http::launch);
        scene.run(Duration.ofSeconds(30));

        assertThat(scene.ring(survivor).members().all()).isEqualTo(members);
        assertThat(new PlanCalls(scene, survivor).cluster().path("withoutSeat")).isEmpty();
        for (int node : scene.in(region)) {
            assertThat(scene.http
                            .admin(node)
                            .get("/health/ready")
                            .json()
                            .path("codes")
                            .toString())
                    .contains("removed");
            assertThat(scene.http.data(node).send("PUT", "/v1/kv/b/late", "v").status())
                    .isEqualTo(503);
        }
    }
}
