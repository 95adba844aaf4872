package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How members derive the state of their links from their regular pings. */
@Tag("full")
class LinkStateSimTest {
    private static LinkState link(SimNode observer, SimNode to) {
        return observer.gossip.member(to.id()).map(MemberView::link).orElse(LinkState.GOOD);
    }

    /** Returns every link state that any member reports, sampled once a second. */
    private static Set<LinkState> sampleLinkStates(SimCluster cluster, long millis) {
        Set<LinkState> states = EnumSet.noneOf(LinkState.class);
        for (long endMillis = cluster.network.now() + millis; cluster.network.now() < endMillis; ) {
            cluster.network.run(1_000);
            cluster.nodes.forEach(observer ->
                    cluster.nodes.stream().filter(to -> to != observer).forEach(to -> states.add(link(observer, to))));
        }
        return states;
    }

    private static long countUnresponsive(SimNode observer) {
        return observer.gossip.members().stream()
                .filter(member -> member.unresponsive() || member.state() != MemberState.ALIVE)
                .count();
    }

    /**
     * Returns the time until both ends detect a one-way cut, and checks that neither reports another fault meanwhile.
     */
    private static long oneWayDetectionMillis(int seed, int members) {
        SimCluster cluster = new SimCluster(seed, members).start();
        cluster.network.run(5_000 + 100 * seed);
        SimNode blockedSender = cluster.nodes.get(0);
        SimNode receiver = cluster.nodes.get(1);
        cluster.network.link = (from, to) -> !(from == blockedSender && to == receiver);
        long detectionMillis = cluster.runUntil(60_000, () -> {
            assertThat(link(receiver, blockedSender)).isIn(LinkState.GOOD, LinkState.INBOUND_BLOCKED);
            assertThat(link(blockedSender, receiver)).isIn(LinkState.GOOD, LinkState.OUTBOUND_BLOCKED);
            return link(receiver, blockedSender) == LinkState.INBOUND_BLOCKED
                    && link(blockedSender, receiver) == LinkState.OUTBOUND_BLOCKED;
        });
        assertThat(link(cluster.nodes.get(2), blockedSender)).isEqualTo(LinkState.GOOD);

        cluster.network.link = (from, to) -> true;
        cluster.network.run(5_000);
        assertThat(sampleLinkStates(cluster, 20_000)).containsExactly(LinkState.GOOD);
        return detectionMillis;
    }

    @Test
    void bothEndsDetectTheDirectionOfAOneWayCutWithinSeconds() {
        for (int seed = 1; seed <= 20; seed++) {
            assertThat(oneWayDetectionMillis(seed, 3)).as("seed %d", seed).isLessThanOrEqualTo(7_000);
        }
    }

    @Test
    void detectsTwentyPercentPacketLossWithinSeconds() {
        int detections = 0;
        for (int seed = 1; seed <= 20; seed++) {
            SimCluster cluster = new SimCluster(seed, 3).start();
            cluster.network.lossRate = 0.2;
            detections += sampleLinkStates(cluster, 6_000).contains(LinkState.LOSSY) ? 1 : 0;
        }
        assertThat(detections).as("of 20 within 6 s").isGreaterThanOrEqualTo(18);
    }

    @Test
    void aMinorityDetectsUnresponsiveMembersWithinSeconds() {
        for (int seed = 1; seed <= 20; seed++) {
            SimCluster cluster = new SimCluster(seed, 5).start();
            cluster.network.run(5_000 + 100 * seed);
            cluster.network.link = (from, to) -> from.number < 2 == to.number < 2;
            SimNode first = cluster.nodes.get(0);
            long detectionMillis = cluster.runUntil(60_000, () -> countUnresponsive(first) == 3);
            assertThat(detectionMillis).as("seed %d", seed).isLessThanOrEqualTo(4_000);
            cluster.network.link = (from, to) -> true;
            cluster.runUntil(60_000, () -> countUnresponsive(first) == 0);
        }
    }

    @Test
    void aShortPauseDoesNotMarkAMemberUnresponsive() {
        SimCluster cluster = new SimCluster(7, 3).start();
        for (int i = 0; i < 100; i++) {
            cluster.nodes.get(i % 3).stall(300);
            for (int step = 0; step < 20; step++) {
                cluster.network.run(67);
                assertThat(cluster.nodes).allMatch(node -> countUnresponsive(node) == 0);
                assertThat(cluster.nodes).noneMatch(node -> node.gossip.isIsolated(cluster.network.now()));
            }
        }
    }

    @Test
    void slowOrStoppedMembersAreNotReportedAsBadLinks() {
        for (int seed = 1; seed <= 10; seed++) {
            SimCluster cluster = new SimCluster(seed, 5).start();
            for (int i = 0; i < 20; i++) {
                SimNode slow = cluster.nodes.get(i % 5);
                slow.stall(300 + 200L * i);
                assertThat(sampleLinkStates(cluster, 6_000))
                        .as("seed %d, stall %d", seed, i)
                        .containsExactly(LinkState.GOOD);
            }
            SimNode restarted = cluster.nodes.get(2);
            restarted.kill();
            assertThat(sampleLinkStates(cluster, 8_000)).containsExactly(LinkState.GOOD);
            restarted.start(cluster.seeds);
            assertThat(sampleLinkStates(cluster, 30_000)).containsExactly(LinkState.GOOD);
        }
    }
}
