package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.wire.FrameReader.PeerProtocolException;
import io.gramme.ring.ClusterId;
import io.gramme.ring.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One side of the mutual authentication handshake, as a state machine that turns frames into steps.
 *
 * <p>The dialer sends HELLO. The acceptor replies with CHALLENGE, which holds its own hello and a proof. The dialer
 * verifies it and sends PROOF; the acceptor verifies that and sends WELCOME. A proof is an HMAC, under a shared key, of
 * the role, both hellos with their challenges, and the stream's {@link Pipe#tlsChannelBinding()}. It demonstrates
 * knowledge of the secret and binds both hellos to this connection. The role prevents reflection attacks. If either
 * side has no cluster id yet, keys that do not depend on it are used.
 *
 * <p>The channel binding makes self-signed certificates safe. A man in the middle that terminates TLS must present its
 * own certificate to the dialer, so the acceptor's proof fails to verify. The proof also covers the supported protocol
 * versions, which prevents a downgrade: two nodes that support encryption and have a secret refuse a plaintext stream.
 */
final class Handshake {
    private static final int PROOF_BYTES = 32;
    private static final byte[] ACCEPTOR = {'A'};
    private static final byte[] DIALER = {'D'};

    /** The next action for the connection. */
    sealed interface Step {
        /** Send a frame. If {@code opensConnection}, the connection is then open. */
        record Send(byte kind, byte[] body, boolean opensConnection) implements Step {}

        /** Pass the authenticated peer to the policy, then call {@link Handshake#onVerdict}. */
        record CheckPolicy(Hello peer) implements Step {}

        /** The connection is open. */
        record Open() implements Step {}

        /** Close the connection. If {@code notifyPeer}, first send REFUSED with the verdict's code. */
        record Fail(Verdict verdict, boolean notifyPeer) implements Step {}
    }

    private enum State {
        AWAIT_HELLO,
        AWAIT_CHALLENGE,
        AWAIT_PROOF,
        AWAIT_VERDICT,
        AWAIT_WELCOME,
        OVER
    }

    private final ClusterSecret secret;
    private final HelloFrame localHello;
    private final byte[] localHelloBytes;
    private final boolean dialer;
    private final @Nullable NodeId expectedPeer;
    private State state;
    private byte[] transcriptHead = {};
    private byte[] transcriptTail = {};
    private byte[] binding = {};
    private int version;
    private byte @Nullable [] key;
    private @Nullable Hello peer;
    private @Nullable Hello foreignHello;
    private boolean refusedByProvenPeer;

    private Handshake(Parameters params, boolean dialer, @Nullable NodeId expectedPeer) {
        this.secret = params.secret;
        this.dialer = dialer;
        this.expectedPeer = expectedPeer;
        Hello hello = params.hello;
        List<Long> ids = new ArrayList<>();
        for (byte[] helloKey : keysFor(hello.cluster())) {
            ids.add(HelloFrame.idOf(helloKey));
        }
        this.localHello = new HelloFrame(params.minVersion, params.maxVersion, hello, params.challenge, ids);
        this.localHelloBytes = localHello.encode();
        this.state = dialer ? State.AWAIT_CHALLENGE : State.AWAIT_HELLO;
    }

    /**
     * This node's handshake parameters.
     *
     * @param minVersion the oldest supported protocol version
     * @param maxVersion the newest supported protocol version
     */
    record Parameters(ClusterSecret secret, Hello hello, byte[] challenge, int minVersion, int maxVersion) {}

    /** @param expectedPeer the expected node, or {@code null} to accept any */
    static Handshake dial(Parameters params, @Nullable NodeId expectedPeer) {
        return new Handshake(params, true, expectedPeer);
    }

    static Handshake accept(Parameters params) {
        return new Handshake(params, false, null);
    }

    /** The dialer's first frame. */
    Step.Send firstFrame() {
        return new Step.Send(FrameKind.HELLO, localHelloBytes, false);
    }

    /** The peer's hello. Available only after a {@link Step.CheckPolicy}. */
    Hello peer() {
        Hello current = peer;
        Invariants.check(current != null, "no peer yet, state %s", state);
        return Objects.requireNonNull(current);
    }

