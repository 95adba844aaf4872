package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.wire.FrameReader.PeerProtocolException;
import io.gramme.node.cluster.transport.wire.Handshake.Step;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HandshakeTest {
    private static final ClusterSecret SECRET = ClusterSecret.of("a secret", null);
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final byte[] PLAIN = {};
    private static final byte[] CERTIFICATE = {1, 2, 3};
    private static final byte[] ATTACKER_CERTIFICATE = {1, 2, 4};

    private static Hello hello(long node, @Nullable ClusterId cluster) {
        return new Hello(
                cluster,
                new Hello.ProcessId(new NodeId(0, node), 3, 4),
                new Hello.Disk(5, 6, 7),
                new Hello.RingState(new Epoch(1, 8), 9),
                10);
    }

    private static byte[] challenge(int seed) {
        byte[] challenge = new byte[HelloFrame.CHALLENGE_BYTES];
        challenge[0] = (byte) seed;
        return challenge;
    }

    private static Handshake dialer(int challenge) {
        return Handshake.dial(parameters(1, challenge, 1, 2), null);
    }

    private static Handshake acceptor(int challenge) {
        return Handshake.accept(parameters(2, challenge, 1, 2));
    }

    private static Handshake.Parameters parameters(int node, int challenge, int minVersion, int maxVersion) {
        return new Handshake.Parameters(SECRET, hello(node, CLUSTER), challenge(challenge), minVersion, maxVersion);
    }

    private static byte[] frame(Step step) {
        assertThat(step).isInstanceOf(Step.Send.class);
        Step.Send send = (Step.Send) step;
        byte[] frame = new byte[1 + send.body().length];
        frame[0] = send.kind();
        System.arraycopy(send.body(), 0, frame, 1, send.body().length);
        return frame;
    }

    private static Step feed(Handshake to, byte[] frame) throws PeerProtocolException {
        return feed(to, CERTIFICATE, frame);
    }

    private static Step feed(Handshake to, byte[] binding, byte[] frame) throws PeerProtocolException {
        return to.onFrame(binding, frame, 0, frame.length);
    }

    /**
     * Runs a handshake in which each side has its own channel binding, and returns the outcome and the side that ended
     * it.
     */
    private static String runHandshake(
            Handshake dialer, byte[] dialerBinding, Handshake acceptor, byte[] acceptorBinding)
            throws PeerProtocolException {
        Step toDialer = feed(acceptor, acceptorBinding, frame(dialer.firstFrame()));
        if (toDialer instanceof Step.Fail failure) {
            return "acceptor " + failure.verdict().text();
        }
        Step dialerStep = feed(dialer, dialerBinding, frame(toDialer));
        if (dialerStep instanceof Step.Fail failure) {
            return "dialer " + failure.verdict().text();
        }
        Step proofStep = feed(acceptor, acceptorBinding, frame(dialer.onVerdict(Verdict.ACCEPTED)));
        if (proofStep instanceof Step.Fail failure) {
            return "acceptor " + failure.verdict().text();
        }
        assertThat(feed(dialer, dialerBinding, frame(acceptor.onVerdict(Verdict.ACCEPTED))))
                .isEqualTo(new Step.Open());
        assertThat(dialer.version()).isEqualTo(acceptor.version());
        return "open " + dialer.version();
    }

    @Test
    void opensOnBothSidesAndGivesEachThePeersHello() throws PeerProtocolException {
        Handshake dialer = dialer(1);
        Handshake acceptor = acceptor(2);
        byte[] challenge = frame(feed(acceptor, frame(dialer.firstFrame())));
        assertThat(feed(dialer, challenge)).isEqualTo(new Step.CheckPolicy(hello(2, CLUSTER)));
        byte[] proof = frame(dialer.onVerdict(Verdict.ACCEPTED));
        assertThat(feed(acceptor, proof)).isEqualTo(new Step.CheckPolicy(hello(1, CLUSTER)));
        Step welcome = acceptor.onVerdict(Verdict.ACCEPTED);
        assertThat(((Step.Send) welcome).opensConnection()).isTrue();
        assertThat(feed(dialer, frame(welcome))).isEqualTo(new Step.Open());
    }

    @Test
    void trustsARefusalOnlyFromAPeerThatHasProvedTheSecret() throws PeerProtocolException {
        byte[] removed = {FrameKind.REFUSED, (byte) Verdict.REMOVED.code()};
        Handshake beforeProof = dialer(1);
        beforeProof.firstFrame();
        feed(beforeProof, removed);
        assertThat(beforeProof.wasRefusedByAuthenticatedPeer()).isFalse();

        Handshake afterProof = dialer(1);
        feed(afterProof, frame(feed(acceptor(2), frame(afterProof.firstFrame()))));
        afterProof.onVerdict(Verdict.ACCEPTED);
        feed(afterProof, removed);
        assertThat(afterProof.wasRefusedByAuthenticatedPeer()).isTrue();
    }

    @Test
    void refusesAProofOfAnotherConnection() throws PeerProtocolException {
        Handshake first = dialer(1);
        Handshake listener = acceptor(2);
        feed(first, frame(feed(listener, frame(first.firstFrame()))));
        byte[] captured = frame(first.onVerdict(Verdict.ACCEPTED));

        Handshake secondAcceptor = acceptor(3);
        feed(secondAcceptor, frame(dialer(1).firstFrame()));
        assertThat(feed(secondAcceptor, captured)).isEqualTo(new Step.Fail(Verdict.WRONG_PROOF, true));
    }

    @Test
    void refusesAReplayOfItsOwnProof() throws PeerProtocolException {
        Handshake acceptor = acceptor(2);
        byte[] challenge = frame(feed(acceptor, frame(dialer(1).firstFrame())));
        byte[] proof = new byte[33];
        proof[0] = FrameKind.PROOF;
        System.arraycopy(challenge, challenge.length - 32, proof, 1, 32);
        assertThat(feed(acceptor, proof)).isEqualTo(new Step.Fail(Verdict.WRONG_PROOF, true));
    }

    @Test
    void refusesAHelloThatWasAlteredInTransit() throws PeerProtocolException {
        byte[] opening = frame(dialer(1).firstFrame());
        Handshake acceptor = acceptor(2);
        byte[] challenge = frame(feed(acceptor, opening));
        for (int offset : new int[] {40, 60, 80, 100, challenge.length - 1}) {
            byte[] changed = challenge.clone();
            changed[offset] ^= 1;
            Handshake dialer = dialer(1);
            assertThat(outcome(dialer, changed)).as("byte %d", offset).isNotEqualTo("judged");
        }
        assertThat(outcome(dialer(1), challenge)).isEqualTo("judged");
    }

    private static String outcome(Handshake dialer, byte[] frame) {
        try {
            return feed(dialer, frame) instanceof Step.CheckPolicy ? "judged" : "refused";
        } catch (PeerProtocolException e) {
            return "broken";
        }
    }

    @Test
    void refusesFramesOutOfOrder() throws PeerProtocolException {
        byte[] proof = new byte[33];
        proof[0] = FrameKind.PROOF;
        assertThatThrownBy(() -> feed(acceptor(1), proof)).isInstanceOf(PeerProtocolException.class);
        Handshake acceptor = acceptor(1);
        byte[] opening = frame(dialer(1).firstFrame());
        feed(acceptor, opening);
        assertThatThrownBy(() -> feed(acceptor, opening)).isInstanceOf(PeerProtocolException.class);
        assertThatThrownBy(() -> feed(dialer(1), new byte[] {FrameKind.WELCOME}))
                .isInstanceOf(PeerProtocolException.class);
    }

    @Test
    void opensWithoutAClusterIdIfOneSideHasNone() throws PeerProtocolException {
        for (ClusterSecret secret : new ClusterSecret[] {SECRET, ClusterSecret.none()}) {
            Handshake dialer =
                    Handshake.dial(new Handshake.Parameters(secret, hello(1, CLUSTER), challenge(1), 1, 2), null);
            Handshake acceptor = Handshake.accept(new Handshake.Parameters(secret, hello(2, null), challenge(2), 1, 2));
            byte[] challenge = frame(feed(acceptor, frame(dialer.firstFrame())));
            assertThat(feed(dialer, challenge)).isInstanceOf(Step.CheckPolicy.class);
            assertThat(dialer.lacksClusterId()).isTrue();
            assertThat(acceptor.lacksClusterId()).isTrue();
        }
    }

    @Test
    void refusesAManInTheMiddleThatTerminatesTls() throws PeerProtocolException {
        assertThat(runHandshake(dialer(1), CERTIFICATE, acceptor(2), CERTIFICATE))
                .isEqualTo("open 2");
        assertThat(runHandshake(dialer(1), ATTACKER_CERTIFICATE, acceptor(2), CERTIFICATE))
                .isEqualTo("dialer wrong_proof");
        // A man in the middle that encrypts on one side only.
        assertThat(runHandshake(dialer(1), PLAIN, acceptor(2), CERTIFICATE)).isEqualTo("dialer wrong_secret");
        assertThat(runHandshake(dialer(1), CERTIFICATE, acceptor(2), PLAIN)).isEqualTo("acceptor not_encrypted");
    }

    @Test
    void refusesAProofThatWasMadeForAStreamWithAnotherCertificate() throws PeerProtocolException {
        Handshake dialer = dialer(1);
        Handshake acceptor = acceptor(2);
        feed(dialer, frame(feed(acceptor, frame(dialer.firstFrame()))));
        byte[] proof = frame(dialer.onVerdict(Verdict.ACCEPTED));
        assertThat(feed(acceptor, ATTACKER_CERTIFICATE, proof)).isEqualTo(new Step.Fail(Verdict.WRONG_PROOF, true));
    }

    @Test
    void acceptsAPlainStreamOnlyFromANodeThatCannotEncrypt() throws PeerProtocolException {
        assertThat(runHandshake(dialer(1), PLAIN, acceptor(2), PLAIN)).isEqualTo("acceptor not_encrypted");
        Handshake oldNode = Handshake.accept(parameters(2, 2, 1, 1));
        assertThat(runHandshake(dialer(1), PLAIN, oldNode, PLAIN)).isEqualTo("open 1");
        oldNode = Handshake.dial(parameters(1, 1, 1, 1), null);
        assertThat(runHandshake(oldNode, PLAIN, acceptor(2), PLAIN)).isEqualTo("open 1");
    }

    /** Otherwise a man in the middle could make each side treat the other as an older release. */
    @Test
    void detectsThatTheVersionsInAHelloWereAlteredInTransit() throws PeerProtocolException {
        Handshake dialer = dialer(1);
        byte[] opening = frame(dialer.firstFrame());
        assertThat(opening[6]).isEqualTo((byte) 2);
        opening[6] = 1;
        byte[] challenge = frame(feed(acceptor(2), PLAIN, opening));
        assertThat(feed(dialer, PLAIN, challenge)).isEqualTo(new Step.Fail(Verdict.WRONG_SECRET, true));
        challenge[6] = 1;
        assertThat(feed(dialer(1), PLAIN, challenge)).isEqualTo(new Step.Fail(Verdict.WRONG_SECRET, true));
    }

    @Test
    void refusesANodeThatCannotEncryptOnceAllMembersCan() throws PeerProtocolException {
        Handshake oldNode = Handshake.dial(parameters(1, 1, 1, 1), null);
        assertThat(runHandshake(oldNode, PLAIN, Handshake.accept(parameters(2, 2, 2, 2)), PLAIN))
                .isEqualTo("acceptor wrong_version");
        assertThat(runHandshake(dialer(1), CERTIFICATE, Handshake.accept(parameters(2, 2, 2, 2)), CERTIFICATE))
                .isEqualTo("open 2");
    }

    @Test
    void needsNoEncryptionWithoutASecret() throws PeerProtocolException {
        Handshake.Parameters one =
                new Handshake.Parameters(ClusterSecret.none(), hello(1, CLUSTER), challenge(1), 1, 2);
        Handshake.Parameters two =
                new Handshake.Parameters(ClusterSecret.none(), hello(2, CLUSTER), challenge(2), 1, 2);
        assertThat(runHandshake(Handshake.dial(one, null), PLAIN, Handshake.accept(two), PLAIN))
                .isEqualTo("open 2");
    }

    @Test
    void matchesTheGoldenBytesOfTheFirstRelease() throws Exception {
        List<String> frames = new ArrayList<>();
        Handshake dialer = Handshake.dial(parameters(1, 1, 1, 1), null);
        Handshake acceptor = Handshake.accept(parameters(2, 2, 1, 1));
        Step.Send hello = dialer.firstFrame();
        frames.add("HELLO " + HexFormat.of().formatHex(hello.body()));
        Step challenge = feed(acceptor, PLAIN, frame(hello));
        frames.add("CHALLENGE " + HexFormat.of().formatHex(((Step.Send) challenge).body()));
        feed(dialer, PLAIN, frame(challenge));
        Step proof = dialer.onVerdict(Verdict.ACCEPTED);
        frames.add("PROOF " + HexFormat.of().formatHex(((Step.Send) proof).body()));
        try (InputStream golden = HandshakeTest.class.getResourceAsStream("/transport/golden-hello.txt")) {
            List<String> lines = new String(golden.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .toList();
            assertThat(frames).isEqualTo(lines.subList(1, 4));
        }
    }
}
