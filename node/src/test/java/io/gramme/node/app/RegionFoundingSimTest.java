package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.node.cluster.membership.OtherClusters;
import io.gramme.node.cluster.transport.ClockMessage;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bootstrap and joining with {@code node.region}. */
class RegionFoundingSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);

    @Test
    void everyNodeSeesTheRingFromItsOwnRegion() {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        for (String region : List.of("eu", "us")) {
            for (int node : scene.in(region)) {
                Ring ring = scene.node(node).views(0).current().ring();
                assertThat(ring.region().name()).isEqualTo(region);
                assertThat(ring.regions().home().name()).isEqualTo("eu");
                assertThat(ring.isOwner(0, scene.ringIndex(node))).isTrue();
                assertThat(ring.localMembers()).extracting(Member::zone).containsExactly("a", "a", "a");
                assertThat(scene.alarms(node)).isEmpty();
            }
        }

        int added = scene.start("us");
        assertThat(scene.ring(added).region().name()).isEqualTo("us");
        List<JoiningNode> candidates = new JoinCandidates(scene.node(0).membership()).live();
        assertThat(candidates).containsExactly(scene.joining(added));
        assertThat(scene.crossings.bytes(ClockMessage.class)).isPositive();

        scene.commit(3, new Edit.Join(candidates.get(0)));
        scene.untilBalanced();
        assertThat(scene.ring(added).localMembers()).hasSize(4);

        scene.nodes.stop(4);
        scene.http.startNodes(4);
        assertThat(scene.ring(4).region().name()).isEqualTo("us");
    }

    @ParameterizedTest
    @CsvSource({"2, 80", "3, 200", "4, 300", "5, 400"})
    void aSlowLinkRaisesNoAlarmDuringBootstrap(long seed, int roundTripMillis) {
        Map<String, String> secret = Map.of("cluster.secret", "a secret of all regions");
        RegionScene scene = RegionScene.bootstrap(seed, "eu:2,us:2,ap:1", Duration.ofMillis(roundTripMillis), secret);
        scene.start("sa");
        scene.run(Duration.ofSeconds(15));
        for (int node = 0; node < 6; node++) {
            assertThat(scene.alarms(node)).isEmpty();
            assertThat(scene.node(node).views(0).current().otherClusters()).isEqualTo(OtherClusters.NONE);
        }
    }

    private static List<String> events(RegionScene scene, int node) {
        return scene.node(node).events().since(0).stream()
                .map(event -> event.text())
                .toList();
    }

    private static void restart(RegionScene scene, int node, String key, String value) {
        scene.nodes.stop(node);
        scene.configure(node, key, value);
        scene.http.startNodes(node);
    }

    @Test
    void theRingOverridesTheConfiguredRegionAndN() {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        restart(scene, 3, "node.region", "EU");
        assertThat(scene.ring(3).region().name()).isEqualTo("us");
        assertThat(scene.alarms(3))
                .singleElement()
                .asString()
                .startsWith("this node is in region us in the ring and in eu");

        scene.commit(0, new Edit.RenameRegion(scene.ring(3).region().id(), "america"));
        scene.untilBalanced();
        restart(scene, 4, "replication.n", "2");
        assertThat(scene.ring(4).shape().replicas()).isEqualTo(3);
        assertThat(scene.alarms(4)).isEmpty();
        assertThat(events(scene, 4)).anyMatch(text -> text.startsWith("this node is in region america in the ring"));
    }

    @Test
    void aNodeOfAnUnknownRegionIsOfferedAsThatRegion() {
        RegionScene scene = RegionScene.bootstrap("eu:3", ROUND_TRIP);
        int added = scene.start("us");
        assertThat(scene.ring(added).region().name()).isEqualTo("eu");
        assertThat(events(scene, added)).anyMatch(text -> text.endsWith("gramme plan region add us"));

        JoiningNode candidate =
                new JoinCandidates(scene.node(0).membership()).live().get(0);
        scene.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(candidate));
        scene.runUntil("it is a member", () -> scene.ring(added).region().name().equals("us"));
    }
}
