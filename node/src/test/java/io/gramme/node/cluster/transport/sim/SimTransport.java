package io.gramme.node.cluster.transport.sim;

import io.gramme.node.base.admission.MemoryBudget;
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
import io.gramme.node.cluster.transport.wire.HostNameResolver;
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

/** Runs the production transport on simulated sockets, as {@code app.NodeProcess} runs it on real ones. */
public final class SimTransport {
    private final SimSockets sockets;
    private final Clock clock;
    private final Randomness randomness;
    private final List<Loop> loops;
    private final TransportMetrics metrics;
    private TransportConfig config = TransportConfig.DEFAULTS;
    private MemoryBudget memory;
    private @Nullable WireTransport transport;

    /**
     * The ports of one shard's transport.
     *
     * @param nameLookup resolves host names and replies on that loop
     */
    public record Loop(SerialExecutor executor, Timers timers, NameLookup nameLookup, Supplier<MessageCodec> codec) {}

    /** @param loops the event loops of the sockets */
    public SimTransport(
            SimSockets sockets, Clock clock, Randomness randomness, List<Loop> loops, TransportMetrics metrics) {
        this.sockets = sockets;
        this.clock = clock;
        this.randomness = randomness;
        this.loops = List.copyOf(loops);
        this.metrics = metrics;
        this.memory = MemoryBudget.unlimited(clock);
    }

    /** Lowers the limit on messages. Call it before {@link #create}. */
    public SimTransport withMaxRecordBytes(int bytes) {
        config = config.withMaxRecordBytes(bytes);
        return this;
    }

    public SimTransport withMemory(MemoryBudget budget) {
        memory = budget;
        return this;
    }

    /** Creates the transport. Called once. */
    public NodeTransport create(ClusterSecret secret, Hello hello, HandshakePolicy policy) {
        List<ShardPorts> shards = new ArrayList<>();
        List<HostNameResolver> resolvers = new ArrayList<>();
        for (Loop loop : loops) {
            HostNameResolver resolver = new HostNameResolver(loop.nameLookup, clock, loop.timers);
            resolvers.add(resolver);
            shards.add(new ShardPorts(
                    loop.executor,
                    loop.timers,
                    resolver.network(sockets.network(shards.size())),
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
                config,
                memory);
        transport =
                new WireTransport(ports, shards, resolvers.get(Shards.CONTROL).datagrams(sockets.datagrams()), hello);
        return transport;
    }

    /** Emulates the first release, which supports neither TLS nor protocol version 2. Call it before listening. */
    public void emulateFirstRelease() {
        FirstRelease.emulate(Objects.requireNonNull(transport));
    }

    /** Emulates a release before 0.6, whose messages carry only half of the largest record. Call it before listening. */
    public void emulateSmallMessages() {
        FirstRelease.emulateSmallMessages(Objects.requireNonNull(transport));
    }

    /** Starts to accept messages from peers. The handlers must be set. */
    public void listen() {
        WireTransport created = Objects.requireNonNull(transport);
        created.start();
        if (!created.encrypts()) {
            sockets.acceptPlaintextOnly();
        }
        sockets.listen(created::accept);
    }
}
