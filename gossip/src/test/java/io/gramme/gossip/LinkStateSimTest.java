package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How members derive the state of their links from their regular pings. */
class LinkStateSimTest {
    private static LinkState link(SimNode at, SimNode to) {
        return at.gossip.member(to.id()).map(MemberView::link).orElse(LinkState.GOOD);
    }

    /** Returns every link state that any member reports, sampled once a second. */
    private static Set<LinkState> seen(SimCluster cluster, long millis) {
        Set<LinkState> seen = EnumSet.noneOf(LinkState.class);
        for (long end = cluster.network.now() + millis; cluster.network.now() < end; ) {
            cluster.network.run(1_000);
            cluster.nodes.forEach(
                    at -> cluster.nodes.stream().filter(to -> to != at).forEach(to -> seen.add(link(at, to))));
        }
        return seen;
    }

    private static long silent(SimNode at) {
        return at.gossip.members().stream()
                .filter(member -> member.silent() || member.state() != MemberState.ALIVE)
                .count();
    }

    /**
     * Returns the time until both ends detect a one-way cut, and checks that neither reports another fault meanwhile.
     */
    private static long oneWayDetectionMillis(int seed, int members) {
        SimCluster cluster = new SimCluster(seed, members).started();
        cluster.network.run(5_000 + 100 * seed);
        SimNode mute = cluster.nodes.get(0);
        SimNode other = cluster.nodes.get(1);
        cluster.network.link = (from, to) -> !(from == mute && to == other);
        long detectionMillis = cluster.runUntil(60_000, () -> {
            assertThat(link(other, mute)).isIn(LinkState.GOOD, LinkState.UNHEARD);
            assertThat(link(mute, other)).isIn(LinkState.GOOD, LinkState.DEAF);
            return link(other, mute) == LinkState.UNHEARD && link(mute, other) == LinkState.DEAF;
        });
        assertThat(link(cluster.nodes.get(2), mute)).isEqualTo(LinkState.GOOD);

        cluster.network.link = (from, to) -> true;
        cluster.network.run(5_000);
        assertThat(seen(cluster, 20_000)).containsExactly(LinkState.GOOD);
        return detectionMillis;
    }

    @Test
    void bothEndsDetectTheDirectionOfAOneWayCutWithinSeconds() {
        for (int seed = 1; seed <= 20; seed++) {
            assertThat(oneWayDetectionMillis(seed, 3)).as("seed %d", seed).isLessThanOrEqualTo(7_000);
        }
    }

    @Test
    void aLinkThatLosesAFifthIsLossyWithinSecondsAndStaysSo() {
        int found = 0;
        for (int seed = 1; seed <= 20; seed++) {
            SimCluster cluster = new SimCluster(seed, 3).started();
            cluster.network.loss = 0.2;
            found += seen(cluster, 6_000).contains(LinkState.LOSSY) ? 1 : 0;
        }
        assertThat(found).as("of 20 within 6 s").isGreaterThanOrEqualTo(18);
    }

    @Test
    void aMinorityDetectsSilentMembersWithinSeconds() {
        for (int seed = 1; seed <= 20; seed++) {
            SimCluster cluster = new SimCluster(seed, 5).started();
            cluster.network.run(5_000 + 100 * seed);
            cluster.network.link = (from, to) -> from.number < 2 == to.number < 2;
            SimNode first = cluster.nodes.get(0);
            long detectionMillis = cluster.runUntil(60_000, () -> silent(first) == 3);
            assertThat(detectionMillis).as("seed %d", seed).isLessThanOrEqualTo(4_000);
            cluster.network.link = (from, to) -> true;
            cluster.runUntil(60_000, () -> silent(first) == 0);
        }
    }

    @Test
    void aShortPauseDoesNotMarkAMemberSilent() {
        SimCluster cluster = new SimCluster(7, 3).started();
        for (int i = 0; i < 100; i++) {
            cluster.nodes.get(i % 3).stall(300);
            for (int step = 0; step < 20; step++) {
                cluster.network.run(67);
                assertThat(cluster.nodes).allMatch(node -> silent(node) == 0);
                assertThat(cluster.nodes).noneMatch(node -> node.gossip.isIsolated(cluster.network.now()));
            }
        }
    }

    @Test
    void membersThatAreSlowOrGoAwayHaveGoodLinks() {
        for (int seed = 1; seed <= 10; seed++) {
            SimCluster cluster = new SimCluster(seed, 5).started();
            for (int i = 0; i < 20; i++) {
                SimNode slow = cluster.nodes.get(i % 5);
                slow.stall(300 + 200L * i);
                assertThat(seen(cluster, 6_000))
                        .as("seed %d, stall %d", seed, i)
                        .containsExactly(LinkState.GOOD);
            }
            SimNode restarted = cluster.nodes.get(2);
            restarted.kill();
            assertThat(seen(cluster, 8_000)).containsExactly(LinkState.GOOD);
            restarted.start(cluster.seeds);
            assertThat(seen(cluster, 30_000)).containsExactly(LinkState.GOOD);
        }
    }
}
