package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.app.RegionScene;
import io.gramme.ring.plan.Edit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What health and {@code /v1/ring} report about other regions. */
class RegionHealthTest {
    private static RegionScene startCluster(String layout) {
        return RegionScene.bootstrap(layout, Duration.ofMillis(100), Map.of("regions.maxLag", "40s"));
    }

    private static JsonNode json(String text) {
        return Json.parse(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Fails unless the status is 200, which load balancers and probes rely on. */
    private static JsonNode health(RegionScene scene, int node) {
        return json(new StrongClient(scene.http.admin(node))
                .expect(200, "GET /health/cluster")
                .text());
    }

    private static List<String> reasons(RegionScene scene, int node) {
        return health(scene, node)
                .path("troubles")
                .valueStream()
                .map(reason -> reason.path("member").asText() + " "
                        + reason.path("reason").asText())
                .toList();
    }

    private static JsonNode lagSeconds(RegionScene scene, int node, int to) {
        return json(scene.http.data(node).get("/v1/ring").text()).at("/regions/" + to + "/lagSeconds");
    }

    @Test
    void aCutIsOneReasonAndItsLagAnotherUntilTheRegionHasCaughtUp() {
        RegionScene scene = startCluster("eu:3,us:3");
        scene.runUntil("healthy", () -> reasons(scene, 0).isEmpty());
        scene.cut("us");
        new StrongClient(scene.http.data(0)).expect(204, "PUT /v1/kv/b/k v");
        scene.run(Duration.ofSeconds(25));

        assertThat(reasons(scene, 0)).containsExactly("us region-unreachable");
        assertThat(reasons(scene, 3)).containsExactly("eu region-unreachable");
        assertThat(health(scene, 0).at("/troubles/0/next").asText()).endsWith("gramme plan region remove us --lost");
        assertThat(health(scene, 3).at("/troubles/0/next").asText())
                .endsWith("gramme cluster recover --lost-region eu");
        for (int node : List.of(0, 3)) {
            assertThat(health(scene, node).at("/partitions/degraded").asInt()).isZero();
            new StrongClient(scene.http.admin(node)).expect(200, "GET /health/ready");
        }
        String etag = scene.http.data(0).get("/v1/ring").header("ETag");

        scene.run(Duration.ofSeconds(25));
        assertThat(reasons(scene, 0)).containsExactly("us region-unreachable", "us region-lag");
        assertThat(health(scene, 0).at("/troubles/1/text").asText()).contains(" s behind eu", "(40s)", "purging waits");
        assertThat(lagSeconds(scene, 0, 1).asInt()).isGreaterThan(40);
        assertThat(lagSeconds(scene, 0, 0).isMissingNode()).isTrue();
        assertThat(scene.http.data(0).get("/v1/ring").header("ETag")).isNotEqualTo(etag);

        scene.heal();
        scene.runUntil("healthy again", () -> reasons(scene, 0).isEmpty());
        scene.runUntil("no lag", () -> lagSeconds(scene, 0, 1).asInt(-1) == 0);
    }

    @Test
    void aSingleNodeOfAnotherRegionKeepsItsOwnReason() {
        RegionScene scene = startCluster("eu:3,us:3");
        scene.nodes.kill(4);
        scene.runUntil("n5 is dead", () -> reasons(scene, 0).contains("n5 dead"));
        assertThat(reasons(scene, 0)).containsExactly("n5 dead");

        scene.cut("us");
        scene.run(Duration.ofSeconds(25));
        assertThat(health(scene, 3).path("troubles"))
                .filteredOn(reason -> reason.path("member").asText().equals("n5"))
                .singleElement()
                .as("the remedy must not suggest that the nodes behind the cut are lost")
                .satisfies(match -> assertThat(match.path("next").asText()).doesNotContain("--lost"));
    }

    @Test
    void aRegionIsReportedWhileItFillsAndWhileItLeaves() {
        RegionScene scene = startCluster("eu:3");
        int added = scene.start("us");
        scene.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(scene.joining(added)));
        assertThat(reasons(scene, 0)).containsExactly("us region-filling");
        scene.runUntil("the region serves", () -> reasons(scene, 0).isEmpty());

        scene.commit(0, new Edit.RemoveRegion(scene.ring(added).region().id(), false));
        assertThat(reasons(scene, 0)).containsExactly("us region-leaving");
    }
}
