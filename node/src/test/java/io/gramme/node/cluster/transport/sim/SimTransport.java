package io.gramme.node.cluster.transport.sim;

import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.HandshakePolicy;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.wire.FirstRelease;
import io.gramme.node.cluster.transport.wire.HostNames;
import io.gramme.node.cluster.transport.wire.NameLookup;
import io.gramme.node.cluster.transport.wire.NodePorts;
import io.gramme.node.cluster.transport.wire.ShardPorts;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import io.gramme.node.cluster.transport.wire.WireTransport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Puts the transport that ships on simulated sockets, as {@code app.NodeProcess} puts it on real ones. */
public final class SimTransport {
    private final SimSockets sockets;
    private final Clock clock;
    private final Randomness randomness;
    private final List<Loop> loops;
    private final TransportMetrics metrics;
    private @Nullable WireTransport transport;

    /**
     * What one shard's transport runs on.
     *
     * @param names looks host names up; answers on that loop
     */
    public record Loop(SerialExecutor executor, Timers timers, NameLookup names, Supplier<MessageCodec> codec) {}

    /** @param loops those of the sockets */
    public SimTransport(
            SimSockets sockets, Clock clock, Randomness randomness, List<Loop> loops, TransportMetrics metrics) {
        this.sockets = sockets;
        this.clock = clock;
        this.randomness = randomness;
        this.loops = List.copyOf(loops);
        this.metrics = metrics;
    }

    /** Makes the transport; called once. */
    public NodeTransport make(ClusterSecret secret, Hello hello, HandshakePolicy policy) {
        List<ShardPorts> shards = new ArrayList<>();
        List<HostNames> names = new ArrayList<>();
        for (Loop loop : loops) {
            HostNames own = new HostNames(loop.names, clock, loop.timers);
            names.add(own);
            shards.add(new ShardPorts(
                    loop.executor,
                    loop.timers,
                    own.network(sockets.network(shards.size())),
                    loop.codec.get(),
                    randomness.fork("wire" + shards.size())));
        }
        Randomness challenges = randomness.fork("challenges");
        NodePorts ports = new NodePorts(
                clock,
                secret,
                policy,
                () -> ByteBuffer.allocate(16)
                        .putLong(challenges.nextLong())
                        .putLong(challenges.nextLong())
                        .array(),
                metrics,
                TransportConfig.DEFAULTS);
        transport = new WireTransport(ports, shards, names.get(Shards.CONTROL).datagrams(sockets.datagrams()), hello);
        return transport;
    }

    /** Behaves as a node of the first release, which knows neither TLS nor version 2 of the protocol; before it listens. */
    public void playFirstRelease() {
        FirstRelease.play(Objects.requireNonNull(transport));
    }

    /** Takes what peers send from now on; the handlers are set. */
    public void listen() {
        WireTransport listening = Objects.requireNonNull(transport);
        listening.start();
        if (!listening.encrypts()) {
            sockets.plainOnly();
        }
        sockets.listen(listening::accept);
    }
}
