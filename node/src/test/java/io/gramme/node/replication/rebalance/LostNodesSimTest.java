package io.gramme.node.replication.rebalance;

import static io.gramme.node.app.LostNodesFixture.KEYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.health.SimHealth;
import io.gramme.node.app.LostNodesFixture;
import io.gramme.node.app.Node;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Recovery from the permanent loss of several nodes, in clusters whose ring has changed before. */
@Tag("full")
class LostNodesSimTest {
    private static LostNodesFixture clusterWithKeys(long seed) throws Exception {
        LostNodesFixture fixture = new LostNodesFixture(seed, Map.of());
        fixture.writeAll(3);
        return fixture;
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void twoOfFourNodesRecoverAfterAJoin(boolean fromSnapshots, boolean handedOff) throws Exception {
        LostNodesFixture fixture = clusterWithKeys(1);
        fixture.joinNodes(4);
        if (handedOff) {
            fixture.awaitHandoff();
        }
        List<SimFiles> snapshots = List.of(fixture.backUp(1), fixture.backUp(2));
        fixture.killAndAwaitDead(1, 2, 3, 4);
        for (int number = 1; number <= 2; number++) {
            fixture.startWithDisk(number, fromSnapshots ? snapshots.get(number - 1) : fixture.node(number).spec.files);
        }
        fixture.cluster.run(Duration.ofSeconds(20));

        assertThat(SimHealth.membersToDeclareLost(fixture.firstAlive().node))
                .as("a plan is enough, unless the restore makes n1 and n2 abstain")
                .isEqualTo(fromSnapshots ? List.of("n3", "n4") : List.of());
        fixture.recover(List.of("n3", "n4"));
        fixture.leave(3, 4);

        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS);
        assertThat(SimHealth.reasons(fixture.firstAlive().node)).isEmpty();
    }

