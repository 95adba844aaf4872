package io.gramme.ring.change;

import static io.gramme.ring.RingFixture.addresses;
import static io.gramme.ring.RingFixture.changed;
import static io.gramme.ring.RingFixture.commit;
import static io.gramme.ring.RingFixture.join;
import static io.gramme.ring.RingFixture.movingPartitions;
import static io.gramme.ring.RingFixture.node;
import static io.gramme.ring.RingFixture.plan;
import static io.gramme.ring.RingFixture.refusalOf;
import static io.gramme.ring.RingFixture.ring;
import static io.gramme.ring.RingFixture.switchAll;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.MemberState;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Ring;
import io.gramme.ring.RingFixture;
import io.gramme.ring.RingShape;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.Plan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RingChangesTest {
    @Test
    void initialMembersProposeTheSameRingInAnyDiscoveryOrder() {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            initialMembers.add(node(i, "z" + i, 100));
        }
        RingShape shape = RingShape.of(RingFixture.CLUSTER, 256, 3);
        Ring first = changed(InitialRing.create(shape, initialMembers));
        Collections.shuffle(initialMembers, new Random(1));
        assertThat(changed(InitialRing.create(shape, initialMembers))).isEqualTo(first);
        assertThat(first.epoch()).isEqualTo(Epoch.FIRST);
        assertThat(first.members().all()).hasSize(5);
        assertThat(first.ownership().movingCount()).isZero();
    }

    @Test
    void theInitialRingRejectsNoMembersAndDuplicates() {
        RingShape shape = RingShape.of(RingFixture.CLUSTER, 256, 3);
        assertThat(refusalOf(InitialRing.create(shape, List.of())).reason()).isEqualTo(Reason.NO_NODES);
        JoiningNode member = node(1, "z", 1);
        assertThat(refusalOf(InitialRing.create(shape, List.of(member, member))).reason())
                .isEqualTo(Reason.ALREADY_KNOWN);
    }

    @Test
    void aCommitSetsTargetsAndKeepsTheCurrentReplicaSets() {
        Ring ring = ring(64, 3, 4, 2);
        Ring next = commit(ring, join(4, "z0"));
        assertThat(next.epoch()).isEqualTo(new Epoch(1, 2));
        assertThat(next.ownership().current()).isEqualTo(ring.ownership().current());
        for (int p = 0; p < 64; p++) {
            boolean pending = !next.target(p).isEmpty();
            assertThat(next.changedAt(p)).isEqualTo(pending ? next.epoch().packed() : ring.changedAt(p));
        }
    }

    @Test
    void aSwitchMakesOnlyTheSelectedTargetsCurrent() {
        Ring ring = commit(ring(64, 3, 4, 2), join(4, "z0"));
        List<Integer> batch = movingPartitions(ring).subList(0, 5);
        Ring next = changed(RingChanges.switchPartitions(ring, batch, Set.of()));
        for (int p = 0; p < 64; p++) {
            boolean switched = batch.contains(p);
            assertThat(next.current(p)).isEqualTo(switched ? ring.target(p) : ring.current(p));
            assertThat(next.target(p).isEmpty())
                    .isEqualTo(switched || ring.target(p).isEmpty());
        }
        assertThat(refusalOf(RingChanges.switchPartitions(next, batch, Set.of()))
                        .reason())
                .isEqualTo(Reason.NO_TARGET);
        assertThat(refusalOf(RingChanges.switchPartitions(next, List.of(-1), Set.of()))
                        .reason())
                .isEqualTo(Reason.NO_TARGET);
        assertThat(refusalOf(RingChanges.switchPartitions(next, List.of(), Set.of()))
                        .reason())
                .isEqualTo(Reason.NOTHING_TO_DO);
    }

    @Test
    void aLaterCommitReplacesTargetsThatHaveNotBecomeCurrent() {
        Ring joining = commit(ring(64, 3, 4, 1), join(4, "z0"));
        Ring leaving = commit(joining, new Edit.Leave(4));
        assertThat(leaving.ownership().movingCount()).isZero();
        assertThat(RingChanges.retirable(leaving)).containsExactly(4);
    }

    @Test
    void aPlanIsRebasedAfterSwitchesAndAddressChanges() {
        Ring ring = commit(ring(64, 3, 4, 1), join(4, "z0"));
        Plan plan = plan(ring, join(5, "z0"));
        Ring switched = changed(
                RingChanges.switchPartitions(ring, movingPartitions(ring).subList(0, 9), Set.of()));
        Ring readdressed = changed(RingChanges.updateAddresses(switched, 2, addresses(99), Set.of()));
        Ring next = changed(RingChanges.commit(readdressed, plan, Set.of()));
        assertThat(next.epoch()).isEqualTo(new Epoch(1, 5));
        assertThat(next.members().at(2).addresses()).isEqualTo(addresses(99));
        for (int p = 0; p < 64; p++) {
            assertThat(next.ownership()
                            .targetOrCurrent(p)
                            .sameOwners(plan.owners().replicaSet(p)))
                    .isTrue();
            assertThat(next.current(p)).isEqualTo(readdressed.current(p));
        }
    }

    @Test
    void aPlanSupersededByAnotherPlanIsRefused() {
        Ring ring = ring(64, 3, 4, 1);
        Plan stalePlan = plan(ring, join(5, "z0"));
        Ring next = commit(ring, join(4, "z0"));
        assertThat(refusalOf(RingChanges.commit(next, stalePlan, Set.of())).reason())
                .isEqualTo(Reason.SUPERSEDED);
        Ring reweighted = commit(ring, new Edit.SetWeight(1, 101));
        assertThat(refusalOf(RingChanges.commit(reweighted, plan(ring, new Edit.SetWeight(1, 102)), Set.of()))
                        .text())
                .contains("1.1", "1.2");
    }

    @Test
    void aPlanSupersededByACancelIsRefusedEvenWithTheSameMembers() {
        Ring changing = commit(ring(64, 3, 5, 1), new Edit.SetWeight(1, 300));
        Plan plan = plan(changing, join(5, "z0"));
        Ring cancelled = changed(RingChanges.cancel(changing, Set.of()));
        assertThat(cancelled.members()).isEqualTo(changing.members());
        assertThat(refusalOf(RingChanges.commit(cancelled, plan, Set.of())).reason())
                .isEqualTo(Reason.SUPERSEDED);
    }

    @Test
    void cancelDropsTargetsAndRestoresMemberStates() {
        Ring ring = ring(64, 3, 5, 1);
        Ring changing = commit(ring, new Edit.Leave(2), join(5, "z0"));
        Ring cancelled = changed(RingChanges.cancel(changing, Set.of()));
        assertThat(cancelled.epoch()).isEqualTo(new Epoch(1, 3));
        assertThat(cancelled.ownership().movingCount()).isZero();
        assertThat(cancelled.ownership().current()).isEqualTo(ring.ownership().current());
        assertThat(cancelled.members().at(2).state()).isEqualTo(MemberState.SEATED);
        assertThat(cancelled.members().at(5).state()).isEqualTo(MemberState.LEAVING);
        Ring retired = changed(RingChanges.retire(cancelled, Set.of(5), Set.of()));
        assertThat(retired.members().all()).hasSize(5);
        assertThat(retired.members().nextIndex()).isEqualTo(6);
        assertThat(refusalOf(RingChanges.cancel(retired, Set.of())).reason()).isEqualTo(Reason.NOTHING_TO_DO);
    }

    @Test
    void aCancelledReplacementRestoresTheName() {
        Ring ring = ring(64, 3, 4, 1);
        JoiningNode replacement = node(9, "z0", 100);
        String provisionalName = "n1~" + replacement.id().prefix();
        int oldIndex = ring.members().byName("n1").orElseThrow().index();
        Ring changing = commit(
                ring,
                new Edit.Replace(
                        oldIndex,
                        new JoiningNode(replacement.id(), provisionalName, "z0", 100, replacement.addresses())));
        assertThat(changing.members().at(4).name()).isEqualTo("n1");
        Ring cancelled = changed(RingChanges.cancel(changing, Set.of()));
        assertThat(cancelled.members().at(oldIndex).name()).isEqualTo("n1");
        assertThat(cancelled.members().at(4).name()).isEqualTo(provisionalName);
    }

    @Test
    void retiresOnlyMembersThatOwnNothing() {
        Ring ring = commit(ring(64, 3, 5, 1), new Edit.Leave(2));
        assertThat(RingChanges.retirable(ring)).isEmpty();
        assertThat(refusalOf(RingChanges.retire(ring, Set.of(2), Set.of())).reason())
                .isEqualTo(Reason.STILL_NEEDED);
        assertThat(refusalOf(RingChanges.retire(ring, Set.of(1), Set.of())).reason())
                .isEqualTo(Reason.STILL_NEEDED);
        assertThat(refusalOf(RingChanges.retire(ring, Set.of(8), Set.of())).reason())
                .isEqualTo(Reason.UNKNOWN_MEMBER);
        Ring afterRetire = changed(RingChanges.retire(switchAll(ring), Set.of(2), Set.of()));
        assertThat(afterRetire.members().at(2)).isNull();
        assertThat(afterRetire.members().departed()).hasSize(1);
    }

    @Test
    void aPlanThatRemovesAVoterNamesALiveSuccessor() {
        Ring ring = ring(64, 3, 5, 5);
        int voter = ring.voters().nodes().get(0);
        Set<Integer> dead = Set.of(ring.voters().nodes().get(1));
        Ring next = changed(RingChanges.commit(ring, plan(ring, new Edit.Leave(voter)), dead));
        assertThat(next.voters().nodes()).hasSize(3).doesNotContain(voter).doesNotContainAnyElementsOf(dead);
    }

    @Test
    void recoveryRaisesTheTermAndTheIndicesAndKeepsTheReplicaSets() {
        Ring ring = ring(64, 3, 5, 5);
        List<Integer> group = ring.voters().nodes();
        Set<Integer> lost = Set.of(group.get(0), group.get(1));
        Ring next = changed(Recovery.recover(ring, lost, Set.of()));
        assertThat(next.epoch()).isEqualTo(new Epoch(2, 2));
        assertThat(next.epoch()).isGreaterThan(new Epoch(1, 1_000_000));
        assertThat(next.members().nextIndex()).isEqualTo(256);
        assertThat(next.voters().nodes()).hasSize(3).doesNotContainAnyElementsOf(lost);
        assertThat(next.ownership()).isEqualTo(ring.ownership());
        Ring joined = commit(next, join(7, "z0"));
        assertThat(joined.members().at(256)).isNotNull();
        assertThat(joined.ownership().targetOrCurrent(0).toArray()).doesNotContain(group.get(0), group.get(1));
    }

    @Test
    void recoveryIsRefusedWhileTheGroupHasItsMajority() {
        Ring ring = ring(64, 3, 5, 5);
        Set<Integer> oneVoter = Set.of(ring.voters().nodes().get(0));
        assertThat(refusalOf(Recovery.recover(ring, oneVoter, Set.of())).reason())
                .isEqualTo(Reason.GROUP_HAS_MAJORITY);
        assertThat(refusalOf(Recovery.recover(ring, Set.of(0, 1, 2, 3, 4), Set.of()))
                        .reason())
                .isEqualTo(Reason.NO_NODES);
        assertThat(refusalOf(Recovery.recover(ring, Set.of(77), Set.of())).reason())
                .isEqualTo(Reason.UNKNOWN_MEMBER);
        Ring nearIndexLimit = new Ring(
                ring.shape(),
                ring.epoch(),
                ring.members().withNextIndex(3900),
                ring.ownership(),
                ring.voters(),
                ring.level());
        assertThat(refusalOf(Recovery.recover(nearIndexLimit, Set.of(0, 1, 2), Set.of()))
                        .reason())
                .isEqualTo(Reason.NO_INDEX_LEFT);
    }

    @Test
    void aPlanFromBeforeARecoveryIsRefused() {
        Ring ring = ring(64, 3, 5, 5);
        Plan plan = plan(ring, join(5, "z0"));
        Set<Integer> group = Set.copyOf(ring.voters().nodes());
        Ring recovered = changed(Recovery.recover(ring, group, Set.of()));
        assertThat(refusalOf(RingChanges.commit(recovered, plan, Set.of())).reason())
                .isEqualTo(Reason.SUPERSEDED);
    }

    private static Ring withStrongKeys(Ring ring) {
        return changed(RingChanges.enableStrongKeys(ring.with(FeatureLevel.SUPPORTED), Set.of()));
    }

    @Test
    void onlyRecoveriesAdvanceStrongSince() {
        Ring ring = withStrongKeys(ring(64, 3, 5, 5));
        assertThat(ring.level().strongSince()).isEqualTo(2);
        assertThat(refusalOf(RingChanges.enableStrongKeys(ring, Set.of())).reason())
                .isEqualTo(Reason.NOTHING_TO_DO);
        assertThat(switchAll(commit(ring, join(5, "z0"))).level()).isEqualTo(ring.level());
        for (ChangeResult recovery : List.of(
                Recovery.recover(ring, Set.copyOf(ring.voters().nodes()), Set.of()),
                Recovery.markLost(ring, Set.of(4), Set.of()),
                Recovery.markLost(ring, Set.of(), Set.of()),
                Recovery.afterRestore(ring, Map.of(), Set.of()))) {
            assertThat(changed(recovery).level().strongSince()).isEqualTo(3);
        }
        assertThat(changed(Recovery.markLost(ring(64, 3, 5, 5).with(FeatureLevel.SUPPORTED), Set.of(4), Set.of()))
                        .hasStrongKeys())
                .isFalse();
    }

    @Test
    void strongHistoryIsAtRiskWhereAMajorityOfTheOwnersIsMissing() {
        Ring ring = withStrongKeys(ring(64, 3, 5, 5));
        List<Integer> sharedPartitions = IntStream.range(0, 64)
                .filter(p -> ring.isOwner(p, 3) && ring.isOwner(p, 4))
                .boxed()
                .toList();
        assertThat(Recovery.strongHistoryAtRisk(ring, Set.of(4))).isEmpty();
        assertThat(Recovery.strongHistoryAtRisk(ring, Set.of(3, 4)))
                .isNotEmpty()
                .isEqualTo(sharedPartitions);
        Ring oneLost = changed(Recovery.markLost(ring, Set.of(4), Set.of()));
        assertThat(Recovery.strongHistoryAtRisk(oneLost, Set.of(3))).isEqualTo(sharedPartitions);
        Ring twoLost = changed(Recovery.markLost(oneLost, Set.of(3), Set.of()));
        assertThat(Recovery.strongHistoryAtRisk(twoLost, Set.of()))
                .as("reported before")
                .isEmpty();
        assertThat(Recovery.strongHistoryAtRisk(withStrongKeys(ring(64, 2, 5, 5)), Set.of(4)))
                .as("with two replicas, both have every change")
                .isEmpty();
        assertThat(Recovery.strongHistoryAtRisk(ring(64, 3, 5, 5), Set.of(3, 4)))
                .isEmpty();
    }

    @Test
    void theLevelRisesByOneStepThatMovesNothingAndNeverFalls() {
        FeatureLevel levelTwo = new FeatureLevel(2, "0.2");
        Ring ring = commit(ring(64, 3, 5, 5), join(5, "z0"));
        Ring upgraded = changed(RingChanges.raiseFeatureLevel(ring, levelTwo, Set.of()));
        assertThat(upgraded.level()).isEqualTo(levelTwo);
        assertThat(upgraded.epoch()).isEqualTo(ring.epoch().next());
        assertThat(upgraded.ownership()).isEqualTo(ring.ownership());
        assertThat(upgraded.members()).isEqualTo(ring.members());
        assertThat(refusalOf(RingChanges.raiseFeatureLevel(upgraded, levelTwo, Set.of()))
                        .reason())
                .isEqualTo(Reason.NOTHING_TO_DO);
        assertThat(refusalOf(RingChanges.raiseFeatureLevel(upgraded, FeatureLevel.FIRST, Set.of()))
                        .reason())
                .isEqualTo(Reason.NOTHING_TO_DO);
        Set<Integer> group = Set.copyOf(upgraded.voters().nodes());
        assertThat(changed(Recovery.recover(upgraded, group, Set.of())).level()).isEqualTo(levelTwo);
        assertThat(changed(Recovery.afterRestore(upgraded, Map.of(), Set.of())).level())
                .isEqualTo(levelTwo);
        assertThat(switchAll(upgraded).level()).isEqualTo(levelTwo);
    }

    @Test
    void noEpochFollowsTheLast() {
        Ring ring = ring(8, 1, 2, 1);
        Ring last = new Ring(
                ring.shape(),
                new Epoch(1, Epoch.MAX_NUMBER),
                ring.members(),
                ring.ownership(),
                ring.voters(),
                ring.level());
        assertThat(refusalOf(RingChanges.updateAddresses(last, 0, addresses(5), Set.of()))
                        .reason())
                .isEqualTo(Reason.EPOCHS_EXHAUSTED);
    }
}
