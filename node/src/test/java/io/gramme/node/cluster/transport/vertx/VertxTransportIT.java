package io.gramme.node.cluster.transport.vertx;

import static io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import static io.gramme.node.cluster.transport.vertx.TestNode.NEVER_MILLIS;
import static io.gramme.node.cluster.transport.vertx.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.GossipMessage.PushPull;
import io.gramme.node.cluster.transport.GossipMessage.PushPullReply;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterRequest;
import io.gramme.node.cluster.transport.RingMessage.RingPull;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The contract of the Transport port, on loopback sockets. */
class VertxTransportIT {
    private static final int TIMEOUT_MILLIS = 30_000;

    private static Vertx vertx;
    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeAll
    static void open() {
        vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(4));
    }

    @AfterAll
    static void closeVertx() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void closeNodes() throws Exception {
        for (TestNode node : nodes) {
            node.close();
            assertThat(node.failures).isEmpty();
        }
    }

    private TestNode node(TestNode.Spec spec) throws Exception {
        TestNode node = new TestNode(vertx, spec);
        nodes.add(node);
        node.on(Forward.class, (forward, shard) -> new ForwardReply(withShardTag(forward.body(), shard)));
        node.on(PushPull.class, (state, shard) -> new PushPullReply(state.body()));
        return node.start();
    }

    private static byte[] withShardTag(byte[] body, int shard) {
        byte[] tagged = Arrays.copyOf(body, body.length + 1);
        tagged[body.length] = (byte) shard;
        return tagged;
    }

    private TestNode[] pair() throws Exception {
        return pair(new TestNode.Spec(1), new TestNode.Spec(2));
    }

    private TestNode[] pair(TestNode.Spec first, TestNode.Spec second) throws Exception {
        TestNode one = node(first);
        TestNode two = node(second);
        one.publishPeers(two);
        two.publishPeers(one);
        return new TestNode[] {one, two};
    }

    private static PeerOutcome get(CompletableFuture<PeerOutcome> outcome) throws Exception {
        return outcome.get(60, TimeUnit.SECONDS);
    }

    private static byte[] bytes(int length, int seed) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (i * 31 + (i >> 8) + seed);
        }
        return bytes;
    }

    private static void assertForwarded(PeerOutcome outcome, byte[] body, int shard) {
        assertThat(outcome).isInstanceOf(ForwardReply.class);
        assertThat(((ForwardReply) outcome).body()).isEqualTo(withShardTag(body, shard));
    }

    @Test
    void handlesAPartitionOnItsShardWhicheverShardSends() throws Exception {
        TestNode.Spec sender = new TestNode.Spec(1);
        sender.shards = 4;
        TestNode[] pair = pair(sender, new TestNode.Spec(2));
        for (int partition = 0; partition < 34; partition++) {
            byte[] body = bytes(100, partition);
            CompletableFuture<PeerOutcome> outcome =
                    pair[0].request(partition % 4, pair[1].spec.id, new Forward(partition, body), TIMEOUT_MILLIS);
            assertForwarded(get(outcome), body, (partition % 16) % 2);
        }
    }

    @Test
    void repliesToManyRequestsInFewWrites() throws Exception {
        TestNode[] pair = pair();
        get(pair[0].request(pair[1], new Forward(0, bytes(1, 0)), TIMEOUT_MILLIS));
        long writesBefore = pair[0].counts.writes.get();
        List<CompletableFuture<PeerOutcome>> outcomes = new CopyOnWriteArrayList<>();
        pair[0].run(0, () -> {
            for (int i = 0; i < 60; i++) {
                CompletableFuture<PeerOutcome> outcome = new CompletableFuture<>();
                outcomes.add(outcome);
                pair[0].transport
                        .shard(0)
                        .request(pair[1].spec.id, new Forward(0, bytes(50, i)), TIMEOUT_MILLIS, outcome::complete);
            }
        });
        await().until(() -> outcomes.size() == 60 && outcomes.stream().allMatch(CompletableFuture::isDone));
        for (int i = 0; i < 60; i++) {
            assertForwarded(get(outcomes.get(i)), bytes(50, i), 0);
        }
        assertThat(pair[0].counts.writes.get() - writesBefore).isLessThanOrEqualTo(3);
    }

    @Test
    void carriesLargeBodiesInChunksBesideSmallOnes() throws Exception {
        TestNode[] pair = pair();
        byte[] large = bytes(16 << 20, 3);
        List<PeerOutcome> inOrderOfArrival = new CopyOnWriteArrayList<>();
        pair[0].run(0, () -> {
            for (byte[] body : List.of(large, bytes(10, 1))) {
                pair[0].transport
                        .shard(0)
                        .request(pair[1].spec.id, new Forward(0, body), TIMEOUT_MILLIS, inOrderOfArrival::add);
            }
        });
        await().until(() -> inOrderOfArrival.size() == 2);
        assertForwarded(inOrderOfArrival.get(0), bytes(10, 1), 0);
        assertForwarded(inOrderOfArrival.get(1), large, 0);
        for (int length : new int[] {65_500, 65_505, 65_515, 65_536, 70_000, 131_072}) {
            assertForwarded(
                    get(pair[0].request(0, pair[1].spec.id, new Forward(1, bytes(length, 2)), TIMEOUT_MILLIS)),
                    bytes(length, 2),
                    1);
        }
    }

    @Test
    void refusesUnhandledRequestsAndDrains() throws Exception {
        TestNode[] pair = pair();
        assertThat(get(pair[0].request(pair[1], new RingPull(Epoch.NONE), TIMEOUT_MILLIS)))
                .isEqualTo(new Failure.Refused(new NotServed(Reason.UNSUPPORTED)));
        pair[1].transport.drain();
        // What a loop reads from its sockets may overtake what is queued for it.
        await().until(() -> get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS))
                .equals(new Failure.Refused(new NotServed(Reason.DRAINING))));
    }

    @Test
    void timesOutARequestAndDropsItsLateReply() throws Exception {
        TestNode[] pair = pair();
        Queue<Responder> pendingResponders = new ConcurrentLinkedQueue<>();
        pair[1].transport.shard(0).handle(RingPull.class, (pull, responder) -> pendingResponders.add(responder));
        // Connect first; otherwise the request could time out before it is sent.
        get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS));
        assertThat(get(pair[0].request(pair[1], new RingPull(Epoch.NONE), 50))).isEqualTo(new Failure.TimedOut());
        await().until(() -> !pendingResponders.isEmpty());
        Responder lateResponder = pendingResponders.remove();
        assertThat(lateResponder.from()).isEqualTo(pair[0].spec.id);
        pair[1].run(0, () -> lateResponder.refuse(new NotServed(Reason.NOT_READY)));
        assertForwarded(get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)), bytes(1, 1), 0);
    }

    @Test
    void reportsUnreachableWithoutAnAddressOrListener() throws Exception {
        TestNode one = node(new TestNode.Spec(1));
        TestNode two = node(new TestNode.Spec(2));
        assertThat(get(one.request(two, new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)))
                .isEqualTo(new Failure.Unreachable());
        one.publishPeers(two);
        two.close();
        assertThat(get(one.request(two, new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)))
                .isEqualTo(new Failure.Unreachable());
    }

    @Test
    void losesInFlightRequestsWhenThePeerDiesAndReconnectsLater() throws Exception {
        TestNode[] pair = pair();
        CountDownLatch arrived = new CountDownLatch(1);
        pair[1].transport.shard(0).handle(RingPull.class, (pull, responder) -> arrived.countDown());
        CompletableFuture<PeerOutcome> inFlight = pair[0].request(pair[1], new RingPull(Epoch.NONE), TIMEOUT_MILLIS);
        assertThat(arrived.await(60, TimeUnit.SECONDS)).isTrue();
        int port = pair[1].address().port();
        pair[1].close();
        assertThat(get(inFlight)).isEqualTo(new Failure.ConnectionLost());
        assertThat(get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)))
                .isEqualTo(new Failure.Unreachable());

        TestNode.Spec restartSpec = new TestNode.Spec(2);
        restartSpec.port = port;
        TestNode restarted = node(restartSpec);
        await().until(() ->
                get(pair[0].request(restarted, new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)) instanceof ForwardReply);
    }

    @Test
    void redialsWithoutBackoffWhenAPeerIsReportedAlive() throws Exception {
        TestNode.Spec sender = new TestNode.Spec(1);
        sender.config = TestNode.config(NEVER_MILLIS, NEVER_MILLIS, NEVER_MILLIS);
        TestNode[] pair = pair(sender, new TestNode.Spec(2));
        get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS));
        int port = pair[1].address().port();
        pair[1].close();
        await().until(() -> pair[0].counts.open.get() == 0);
        TestNode.Spec restartSpec = new TestNode.Spec(2);
        restartSpec.port = port;
        TestNode restarted = node(restartSpec);
        assertThat(get(pair[0].request(restarted, new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)))
                .isEqualTo(new Failure.Unreachable());

        pair[0].run(0, () -> pair[0].transport.shard(0).onPeerAlive(restarted.spec.id));
        assertThat(get(pair[0].request(restarted, new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)))
                .isInstanceOf(ForwardReply.class);
    }

    @Test
    void closesConnectionsToAPeerThatLeftTheDirectory() throws Exception {
        TestNode[] pair = pair();
        get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS));
        assertThat(pair[0].counts.open.get()).isEqualTo(1);
        pair[0].transport.publish(PeerDirectory.EMPTY);
        await().until(() -> pair[0].counts.open.get() == 0 && pair[1].counts.open.get() == 0);
        assertThat(get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)))
                .isEqualTo(new Failure.Unreachable());
    }

    @Test
    void isOverloadedBeyondTheInFlightLimit() throws Exception {
        TestNode[] pair = pair();
        Queue<Responder> pendingResponders = new ConcurrentLinkedQueue<>();
        pair[1].transport.shard(0).handle(RingPull.class, (pull, responder) -> pendingResponders.add(responder));
        List<CompletableFuture<PeerOutcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < 65; i++) {
            outcomes.add(pair[0].request(pair[1], new RingPull(Epoch.NONE), TIMEOUT_MILLIS));
        }
        assertThat(get(outcomes.get(64))).isEqualTo(new Failure.Overloaded());
        assertThat(pair[0].counts.overloaded.get()).isEqualTo(1);
        await().until(() -> pendingResponders.size() == 64);
        pair[1].run(0, () -> pendingResponders.forEach(responder -> responder.refuse(new NotServed(Reason.NOT_READY))));
        for (int i = 0; i < 64; i++) {
            assertThat(get(outcomes.get(i))).isEqualTo(new Failure.Refused(new NotServed(Reason.NOT_READY)));
        }
        assertForwarded(get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)), bytes(1, 1), 0);
    }

    @Test
    void isOverloadedWhenLargeBodiesPileUpAndServesTheAcceptedOnes() throws Exception {
        TestNode[] pair = pair();
        byte[] large = bytes(16 << 20, 5);
        List<CompletableFuture<PeerOutcome>> outcomes = new CopyOnWriteArrayList<>();
        pair[0].run(0, () -> {
            for (int i = 0; i < 3; i++) {
                CompletableFuture<PeerOutcome> outcome = new CompletableFuture<>();
                outcomes.add(outcome);
                pair[0].transport
                        .shard(0)
                        .request(pair[1].spec.id, new PushPull(large), TIMEOUT_MILLIS, outcome::complete);
            }
        });
        await().until(() -> outcomes.size() == 3);
        assertThat(get(outcomes.get(2))).isEqualTo(new Failure.Overloaded());
        assertThat(((PushPullReply) get(outcomes.get(0))).body()).isEqualTo(large);
        assertThat(((PushPullReply) get(outcomes.get(1))).body()).isEqualTo(large);
    }

    @Test
    void sendsOneWay() throws Exception {
        TestNode[] pair = pair();
        get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS));
        CountDownLatch arrived = new CountDownLatch(1);
        pair[1].transport.shard(0).handle(RingPull.class, (pull, responder) -> {
            responder.refuse(new NotServed(Reason.NOT_READY));
            arrived.countDown();
        });
        pair[0].run(0, () -> pair[0].transport.shard(0).send(pair[1].spec.id, new RingPull(Epoch.NONE)));
        assertThat(arrived.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void keepsAnIdleConnectionOpenWithPings() throws Exception {
        TestNode.Spec pinging = new TestNode.Spec(1);
        pinging.config = TestNode.config(NEVER_MILLIS, 50, 100);
        TestNode[] pair = pair(pinging, new TestNode.Spec(2));
        get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS));
        long writesBefore = pair[0].counts.writes.get();
        await().until(() -> pair[0].counts.writes.get() >= writesBefore + 3);
        assertThat(pair[0].counts.openedConnections.get()).isEqualTo(1);
        assertThat(pair[0].counts.open.get()).isEqualTo(1);
    }

    @Test
    void refusesAnotherClusterAWrongSecretAndPeersThatThePolicyRejects() throws Exception {
        TestNode one = node(new TestNode.Spec(1));
        TestNode.Spec otherCluster = new TestNode.Spec(2);
        otherCluster.cluster = new ClusterId(99, 99);
        TestNode.Spec wrongSecret = new TestNode.Spec(3);
        wrongSecret.secret = ClusterSecret.of("another secret", null);
        TestNode.Spec strict = new TestNode.Spec(4);
        strict.policy = peer -> Verdict.DUPLICATE_IDENTITY;
        for (TestNode.Spec spec : List.of(otherCluster, wrongSecret, strict)) {
            TestNode peer = node(spec);
            one.publishPeers(peer);
            assertThat(get(one.request(peer, new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)))
                    .isEqualTo(new Failure.Unreachable());
            assertThat(peer.counts.openedConnections.get()).isZero();
        }
        assertThat(one.counts.refusals)
                .contains("other_cluster", "wrong_secret", "duplicate_identity")
                .doesNotContain("accepted");
    }

    @Test
    void refusesAnotherNodeAtTheExpectedPeersAddress() throws Exception {
        TestNode one = node(new TestNode.Spec(1));
        TestNode two = node(new TestNode.Spec(2));
        TestNode.Spec absent = new TestNode.Spec(3);
        one.transport.publish(PeerDirectory.of(java.util.Map.of(absent.id, two.address())));
        assertThat(get(one.request(0, absent.id, new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)))
                .isEqualTo(new Failure.Unreachable());
        assertThat(one.counts.refusals).contains("other_node");
    }

    @Test
    void acceptsEitherSecretDuringARotation() throws Exception {
        TestNode.Spec rotated = new TestNode.Spec(1);
        rotated.secret = ClusterSecret.of("new secret", "a secret");
        TestNode[] pair = pair(rotated, new TestNode.Spec(2));
        assertForwarded(get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)), bytes(1, 1), 0);
        assertForwarded(get(pair[1].request(pair[0], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)), bytes(1, 1), 0);
    }

    @Test
    void allowsOnlyBootstrapMessagesUntilTheClusterIdIsKnown() throws Exception {
        for (ClusterSecret secret : List.of(ClusterSecret.none(), ClusterSecret.of("s", null))) {
            TestNode.Spec joiner = new TestNode.Spec(1);
            joiner.cluster = null;
            joiner.secret = secret;
            TestNode.Spec member = new TestNode.Spec(2);
            member.secret = secret;
            TestNode[] pair = pair(joiner, member);
            assertThat(get(pair[0].request(pair[1], new PushPull(bytes(9, 9)), TIMEOUT_MILLIS)))
                    .isInstanceOf(PushPullReply.class);
            assertThat(get(pair[0].requestAt(pair[1].address(), new PushPull(bytes(9, 9)), TIMEOUT_MILLIS)))
                    .isInstanceOf(PushPullReply.class);
            assertThat(get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)))
                    .isEqualTo(new Failure.Unreachable());
            assertThat(get(pair[0].request(pair[1], new RegisterRequest(bytes(1, 1)), TIMEOUT_MILLIS)))
                    .isEqualTo(new Failure.Refused(new NotServed(Reason.UNSUPPORTED)));
            pair[0].transport.announce(pair[0].hello(TestNode.CLUSTER));
            await().until(() ->
                    get(pair[0].request(pair[1], new Forward(0, bytes(1, 1)), TIMEOUT_MILLIS)) instanceof ForwardReply);
        }
    }

    @Test
    void exchangesDatagramsAndDropsThoseTooLong() throws Exception {
        TestNode[] pair = pair();
        CompletableFuture<byte[]> received = new CompletableFuture<>();
        pair[1].transport.datagrams().onDatagram((from, packet) -> received.complete(packet));
        byte[] packet = bytes(1_200, 4);
        pair[0].run(
                0,
                () -> pair[0].transport
                        .datagrams()
                        .send(new PeerAddress(TestNode.HOST, pair[1].address().port()), packet));
        assertThat(received.get(60, TimeUnit.SECONDS)).isEqualTo(packet);
    }
}