    @Test
    void aPlanAloneRemovesTwoDeadNodesWhileTheVotersHaveAMajority() throws Exception {
        LostNodesFixture fixture = clusterWithKeys(2);
        fixture.joinNodes(4);
        fixture.killAndAwaitDead(3, 4);

        fixture.leave(3, 4);

        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS);
    }

    @Test
    void formerOwnersSupplyThePartitionsWhoseOwnersAreAllLost() throws Exception {
        LostNodesFixture fixture = clusterWithKeys(3);
        fixture.joinNodes(4, 5);
        fixture.awaitHandoff();
        fixture.killAndAwaitDead(3, 4, 5);
        fixture.leave(3, 4, 5);
        fixture.cluster.run(Duration.ofSeconds(40));

        assertThat(fixture.ring().ownership().movingCount())
                .as("the owners may still return")
                .isPositive();
        assertThat(SimHealth.reasons(fixture.firstAlive().node))
                .anyMatch(text -> text.contains("all their owners are down"));
        fixture.recover(SimHealth.membersToDeclareLost(fixture.firstAlive().node));

        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS);
        assertThat(fixture.ring().epoch().term()).as("the voters decided it").isEqualTo(1);
    }

    @Test
    void formerOwnersSupplyThePartitionsWhoseOwnersAreReplacedOneAtATime() throws Exception {
        LostNodesFixture fixture = new LostNodesFixture(3, Map.of());
        fixture.add(4, 5, 6);
        fixture.node(3).kill();
        fixture.writeAll(2);
        fixture.commit(new PlanEdit.Join("n4"));
        fixture.cluster.run(Duration.ofMinutes(1));
        fixture.killAndAwaitDead(1);
        fixture.startWithDisk(3, fixture.node(3).spec.files);
        fixture.cluster.run(Duration.ofSeconds(1));

        fixture.commit(new PlanEdit.Replace("n1", "n5"));
        fixture.killAndAwaitDead(4);
        fixture.cluster.run(Duration.ofSeconds(30));
        fixture.commit(new PlanEdit.Replace("n4", "n6"));

        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS);
    }

    @Test
    void aPartitionOfWhichNoCopySurvivesStartsEmpty() throws Exception {
        LostNodesFixture fixture = new LostNodesFixture(4, Map.of());
        fixture.joinNodes(4, 5);
        fixture.writeAll(3);
        List<Key> lostKeys = KEYS.stream()
                .filter(key -> List.of(1, 2).stream()
                        .noneMatch(n -> fixture.ring()
                                .isOwner(fixture.ring().partition(key), RingChangeFixture.index(fixture.node(n)))))
                .toList();
        fixture.killAndAwaitDead(3, 4, 5);

        fixture.recover(List.of("n3", "n4", "n5"));
        assertThat(SimHealth.reasons(fixture.firstAlive().node))
                .anyMatch(text -> text.contains("gramme plan leave n3"));
        fixture.leave(3, 4, 5);

        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS.stream().filter(key -> !lostKeys.contains(key)).toList());
        assertThat(lostKeys).isNotEmpty().allSatisfy(key -> {
            assertThat(RingChangeFixture.get(fixture.cluster, fixture.firstAlive(), key, null))
                    .isInstanceOf(ReadResult.NotFound.class);
            assertThat(RingChangeFixture.put(fixture.cluster, fixture.firstAlive(), key, "new", 2))
                    .isInstanceOf(WriteResult.Written.class);
        });
    }

    @Test
    void retiredDataOutlivesItsRetentionWhileTheOwnersAreDown() throws Exception {
        LostNodesFixture fixture = new LostNodesFixture(5, Map.of("repair.cleanupAfter", "1m"));
        fixture.writeAll(3);
        fixture.joinNodes(4, 5);
        fixture.awaitHandoff();
        fixture.killAndAwaitDead(3, 4, 5);
        fixture.cluster.run(Duration.ofMinutes(2));

        fixture.recover(List.of("n3", "n4", "n5"));
        fixture.leave(3, 4, 5);

        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS);
    }

    @Test
    void retiredDataOutlivesItsRetentionWhileTheOwnersAreSuspected() throws Exception {
        LostNodesFixture fixture = new LostNodesFixture(
                5,
                Map.of("repair.cleanupAfter", "1m", "gossip.suspicionMultiplier", "20", "gossip.probeInterval", "3s"));
        fixture.writeAll(3);
        fixture.joinNodes(4);
        fixture.awaitHandoff();
        for (int number = 2; number <= 4; number++) {
            fixture.node(number).kill();
        }
        List<String> retired = fixture.retiredStates();

        fixture.cluster.run(Duration.ofMinutes(2));

        assertThat(fixture.retiredStates()).isNotEmpty().isEqualTo(retired);
    }

    @Test
    void anIsolatedNodeKeepsItsPartialCopiesBeforeItSuspectsTheOwners() throws Exception {
        LostNodesFixture fixture =
                new LostNodesFixture(5, Map.of("gossip.suspicionMultiplier", "20", "replication.partitions", "256"));
        fixture.writeAll(3);
        fixture.add(4);
        fixture.commit(new PlanEdit.Join("n4"));
        fixture.cancelMoves();
        fixture.cluster.runUntil(
                "the first deletion", () -> fixture.retiredStates().contains("dropping"));
        for (int number = 1; number <= 3; number++) {
            fixture.node(number).kill();
        }
        Node survivor = fixture.node(4).node;
        fixture.cluster.runUntil(
                "the loss of the majority",
                () -> !survivor.views(0).current().lostMajorityMessage().isEmpty());
        fixture.cluster.run(Duration.ofMillis(200));
        int remaining = fixture.retiredStates().size();

        fixture.cluster.run(Duration.ofMinutes(2));

        assertThat(fixture.retiredStates()).isNotEmpty().hasSize(remaining).doesNotContain("dropping");
    }

    /** The dead owner may hold the only copy of a write that the restored one has acknowledged since its snapshot. */
    @Test
    void aRestoredNodeWaitsForADeadOwnerThatIsBeingReplacedUntilThatIsDeclaredLost() throws Exception {
        LostNodesFixture fixture = clusterWithKeys(6);
        fixture.joinNodes(4);
        SimFiles snapshot = fixture.backUp(4);
        fixture.killAndAwaitDead(3, 4);
        fixture.startWithDisk(4, snapshot);
        fixture.add(5);

        fixture.commit(new PlanEdit.Replace("n3", "n5"));
        fixture.cluster.run(Duration.ofMinutes(1));
        assertThat(fixture.ring().ownership().movingCount()).isPositive();

        fixture.recover(SimHealth.membersToDeclareLost(fixture.node(1).node));
        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS);
    }

    @Test
    void aLeavingNodeThatIsTheOnlySurvivorRecoversTheRing() throws Exception {
        LostNodesFixture fixture = clusterWithKeys(7);
        fixture.add(4);
        fixture.commit(new PlanEdit.Replace("n1", "n4"));
        fixture.killAndAwaitDead(2, 3, 4);

        fixture.recover(List.of("n2", "n3", "n4"));
        fixture.leave(2, 3, 4);

        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS);
    }

    @Test
    void advisesARecoveryIfOneVoterIsLostAndAnotherWasRestored() throws Exception {
        LostNodesFixture fixture = clusterWithKeys(9);
        assertRecovers(fixture, 2, 3);
    }

    @Test
    void theOnlyVoterRecoversAloneFromASnapshot() throws Exception {
        LostNodesFixture fixture = clusterWithKeys(11);
        fixture.killAndAwaitDead(3);
        fixture.leave(3);
        fixture.awaitNoTransfers();
        assertThat(fixture.ring().voters().nodes()).containsExactly(RingChangeFixture.index(fixture.node(1)));
        assertRecovers(fixture, 1, 2);
    }

    @Test
    void advisesARecoveryIfTheOnlyPeerOfARestoredNodeWasLeaving() throws Exception {
        LostNodesFixture fixture = clusterWithKeys(11);
        fixture.killAndAwaitDead(3);
        fixture.leave(3);
        fixture.awaitNoTransfers();
        fixture.leave(2);
        SimFiles snapshot = fixture.backUp(1);
        fixture.killAndAwaitDead(1, 2);
        fixture.startWithDisk(1, snapshot);
        fixture.cluster.run(Duration.ofSeconds(20));
        assertThat(SimHealth.reasons(fixture.firstAlive().node))
                .anyMatch(text ->
                        text.contains("is leaving the ring") && text.contains("only if these nodes will never return"));

        fixture.recover(SimHealth.membersToDeclareLost(fixture.firstAlive().node));

        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS);
    }

    /** Loses two nodes, restores one from a snapshot, and expects the advised recovery to keep all keys. */
    private static void assertRecovers(LostNodesFixture fixture, int restored, int lost) throws Exception {
        SimFiles snapshot = fixture.backUp(restored);
        fixture.killAndAwaitDead(restored, lost);
        fixture.startWithDisk(restored, snapshot);
        fixture.cluster.run(Duration.ofSeconds(20));

        fixture.recover(SimHealth.membersToDeclareLost(fixture.firstAlive().node));
        fixture.leave(lost);

        fixture.awaitNoTransfers();
        fixture.awaitFound(KEYS);
    }

    @Test
    void namesADeadNewOwnerThatBlocksAMove() throws Exception {
        LostNodesFixture fixture = new LostNodesFixture(10, Map.of());
        fixture.add(4);
        fixture.commit(new PlanEdit.Join("n4"));
        fixture.killAndAwaitDead(4);

        assertThat(SimHealth.reasons(fixture.firstAlive().node))
                .singleElement()
                .asString()
                .startsWith("n4 is dead: 12 partitions cannot move to it")
                .endsWith("gramme plan replace n4 NEW if it is lost");
    }

    @Test
    void refusesToAbandonRunningNodesOrNodesThatAPlanCanRemove() throws Exception {
        LostNodesFixture fixture = clusterWithKeys(8);
        fixture.joinNodes(4, 5);
        PlanResult runningResult = fixture.tryRecover(List.of("n4", "n5"));
        fixture.killAndAwaitDead(5);
        PlanResult singleNodeResult = fixture.tryRecover(List.of("n5"));

        assertThat(List.of(runningResult, singleNodeResult))
                .allSatisfy(result -> assertThat(result.toString()).contains("group-has-majority"));
        assertThat(SimHealth.membersToDeclareLost(fixture.firstAlive().node)).isEmpty();
    }
}