    /**
     * Returns, once, the hello of a dialer that names this node's secret but belongs to a cluster that this node is not
     * part of.
     */
    @Nullable
    Hello takeForeignHello() {
        Hello foreign = foreignHello;
        foreignHello = null;
        return foreign;
    }

    /** The newest protocol version that both sides support. Valid once the peer's hello has arrived. */
    int version() {
        return version;
    }

    /** Whether either side has no cluster id yet. */
    boolean lacksClusterId() {
        return localHello.hello().cluster() == null || peer().cluster() == null;
    }

    /** The cluster id that this side sent in its hello. */
    @Nullable
    ClusterId localCluster() {
        return localHello.hello().cluster();
    }

    /**
     * Handles a frame, which starts with its kind.
     *
     * @param streamBinding the channel binding of the stream on which it arrived
     */
    Step onFrame(byte[] streamBinding, byte[] bytes, int offset, int length) throws PeerProtocolException {
        binding = streamBinding;
        byte kind = bytes[offset];
        int from = offset + 1;
        int count = length - 1;
        if (dialer && kind == FrameKind.REFUSED && count == 1) {
            refusedByProvenPeer = state == State.AWAIT_WELCOME;
            state = State.OVER;
            int code = bytes[from] & 0xff;
            Verdict[] verdicts = Verdict.values();
            return new Step.Fail(code < verdicts.length ? verdicts[code] : Verdict.WRONG_VERSION, false);
        }
        if (state == State.AWAIT_HELLO && kind == FrameKind.HELLO) {
            return onHello(bytes, from, count);
        }
        if (state == State.AWAIT_CHALLENGE && kind == FrameKind.CHALLENGE) {
            return onChallenge(bytes, from, count);
        }
        if (state == State.AWAIT_PROOF && kind == FrameKind.PROOF) {
            return onProof(bytes, from, count);
        }
        if (state == State.AWAIT_WELCOME && kind == FrameKind.WELCOME && count == 0) {
            state = State.OVER;
            return new Step.Open();
        }
        throw new PeerProtocolException("unexpected frame of kind " + kind + " in " + state);
    }

    private Step onHello(byte[] bytes, int from, int count) throws PeerProtocolException {
        HelloFrame hello = HelloFrame.decode(bytes, from, count, 0);
        transcriptHead = Arrays.copyOfRange(bytes, from, from + count);
        transcriptTail = localHelloBytes;
        foreignHello = isForeign(hello) ? hello.hello() : null;
        Step.Fail problem = checkCompatibility(hello);
        if (problem != null) {
            return problem;
        }
        key = findCommonKey(hello);
        if (key == null) {
            return fail(Verdict.WRONG_SECRET);
        }
        if (lacksEncryption()) {
            return fail(Verdict.NOT_ENCRYPTED);
        }
        peer = hello.hello();
        state = State.AWAIT_PROOF;
        byte[] body = Arrays.copyOf(localHelloBytes, localHelloBytes.length + PROOF_BYTES);
        System.arraycopy(proof(key, ACCEPTOR), 0, body, localHelloBytes.length, PROOF_BYTES);
        return new Step.Send(FrameKind.CHALLENGE, body, false);
    }

    private boolean isForeign(HelloFrame hello) {
        ClusterId peerCluster = hello.hello().cluster();
        // Without a secret, any unrelated cluster on a reused port would match.
        return secret.isSet()
                && peerCluster != null
                && !peerCluster.equals(localHello.hello().cluster())
                && secret.helloKeys(null).stream()
                        .anyMatch(helloKey -> hello.keyIds().contains(HelloFrame.idOf(helloKey)));
    }

