package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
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
        RegionScene scene = RegionScene.bootstrap("eu:3", ROUND_TRIP, SETTINGS);
        RegionKeys.succeeds(scene.http.data(0).send("PUT", "/v1/kv/b/k", "value"));
        RegionKeys.succeeds(scene.http.data(0).send("PUT", "/v1/items/b/k/first", "value"));
        int added = scene.start("us");
        scene.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(scene.joining(added)));
        assertThat(scene.ring(added).regions().isSeveral())
                .as("the new node knows of its region")
                .isFalse();

        Response response = scene.http.data(added).get(path);

        assertThat(response.text()).contains("region-not-serving");
    }

    @Test
    void aReadOfEachRegionIncludesOneThatWasAddedSinceItsNodesRing() {
        RegionScene scene = RegionScene.bootstrap("eu:3", ROUND_TRIP, SETTINGS);
        int outdated = scene.start("eu");
        int added = scene.start("us");
        RingMessage.RingPull futilePull =
                new RingMessage.RingPull(Epoch.unpack(scene.ring(0).epoch().packed() + 100));
        scene.nodes.intercept(
                (node, message) -> node == outdated && message instanceof RingMessage.RingPull ? futilePull : message);
        scene.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(scene.joining(added)));
        scene.runUntil(
                "us serves", () -> scene.ring(0).regions().others().get(0).isServing());
        scene.run(Duration.ofSeconds(5));
        RegionKeys.succeeds(scene.http.data(added).send("PUT", "/v1/kv/b/k", "value"));
        assertThat(scene.ring(outdated).regions().isSeveral()).isFalse();
        scene.nodes.intercept((node, message) -> message);

        Response response = scene.http.data(outdated).get("/v1/kv/b/k?regions=each");

        assertThat(response.text()).isEqualTo("value");
        assertThat(response.header("Gramme-Regions")).startsWith("2/2");
    }

    @Test
    void aFetchOfTheRingAcrossACutDoesNotDelayOneWithinTheRegion() {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:2", ROUND_TRIP, SETTINGS);
        int notInTheRing = scene.start("us");
        List<Integer> fetching = new ArrayList<>();
        scene.nodes.intercept((node, message) -> {
            if (message instanceof RingMessage.RingPull) {
                fetching.add(node);
            }
            return message;
        });
        scene.cut("us");
        Epoch newer = scene.ring(0).epoch().next();

        List<Integer> fetchesSoFar = new ArrayList<>();
        for (int holder : new int[] {3, 4, notInTheRing, 1}) {
            scene.node(0)
                    .views(0)
                    .requestRing(newer, scene.node(holder).membership().self());
            scene.run(Duration.ofMillis(10));
            fetchesSoFar.add(fetching.size());
        }

        assertThat(fetchesSoFar).as("one fetch from each region").containsExactly(1, 1, 1, 2);
    }
}
