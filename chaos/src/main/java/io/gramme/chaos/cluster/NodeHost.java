package io.gramme.chaos.cluster;

import io.gramme.chaos.sim.NodeProgram;
import io.gramme.chaos.sim.SimProcess;
import io.gramme.node.app.LoopPorts;
import io.gramme.node.app.Node;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.app.NodePorts;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.cluster.transport.sim.SimTransport;
import io.gramme.node.store.storage.engine.EngineSettings;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.ring.Addresses;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Assembles a node on the ports of a simulated process, as {@code app.NodeProcess} does on real ones. */
final class NodeHost implements NodeProgram<RunningNode> {
    /** The peer port of every machine. A machine's name is its host name. */
    private static final int PORT = 7072;

    private static final long RELIEF_BYTES = 32 << 10;

    private static final FeatureLevel RELEASE = new FeatureLevel(FeatureLevel.NEWEST, "simulated");

    private final ClusterShape shape;
    private final GrammeConfig config;
    private final SimLoop time;
    private final NodeMetrics metrics;
    private final MessageTap tap;
    private FeatureLevel speaks;

    NodeHost(ClusterShape shape, int machine, SimLoop time, NodeMetrics metrics, MessageTap tap) {
        this.shape = shape;
        this.config = config(shape, machine);
        this.time = time;
        this.metrics = metrics;
        this.tap = tap;
        this.speaks = RELEASE.atMost(shape.speaks());
    }

    /** Switches the machine to the newest release from its next start. */
    void upgrade() {
        speaks = RELEASE;
    }

    boolean isUpgraded() {
        return speaks.equals(RELEASE);
    }

    private static GrammeConfig config(ClusterShape shape, int machine) {
        String seeds = IntStream.range(0, shape.nodes())
                .mapToObj(seed -> ClusterShape.name(seed) + ":" + PORT)
                .collect(Collectors.joining(","));
        Map<String, String> flags = new HashMap<>(shape.flags());
        flags.put("node.name", ClusterShape.name(machine));
        flags.put("cluster.seeds", seeds);
        flags.put("listen.peer", ClusterShape.name(machine) + ":" + PORT);
        flags.put("listen.insecure", "true");
        ConfigResult result = ConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), flags, path -> {
            throw new IOException("no file " + path);
        }));
        if (result instanceof ConfigResult.Loaded loaded) {
            RetentionPeriods ages = shape.ages();
            return ages == null ? loaded.config() : ages.in(loaded.config());
        }
        throw new IllegalArgumentException(result.toString());
    }

    @Override
    public RunningNode start(SimProcess process) throws IOException {
        List<SimExecutor> loops = new ArrayList<>();
        List<LoopPorts> shards = new ArrayList<>();
        for (int shard = 0; shard < shape.shards(); shard++) {
            SimExecutor executor = process.newExecutor("loop" + shard);
            loops.add(executor);
            shards.add(new LoopPorts(executor, process.timers(executor)));
        }
        SimTransport transport = transport(process, loops, shards);
        Files disk = tap.disk(process.files());
        SimExecutor writer = process.newExecutor("writer");
        NodePorts ports = new NodePorts(
                process.clock(),
                process.randomness(),
                disk,
                shards,
                new LoopPorts(writer, process.timers(writer)),
                process.newExecutor("background"),
                process.newExecutor("cells"),
                directory -> new MapDbRuns(disk, directory),
                transport::make,
                metrics,
                process.fatal(),
                this::sized,
                speaks);
        Node node = Node.open(config, ports);
        if (speaks.number() == 1) {
            transport.playFirstRelease();
        }
        transport.listen();
        String host = process.machine();
        node.start(new Addresses(host + ":7070", host + ":7071", host + ":" + PORT));
        return new RunningNode(host, node, ports, time);
    }

    private SimTransport transport(SimProcess process, List<SimExecutor> executors, List<LoopPorts> shards) {
        List<SimTransport.Loop> loops = new ArrayList<>();
        for (int shard = 0; shard < shards.size(); shard++) {
            loops.add(new SimTransport.Loop(
                    executors.get(shard),
                    shards.get(shard).timers(),
                    process.names(executors.get(shard)),
                    () -> new TappedCodec(new KryoCodec(), process.machine(), tap)));
        }
        return new SimTransport(
                process.openSockets(PORT, executors),
                process.clock(),
                process.randomness().fork("transport"),
                loops,
                new TransportTap(tap));
    }

    /** Scales the store down, including the reserve for deletes and repair, so that a disk can be nearly full. */
    private EngineSettings sized(EngineSettings production) {
        LogSettings log = production.log();
        LogSettings small = new LogSettings(
                log.sync(),
                shape.segmentBytes(),
                log.batchBytes(),
                log.outstandingBytes(),
                log.maxPayloadBytes(),
                log.intervalMillis(),
                log.preallocate(),
                new LogSettings.DiskLimits(log.disk().ordinaryFreeFraction(), RELIEF_BYTES));
        return production.withLog(small).withFlush(shape.deltaBytes(), 4L * shape.segmentBytes());
    }
}
