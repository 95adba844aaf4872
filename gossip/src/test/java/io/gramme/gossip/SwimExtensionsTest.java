package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.bytes.ByteSink;
import java.util.List;
import org.junit.jupiter.api.Test;

/** This project's additions to the papers: identities, stalls, health, keys and the retention of dead members. */
class SwimExtensionsTest {
    @Test
    void aQuietClusterIsNotTreatedAsAStall() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(4);
        fixture.runWithAcks(60_000);
        fixture.receiveDeltas(1, SingleNodeFixture.alive(2, 1));
        fixture.runWithAcks(10_000);
        assertThat(fixture.gossip.counters().stalls()).isZero();
    }

    @Test
    void aStalledProcessSuspectsNoMemberBecauseOfItsStall() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(4);
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(2, 0, 3));
        fixture.runWithAcks(2_000);
        fixture.now += 60_000;
        fixture.runWithAcks(100);
        assertThat(fixture.gossip.counters().stalls()).isEqualTo(1);
        assertThat(fixture.state(2)).isEqualTo(MemberState.SUSPECT);
        assertThat(List.of(fixture.state(1), fixture.state(3), fixture.state(4)))
                .containsOnly(MemberState.ALIVE);
    }

    @Test
    void anUnhealthyProcessAcksNoProbeAndRefutesOnlyAfterItRecovers() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        fixture.recordStep(fixture.gossip.onHealth(fixture.now, false));
        fixture.clearRecorded();
        fixture.receive(
                1, new Message.Ping(5, SingleNodeFixture.process(0).node(), 1), SingleNodeFixture.suspect(0, 0, 2));
        fixture.receive(
                1, new Message.IndirectPing(6, SingleNodeFixture.process(2).node(), 1, SingleNodeFixture.address(2)));
        assertThat(fixture.sent).isEmpty();
        assertThat(fixture.gossip.self().incarnation()).isZero();
        fixture.recordStep(fixture.gossip.onHealth(fixture.now, true));
        assertThat(fixture.gossip.self().incarnation()).isEqualTo(1);
    }

    @Test
    void anOldDeadMessageDoesNotAffectTheNextProcess() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(3);
        ProcessId nextProcess = new ProcessId(SingleNodeFixture.process(2).node(), 2, 5);
        fixture.receiveDeltas(
                1,
                SingleNodeFixture.alive(2, 100),
                Delta.alive(nextProcess, 0, new Delta.Profile(SingleNodeFixture.meta(2), SingleNodeFixture.marks())));
        fixture.receiveDeltas(1, SingleNodeFixture.dead(2, 100, 3), SingleNodeFixture.alive(2, 101));
        assertThat(fixture.state(2)).isEqualTo(MemberState.ALIVE);
        assertThat(fixture.gossip.member(nextProcess.node()).orElseThrow().process())
                .isEqualTo(nextProcess);
    }

    @Test
    void anAckFromAnotherProcessMarksTheOldOneDeadOnlyOnce() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(1);
        fixture.run(1_001);
        Message.Ping ping = fixture.messages(Message.Ping.class).get(0);
        fixture.receive(5, new Message.Ack(ping.sequence()));
        assertThat(fixture.state(1)).isEqualTo(MemberState.DEAD);
        fixture.receiveDeltas(1, SingleNodeFixture.alive(1, 1));
        fixture.clearRecorded();
        fixture.run(1_001);
        fixture.receive(
                5, new Message.Ack(fixture.messages(Message.Ping.class).get(0).sequence()));
        assertThat(fixture.state(1)).isEqualTo(MemberState.SUSPECT);
    }

    @Test
    void packetsOfAnotherClusterOrKeyAreDroppedAndCounted() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(1);
        Envelope otherKey = new Envelope(SimNetwork.CLUSTER, new Secrets(new byte[32]));
        Envelope otherCluster = new Envelope(new ClusterId(1, 1), SimNetwork.SECRETS);
        for (Envelope envelope : List.of(otherKey, otherCluster)) {
            ByteSink out = envelope.begin(Envelope.MessageType.DATAGRAM, 64);
            PacketCodec.writeHeader(
                    out, SingleNodeFixture.process(4), SingleNodeFixture.marks(), new Message.Updates());
            out.varint(1);
            FieldCodec.write(out, SingleNodeFixture.alive(4, 0));
            out.varint(0);
            fixture.recordStep(
                    fixture.gossip.onDatagram(fixture.now, SingleNodeFixture.address(4), envelope.seal(out)));
        }
        fixture.recordStep(fixture.gossip.onDatagram(fixture.now, SingleNodeFixture.address(4), new byte[3]));
        Counters counters = fixture.gossip.counters();
        assertThat(counters.droppedUnsigned()).isEqualTo(1);
        assertThat(counters.droppedOtherCluster()).isEqualTo(1);
        assertThat(counters.droppedMalformed()).isEqualTo(1);
        assertThat(fixture.state(4)).isNull();
        assertThat(fixture.effects).anyMatch(effect -> effect instanceof Effect.ForeignClusterDetected);
    }

    @Test
    void bothKeysOfARotationAreAccepted() {
        byte[] nextKey = new byte[32];
        SingleNodeFixture fixture =
                new SingleNodeFixture(GossipConfig.lan(), new Secrets(nextKey, SimNetwork.SECRETS.current()));
        Envelope rotated = new Envelope(SimNetwork.CLUSTER, new Secrets(nextKey));
        byte[] signedBefore =
                fixture.bytes(SingleNodeFixture.process(1), new Message.Updates(), SingleNodeFixture.alive(1, 0));
        byte[] signedAfter = SingleNodeFixture.bytes(
                rotated, SingleNodeFixture.process(2), new Message.Updates(), SingleNodeFixture.alive(2, 0));
        fixture.recordStep(fixture.gossip.onDatagram(fixture.now, SingleNodeFixture.address(1), signedBefore));
        fixture.recordStep(fixture.gossip.onDatagram(fixture.now, SingleNodeFixture.address(2), signedAfter));
        assertThat(fixture.state(1)).isEqualTo(MemberState.ALIVE);
        assertThat(fixture.state(2)).isEqualTo(MemberState.ALIVE);
    }

    @Test
    void forgetsOnlyNonRingMembersAfterTheRetentionPeriod() {
        long hourMillis = 3_600_000;
        assertThat(GossipConfig.lan().forgetMillis()).isEqualTo(72 * hourMillis);
        SingleNodeFixture fixture = new SingleNodeFixture(configForgettingAfter(2 * hourMillis)).withMembers(3);
        fixture.recordStep(fixture.gossip.onRingMembers(
                fixture.now, List.of(SingleNodeFixture.process(1).node())));
        fixture.receiveDeltas(9, SingleNodeFixture.dead(1, 0, 9), SingleNodeFixture.dead(2, 0, 9));
        fixture.runWithAcks(2 * hourMillis - 60_000);
        assertThat(fixture.state(2)).isEqualTo(MemberState.DEAD);
        fixture.runWithAcks(3 * 60_000);
        assertThat(fixture.state(2)).isNull();
        assertThat(fixture.state(1)).isEqualTo(MemberState.DEAD);
        fixture.clearRecorded();
        fixture.runWithAcks(hourMillis);
        assertThat(fixture.effects)
                .filteredOn(effect -> effect instanceof Effect.ExchangeState exchange
                        && exchange.to().equals(SingleNodeFixture.address(1)))
                .as("the dead ring member is tried about every 30 s")
                .hasSizeBetween(110, 130);
    }

    private static GossipConfig configForgettingAfter(long millis) {
        return new GossipConfig(1_000, 500, 3, 4, 6, 4, 200, 3, 30_000, 30_000, 30_000, 1_000, millis, 1_000);
    }

    @Test
    void bannedNodesAreForgottenAndIgnored() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(2);
        fixture.recordStep(fixture.gossip.onBanned(
                fixture.now, List.of(SingleNodeFixture.process(1).node())));
        assertThat(fixture.state(1)).isNull();
        fixture.receiveDeltas(2, SingleNodeFixture.alive(1, 9));
        fixture.receiveDeltas(1, SingleNodeFixture.alive(3, 0));
        assertThat(fixture.state(1)).isNull();
        assertThat(fixture.state(3)).isNull();
    }

    @Test
    void retainsAndSendsTheHighestMarksOfAnEarlierProcess() {
        SingleNodeFixture fixture = new SingleNodeFixture();
        ProcessId oldProcess = new ProcessId(SingleNodeFixture.process(1).node(), 9, 4);
        fixture.receiveDeltas(
                2,
                Delta.alive(
                        oldProcess, 0, new Delta.Profile(SingleNodeFixture.meta(1), new DiskWatermarks(3, 70, 900))));
        fixture.clearRecorded();
        // The node comes back with an older disk.
        fixture.receiveDeltas(1, SingleNodeFixture.alive(1, 0));
        assertThat(fixture.sent).anySatisfy(datagram -> {
            assertThat(datagram.to()).isEqualTo(SingleNodeFixture.address(1));
            assertThat(datagram.packet().deltas())
                    .anyMatch(delta -> delta.process().equals(oldProcess));
        });
        assertThat(fixture.gossip.highestMarks())
                .contains(new HighestWatermarks(oldProcess.node(), 9, new DiskWatermarks(3, 70, 900)));
    }

    @Test
    void aProcessThatLearnsOfAHigherBootCounterReportsARestoredDisk() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(1);
        fixture.clearRecorded();
        ProcessId laterProcess = new ProcessId(SingleNodeFixture.process(0).node(), 4, 5);
        fixture.receiveDeltas(
                1,
                Delta.alive(laterProcess, 0, new Delta.Profile(SingleNodeFixture.meta(0), SingleNodeFixture.marks())));
        assertThat(fixture.effects.get(0))
                .isEqualTo(new Effect.RestoredDiskDetected(
                        new HighestWatermarks(laterProcess.node(), 4, SingleNodeFixture.marks()),
                        SingleNodeFixture.process(1).node()));
        fixture.recordStep(fixture.gossip.onNewGeneration(fixture.now, 5, new DiskWatermarks(2, 0, 0)));
        assertThat(fixture.gossip.self().process().bootCounter()).isEqualTo(5);
        assertThat(fixture.gossip.self().marks()).isEqualTo(new DiskWatermarks(2, 0, 0));
    }

    @Test
    void anAccusationOfAHigherIncarnationRestartsTheTimeout() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(2);
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(2, 0, 1));
        fixture.runWithAcks(3_900, 2);
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(2, 5, 1));
        fixture.runWithAcks(3_900, 2);
        assertThat(fixture.state(2)).isEqualTo(MemberState.SUSPECT);
        fixture.runWithAcks(200, 2);
        assertThat(fixture.state(2)).isEqualTo(MemberState.DEAD);
    }

    @Test
    void aSuspectIsProbedOnceMoreBeforeItsTimeout() {
        for (int suspect = 1; suspect <= 5; suspect++) {
            int number = suspect;
            SingleNodeFixture fixture = new SingleNodeFixture().withMembers(30);
            fixture.runWithAcks(40_000);
            fixture.receiveDeltas(
                    29,
                    SingleNodeFixture.suspect(number, 0, 28),
                    SingleNodeFixture.suspect(number, 0, 27),
                    SingleNodeFixture.suspect(number, 0, 26));
            long deadline = fixture.now + ClusterMath.minSuspicionMillis(GossipConfig.lan(), 31);
            fixture.runWithAcks(deadline - 2_001 - fixture.now, number);
            fixture.clearRecorded();
            fixture.runWithAcks(2_000, number);
            assertThat(fixture.messages(Message.Ping.class))
                    .anyMatch(ping -> ping.target()
                            .equals(SingleNodeFixture.process(number).node()));
        }
    }

    @Test
    void anUrgentProbeSkipsNoRegularProbe() {
        ProbeOrder order = new ProbeOrder(bound -> 0);
        java.util.stream.IntStream.rangeClosed(1, 6)
                .forEach(number -> order.add(SingleNodeFixture.process(number).node()));
        order.next(node -> true);
        order.scheduleExtraProbe(SingleNodeFixture.process(4).node());
        assertThat(order.next(node -> true))
                .isEqualTo(SingleNodeFixture.process(4).node());
        java.util.Set<NodeId> probedInPass = new java.util.HashSet<>();
        for (int probes = 5; probes > 0; probes--) {
            probedInPass.add(order.next(node -> true));
        }
        assertThat(probedInPass)
                .hasSize(5)
                .contains(SingleNodeFixture.process(4).node());
    }

    @Test
    void aSuspectThatAcksIsNotDeclaredDeadEvenWithoutARefutation() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(2);
        fixture.receiveDeltas(1, SingleNodeFixture.suspect(2, 0, 1));
        fixture.runWithAcks(60_000);
        assertThat(fixture.state(2)).isEqualTo(MemberState.SUSPECT);
        fixture.runWithAcks(10_000, 2);
        assertThat(fixture.state(2)).isEqualTo(MemberState.DEAD);
    }

    @Test
    void leavingIsNotAFailure() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(2);
        fixture.receiveDeltas(
                1,
                Delta.accusation(
                        SingleNodeFixture.process(1),
                        0,
                        MemberState.LEFT,
                        SingleNodeFixture.process(1).node()));
        assertThat(fixture.state(1)).isEqualTo(MemberState.LEFT);
        fixture.clearRecorded();
        fixture.recordStep(fixture.gossip.onLeave(fixture.now));
        fixture.run(300);
        assertThat(fixture.sentDeltasAbout(0))
                .allMatch(delta -> delta.state() == MemberState.LEFT)
                .isNotEmpty();
    }

    @Test
    void spreadsItsOwnAnnouncementAndReportsOnlyNewerOnes() {
        SingleNodeFixture fixture = new SingleNodeFixture().withMembers(2);
        Announcement published = new Announcement(3, 7, new byte[] {1});
        fixture.recordStep(fixture.gossip.onAnnounce(fixture.now, published));
        fixture.run(300);
        assertThat(fixture.sent)
                .anyMatch(datagram -> datagram.packet().announcements().contains(published));
        SingleNodeFixture other = new SingleNodeFixture().withMembers(2);
        other.recordStep(other.gossip.onAnnounce(0, new Announcement(3, 8, new byte[] {2})));
        byte[] newer = announcementPacket(other, new Announcement(3, 8, new byte[] {2}));
        byte[] older = announcementPacket(other, new Announcement(3, 6, new byte[] {9}));
        fixture.clearRecorded();
        fixture.recordStep(fixture.gossip.onDatagram(fixture.now, SingleNodeFixture.address(1), older));
        assertThat(fixture.effects).isEmpty();
        fixture.recordStep(fixture.gossip.onDatagram(fixture.now, SingleNodeFixture.address(1), newer));
        assertThat(fixture.effects)
                .containsExactly(new Effect.AnnouncementChanged(
                        new Announcement(3, 8, new byte[] {2}),
                        SingleNodeFixture.process(1).node()));
    }

    private static byte[] announcementPacket(SingleNodeFixture fixture, Announcement announcement) {
        ByteSink out = fixture.envelope.begin(Envelope.MessageType.DATAGRAM, 64);
        PacketCodec.writeHeader(out, SingleNodeFixture.process(1), SingleNodeFixture.marks(), new Message.Updates());
        out.varint(0).varint(1);
        FieldCodec.write(out, announcement);
        return fixture.envelope.seal(out);
    }
}