    private Step onChallenge(byte[] bytes, int from, int count) throws PeerProtocolException {
        HelloFrame hello = HelloFrame.decode(bytes, from, count, PROOF_BYTES);
        Step.Fail problem = checkCompatibility(hello);
        if (problem != null) {
            return problem;
        }
        transcriptHead = localHelloBytes;
        transcriptTail = Arrays.copyOfRange(bytes, from, from + count - PROOF_BYTES);
        for (byte[] candidate : keysFor(agreedCluster(hello))) {
            if (HelloFrame.endsWith(bytes, from, count, proof(candidate, ACCEPTOR))) {
                key = candidate;
                return lacksEncryption() ? fail(Verdict.NOT_ENCRYPTED) : checkPeer(hello);
            }
        }
        return failProof(findCommonKey(hello) != null);
    }

    private boolean lacksEncryption() {
        return secret.isSet() && binding.length == 0 && version >= HelloFrame.ENCRYPTED_VERSION;
    }

    /** @param sameSecret whether the peer named a key that this side knows */
    private Step.Fail failProof(boolean sameSecret) {
        return fail(sameSecret && binding.length > 0 ? Verdict.WRONG_PROOF : Verdict.WRONG_SECRET);
    }

    private Step onProof(byte[] bytes, int from, int count) {
        byte[] agreedKey = Objects.requireNonNull(key);
        if (count != PROOF_BYTES || !HelloFrame.endsWith(bytes, from, count, proof(agreedKey, DIALER))) {
            return failProof(true);
        }
        state = State.AWAIT_VERDICT;
        return new Step.CheckPolicy(peer());
    }

    private Step checkPeer(HelloFrame hello) {
        peer = hello.hello();
        if (expectedPeer != null && !expectedPeer.equals(peer.process().node())) {
            return fail(Verdict.OTHER_NODE);
        }
        state = State.AWAIT_VERDICT;
        return new Step.CheckPolicy(peer);
    }

    /** Handles the policy's verdict on the peer of the last {@link Step.CheckPolicy}. */
    Step onVerdict(Verdict verdict) {
        Invariants.check(state == State.AWAIT_VERDICT, "verdict in %s", state);
        if (verdict != Verdict.ACCEPTED) {
            return fail(verdict);
        }
        if (dialer) {
            state = State.AWAIT_WELCOME;
            return new Step.Send(FrameKind.PROOF, proof(Objects.requireNonNull(key), DIALER), false);
        }
        state = State.OVER;
        return new Step.Send(FrameKind.WELCOME, new byte[0], true);
    }

    /** Whether the peer refused this dialer after it had proved the secret, so that its verdict can be trusted. */
    boolean wasRefusedByAuthenticatedPeer() {
        return refusedByProvenPeer;
    }

    private Step.@Nullable Fail checkCompatibility(HelloFrame hello) {
        version = HelloFrame.commonVersion(localHello, hello);
        if (version == 0) {
            return fail(Verdict.WRONG_VERSION);
        }
        ClusterId peerCluster = hello.hello().cluster();
        ClusterId ownCluster = localHello.hello().cluster();
        boolean foreign = peerCluster != null && ownCluster != null && !peerCluster.equals(ownCluster);
        return foreign ? fail(Verdict.OTHER_CLUSTER) : null;
    }

    private Step.Fail fail(Verdict verdict) {
        state = State.OVER;
        return new Step.Fail(verdict, true);
    }

    private @Nullable ClusterId agreedCluster(HelloFrame hello) {
        return hello.hello().cluster() == null ? null : localHello.hello().cluster();
    }

    private byte @Nullable [] findCommonKey(HelloFrame hello) {
        for (byte[] candidate : secret.helloKeys(agreedCluster(hello))) {
            if (hello.keyIds().contains(HelloFrame.idOf(candidate))) {
                return candidate;
            }
        }
        return null;
    }

    /** The candidate keys, covering peers both with and without a cluster id. */
    private List<byte[]> keysFor(@Nullable ClusterId cluster) {
        List<byte[]> keys = new ArrayList<>(secret.helloKeys(cluster));
        if (cluster != null && !secret.isSet()) {
            keys.addAll(secret.helloKeys(null));
        }
        return keys;
    }

    private byte[] proof(byte[] proofKey, byte[] role) {
        return ClusterSecret.hmac(proofKey, role, transcriptHead, transcriptTail, binding);
    }
}
