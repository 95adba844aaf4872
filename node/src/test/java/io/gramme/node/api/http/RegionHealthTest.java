package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.app.RegionFixture;
import io.gramme.ring.plan.Edit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What health and {@code /v1/ring} report about other regions. */
@Tag("full")
class RegionHealthTest {
    private static RegionFixture startCluster(String layout) {
        return RegionFixture.bootstrap(layout, Duration.ofMillis(100), Map.of("regions.maxLag", "40s"));
    }

    private static JsonNode json(String text) {
        return Json.parse(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Fails unless the status is 200, which load balancers and probes rely on. */
    private static JsonNode health(RegionFixture fixture, int node) {
        return json(new SimHttpClient(fixture.http.admin(node))
                .expect(200, "GET /health/cluster")
                .text());
    }

    private static List<String> reasons(RegionFixture fixture, int node) {
        return health(fixture, node)
                .path("troubles")
                .valueStream()
                .map(reason -> reason.path("member").asText() + " "
                        + reason.path("reason").asText())
                .toList();
    }

    private static JsonNode lagSeconds(RegionFixture fixture, int node, int region) {
        return json(fixture.http.data(node).get("/v1/ring").text()).at("/regions/" + region + "/lagSeconds");
    }

    @Test
    void backupsContinueInTheHomeRegionDuringACut() {
        RegionFixture fixture = startCluster("eu:2,us:3");
        SimHttpCluster.Port home = fixture.http.admin(0);
        SimHttpCluster.Port other = fixture.http.admin(3);
        fixture.runUntil(
                "the lag is known",
                () -> home.get("/v1/admin/backup/source")
                        .json()
                        .path("regionLagMillis")
                        .has("us"));
        assertThat(other.get("/v1/admin/backup/source").json().path("members").asInt())
                .isEqualTo(2);
        assertThat(home.get("/v1/admin/backup").json().has("laggingRegions")).isFalse();
        fixture.cut("us");
        fixture.run(Duration.ofSeconds(25));

        JsonNode lagging = home.get("/v1/admin/backup").json().path("laggingRegions");
        assertThat(lagging.findValuesAsText("name")).containsExactly("us");
        assertThat(lagging.path(0).path("lagMillis").asLong()).isGreaterThan(10_000);
        assertThat(home.get("/v1/admin/backup/source").status()).isEqualTo(200);
        Response reported = home.send("PUT", "/v1/admin/backup/progress", "{\"location\":\"/b\"}");
        assertThat(reported.json().path("pendingNodes")).hasSize(3);
        fixture.http.nodes().heal();
        fixture.http.await(
                "the other region has the state",
                () -> other.get("/v1/admin/backup").text(),
                text -> text.contains("/b"));
    }

    @Test
    void aRegionThatIsCutOffFromTheHomeRegionMarksItsBackupSource() {
        RegionFixture fixture = startCluster("eu:2,us:3");
        fixture.runUntil("healthy", () -> reasons(fixture, 3).isEmpty());
        assertThat(backupSource(fixture, 3).has("homeUnreachable")).isFalse();
        fixture.cut("us");
        fixture.run(Duration.ofSeconds(25));

        new SimHttpClient(fixture.http.data(0)).expect(201, "PUT /v1/buckets/b {\"ttl\":\"1h\"}");

        assertThat(backupSource(fixture, 0).has("homeUnreachable")).isFalse();
        assertThat(backupSource(fixture, 3).findValuesAsText("bucket")).doesNotContain("b");
        assertThat(backupSource(fixture, 3).path("homeUnreachable").asBoolean()).isTrue();
    }

    private static JsonNode backupSource(RegionFixture fixture, int node) {
        return new SimHttpClient(fixture.http.admin(node))
                .expect(200, "GET /v1/admin/backup/source")
                .json();
    }

    @Test
    void reportsACutAndItsLagSeparatelyUntilTheRegionCatchesUp() {
        RegionFixture fixture = startCluster("eu:3,us:3");
        fixture.runUntil("healthy", () -> reasons(fixture, 0).isEmpty());
        fixture.cut("us");
        new SimHttpClient(fixture.http.data(0)).expect(204, "PUT /v1/kv/b/k v");
        fixture.run(Duration.ofSeconds(25));

        assertThat(reasons(fixture, 0)).containsExactly("us region-unreachable");
        assertThat(reasons(fixture, 3)).containsExactly("eu region-unreachable");
        assertThat(health(fixture, 0).at("/troubles/0/next").asText()).endsWith("gramme plan region remove us --lost");
        assertThat(health(fixture, 3).at("/troubles/0/next").asText())
                .endsWith("gramme cluster recover --lost-region eu");
        for (int node : List.of(0, 3)) {
            assertThat(health(fixture, node).at("/partitions/degraded").asInt()).isZero();
            new SimHttpClient(fixture.http.admin(node)).expect(200, "GET /health/ready");
        }
        String etag = fixture.http.data(0).get("/v1/ring").header("ETag");

        fixture.run(Duration.ofSeconds(25));
        assertThat(reasons(fixture, 0)).containsExactly("us region-unreachable", "us region-lag");
        assertThat(health(fixture, 0).at("/troubles/1/text").asText())
                .contains(" s behind eu", "(40s)", "purging waits");
        assertThat(lagSeconds(fixture, 0, 1).asInt()).isGreaterThan(40);
        assertThat(lagSeconds(fixture, 0, 0).isMissingNode()).isTrue();
        assertThat(fixture.http.data(0).get("/v1/ring").header("ETag")).isNotEqualTo(etag);

        fixture.heal();
        fixture.runUntil("healthy again", () -> reasons(fixture, 0).isEmpty());
        fixture.runUntil("no lag", () -> lagSeconds(fixture, 0, 1).asInt(-1) == 0);
    }

    @Test
    void reportsADeadNodeOfAnotherRegionIndividually() {
        RegionFixture fixture = startCluster("eu:3,us:3");
        fixture.nodes.kill(4);
        fixture.runUntil("n5 is dead", () -> reasons(fixture, 0).contains("n5 dead"));
        assertThat(reasons(fixture, 0)).containsExactly("n5 dead");

        fixture.cut("us");
        fixture.run(Duration.ofSeconds(25));
        assertThat(health(fixture, 3).path("troubles"))
                .filteredOn(reason -> reason.path("member").asText().equals("n5"))
                .singleElement()
                .as("the remedy must not suggest that the nodes behind the cut are lost")
                .satisfies(match -> assertThat(match.path("next").asText()).doesNotContain("--lost"));
    }

    @Test
    void aRegionIsReportedWhileItFillsAndWhileItLeaves() {
        RegionFixture fixture = startCluster("eu:3");
        int added = fixture.startNode("us");
        fixture.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(fixture.joiningNode(added)));
        assertThat(reasons(fixture, 0)).containsExactly("us region-filling");
        fixture.runUntil("the region serves", () -> reasons(fixture, 0).isEmpty());

        fixture.commit(0, new Edit.RemoveRegion(fixture.ring(added).region().id(), false));
        assertThat(reasons(fixture, 0)).containsExactly("us region-leaving");
    }
}
