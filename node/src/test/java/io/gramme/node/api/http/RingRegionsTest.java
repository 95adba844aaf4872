package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.app.RegionFixture;
import io.gramme.ring.plan.Edit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients receive about a cluster of several regions from {@code /v1/ring} and from batches. */
@Tag("full")
class RingRegionsTest {
    private final RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", Duration.ofMillis(100));

    private JsonNode ring(int node) {
        return Json.parse(fixture.http.data(node).get("/v1/ring").text().getBytes(StandardCharsets.UTF_8));
    }

    /** Clients of earlier releases use every member, and refuse a ring with an owner that is not one. */
    private static void assertOwnersAreMembers(JsonNode ring, String... names) {
        assertThat(ring.path("members").findValuesAsText("name")).containsExactlyInAnyOrder(names);
        List<JsonNode> indices = ring.path("members").findValues("index");
        assertThat(ring.path("rows")).hasSize(ring.path("partitions").asInt());
        assertThat(ring.path("rows"))
                .allSatisfy(row -> assertThat(row).isNotEmpty().isSubsetOf(indices));
    }

    @Test
    void listsTheLocalMembersAndTheAddressesOfAllRegions() {
        JsonNode ring = ring(4);

        assertOwnersAreMembers(ring, "n4", "n5", "n6");
        assertOwnersAreMembers(ring(0), "n1", "n2", "n3");
        assertThat(ring.path("region").asText()).isEqualTo("us");
        assertThat(ring.path("regions").findValuesAsText("name")).containsExactly("eu", "us");
        assertThat(ring.path("regions").findValuesAsText("home")).containsExactly("true", "false");
        assertThat(ring.path("remoteMembers").findValuesAsText("region")).containsExactly("eu", "eu", "eu");
        assertThat(ring.at("/regions/0/endpoints").valueStream().map(JsonNode::asText))
                .containsExactlyElementsOf(ring(0).path("members").findValuesAsText("data").stream()
                        .map(address -> "http://" + address)
                        .toList());
        assertThat(fixture.http.data(4).get("/v1/ring").header("ETag"))
                .isNotEqualTo(fixture.http.data(0).get("/v1/ring").header("ETag"));
    }

    /** The SDK parses both with the same code. */
    @Test
    void theResultsOfABatchReportRegionsLikeTheHeader() {
        SimHttpClient http = new SimHttpClient(fixture.http.data(4));
        String operations = "{'op':'get','bucket':'b','key':'k'},"
                + "{'op':'put','bucket':'b','key':'k','text':'v','regions':'each'},"
                + "{'op':'get','bucket':'b','key':'k','regions':'each'}";

        String results = http.expect(200, DocumentClient.json("POST /v1/batch {'operations':[" + operations + "]}"))
                .text();

        assertThat(Json.parse(results.getBytes(StandardCharsets.UTF_8)).findValuesAsText("regions"))
                .containsExactly("1/2; local=us", "2/2; local=us", "2/2; local=us");
    }

    @Test
    void showsAChangeOfNInItsOwnRegionAndCountsItsMovesInTheOthers() {
        fixture.commit(3, new Edit.SetReplicas(fixture.ring(3).region().id(), 2));
        fixture.runUntil(
                "the change has reached eu", () -> ring(0).at("/regions/1/n").asInt() == 2);

        assertThat(ring(0).path("n").asInt()).isEqualTo(3);
        assertThat(ring(0).at("/regions/1/moving").asInt()).isPositive();
        assertThat(ring(0).has("targets")).isFalse();
        assertOwnersAreMembers(ring(3), "n4", "n5", "n6");
        fixture.awaitBalanced();
        assertThat(ring(3).path("rows")).allMatch(row -> row.size() == 2);
        assertThat(ring(0).at("/regions/1/moving").asInt()).isZero();
    }
}
