package io.gramme.bench.peers;

import com.sun.management.OperatingSystemMXBean;
import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.nio.SystemClock;
import io.gramme.node.base.runtime.nio.SystemRandomness;
import io.gramme.node.base.runtime.vertx.EventLoop;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.Forwarded;
import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.Outcome;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.cluster.transport.vertx.VertxSockets;
import io.gramme.node.cluster.transport.wire.NodePorts;
import io.gramme.node.cluster.transport.wire.ShardPorts;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import io.gramme.node.cluster.transport.wire.WireTransport;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.VertxInternal;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The child process of {@link PeerBench}. Two single-shard transports, each on its own event loop, exchange messages
 * over loopback: one sends requests with a body, and the other replies with one byte. Prints their combined CPU time
 * per request in nanoseconds.
 */
final class PeerLoad {
    private static final int OUTSTANDING = 64;
    private static final int BUDGET_MILLIS = 10_000;
    private static final Forwarded DONE = new Forwarded(new byte[1]);

    private final SystemRandomness challenges = new SystemRandomness();
    private final Vertx vertx =
            Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(2));
    private final ClusterSecret secret;
    private final Forward message;
    private final long requests;
    private final OperatingSystemMXBean process = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private long done;
    private long cpuBefore;

    private PeerLoad(ClusterSecret secret, int bytes, long requests) {
        this.secret = secret;
        this.requests = requests;
        this.message = new Forward(0, new byte[bytes]);
    }

    /**
     * Arguments: {@code plain} or {@code tls}, the request size in bytes, and the number of requests to measure. The
     * same number of requests is sent first as a warm-up.
     */
    public static void main(String[] args) throws Exception {
        ClusterSecret secret =
                args[0].equals("tls") ? ClusterSecret.of("a secret for this run", null) : ClusterSecret.none();
        new PeerLoad(secret, Integer.parseInt(args[1]), Long.parseLong(args[2])).run();
    }

    private record Peer(WireTransport transport, VertxSockets sockets, EventLoop loop, PeerAddress address) {}

    private Peer start(long number) throws Exception {
        VertxSockets sockets = new VertxSockets(vertx, TransportConfig.DEFAULTS, TransportMetrics.NONE);
        Context context = ((VertxInternal) vertx).createEventLoopContext();
        EventLoop loop = new EventLoop(context, Throwable::printStackTrace);
        NodePorts ports = new NodePorts(
                new SystemClock(),
                secret,
                peer -> Verdict.ACCEPTED,
                () -> ByteBuffer.allocate(16).putLong(challenges.nextLong()).array(),
                TransportMetrics.NONE,
                TransportConfig.DEFAULTS);
        Hello hello = new Hello(
                new ClusterId(1, 2),
                new Hello.ProcessId(new NodeId(0, number), 1, number),
                new Hello.Disk(1, 2, 3),
                new Hello.RingState(Epoch.FIRST, 5),
                0);
        ShardPorts shard = new ShardPorts(loop, loop, sockets.network(), new KryoCodec(), challenges.seeded());
        WireTransport transport = new WireTransport(ports, List.of(shard), sockets.datagrams(), hello);
        transport.shard(0).handle(Forward.class, (forward, responder) -> responder.reply(DONE));
        transport.start();
        PeerAddress address = sockets.listen(transport, List.of(context), new PeerAddress("127.0.0.1", 1), true)
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
        return new Peer(transport, sockets, loop, address);
    }

    private void run() throws Exception {
        Peer from = start(1);
        Peer to = start(2);
        from.transport.publish(PeerDirectory.of(Map.of(new NodeId(0, 2), to.address)));
        for (int i = 0; i < OUTSTANDING; i++) {
            from.loop.execute(() -> ask(from));
        }
    }

    private void ask(Peer from) {
        from.transport.shard(0).request(new NodeId(0, 2), message, BUDGET_MILLIS, outcome -> onOutcome(from, outcome));
    }

    private void onOutcome(Peer from, Outcome outcome) {
        if (!(outcome instanceof Forwarded)) {
            throw new IllegalStateException("request failed: " + outcome);
        }
        done++;
        if (done == requests) {
            cpuBefore = process.getProcessCpuTime();
        } else if (done == 2 * requests) {
            System.out.println((process.getProcessCpuTime() - cpuBefore) / requests);
            Runtime.getRuntime().halt(0);
        }
        ask(from);
    }
}
