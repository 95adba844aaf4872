package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.ClockMessage.ClockReply;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.node.cluster.transport.sim.SimManInTheMiddle;
import io.gramme.node.cluster.transport.sim.SimSockets;
import io.gramme.node.cluster.transport.wire.SimPeers.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which streams between nodes are encrypted, while some run the first release or there is a man in the middle. */
class PeerEncryptionSimTest {
    private final SimPeers peers = new SimPeers();

    private void assertReplies(Peer sender, int peer) {
        List<PeerOutcome> outcomes = sender.requestClock(peer);
        peers.run(100);
        assertThat(outcomes).containsExactly(new ClockReply(peer));
    }

    private static void assertEncrypted(Peer one, Peer two) {
        assertThat(one.sockets.open(true)).isEqualTo(two.sockets.open(true)).isPositive();
        assertThat(one.sockets.open(false) + two.sockets.open(false)).isZero();
    }

    @Test
    void encryptsWithASecretAndNotWithout() {
        Peer one = peers.start(1);
        Peer two = peers.start(2);
        assertReplies(one, 2);
        assertEncrypted(one, two);
        assertThat(two.refusals).isEmpty();

        SimPeers others = new SimPeers();
        Peer unencrypted = others.new Peer(1, ClusterSecret.none(), false);
        others.new Peer(2, ClusterSecret.none(), false);
        List<PeerOutcome> outcomes = unencrypted.requestClock(2);
        others.run(100);
        assertThat(outcomes).containsExactly(new ClockReply(2));
        assertThat(unencrypted.sockets.open(true)).isZero();
    }

    @Test
    void interoperatesWithTheFirstReleaseAndEncryptsOnceItIsUpgraded() {
        Peer one = peers.start(1);
        Peer two = peers.startFirstRelease(2);
        assertReplies(one, 2);
        assertReplies(two, 1);
        assertThat(one.sockets.open(false)).isEqualTo(2);

        two.kill();
        peers.run(1_000);
        two = peers.start(2);
        peers.run(5_000);
        assertReplies(one, 2);
        assertReplies(two, 1);
        assertEncrypted(one, two);

        // A downgrade, which is allowed until the feature level has risen.
        two.kill();
        peers.run(1_000);
        two = peers.startFirstRelease(2);
        peers.run(5_000);
        assertReplies(one, 2);
        assertReplies(two, 1);
    }

    @Test
    void redialsAPeerWithItsLastProtocol() {
        Peer one = peers.start(1);
        for (int start = 0; start < 3; start++) {
            Peer two = peers.startFirstRelease(2);
            one.executor.execute(() -> one.transport.shard(0).onPeerAlive(SimPeers.id(2)));
            assertReplies(one, 2);
            assertThat(two.sockets.acceptedCount())
                    .as("streams until one was accepted")
                    .isEqualTo(start == 0 ? 2 : 1);
            two.kill();
            peers.run(10_000);
        }
    }

    @Test
    void refusesTheFirstReleaseOnceAllMembersCanEncrypt() {
        Peer one = peers.start(1);
        Peer two = peers.startFirstRelease(2);
        assertReplies(one, 2);
        assertReplies(two, 1);
        one.transport.requireEncryption("9.9");
        peers.run(1_000);
        assertThat(one.sockets.open(false)).isZero();
        List<PeerOutcome> outbound = one.requestClock(2);
        List<PeerOutcome> inbound = two.requestClock(1);
        peers.run(10_000);
        assertThat(outbound).containsExactly(Failure.Unreachable.UNREACHABLE);
        assertThat(inbound).containsExactly(Failure.Unreachable.UNREACHABLE);
        assertThat(one.refusals).containsOnly("wrong_version").isNotEmpty();

        two.kill();
        two = peers.start(2);
        peers.run(5_000);
        assertReplies(one, 2);
        assertReplies(two, 1);
        assertEncrypted(one, two);
    }

