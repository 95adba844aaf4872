package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RegionFixture;
import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.node.cluster.membership.OtherClusterEvidence;
import io.gramme.node.cluster.transport.ClockMessage;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bootstrap and joining with {@code node.region}. */
@Tag("full")
class RegionBootstrapSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);

    @Test
    void everyNodeSeesTheRingFromItsOwnRegion() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        for (String region : List.of("eu", "us")) {
            for (int node : fixture.nodesIn(region)) {
                Ring ring = fixture.node(node).views(0).current().ring();
                assertThat(ring.region().name()).isEqualTo(region);
                assertThat(ring.regions().home().name()).isEqualTo("eu");
                assertThat(ring.isOwner(0, fixture.ringIndex(node))).isTrue();
                assertThat(ring.localMembers()).extracting(Member::zone).containsExactly("a", "a", "a");
                assertThat(fixture.alarms(node)).isEmpty();
            }
        }

        int addedNode = fixture.startNode("us");
        assertThat(fixture.ring(addedNode).region().name()).isEqualTo("us");
        List<JoiningNode> candidates = new JoinCandidates(fixture.node(0).membership()).live();
        assertThat(candidates).containsExactly(fixture.joiningNode(addedNode));
        assertThat(fixture.crossRegion.bytes(ClockMessage.class)).isPositive();

        fixture.commit(3, new Edit.Join(candidates.get(0)));
        fixture.awaitBalanced();
        assertThat(fixture.ring(addedNode).localMembers()).hasSize(4);

        fixture.nodes.stop(4);
        fixture.http.startNodes(4);
        assertThat(fixture.ring(4).region().name()).isEqualTo("us");
    }

    @ParameterizedTest
    @CsvSource({"2, 80", "3, 200", "4, 300", "5, 400"})
    void aSlowLinkRaisesNoAlarmDuringBootstrap(long seed, int roundTripMillis) {
        Map<String, String> settings = Map.of("cluster.secret", "a secret of all regions");
        RegionFixture fixture =
                RegionFixture.bootstrap(seed, "eu:2,us:2,ap:1", Duration.ofMillis(roundTripMillis), settings);
        fixture.startNode("sa");
        fixture.run(Duration.ofSeconds(15));
        for (int node = 0; node < 6; node++) {
            assertThat(fixture.alarms(node)).isEmpty();
            assertThat(fixture.node(node).views(0).current().otherClusterEvidence())
                    .isEqualTo(OtherClusterEvidence.NONE);
        }
    }

    private static List<String> events(RegionFixture fixture, int node) {
        return fixture.node(node).events().eventsAfter(0).stream()
                .map(event -> event.text())
                .toList();
    }

    private static void restartWithSetting(RegionFixture fixture, int node, String key, String value) {
        fixture.nodes.stop(node);
        fixture.configure(node, key, value);
        fixture.http.startNodes(node);
    }

    @Test
    void theRingOverridesTheConfiguredRegionAndN() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        restartWithSetting(fixture, 3, "node.region", "EU");
        assertThat(fixture.ring(3).region().name()).isEqualTo("us");
        assertThat(fixture.alarms(3))
                .singleElement()
                .asString()
                .startsWith("this node is in region us in the ring and in eu");

        fixture.commit(0, new Edit.RenameRegion(fixture.ring(3).region().id(), "america"));
        fixture.awaitBalanced();
        restartWithSetting(fixture, 4, "replication.n", "2");
        assertThat(fixture.ring(4).shape().replicas()).isEqualTo(3);
        assertThat(fixture.alarms(4)).isEmpty();
        assertThat(events(fixture, 4)).anyMatch(text -> text.startsWith("this node is in region america in the ring"));
    }

    @Test
    void aNodeOfAnUnknownRegionIsOfferedAsThatRegion() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3", ROUND_TRIP);
        int addedNode = fixture.startNode("us");
        assertThat(fixture.ring(addedNode).region().name()).isEqualTo("eu");
        assertThat(events(fixture, addedNode)).anyMatch(text -> text.endsWith("gramme plan region add us"));

        JoiningNode candidate =
                new JoinCandidates(fixture.node(0).membership()).live().get(0);
        fixture.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(candidate));
        fixture.runUntil(
                "it is a member", () -> fixture.ring(addedNode).region().name().equals("us"));
    }
}
