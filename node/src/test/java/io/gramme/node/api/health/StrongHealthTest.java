package io.gramme.node.api.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterView.PeerView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.Recovery;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import io.gramme.ring.plan.PlanningResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The health of strong keys as n1 sees it, in a ring of n1, n2 and n3. */
class StrongHealthTest {
    private static final PeerView UP = new PeerView(Liveness.ALIVE, true);
    private static final PeerView DOWN = new PeerView(Liveness.DEAD, false);
    private static final PeerView REJOINING = peerWith(Condition.STRONG_REJOINING);
    private static final PeerView NEEDS_RECOVERY =
            peerWith(Condition.STRONG_REJOINING, Condition.STRONG_NEEDS_RECOVERY);

    private final Ring withoutStrongKeys = changedRing(InitialRing.create(
            RingShape.of(new ClusterId(1, 1), 16, 3), List.of(node(0), node(1), node(2)), FeatureLevel.SUPPORTED));
    private final Ring ring = changedRing(RingChanges.enableStrongKeys(withoutStrongKeys, Set.of()));

    private static PeerView peerWith(Condition... conditions) {
        return new PeerView(Liveness.ALIVE, true, Set.of(conditions), Set.of());
    }

    private static JoiningNode node(int index) {
        String address = "127.0.0.1:" + (7070 + index);
        return new JoiningNode(
                new NodeId(0, index), "n" + (index + 1), "z", 100, new Addresses(address, address, address));
    }

    private static Ring changedRing(ChangeResult change) {
        return ((ChangeResult.Changed) change).next();
    }

    private static Ring withThirdNodeReplaced(Ring ring) {
        PlanningResult planning = Planner.plan(ring, PlanRequest.of(new Edit.Replace(2, node(3))));
        return changedRing(RingChanges.commit(ring, ((PlanningResult.Planned) planning).plan(), Set.of()));
    }

    /** Returns the text and remedy of each reason. The peers start with n2. */
    private static Map<String, String> reasons(Ring ring, PeerView... peers) {
        Map<Integer, PeerView> byIndex =
                IntStream.range(0, peers.length).boxed().collect(Collectors.toMap(i -> i + 1, i -> peers[i]));
        return new StrongHealth(new ClusterView(ring, new NodeId(0, 0), byIndex, true), ring)
                .reasons().stream()
                        .collect(Collectors.toMap(
                                HealthReason::reason, HealthReason::textWithRemedy, (first, second) -> first));
    }

    @Test
    void reportsNothingWithAMajorityOrWithoutStrongKeys() {
        assertThat(reasons(ring, UP, DOWN)).isEmpty();
        assertThat(reasons(withThirdNodeReplaced(ring), UP, DOWN, UP)).isEmpty();
        assertThat(reasons(withoutStrongKeys, DOWN, DOWN)).isEmpty();
    }

    @Test
    void namesTheOwnersThatAreDown() {
        assertThat(reasons(ring, DOWN, DOWN))
                .containsOnlyKeys("strong-no-majority")
                .extractingByKey("strong-no-majority")
                .asString()
                .contains(
                        "strong keys of 16 partitions have no majority: n2 is down, n3 is down",
                        "recover --lost n2,n3");
    }

    @Test
    void aRejoinNamesTheOwnerThatItWaitsFor() {
        assertThat(reasons(ring, REJOINING, UP))
                .containsOnlyKeys("strong-rejoining")
                .extractingByKey("strong-rejoining")
                .asString()
                .endsWith("wait, and stop no other node");
        Map<String, String> blocked = reasons(ring, REJOINING, DOWN);
        assertThat(blocked.get("strong-rejoining"))
                .startsWith("n2 ")
                .contains("down: n3")
                .endsWith("recover --lost n3");
        assertThat(blocked.get("strong-no-majority")).contains("up to 16 partitions", "n2 does not vote, n3 is down");
    }

    @Test
    void aRejoinAlsoWaitsForTargetOwners() {
        assertThat(reasons(withThirdNodeReplaced(ring), REJOINING, UP, DOWN).get("strong-rejoining"))
                .contains("down: n4");
    }

    @Test
    void advisesARecoveryWithoutLostMembersIfAllOwnersAreUp() {
        assertThat(reasons(ring, NEEDS_RECOVERY, NEEDS_RECOVERY))
                .containsOnlyKeys("strong-no-majority", "strong-needs-recovery")
                .allSatisfy((reason, text) ->
                        assertThat(text).contains("gramme cluster recover,").doesNotContain("--lost"));
    }

    @Test
    void aMoveIsBlockedUntilTheMissingOwnersAreDeclaredLost() {
        Ring moving = withThirdNodeReplaced(ring);
        assertThat(reasons(moving, DOWN, DOWN, UP).get("strong-move-blocked"))
                .startsWith("n1 reports that 16 partitions cannot move")
                .endsWith("--lost n2,n3");
        assertThat(reasons(changedRing(Recovery.markLost(moving, Set.of(1, 2), Set.of())), DOWN, DOWN, UP))
                .containsOnlyKeys("strong-no-majority")
                .extractingByKey("strong-no-majority")
                .asString()
                .contains("n2 was declared lost", "gramme plan replace");
    }

    @Test
    void aMovingPartitionAlsoNeedsAMajorityOfItsTarget() {
        assertThat(reasons(withThirdNodeReplaced(ring), DOWN, UP, DOWN))
                .containsOnlyKeys("strong-no-majority")
                .extractingByKey("strong-no-majority")
                .asString()
                .contains("n2 is down, n4 is down");
    }
}
