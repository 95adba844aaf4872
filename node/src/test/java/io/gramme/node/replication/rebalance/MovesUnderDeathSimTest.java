package io.gramme.node.replication.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimLoad;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.ring.MemberState;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes die at any moment of a move and may restart, and operators cancel and plan again. No move gets stuck, and no
 * acknowledged write is lost. {@code -Dgramme.moves.seeds=200} runs more seeds, and {@code -Dgramme.moves.seed=17} runs
 * one.
 */
@Tag("full")
class MovesUnderDeathSimTest {
    private static final int SEED_COUNT = Integer.getInteger("gramme.moves.seeds", 4);
    private static final int FIRST_SEED = Integer.getInteger("gramme.moves.first", 1);
    /** A move of sixteen small partitions takes about this long. */
    private static final int MOVE_MILLIS = 4_000;

    /** One cluster, one seed. */
    private static final class Run {
        final SimCluster cluster;
        final Randomness random;
        final List<Process> nodes = new ArrayList<>();
        final SimLoad load;

        Run(long seed) throws Exception {
            cluster = new SimCluster(seed);
            random = new SeededRandomness(seed).fork("deaths");
            nodes.addAll(RingChangeFixture.startThreeNodes(cluster));
            load = new SimLoad(cluster, seed, 60, 20);
            load.start();
            cluster.run(Duration.ofSeconds(3));
        }

        void join(int number) throws Exception {
            nodes.add(RingChangeFixture.startJoiningNode(cluster, number));
            RingChangeFixture.commit(cluster, anyAlive(), RingChangeFixture.joinPlan(nodes.get(nodes.size() - 1)));
        }

        Process anyAlive() {
            List<Process> alive = nodes.stream()
                    .filter(node -> cluster.alive().contains(node) && RingChangeFixture.isServing(node))
                    .toList();
            return alive.get(random.nextInt(alive.size()));
        }

        void runRandomTime(int maxMillis) {
            cluster.run(Duration.ofMillis(random.nextInt(maxMillis)));
        }

        int killRandomNode() {
            int victim = random.nextInt(nodes.size());
            nodes.get(victim).kill();
            return victim;
        }

        void restart(int victim) throws Exception {
            nodes.set(victim, cluster.start(nodes.get(victim).spec));
        }

        void finishAndVerify() {
            awaitNoMoves();
            load.stop();
            load.assertNothingLost();
            assertThat(load.acknowledgedWrites).isGreaterThan(100);
            nodes.forEach(node -> assertThat(node.fatalFaults).isEmpty());
        }

        private void awaitNoMoves() {
            for (int i = 0; i < 180; i++) {
                cluster.run(Duration.ofSeconds(1));
                boolean noMoves = nodes.stream()
                        .filter(cluster.alive()::contains)
                        .allMatch(node -> node.ring() != null
                                && node.knownRing().ownership().movingCount() == 0);
                if (noMoves) {
                    return;
                }
            }
            throw new AssertionError("still moving after three minutes: "
                    + nodes.stream()
                            .filter(cluster.alive()::contains)
                            .map(node -> node.spec.name + " " + node.ring() + " "
                                    + node.node.rebalancer().transfers())
                            .toList());
        }
    }

    private interface Scenario {
        void run(Run run) throws Exception;
    }

    private static void forSeeds(String description, Scenario scenario) throws Exception {
        Integer onlySeed = Integer.getInteger("gramme.moves.seed");
        int firstSeed = onlySeed == null ? FIRST_SEED : onlySeed;
        int lastSeed = onlySeed == null ? FIRST_SEED + SEED_COUNT - 1 : onlySeed;
        for (int seed = firstSeed; seed <= lastSeed; seed++) {
            try {
                Run run = new Run(seed);
                scenario.run(run);
                run.finishAndVerify();
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(
                        description + ", seed " + seed + ": repeat with -Dgramme.moves.seed=" + seed, failure);
            }
        }
    }

    @Test
    void anyNodeDiesAtAnyMomentAndRestarts() throws Exception {
        forSeeds("comes back", run -> {
            run.join(4);
            run.runRandomTime(MOVE_MILLIS);
            int victim = run.killRandomNode();
            run.runRandomTime(20_000);
            run.restart(victim);
        });
    }

    @Test
    void aSecondNodeDiesWhileTheFirstIsDown() throws Exception {
        forSeeds("second death", run -> {
            run.join(4);
            run.runRandomTime(MOVE_MILLIS);
            int first = run.killRandomNode();
            run.runRandomTime(MOVE_MILLIS);
            int second = (first + 1 + run.random.nextInt(run.nodes.size() - 1)) % run.nodes.size();
            run.nodes.get(second).kill();
            run.runRandomTime(20_000);
            run.restart(second);
            run.runRandomTime(10_000);
            run.restart(first);
        });
    }

    @Test
    void aMoveToALostNodeIsCancelledAndAnotherNodeJoins() throws Exception {
        forSeeds("cancelled", run -> {
            run.join(4);
            run.runRandomTime(MOVE_MILLIS);
            run.nodes.get(3).kill();
            run.runRandomTime(15_000);
            Ring ring = run.nodes.get(0).knownRing();
            if (ring.ownership().movingCount() > 0) {
                ChangeResult cancelled = RingChanges.cancel(ring, Set.of(3));
                RingChangeFixture.propose(run.cluster, run.nodes.get(0), cancelled);
            }
            run.runRandomTime(MOVE_MILLIS);
            Process fifth = RingChangeFixture.startJoiningNode(run.cluster, 5);
            run.nodes.add(fifth);
            boolean activeInRing =
                    Objects.requireNonNull(run.nodes.get(0).knownRing().member(3))
                                    .state()
                            == MemberState.SEATED;
            Edit edit = activeInRing
                    ? new Edit.Replace(3, RingChangeFixture.asJoiningNode(fifth))
                    : new Edit.Join(RingChangeFixture.asJoiningNode(fifth));
            RingChangeFixture.commit(run.cluster, run.nodes.get(0), PlanRequest.of(edit), Set.of(3));
        });
    }

    @Test
    void anOwnerThatDiesInMidMoveIsReplacedByAnotherPlan() throws Exception {
        forSeeds("another plan", run -> {
            run.join(4);
            run.runRandomTime(MOVE_MILLIS);
            int victim = run.random.nextInt(3);
            int index = RingChangeFixture.index(run.nodes.get(victim));
            run.nodes.get(victim).kill();
            run.runRandomTime(15_000);
            Process fifth = RingChangeFixture.startJoiningNode(run.cluster, 5);
            run.nodes.add(fifth);
            Edit edit = new Edit.Replace(index, RingChangeFixture.asJoiningNode(fifth));
            RingChangeFixture.commit(run.cluster, run.anyAlive(), PlanRequest.of(edit), Set.of(index));
            run.runRandomTime(MOVE_MILLIS);
            run.nodes.get(3).kill();
            run.runRandomTime(10_000);
            run.restart(3);
        });
    }
}
