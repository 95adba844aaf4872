package io.gramme.node.replication.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.OwnerVerification;
import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.node.cluster.transport.TransferMessage.VerifiedCopy;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ownership;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** When a partition may switch from the replica set {0, 1, 2} to {0, 1, 3}. */
class SwitchRulesTest {
    private static final int PARTITION = 0;
    private static final Set<Integer> ALL = Set.of(0, 1, 2, 3);

    private final Ring ring = ringMovingTo(ReplicaSet.of(0, 1, 3));
    private final long attempt = ring.changedAt(PARTITION);
    private final Map<Integer, MovesState> states = new TreeMap<>();

    private static Ring ringMovingTo(ReplicaSet target) {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            initialMembers.add(
                    new JoiningNode(new NodeId(1, i), "n" + i, "a", 100, new Addresses("d:1", "a:1", "p:" + (i + 1))));
        }
        Ring initial = ((ChangeResult.Changed)
                        InitialRing.create(RingShape.of(new ClusterId(1, 2), 1, 3), initialMembers))
                .next();
        Ownership ownership = initial.ownership()
                .with(
                        Map.of(PARTITION, new Ownership.ReplicaSets(ReplicaSet.of(0, 1, 2), target)),
                        initial.epoch().next());
        return new Ring(
                initial.shape(),
                initial.epoch().next(),
                initial.members(),
                ownership,
                initial.voters(),
                initial.level());
    }

    private void reportOwner(int node, long missedWrites, boolean sealed) {
        states.put(node, new MovesState(ring.epoch(), true, -1, List.of(), List.of(sourceState(missedWrites, sealed))));
    }

    private SourceState sourceState(long missedWrites, boolean sealed) {
        return new SourceState(PARTITION, attempt, 5, missedWrites, sealed);
    }

    private void reportNewOwner(OwnerVerification... proofs) {
        VerifiedCopy verified = new VerifiedCopy(PARTITION, attempt, List.of(proofs));
        states.put(3, new MovesState(ring.epoch(), true, -1, List.of(verified), List.of()));
    }

    private SwitchRules.NextSteps nextSteps(Set<Integer> live) {
        return SwitchRules.nextSteps(ring, live, states);
    }

    private void reportThreeOwners() {
        for (int node = 0; node < 3; node++) {
            reportOwner(node, 0, false);
        }
    }

    @Test
    void nothingSwitchesBeforeTheNewOwnerHasComparedWithEveryLiveOwner() {
        reportThreeOwners();
        states.put(3, new MovesState(ring.epoch(), true, -1, List.of(), List.of()));
        assertThat(nextSteps(ALL).toSeal()).isEmpty();
        reportNewOwner(new OwnerVerification(0, 5, 0), new OwnerVerification(1, 5, 0));
        assertThat(nextSteps(ALL).toSeal()).as("one owner is missing").isEmpty();
        reportNewOwner(new OwnerVerification(0, 5, 0), new OwnerVerification(1, 5, 0), new OwnerVerification(2, 5, 0));
        assertThat(nextSteps(ALL).toSeal()).containsOnlyKeys(0, 1, 2);
        assertThat(nextSteps(ALL).sealed()).as("before they have confirmed").isEmpty();
    }

    @Test
    void aWriteThatTheTargetMissedSinceTheCheckBlocksTheSwitch() {
        reportThreeOwners();
        reportNewOwner(new OwnerVerification(0, 5, 0), new OwnerVerification(1, 5, 0), new OwnerVerification(2, 5, 0));
        reportOwner(1, 1, false);
        assertThat(nextSteps(ALL).toSeal()).isEmpty();
    }

    @Test
    void ignoresAProofFromBeforeAnOwnersRestart() {
        reportThreeOwners();
        reportNewOwner(new OwnerVerification(0, 5, 0), new OwnerVerification(1, 4, 0), new OwnerVerification(2, 5, 0));
        assertThat(nextSteps(ALL).toSeal()).isEmpty();
    }

    @Test
    void anUnresponsiveLiveOwnerBlocksTheSwitchButADeadOneDoesNot() {
        reportThreeOwners();
        reportNewOwner(new OwnerVerification(0, 5, 0), new OwnerVerification(1, 5, 0));
        states.remove(2);
        assertThat(nextSteps(ALL).toSeal()).isEmpty();
        assertThat(nextSteps(Set.of(0, 1, 3)).toSeal()).containsOnlyKeys(0, 1);
        assertThat(nextSteps(Set.of(3)).toSeal())
                .as("no owner is left to compare with")
                .isEmpty();
    }

    @Test
    void switchesOnceAllLiveOwnersConfirmedEvenIfTheNewOwnerDied() {
        for (int node = 0; node < 3; node++) {
            reportOwner(node, 0, true);
        }
        assertThat(nextSteps(Set.of(0, 1, 2)).sealed()).containsExactly(PARTITION);
        reportOwner(1, 0, false);
        assertThat(nextSteps(Set.of(0, 1, 2)).sealed()).isEmpty();
    }

    @Test
    void ignoresReportsAboutOtherReplicaSets() {
        reportThreeOwners();
        VerifiedCopy old = new VerifiedCopy(
                PARTITION,
                attempt - 1,
                List.of(
                        new OwnerVerification(0, 5, 0),
                        new OwnerVerification(1, 5, 0),
                        new OwnerVerification(2, 5, 0)));
        states.put(3, new MovesState(ring.epoch(), true, -1, List.of(old), List.of()));
        assertThat(nextSteps(ALL).toSeal()).isEmpty();
    }

    @Test
    void ignoresSealsInResponsesFromBeforeTheTargetChanged() {
        SourceState earlier = new SourceState(PARTITION, attempt - 1, 5, 0, true);
        for (int node = 0; node < 3; node++) {
            states.put(node, new MovesState(ring.epoch(), true, -1, List.of(), List.of(earlier)));
        }
        assertThat(nextSteps(ALL).sealed()).isEmpty();
    }

    @Test
    void comparesTheRemainingOwnersWhenAReplicaSetShrinks() {
        Ring shrinking = ringMovingTo(ReplicaSet.of(0, 1));
        assertThat(SwitchRules.survivorsMustVerify(shrinking, PARTITION)).isTrue();
        assertThat(SwitchRules.survivorsMustVerify(ring, PARTITION)).isFalse();
        reportThreeOwners();
        assertThat(SwitchRules.nextSteps(shrinking, ALL, states).toSeal()).isEmpty();
        for (int node = 0; node < 2; node++) {
            VerifiedCopy verified = new VerifiedCopy(
                    PARTITION, attempt, List.of(new OwnerVerification(1 - node, 5, 0), new OwnerVerification(2, 5, 0)));
            states.put(node, new MovesState(ring.epoch(), true, -1, List.of(verified), List.of(sourceState(0, false))));
        }
        assertThat(SwitchRules.nextSteps(shrinking, ALL, states).toSeal()).containsOnlyKeys(0, 1, 2);
    }
}
