package io.gramme.node.app;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.config.Address;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.nio.SystemRandomness;
import io.gramme.node.base.runtime.vertx.EventLoop;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.HandshakePolicy;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.cluster.transport.vertx.VertxSockets;
import io.gramme.node.cluster.transport.wire.EmulatedWan;
import io.gramme.node.cluster.transport.wire.HostNameResolver;
import io.gramme.node.cluster.transport.wire.ShardPorts;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import io.gramme.node.cluster.transport.wire.WireTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connects a node's transport to real sockets. */
final class PeerNetwork {
    /** The minimum peer connections per event loop, so that a low file limit never shuts members out. */
    private static final int MIN_PEER_CONNECTIONS = 32;

    private final GrammeConfig config;
    private final NodeThreads threads;
    private final DropwizardMetrics metrics;
    private final VertxSockets sockets;
    private @Nullable EmulatedWan wan;
    private int maxConnections;

    PeerNetwork(GrammeConfig config, NodeThreads threads, DropwizardMetrics metrics) {
        this.config = config;
        this.threads = threads;
        this.metrics = metrics;
        this.sockets = new VertxSockets(
                threads.vertx,
                TransportConfig.DEFAULTS,
                metrics.transport(),
                config.listen().peer().host());
        if (config.cluster().secret().isPresent()) {
            sockets.prepareTls();
        }
    }

    /** Returns the factory of the node's transport. */
    NodeTransportFactory open(int connectionLimit, Clock clock, Randomness randomness, MemoryBudget memory)
            throws IOException {
        maxConnections = connectionLimit;
        wan = WanEmulationFile.open(config, threads.control(), threads.background::execute);
        return (secret, hello, policy) -> transport(hello, ports(secret, policy, clock, memory), clock, randomness);
    }

    private io.gramme.node.cluster.transport.wire.NodePorts ports(
            ClusterSecret secret, HandshakePolicy policy, Clock clock, MemoryBudget memory) {
        SystemRandomness challenges = new SystemRandomness();
        return new io.gramme.node.cluster.transport.wire.NodePorts(
                clock,
                secret,
                policy,
                () -> ByteBuffer.allocate(16)
                        .putLong(challenges.nextLong())
                        .putLong(challenges.nextLong())
                        .array(),
                metrics.transport(),
                TransportConfig.DEFAULTS.withConnections(
                        Math.max(MIN_PEER_CONNECTIONS, threads.perLoop(maxConnections))),
                memory);
    }

    private NodeTransport transport(
            Hello hello, io.gramme.node.cluster.transport.wire.NodePorts ports, Clock clock, Randomness randomness) {
        List<ShardPorts> shards = new ArrayList<>();
        List<HostNameResolver> resolvers = new ArrayList<>();
        for (EventLoop loop : threads.loops) {
            HostNameResolver resolver = new HostNameResolver(sockets.nameLookup(), clock, loop);
            resolvers.add(resolver);
            shards.add(new ShardPorts(
                    loop,
                    loop,
                    resolver.network(wan == null ? sockets.network() : wan.network(sockets.network(), loop)),
                    new KryoCodec(),
                    randomness.fork("wire" + shards.size())));
        }
        Datagrams datagrams = wan == null ? sockets.datagrams() : wan.datagrams(sockets.datagrams(), threads.control());
        return new WireTransport(ports, shards, resolvers.get(Shards.CONTROL).datagrams(datagrams), hello);
    }

    /** Starts the transport, and returns the bound address. */
    PeerAddress listen(WireTransport transport) throws IOException, InterruptedException {
        Address address = config.listen().peer();
        // A peer address cannot have port 0. The sockets ignore the substitute when they choose a free port.
        PeerAddress requested = new PeerAddress(address.host(), Math.max(1, address.port()));
        transport.start();
        return Listening.await(
                "peer", address, sockets.listen(transport, threads.contexts, requested, address.port() == 0));
    }

    void close() {
        sockets.close();
    }
}
