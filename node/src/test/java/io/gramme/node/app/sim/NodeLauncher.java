package io.gramme.node.app.sim;

import io.gramme.node.app.LoopPorts;
import io.gramme.node.app.Node;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.app.NodePorts;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.traces.SpanSink;
import io.gramme.node.cluster.membership.KnownRing;
import io.gramme.node.cluster.topology.BootstrapGuard.FormerMembership;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.sim.SimTransport;
import io.gramme.node.cluster.transport.wire.NameLookup;
import io.gramme.node.store.storage.engine.EngineSettings;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.ring.Addresses;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a complete node on the ports of a simulated process, as {@code NodeProcess} does on real ones.
 *
 * @param shards the number of event loops
 * @param diskWrapper wraps the machine's disk, to observe its file operations
 * @param adjustEngineSettings adjusts the configured sizes of the storage engine
 * @param maxLevel the highest feature level of the simulated release
 */
public record NodeLauncher(
        GrammeConfig config,
        int shards,
        TransportSettings transportSettings,
        UnaryOperator<Files> diskWrapper,
        UnaryOperator<EngineSettings> adjustEngineSettings,
        FeatureLevel maxLevel,
        NodeMetrics metrics,
        SpanSink spans)
        implements NodeProgram<NodeLauncher.Launched> {

    /**
     * The settings of the node's transport.
     *
     * @param advertised the peer address that the node publishes and whose port it listens on; its other two ports are
     *     just below
     * @param resolvers returns the name resolver for an event loop
     */
    public record TransportSettings(
            PeerAddress advertised,
            Function<SimExecutor, NameLookup> resolvers,
            Supplier<MessageCodec> codec,
            Randomness randomness,
            TransportMetrics metrics) {}

    /** A started node and the ports that it runs on. */
    public record Launched(Node node, NodePorts ports) {
        /** The alarms raised since the start. */
        public List<String> alarms() {
            return node.events().eventsAfter(0).stream()
                    .filter(event -> event.alarm())
                    .map(event -> event.text())
                    .toList();
        }
    }

    /** Loads a configuration from flags alone; throws if they are invalid. */
    public static GrammeConfig config(Map<String, String> flags) {
        ConfigResult result = ConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), flags, path -> {
            throw new IOException("no file " + path);
        }));
        if (result instanceof ConfigResult.Loaded loaded) {
            return loaded.config();
        }
        throw new IllegalArgumentException(result.toString());
    }

    @Override
    public Launched start(SimProcess process) throws IOException {
        return start(process, null, UnaryOperator.identity());
    }

    /**
     * @param formerMembership the membership that is recorded outside the data directory
     * @param transportWrapper wraps the transport, to observe or delay single requests
     */
    public Launched start(
            SimProcess process,
            @Nullable FormerMembership formerMembership,
            UnaryOperator<NodeTransport> transportWrapper)
            throws IOException {
        List<SimExecutor> loops = new ArrayList<>();
        for (int shard = 0; shard < shards; shard++) {
            loops.add(process.newExecutor("loop" + shard));
        }
        AtomicReference<@Nullable Node> opened = new AtomicReference<>();
        long heapBytes = process.heapBytes();
        MemoryBudget memory = new MemoryBudget(
                new MemoryBudget.Size(heapBytes, heapBytes, shards), process.clock(), metrics.admission());
        SimTransport transport =
                transport(process, loops, () -> levelOf(opened.get())).withMemory(memory);
        Files disk = diskWrapper.apply(process.files());
        NodePorts ports = new NodePorts(
                process.clock(),
                process.randomness(),
                disk,
                loops.stream().map(loop -> loopPorts(process, loop)).toList(),
                loopPorts(process, process.newExecutor("writer")),
                process.newExecutor("background"),
                process.newExecutor("cells"),
                readerPool(process),
                process.newExecutor("admin"),
                (directory, masksEntries) -> new MapDbRuns(disk, directory, masksEntries),
                (secret, hello, policy) -> transportWrapper.apply(transport.create(secret, hello, policy)),
                metrics,
                process.fatalHandler(),
                adjustEngineSettings,
                memory,
                maxLevel,
                spans,
                process.keyFaults(),
                process.maxRecordBytes());
        Node node = Node.open(config, ports);
        opened.set(node);
        if (maxLevel.number() == 1) {
            transport.emulateFirstRelease();
        } else if (maxLevel.number() < FeatureLevel.SUPPORTED.number()) {
            transport.emulateSmallMessages();
        }
        transport.listen();
        node.start(new Addresses(advertisedAddress(-2), advertisedAddress(-1), advertisedAddress(0)), formerMembership);
        return new Launched(node, ports);
    }

    /** A pool of reader threads that take tasks in turn. */
    private static Executor readerPool(SimProcess process) {
        Deque<SimExecutor> threads = new ArrayDeque<>();
        for (int i = 0; i < 4; i++) {
            threads.add(process.newExecutor("reader" + i));
        }
        return task -> {
            threads.add(threads.remove());
            threads.element().execute(task);
        };
    }

    private static LoopPorts loopPorts(SimProcess process, SimExecutor executor) {
        return new LoopPorts(executor, process.timers(executor));
    }

    private static FeatureLevel levelOf(@Nullable Node node) {
        KnownRing known = node == null ? null : node.ringStore().known();
        return known == null ? FeatureLevel.FIRST : known.ring().level();
    }

    private SimTransport transport(SimProcess process, List<SimExecutor> executors, Supplier<FeatureLevel> level) {
        Supplier<MessageCodec> codec = () -> process.messageLevels().checking(transportSettings.codec.get(), level);
        List<SimTransport.Loop> loops = executors.stream()
                .map(loop -> new SimTransport.Loop(
                        loop, process.timers(loop), transportSettings.resolvers.apply(loop), codec))
                .toList();
        return new SimTransport(
                        process.openSockets(transportSettings.advertised.port(), executors),
                        process.clock(),
                        transportSettings.randomness,
                        loops,
                        transportSettings.metrics)
                .withMaxRecordBytes(process.maxRecordBytes());
    }

    private String advertisedAddress(int portOffset) {
        return new PeerAddress(transportSettings.advertised.host(), transportSettings.advertised.port() + portOffset)
                .toString();
    }
}
