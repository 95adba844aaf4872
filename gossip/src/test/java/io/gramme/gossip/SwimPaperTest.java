package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * One test per claim of "SWIM" (Das, Gupta, Motivala, DSN 2002) and "Lifeguard" (Dadgar, Phillips, Currey, 2017), named
 * after its section. {@link SwimExtensionsTest} covers this project's additions.
 */
class SwimPaperTest {
    // SWIM §3.1: the failure detector

    @Test
    void swim31_oneMemberIsPingedInEachProtocolPeriod() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(5);
        fixture.runWithAcks(20_000);
        assertThat(fixture.messages(Message.Ping.class)).hasSizeBetween(19, 20);
    }

    @Test
    void swim31_anAckWithinThePeriodLeavesTheMemberAlive() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(5);
        fixture.runWithAcks(60_000);
        assertThat(IntStream.rangeClosed(1, 5).mapToObj(fixture::state)).containsOnly(MemberState.ALIVE);
        assertThat(fixture.messages(Message.IndirectPing.class)).isEmpty();
    }

    @Test
    void swim31_aMissingAckTriggersKIndirectPings() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(6);
        SingleNodeFixture.SentDatagram ping = firstPing(fixture);
        fixture.run(ping.atMillis() + 499 - fixture.now);
        assertThat(fixture.messages(Message.IndirectPing.class)).isEmpty();
        fixture.run(1);
        List<SingleNodeFixture.SentDatagram> requests = fixture.sent.stream()
                .filter(datagram -> datagram.packet().message() instanceof Message.IndirectPing)
                .toList();
        assertThat(requests)
                .hasSize(3)
                .extracting(SingleNodeFixture.SentDatagram::to)
                .doesNotHaveDuplicates()
                .doesNotContain(ping.to());
        assertThat(fixture.effects)
                .filteredOn(effect -> effect instanceof Effect.TcpPing)
                .hasSize(1);
    }

    @Test
    void swim31_anIndirectAckKeepsTheMemberAlive() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(6);
        Message.Ping ping = (Message.Ping) firstPing(fixture).packet().message();
        int target = SingleNodeFixture.number(ping.target());
        fixture.run(600);
        int helper = target == 1 ? 2 : 1;
        fixture.receive(helper, new Message.IndirectAck(ping.sequence(), SingleNodeFixture.process(target)));
        fixture.run(500);
        assertThat(fixture.state(target)).isEqualTo(MemberState.ALIVE);
    }

    @Test
    void swim31_aHelperPingsAndRelaysTheAck() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.clearRecorded();
        fixture.receive(
                1, new Message.IndirectPing(77, SingleNodeFixture.process(2).node(), 1, SingleNodeFixture.address(2)));
        Message.Ping ping = fixture.messages(Message.Ping.class).get(0);
        assertThat(ping.target()).isEqualTo(SingleNodeFixture.process(2).node());
        fixture.receive(2, new Message.Ack(ping.sequence()));
        assertThat(fixture.messages(Message.IndirectAck.class))
                .containsExactly(new Message.IndirectAck(77, SingleNodeFixture.process(2)));
    }

    // SWIM §4.1: dissemination by piggyback, each change a bounded number of times, the least sent first

    @Test
    void swim41_aChangeIsPiggybackedOnPingsAndAcks() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(2);
        fixture.clearRecorded();
        fixture.receive(1, new Message.Ping(5, SingleNodeFixture.process(0).node(), 1), SingleNodeFixture.alive(3, 0));
        SingleNodeFixture.SentDatagram ack = fixture.sent.get(0);
        assertThat(ack.packet().message()).isEqualTo(new Message.Ack(5));
        assertThat(ack.packet().deltas()).extracting(Delta::process).contains(SingleNodeFixture.process(3));
    }

    @Test
    void swim41_aChangeIsSentLambdaLogNTimes() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(20);
        fixture.runWithAcks(60_000);
        fixture.clearRecorded();
        fixture.receiveDeltas(1, SingleNodeFixture.alive(2, 1));
        fixture.runWithAcks(30_000);
        int limit = ClusterMath.retransmitLimit(GossipConfig.lan(), 21);
        assertThat(limit).isEqualTo(4 * 2);
        assertThat(fixture.sentDeltasAbout(2)).hasSize(limit);
    }

    @Test
    void swim41_theLeastSentChangesGoFirst() {
        RetransmitQueue queue = new RetransmitQueue(10);
        queue.put("old", new byte[] {1});
        queue.selectForPacket(1, 1, 9);
        queue.put("new", new byte[] {2});
        assertThat(queue.selectForPacket(1, 1, 9)).containsExactly(new byte[] {2});
    }

    // SWIM §4.2: suspicion, incarnations and which message overrides which

    @Test
    void swim42_anUnresponsiveMemberIsSuspectedBeforeItIsDeclaredDead() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(2);
        fixture.runWithAcks(3_500, 1);
        assertThat(fixture.state(1)).isEqualTo(MemberState.SUSPECT);
        fixture.runWithAcks(5_000, 1);
        assertThat(fixture.state(1)).isEqualTo(MemberState.DEAD);
        assertThat(fixture.state(2)).isEqualTo(MemberState.ALIVE);
    }

    @Test
    void swim42_aSuspectedMemberRefutesWithAHigherIncarnation() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.clearRecorded();
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(0, 4, 2));
        assertThat(fixture.gossip.self().incarnation()).isEqualTo(5);
        fixture.run(400);
        assertThat(fixture.sentDeltasAbout(0)).anySatisfy(delta -> {
            assertThat(delta.state()).isEqualTo(MemberState.ALIVE);
            assertThat(delta.incarnation()).isEqualTo(5);
        });
    }

    @Test
    void swim42_onlyTheMemberItselfRaisesItsIncarnation() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(4);
        fixture.receiveDeltas(1, SingleNodeFixture.alive(2, 6));
        fixture.runWithAcks(60_000, 3);
        assertThat(fixture.sentDeltasAbout(2).mapToLong(Delta::incarnation).max())
                .hasValue(6);
        assertThat(fixture.sentDeltasAbout(3).mapToLong(Delta::incarnation).max())
                .hasValue(0);
    }

    @Test
    void swim42_aliveOverridesSuspectOnlyWithAHigherIncarnation() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(2, 0, 3));
        fixture.receiveDeltas(3, SingleNodeFixture.alive(2, 0));
        assertThat(fixture.state(2)).isEqualTo(MemberState.SUSPECT);
        fixture.receiveDeltas(3, SingleNodeFixture.alive(2, 1));
        assertThat(fixture.state(2)).isEqualTo(MemberState.ALIVE);
    }

    @Test
    void swim42_suspectOverridesAliveOfTheSameIncarnationAndNotOfAHigherOne() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.receiveDeltas(1, SingleNodeFixture.alive(2, 3));
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(2, 2, 3));
        assertThat(fixture.state(2)).isEqualTo(MemberState.ALIVE);
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(2, 3, 3));
        assertThat(fixture.state(2)).isEqualTo(MemberState.SUSPECT);
    }

    @Test
    void swim42_deadOverridesAliveAndSuspectOfItsIncarnation() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.receiveDeltas(
                1, SingleNodeFixture.dead(2, 0, 3), SingleNodeFixture.suspect(2, 0, 3), SingleNodeFixture.alive(2, 0));
        assertThat(fixture.state(2)).isEqualTo(MemberState.DEAD);
    }

    /** Departure: the paper's "confirm" is final; here a higher incarnation brings a member back. */
    @Test
    void swim42_departure_aMemberDeclaredDeadByMistakeComesBack() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.receiveDeltas(1, SingleNodeFixture.dead(2, 0, 3));
        fixture.receiveDeltas(3, SingleNodeFixture.alive(2, 1));
        assertThat(fixture.state(2)).isEqualTo(MemberState.ALIVE);
    }

    // SWIM §4.3: round-robin probe targets

    @Test
    void swim43_everyMemberIsProbedOnceInEachPass() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(10);
        fixture.runWithAcks(11_000);
        fixture.clearRecorded();
        fixture.runWithAcks(200_000);
        List<NodeId> targets = fixture.messages(Message.Ping.class).stream()
                .map(Message.Ping::target)
                .toList();
        for (int from = 0; from + 19 <= targets.size(); from++) {
            Set<NodeId> window = new HashSet<>(targets.subList(from, from + 19));
            assertThat(window).as("any 2n - 1 = 19 probes cover all 10 members").hasSize(10);
        }
    }

    // Lifeguard §IV-A: self-awareness

    @Test
    void lifeguard4a_theHealthScoreRisesWithFailedProbesAndStretchesTheInterval() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(12);
        fixture.run(3_000);
        assertThat(fixture.gossip.localHealth()).isPositive();
        long pings = fixture.messages(Message.Ping.class).size();
        fixture.run(24_000);
        assertThat(fixture.messages(Message.Ping.class).size() - pings).isLessThanOrEqualTo(6);
        assertThat(fixture.gossip.localHealth()).isEqualTo(LocalHealth.MAX_SCORE);
    }

    @Test
    void lifeguard4a_anAcknowledgedProbeLowersTheScore() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(0, 0, 2));
        assertThat(fixture.gossip.localHealth()).isEqualTo(1);
        fixture.runWithAcks(5_000);
        assertThat(fixture.gossip.localHealth()).isZero();
    }

    @Test
    void lifeguard4a_nacksFromAllHelpersLeaveTheScoreUnchanged() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(6);
        Message.Ping ping = (Message.Ping) firstPing(fixture).packet().message();
        fixture.run(600);
        for (SingleNodeFixture.SentDatagram datagram : List.copyOf(fixture.sent)) {
            if (datagram.packet().message() instanceof Message.IndirectPing) {
                int helper = Integer.parseInt(datagram.to().host().substring(7)) - 1;
                fixture.receive(helper, new Message.Nack(ping.sequence()));
            }
        }
        fixture.run(450);
        assertThat(fixture.state(SingleNodeFixture.number(ping.target()))).isEqualTo(MemberState.SUSPECT);
        assertThat(fixture.gossip.localHealth()).isZero();
    }

    @Test
    void lifeguard4a_aHelperSendsANackAfterFourFifthsOfTheTimeout() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.clearRecorded();
        fixture.receive(
                1, new Message.IndirectPing(77, SingleNodeFixture.process(2).node(), 1, SingleNodeFixture.address(2)));
        fixture.runWithAcks(399, 2);
        assertThat(fixture.messages(Message.Nack.class)).isEmpty();
        fixture.runWithAcks(1, 2);
        assertThat(fixture.messages(Message.Nack.class)).containsExactly(new Message.Nack(77));
    }

    @Test
    void lifeguard4a_aRefutationRaisesTheScore() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.receiveDeltas(1, SingleNodeFixture.dead(0, 0, 2));
        assertThat(fixture.gossip.localHealth()).isEqualTo(1);
    }

    // Lifeguard §IV-B: the suspicion timeout shrinks with independent confirmations

    @Test
    void lifeguard4b_theTimeoutShrinksLogarithmicallyFromMaxToMin() {
        long minMillis = ClusterMath.minSuspicionMillis(GossipConfig.lan(), 500);
        assertThat(minMillis).isCloseTo(10_795, within(1L));
        long maxMillis = 6 * minMillis;
        assertThat(ClusterMath.suspicionMillis(0, 2, minMillis, maxMillis)).isEqualTo(maxMillis);
        assertThat(ClusterMath.suspicionMillis(1, 2, minMillis, maxMillis)).isBetween(minMillis + 1, maxMillis - 1);
        assertThat(ClusterMath.suspicionMillis(2, 2, minMillis, maxMillis)).isEqualTo(minMillis);
        assertThat(ClusterMath.suspicionMillis(9, 2, minMillis, maxMillis)).isEqualTo(minMillis);
    }

    @Test
    void lifeguard4b_smallClustersWaitFourToTwentyFourSeconds() {
        GossipConfig lan = GossipConfig.lan();
        assertThat(ClusterMath.expectedConfirmations(lan, 3)).isZero();
        assertThat(new Suspicion(lan, 3, SingleNodeFixture.process(1).node(), 0).deadlineMillis())
                .isEqualTo(4_000);
        assertThat(new Suspicion(lan, 10, SingleNodeFixture.process(1).node(), 0).deadlineMillis())
                .isEqualTo(24_000);
    }

    @Test
    void lifeguard4b_onlyIndependentAccusersCountAndNewOnesArePassedOn() {
        Suspicion suspicion = new Suspicion(
                GossipConfig.lan(), 10, SingleNodeFixture.process(1).node(), 0);
        assertThat(suspicion.confirm(SingleNodeFixture.process(1).node())).isFalse();
        assertThat(suspicion.deadlineMillis()).isEqualTo(24_000);
        assertThat(suspicion.confirm(SingleNodeFixture.process(2).node())).isTrue();
        assertThat(suspicion.confirm(SingleNodeFixture.process(2).node())).isFalse();
        assertThat(suspicion.confirm(SingleNodeFixture.process(3).node())).isTrue();
        assertThat(suspicion.confirm(SingleNodeFixture.process(4).node())).isFalse();
        assertThat(suspicion.deadlineMillis()).isEqualTo(4_000);
    }

    // Lifeguard §IV-C: the buddy system

    @Test
    void lifeguard4c_aPingToASuspectCarriesTheSuspicion() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(8);
        fixture.runWithAcks(60_000);
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(2, 0, 3));
        // Dissemination has finished, so only the buddy system can add the suspicion to a ping.
        fixture.runWithAcks(2_000);
        assertThat(fixture.gossip.backlog()).isZero();
        fixture.clearRecorded();
        fixture.runWithAcks(15_000);
        List<SingleNodeFixture.SentDatagram> pings = fixture.sent.stream()
                .filter(datagram -> datagram.packet().message() instanceof Message.Ping
                        && datagram.to().equals(SingleNodeFixture.address(2)))
                .toList();
        assertThat(pings)
                .isNotEmpty()
                .allSatisfy(ping -> assertThat(ping.packet().deltas())
                        .anyMatch(delta -> delta.process().equals(SingleNodeFixture.process(2))
                                && delta.state() == MemberState.SUSPECT));
    }

    @Test
    void lifeguard4c_theAckOfASuspectCarriesTheRefutation() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.clearRecorded();
        fixture.receive(
                1, new Message.Ping(9, SingleNodeFixture.process(0).node(), 1), SingleNodeFixture.suspect(0, 0, 2));
        assertThat(fixture.sent.get(0).packet().deltas()).first().satisfies(delta -> {
            assertThat(delta.process()).isEqualTo(SingleNodeFixture.process(0));
            assertThat(delta.incarnation()).isEqualTo(1);
        });
    }

    private static SingleNodeFixture.SentDatagram firstPing(SingleNodeFixture fixture) {
        while (fixture.messages(Message.Ping.class).isEmpty()) {
            fixture.run(1);
        }
        return fixture.sent.stream()
                .filter(datagram -> datagram.packet().message() instanceof Message.Ping)
                .findFirst()
                .orElseThrow();
    }
}