    /** As when a link drops large packets: the acceptor gives up the TLS handshake, but responds to a small hello. */
    @Test
    void doesNotBlameTheSecretForAFailedTlsHandshake() {
        List<String> refusals = new ArrayList<>();
        for (int round = 0; round < 50; round++) {
            Peer one = peers.start(1);
            Peer two = peers.start(2);
            List.of(one, two).forEach(peer -> peer.transport.requireEncryption("9.9"));
            peers.network.setDefaultLink(Link.HEALTHY.with(new Link.Loss(0, 0, 1)));
            one.requestClock(2);
            peers.run(1 + round % 5);
            peers.network.heal();
            peers.run(10_000);
            assertReplies(one, 2);
            assertEncrypted(one, two);
            refusals.addAll(one.refusals);
            List.of(one, two).forEach(Peer::kill);
            peers.run(1_000);
        }
        assertThat(refusals).containsOnly("not_encrypted");
    }

    @Test
    void encryptsDatagramsOnceAllMembersCanDecryptThem() {
        Peer one = peers.start(1);
        Peer two = peers.start(2);
        List<byte[]> onTheWire = new ArrayList<>();
        SimSockets listener = peers.network.open(SimPeers.address(9), List.of(two.executor));
        listener.datagrams().onDatagram((from, packet) -> onTheWire.add(packet));
        listener.listen((loop, pipe) -> {});
        List<byte[]> received = new ArrayList<>();
        two.transport.datagrams().onDatagram((from, packet) -> received.add(packet));
        byte[] packet = {'g', 1, 2, 3};
        for (boolean encrypted : new boolean[] {false, true}) {
            onTheWire.clear();
            received.clear();
            one.transport.datagrams().send(SimPeers.address(9), packet.clone());
            one.transport.datagrams().send(SimPeers.address(2), packet.clone());
            peers.run(100);
            assertThat(onTheWire).hasSize(1);
            assertThat(onTheWire.get(0)[0]).isEqualTo((byte) (encrypted ? 'e' : 'g'));
            assertThat(received).containsExactly(packet);
            one.transport.requireEncryption("9.9");
        }
    }

    /** However the first attempt fails, the nodes do not fall back to plaintext. */
    @Test
    void encryptsEvenIfTheFirstAttemptFails() {
        int refusalCount = 0;
        for (int round = 0; round < 50; round++) {
            Peer one = peers.start(1);
            Peer two = peers.start(2);
            peers.network.setDefaultLink(Link.HEALTHY.with(new Link.Loss(0, 0, 1)));
            one.requestClock(2);
            peers.run(1 + round % 5);
            peers.network.heal();
            peers.run(10_000);
            assertReplies(one, 2);
            assertEncrypted(one, two);
            refusalCount += two.refusals.size();
            assertThat(two.refusals).doesNotContain("wrong_secret", "wrong_proof");
            one.kill();
            two.kill();
            peers.run(1_000);
        }
        assertThat(refusalCount).as("plaintext attempts that were refused").isPositive();
    }

    @Test
    void refusesAManInTheMiddleAndStillReachesOtherPeers() {
        for (boolean encrypted : new boolean[] {true, false}) {
            Peer one = peers.start(1);
            Peer two = peers.start(2);
            Peer three = peers.start(3);
            SimManInTheMiddle attacker = new SimManInTheMiddle(
                    peers.network.open(SimPeers.address(9), List.of(three.executor)), SimPeers.address(2), encrypted);
            one.transport.publish(
                    PeerDirectory.of(Map.of(SimPeers.id(2), SimPeers.address(9), SimPeers.id(3), SimPeers.address(3))));
            List<PeerOutcome> intercepted = one.requestClock(2);
            assertReplies(one, 3);
            peers.run(10_000);
            assertThat(attacker.forwardCount()).isPositive();
            assertThat(intercepted).containsExactly(Failure.Unreachable.UNREACHABLE);
            assertThat(one.refusals).isNotEmpty().contains(encrypted ? "wrong_proof" : "not_encrypted");
            assertReplies(one, 3);
            List.of(one, two, three).forEach(Peer::kill);
            peers.run(1_000);
        }
    }
}
