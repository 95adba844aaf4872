package io.gramme.node.app;

import static io.gramme.node.app.LostNodesScene.KEYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.admin.SimHealth;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Recovery from the permanent loss of several nodes, in clusters whose ring has changed before. */
class LostNodesSimTest {
    private static LostNodesScene filled(long seed) throws Exception {
        LostNodesScene scene = new LostNodesScene(seed, Map.of());
        scene.writeAll(3);
        return scene;
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void twoOfFourNodesRecoverAfterAJoin(boolean fromSnapshots, boolean handedOff) throws Exception {
        LostNodesScene scene = filled(1);
        scene.grow(4);
        if (handedOff) {
            scene.awaitHandoff();
        }
        List<SimFiles> snapshots = List.of(scene.backUp(1), scene.backUp(2));
        scene.lose(1, 2, 3, 4);
        for (int number = 1; number <= 2; number++) {
            scene.startOn(number, fromSnapshots ? snapshots.get(number - 1) : scene.node(number).spec.files);
        }
        scene.cluster.run(Duration.ofSeconds(20));

        assertThat(SimHealth.advisedAsLost(scene.first().node))
                .as("a plan is enough, unless the restore took the votes of n1 and n2")
                .isEqualTo(fromSnapshots ? List.of("n3", "n4") : List.of());
        scene.recover(List.of("n3", "n4"));
        scene.leave(3, 4);

        scene.awaitNoTransfers();
        scene.awaitFound(KEYS);
        assertThat(SimHealth.reasons(scene.first().node)).isEmpty();
    }

    @Test
    void aPlanAloneRemovesTwoDeadNodesWhileTheVotersHaveAMajority() throws Exception {
        LostNodesScene scene = filled(2);
        scene.grow(4);
        scene.lose(3, 4);

        scene.leave(3, 4);

        scene.awaitNoTransfers();
        scene.awaitFound(KEYS);
    }

    @Test
    void formerOwnersSupplyThePartitionsWhoseOwnersAreAllLost() throws Exception {
        LostNodesScene scene = filled(3);
        scene.grow(4, 5);
        scene.awaitHandoff();
        scene.lose(3, 4, 5);
        scene.leave(3, 4, 5);
        scene.cluster.run(Duration.ofSeconds(40));

        assertThat(scene.ring().ownership().pending())
                .as("the owners may still return")
                .isPositive();
        assertThat(SimHealth.reasons(scene.first().node)).anyMatch(text -> text.contains("all their owners are down"));
        scene.recover(SimHealth.advisedAsLost(scene.first().node));

        scene.awaitNoTransfers();
        scene.awaitFound(KEYS);
        assertThat(scene.ring().epoch().term()).as("the voters decided it").isEqualTo(1);
    }

    @Test
    void formerOwnersSupplyThePartitionsWhoseOwnersAreReplacedOneAtATime() throws Exception {
        LostNodesScene scene = new LostNodesScene(3, Map.of());
        scene.add(4, 5, 6);
        scene.node(3).kill();
        scene.writeAll(2);
        scene.commit(new PlanEdit.Join("n4"));
        scene.cluster.run(Duration.ofMinutes(1));
        scene.lose(1);
        scene.startOn(3, scene.node(3).spec.files);
        scene.cluster.run(Duration.ofSeconds(1));

        scene.commit(new PlanEdit.Replace("n1", "n5"));
        scene.lose(4);
        scene.cluster.run(Duration.ofSeconds(30));
        scene.commit(new PlanEdit.Replace("n4", "n6"));

        scene.awaitNoTransfers();
        scene.awaitFound(KEYS);
    }

    @Test
    void aPartitionOfWhichNoCopySurvivesStartsEmpty() throws Exception {
        LostNodesScene scene = new LostNodesScene(4, Map.of());
        scene.grow(4, 5);
        scene.writeAll(3);
        List<Key> gone = KEYS.stream()
                .filter(key -> List.of(1, 2).stream()
                        .noneMatch(
                                n -> scene.ring().isOwner(scene.ring().partition(key), RingMoves.index(scene.node(n)))))
                .toList();
        scene.lose(3, 4, 5);

        scene.recover(List.of("n3", "n4", "n5"));
        assertThat(SimHealth.reasons(scene.first().node)).anyMatch(text -> text.contains("gramme plan leave n3"));
        scene.leave(3, 4, 5);

        scene.awaitNoTransfers();
        scene.awaitFound(KEYS.stream().filter(key -> !gone.contains(key)).toList());
        assertThat(gone).isNotEmpty().allSatisfy(key -> {
            assertThat(RingMoves.get(scene.cluster, scene.first(), key, null)).isInstanceOf(ReadResult.NotFound.class);
            assertThat(RingMoves.put(scene.cluster, scene.first(), key, "new", 2))
                    .isInstanceOf(WriteResult.Written.class);
        });
    }

    @Test
    void retiredDataOutlivesItsRetentionWhileTheOwnersAreDown() throws Exception {
        LostNodesScene scene = new LostNodesScene(5, Map.of("repair.cleanupAfter", "1m"));
        scene.writeAll(3);
        scene.grow(4, 5);
        scene.awaitHandoff();
        scene.lose(3, 4, 5);
        scene.cluster.run(Duration.ofMinutes(2));

        scene.recover(List.of("n3", "n4", "n5"));
        scene.leave(3, 4, 5);

        scene.awaitNoTransfers();
        scene.awaitFound(KEYS);
    }

    @Test
    void retiredDataOutlivesItsRetentionWhileTheOwnersAreSuspected() throws Exception {
        LostNodesScene scene = new LostNodesScene(
                5,
                Map.of("repair.cleanupAfter", "1m", "gossip.suspicionMultiplier", "20", "gossip.probeInterval", "3s"));
        scene.writeAll(3);
        scene.grow(4);
        scene.awaitHandoff();
        for (int number = 2; number <= 4; number++) {
            scene.node(number).kill();
        }
        List<String> retired = scene.retiredStates();

        scene.cluster.run(Duration.ofMinutes(2));

        assertThat(scene.retiredStates()).isNotEmpty().isEqualTo(retired);
    }

    @Test
    void aRestoredNodeDoesNotWaitForADeadOwnerThatIsBeingReplaced() throws Exception {
        LostNodesScene scene = filled(6);
        scene.grow(4);
        SimFiles snapshot = scene.backUp(4);
        scene.lose(3, 4);
        scene.startOn(4, snapshot);
        scene.add(5);

        scene.commit(new PlanEdit.Replace("n3", "n5"));

        scene.awaitNoTransfers();
        scene.awaitFound(KEYS);
    }

    @Test
    void aLeavingNodeThatIsTheOnlySurvivorTakesTheRingBack() throws Exception {
        LostNodesScene scene = filled(7);
        scene.add(4);
        scene.commit(new PlanEdit.Replace("n1", "n4"));
        scene.lose(2, 3, 4);

        scene.recover(List.of("n2", "n3", "n4"));
        scene.leave(2, 3, 4);

        scene.awaitNoTransfers();
        scene.awaitFound(KEYS);
    }

    @Test
    void advisesARecoveryIfOneVoterIsLostAndAnotherWasRestored() throws Exception {
        LostNodesScene scene = filled(9);
        assertRecovers(scene, 2, 3);
    }

    @Test
    void theOnlyVoterRecoversAloneFromASnapshot() throws Exception {
        LostNodesScene scene = filled(11);
        scene.lose(3);
        scene.leave(3);
        scene.awaitNoTransfers();
        assertThat(scene.ring().group().nodes()).containsExactly(RingMoves.index(scene.node(1)));
        assertRecovers(scene, 1, 2);
    }

    /** Loses two nodes, restores one from a snapshot, and expects the advised recovery to keep all keys. */
    private static void assertRecovers(LostNodesScene scene, int restored, int lost) throws Exception {
        SimFiles snapshot = scene.backUp(restored);
        scene.lose(restored, lost);
        scene.startOn(restored, snapshot);
        scene.cluster.run(Duration.ofSeconds(20));

        scene.recover(SimHealth.advisedAsLost(scene.first().node));
        scene.leave(lost);

        scene.awaitNoTransfers();
        scene.awaitFound(KEYS);
    }

    @Test
    void namesADeadNewOwnerThatBlocksAMove() throws Exception {
        LostNodesScene scene = new LostNodesScene(10, Map.of());
        scene.add(4);
        scene.commit(new PlanEdit.Join("n4"));
        scene.lose(4);

        assertThat(SimHealth.reasons(scene.first().node))
                .singleElement()
                .asString()
                .startsWith("n4 is dead: 12 partitions cannot move to it")
                .endsWith("gramme plan replace n4 NEW if it is lost");
    }

    @Test
    void refusesToAbandonRunningNodesOrNodesThatAPlanCanRemove() throws Exception {
        LostNodesScene scene = filled(8);
        scene.grow(4, 5);
        PlanResult running = scene.tryRecover(List.of("n4", "n5"));
        scene.lose(5);
        PlanResult single = scene.tryRecover(List.of("n5"));

        assertThat(List.of(running, single))
                .allSatisfy(result -> assertThat(result.toString()).contains("group-has-majority"));
        assertThat(SimHealth.advisedAsLost(scene.first().node)).isEmpty();
    }
}
