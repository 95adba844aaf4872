package io.gramme.node.cluster.transport.vertx;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.vertx.EventLoop;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.HandshakePolicy;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.cluster.transport.wire.NodePorts;
import io.gramme.node.cluster.transport.wire.ShardPorts;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import io.gramme.node.cluster.transport.wire.WireTransport;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/** A node's transport on real sockets, without the node. */
final class TestNode implements AutoCloseable {
    static final ClusterId CLUSTER = new ClusterId(11, 12);
    static final String HOST = "127.0.0.1";
    /** A time that no test reaches. */
    static final int NEVER_MILLIS = 3_600_000;

    /** Small limits and short reconnect delays. No connection times out or is pinged, however slow the machine is. */
    static final TransportConfig CONFIG = config(NEVER_MILLIS, NEVER_MILLIS, 100);

    /** The settings of a node, which {@link #with} changes. */
    static final class Spec {
        final NodeId id;
        int shards = 2;

        @Nullable
        ClusterId cluster = CLUSTER;

        ClusterSecret secret = ClusterSecret.of("a secret", null);
        HandshakePolicy policy = peer -> HandshakePolicy.Verdict.ACCEPTED;
        int port;
        TransportConfig config = CONFIG;

        Spec(long id) {
            this.id = new NodeId(0, id);
        }
    }

    static final Clock CLOCK = new Clock() {
        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long monotonicNanos() {
            return System.nanoTime();
        }
    };

    /** Counts the events that the tests check. */
    static final class Counts extends TransportMetrics {
        final AtomicInteger open = new AtomicInteger();
        final AtomicInteger openedConnections = new AtomicInteger();
        final AtomicInteger brokenStreams = new AtomicInteger();
        final AtomicInteger malformed = new AtomicInteger();
        final AtomicInteger overloaded = new AtomicInteger();
        final AtomicLong writes = new AtomicLong();
        final Queue<String> refusals = new ConcurrentLinkedQueue<>();

        @Override
        public void connectionOpened() {
            open.incrementAndGet();
            openedConnections.incrementAndGet();
        }

        @Override
        public void connectionClosed() {
            open.decrementAndGet();
        }

        @Override
        public void handshakeRefused(String verdict) {
            refusals.add(verdict);
        }

        @Override
        public void streamBroken() {
            brokenStreams.incrementAndGet();
        }

        @Override
        public void messageMalformed() {
            malformed.incrementAndGet();
        }

        @Override
        public void requestOverloaded() {
            overloaded.incrementAndGet();
        }

        @Override
        public void written(int bytes) {
            writes.incrementAndGet();
        }
    }

    final Spec spec;
    final Counts counts = new Counts();
    final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    final WireTransport transport;
    final List<Context> contexts = new ArrayList<>();
    private final VertxSockets sockets;
    private final List<EventLoop> loops = new ArrayList<>();
    private @Nullable PeerAddress address;

    TestNode(Vertx vertx, Spec spec) {
        this.spec = spec;
        sockets = new VertxSockets(vertx, spec.config, counts);
        List<ShardPorts> shards = new ArrayList<>();
        for (int shard = 0; shard < spec.shards; shard++) {
            Context context = ((io.vertx.core.internal.VertxInternal) vertx).createEventLoopContext();
            EventLoop loop = new EventLoop(context, failures::add);
            contexts.add(context);
            loops.add(loop);
            shards.add(new ShardPorts(loop, loop, sockets.network(), new KryoCodec(), new SeededRandomness(shard)));
        }
        AtomicLong challenges = new AtomicLong(spec.id.low() << 32);
        NodePorts ports = new NodePorts(
                CLOCK,
                spec.secret,
                spec.policy,
                () -> java.nio.ByteBuffer.allocate(16)
                        .putLong(challenges.incrementAndGet())
                        .array(),
                counts,
                spec.config,
                new MemoryBudget(new MemoryBudget.Size(256L << 20, 256L << 20, 1), CLOCK, AdmissionMetrics.NONE));
        transport = new WireTransport(ports, shards, sockets.datagrams(), hello(spec.cluster));
    }

    static TransportConfig config(int handshakeMillis, int pingAfterMillis, int backoffMillis) {
        TransportConfig.Timeouts timeouts = new TransportConfig.Timeouts(
                NEVER_MILLIS,
                handshakeMillis,
                pingAfterMillis,
                NEVER_MILLIS,
                NEVER_MILLIS,
                backoffMillis,
                backoffMillis);
        return new TransportConfig(64, 1 << 20, 32, TransportConfig.DEFAULTS.maxRecordBytes(), timeouts);
    }

    /** Waits for a condition, with a limit that only a failing test reaches. */
    static ConditionFactory await() {
        return Awaitility.await().pollInterval(10, TimeUnit.MILLISECONDS).atMost(60, TimeUnit.SECONDS);
    }

    Hello hello(@Nullable ClusterId cluster) {
        return new Hello(
                cluster,
                new Hello.ProcessId(spec.id, 1, 77),
                new Hello.Disk(1, 2, 3),
                new Hello.RingState(Epoch.FIRST, 5),
                6);
    }

    /** Serves a type of request on every shard; the function gets the message and the shard that serves it. */
    <M extends Request> TestNode on(
            Class<M> type, BiFunction<M, Integer, io.gramme.node.cluster.transport.Reply> handler) {
        for (int shard = 0; shard < spec.shards; shard++) {
            int shardIndex = shard;
            transport
                    .shard(shard)
                    .handle(type, (message, responder) -> responder.reply(handler.apply(message, shardIndex)));
        }
        return this;
    }

    TestNode start() throws Exception {
        transport.start();
        address = sockets.listen(transport, contexts, new PeerAddress(HOST, Math.max(1, spec.port)), spec.port == 0)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        return this;
    }

    PeerAddress address() {
        return java.util.Objects.requireNonNull(address);
    }

    void publishPeers(TestNode... peers) {
        Map<NodeId, PeerAddress> addresses = new java.util.HashMap<>();
        for (TestNode peer : peers) {
            addresses.put(peer.spec.id, peer.address());
        }
        transport.publish(PeerDirectory.of(addresses));
    }

    void run(int shard, Runnable task) {
        loops.get(shard).execute(task);
    }

    CompletableFuture<PeerOutcome> request(TestNode peer, Request message, int timeoutMillis) {
        return request(0, peer.spec.id, message, timeoutMillis);
    }

    CompletableFuture<PeerOutcome> request(int shard, NodeId peer, Request message, int timeoutMillis) {
        CompletableFuture<PeerOutcome> outcome = new CompletableFuture<>();
        Transport shardTransport = transport.shard(shard);
        run(shard, () -> shardTransport.request(peer, message, timeoutMillis, once(outcome)));
        return outcome;
    }

    CompletableFuture<PeerOutcome> requestAt(PeerAddress peer, Request message, int timeoutMillis) {
        CompletableFuture<PeerOutcome> outcome = new CompletableFuture<>();
        run(0, () -> transport.shard(0).requestAt(peer, message, timeoutMillis, once(outcome)));
        return outcome;
    }

    private Transport.OnOutcome once(CompletableFuture<PeerOutcome> outcome) {
        return result -> {
            if (!outcome.complete(result)) {
                failures.add(new AssertionError("second outcome " + result));
            }
        };
    }

    @Override
    public void close() throws Exception {
        transport.close();
        sockets.close().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
