package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.node.cluster.transport.ClockMessage;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegionFoundingSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);

    @Test
    void everyNodeSeesTheRingFromItsOwnRegion() {
        RegionScene scene = RegionScene.found("eu:3,us:3", ROUND_TRIP);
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
}
