package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.RegionPurgeFixture;
import io.gramme.node.app.StrongRegionFixture;
import io.gramme.node.cluster.transport.RingMessage;
import io.gramme.ring.Epoch;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that meet a new ring version in a cluster with regions. */
class RegionRingChangeSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);
    private static final Map<String, String> SETTINGS = Map.of("replication.partitions", "8");

    @ParameterizedTest
    @ValueSource(strings = {"/v1/kv/b/k", "/v1/items/b/k"})
    void aReadThatBeganBeforeItsNodeJoinedIsNotServedByTheFillingRegion(String path) {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3", ROUND_TRIP, SETTINGS);
        RegionPurgeFixture.assertSuccess(fixture.http.data(0).send("PUT", "/v1/kv/b/k", "value"));
        RegionPurgeFixture.assertSuccess(fixture.http.data(0).send("PUT", "/v1/items/b/k/first", "value"));
        int addedNode = fixture.startNode("us");
        fixture.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(fixture.joiningNode(addedNode)));
        assertThat(fixture.ring(addedNode).regions().isMultiRegion())
                .as("the new node's ring lists its region")
                .isFalse();

        Response response = fixture.http.data(addedNode).get(path);

        assertThat(response.text()).contains("region-not-serving");
    }

    @Test
    void aReadOfEachRegionIncludesOneThatWasAddedSinceItsNodesRing() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3", ROUND_TRIP, SETTINGS);
        int outdated = fixture.startNode("eu");
        int addedNode = fixture.startNode("us");
        withholdRings(fixture, outdated);
        fixture.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(fixture.joiningNode(addedNode)));
        fixture.runUntil(
                "us serves",
                () -> fixture.ring(0).regions().remoteRegions().get(0).isServing());
        fixture.run(Duration.ofSeconds(5));
        RegionPurgeFixture.assertSuccess(fixture.http.data(addedNode).send("PUT", "/v1/kv/b/k", "value"));
        assertThat(fixture.ring(outdated).regions().isMultiRegion()).isFalse();
        fixture.nodes.intercept((node, message) -> message);

        Response response = fixture.http.data(outdated).get("/v1/kv/b/k?regions=each");

        assertThat(response.text()).isEqualTo("value");
        assertThat(response.header("Gramme-Regions")).startsWith("2/2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "each"})
    void aReadAtANodeWithoutARegionFollowsAChangeOfTheHomeRegion(String regions) {
        RegionFixture fixture = new StrongRegionFixture("eu:3,us:1").regionFixture;
        int outdated = fixture.startNode("za");
        RegionPurgeFixture.assertSuccess(fixture.http.data(0).send("PUT", "/v1/kv/b/k?regions=each", "value"));
        withholdRings(fixture, outdated);
        fixture.commit(0, new Edit.SetHome(fixture.ring(3).region().id()));
        fixture.run(Duration.ofSeconds(5));
        assertThat(fixture.ring(outdated).region().name()).isEqualTo("eu");
        fixture.nodes.intercept((node, message) -> message);

        Response response = fixture.http.data(outdated).get("/v1/kv/b/k?regions=" + regions);

        assertThat(response.header("Gramme-Regions"))
                .isEqualTo(regions.equals("each") ? "2/2; local=us" : "1/2; local=us");
    }

    @Test
    void aFetchOfTheRingAcrossACutDoesNotDelayOneWithinTheRegion() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:2", ROUND_TRIP, SETTINGS);
        int notInTheRing = fixture.startNode("us");
        List<Integer> fetches = new ArrayList<>();
        fixture.nodes.intercept((node, message) -> {
            if (message instanceof RingMessage.RingPull) {
                fetches.add(node);
            }
            return message;
        });
        fixture.cut("us");
        Epoch newer = fixture.ring(0).epoch().next();

        List<Integer> fetchesSoFar = new ArrayList<>();
        for (int peer : new int[] {3, 4, notInTheRing, 1}) {
            fixture.node(0)
                    .views(0)
                    .requestRing(newer, fixture.node(peer).membership().self());
            fixture.run(Duration.ofMillis(10));
            fetchesSoFar.add(fetches.size());
        }

        assertThat(fetchesSoFar).as("one fetch from each region").containsExactly(1, 1, 1, 2);
    }

    /** Keeps a node on its ring until the interceptor is replaced. */
    private static void withholdRings(RegionFixture fixture, int outdated) {
        RingMessage.RingPull pullOfUnknownEpoch =
                new RingMessage.RingPull(Epoch.unpack(fixture.ring(0).epoch().packed() + 100));
        fixture.nodes.intercept((node, message) ->
                node == outdated && message instanceof RingMessage.RingPull ? pullOfUnknownEpoch : message);
    }
}
