package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failure detection in three regions of three members, with faults between the regions. */
@Tag("full")
class RegionsSimTest {
    private static final int REGION_SIZE = 3;

    private final List<String> falseAccusations = new ArrayList<>();
    private SimCluster cluster;

    private static int region(SimNode node) {
        return node.number / REGION_SIZE;
    }

    private void start(long seed) {
        cluster = new SimCluster(seed, 3 * REGION_SIZE).start();
        cluster.nodes.forEach(this::assignRegions);
        cluster.network.observer = (now, observer, change) -> {
            SimNode other = cluster.network.byAddress(change.after().meta().peerAddress());
            if (region(other) == region(observer)
                    && other.running
                    && change.after().state() != MemberState.ALIVE) {
                falseAccusations.add(observer.number + " sees " + other.number + " "
                        + change.after().state() + " at " + now);
            }
        };
    }

    private void assignRegions(SimNode node) {
        Map<NodeId, Integer> regions = new HashMap<>();
        cluster.nodes.forEach(each -> regions.put(each.id(), region(each)));
        node.applyEffects(node.gossip.onRegions(cluster.network.now(), regions), null);
    }

    private void isolateTheFirstRegion() {
        cluster.network.link = (from, to) -> (region(from) == 0) == (region(to) == 0);
    }

    /** Runs the fault, in which no member may consider itself unhealthy. */
    private void runWhileHealthy(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cluster.network.run(1_000);
            assertThat(cluster.running()).allMatch(node -> node.gossip.localHealth() == 0, "healthy");
        }
    }

    private void heal() {
        cluster.network.link = (from, to) -> true;
        cluster.runUntil(15_000, cluster::isConverged);
        assertThat(falseAccusations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aCutIsDetectedWithoutSlowingAnyMemberAndHealsQuickly(long seed) {
        start(seed);
        isolateTheFirstRegion();
        runWhileHealthy(40);
        assertThat(cluster.nodes.subList(REGION_SIZE, 3 * REGION_SIZE))
                .allMatch(remote -> cluster.nodes.get(0).stateOf(remote) == MemberState.DEAD);
        heal();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aOneWayCutMakesNoMemberSuspectInItsOwnRegion(long seed) {
        start(seed);
        cluster.network.link = (from, to) -> region(from) != 0 || region(to) == 0;
        runWhileHealthy(90);
        heal();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aVeryLossyLinkMakesNoMemberSuspectInItsOwnRegion(long seed) {
        start(seed);
        cluster.network.link = (from, to) -> region(from) == region(to) || cluster.network.random.nextDouble() < 0.3;
        runWhileHealthy(300);
        heal();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aThirdRegionIgnoresACutBetweenTwoOthers(long seed) {
        start(seed);
        cluster.network.link = (from, to) -> region(from) + region(to) != 1;
        SimNode third = cluster.nodes.get(2 * REGION_SIZE);
        for (int second = 0; second < 90; second++) {
            runWhileHealthy(1);
            assertThat(cluster.nodes).allMatch(third::seesAlive);
        }
        assertThat(cluster.nodes.get(0).stateOf(cluster.nodes.get(REGION_SIZE))).isEqualTo(MemberState.DEAD);
        heal();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aRealFailureIsDetectedEverywhereAndDuringACut(long seed) {
        start(seed);
        SimNode first = cluster.nodes.get(REGION_SIZE);
        first.kill();
        cluster.runUntil(10_000, () -> cluster.allSee(first, MemberState.DEAD));

        isolateTheFirstRegion();
        cluster.network.run(60_000);
        SimNode second = cluster.nodes.get(0);
        second.kill();
        cluster.runUntil(8_000, () -> cluster.allSee(second, MemberState.DEAD));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aRestartedMemberDoesNotAdoptAnotherRegionsVerdictOnItsNeighbours(long seed) {
        start(seed);
        isolateTheFirstRegion();
        cluster.network.run(60_000);
        SimNode restarted = cluster.nodes.get(0);
        restarted.kill();
        cluster.network.link = (from, to) -> true;
        restarted.start(List.of(cluster.nodes.get(REGION_SIZE).address));
        restarted.applyEffects(restarted.gossip.onRingMembers(cluster.network.now(), cluster.ids()), null);
        assignRegions(restarted);
        cluster.runUntil(40_000, cluster::isConverged);
        assertThat(falseAccusations).noneMatch(text -> text.startsWith("0 sees"));
    }
}
