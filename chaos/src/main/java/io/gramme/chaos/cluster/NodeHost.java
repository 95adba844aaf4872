package io.gramme.chaos.cluster;

import io.gramme.chaos.sim.Simulation;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.app.sim.NodeLauncher;
import io.gramme.node.app.sim.NodeProgram;
import io.gramme.node.app.sim.SimProcess;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.traces.SpanSink;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.store.storage.engine.EngineSettings;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Region;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Launches the node of one machine with the settings of a {@link ClusterShape} and the simulator's taps. */
final class NodeHost implements NodeProgram<RunningNode> {
    /** The peer port of every machine. A machine's name is its host name. */
    private static final int PORT = 7072;

    private static final long RESERVE_BYTES = 32 << 10;
    /** Segments of up to this size age within a short run. */
    private static final int SMALL_SEGMENT_BYTES = 128 << 10;

    private static final long PACK_AFTER_MILLIS = 5_000;

    private static final FeatureLevel NEWEST_LEVEL = new FeatureLevel(FeatureLevel.NEWEST, "simulated");

    private final int machine;
    private final Simulation simulation;
    private final NodeMetrics metrics;
    private final MessageTap tap;
    private final RequestTap requestTap;
    private ClusterShape shape;
    private List<String> seedMachines;
    private GrammeConfig config;
    private FeatureLevel releaseLevel;

    <T extends MessageTap & RequestTap> NodeHost(
            ClusterShape shape, int machine, Simulation simulation, NodeMetrics metrics, T tap) {
        this.shape = shape;
        this.machine = machine;
        this.seedMachines =
                IntStream.range(0, shape.nodes()).mapToObj(ClusterShape::name).toList();
        this.config = config(shape, machine, seedMachines);
        this.simulation = simulation;
        this.metrics = metrics;
        this.tap = tap;
        this.requestTap = tap;
        this.releaseLevel = NEWEST_LEVEL.atMost(shape.featureLevel());
    }

    /** Switches the machine to the newest release from its next start. */
    void upgrade() {
        releaseLevel = NEWEST_LEVEL;
    }

    boolean isUpgraded() {
        return releaseLevel.equals(NEWEST_LEVEL);
    }

    /** Changes a setting from the next start. */
    void configure(String key, String value) {
        shape = shape.with(key, value);
        setSeeds(seedMachines);
    }

    /** Sets the machines that are the node's seeds from its next start. */
    void setSeeds(List<String> machines) {
        seedMachines = machines;
        config = config(shape, machine, machines);
    }

    private static GrammeConfig config(ClusterShape shape, int machine, List<String> seedMachines) {
        String seeds = seedMachines.stream().map(seed -> seed + ":" + PORT).collect(Collectors.joining(","));
        Map<String, String> flags = new HashMap<>(shape.flags());
        flags.put("node.name", ClusterShape.name(machine));
        flags.put("cluster.seeds", seeds);
        if (!flags.containsKey("node.replaceAfter")) {
            // A short delay needs the default, a loopback address. The simulated transport has its own address.
            flags.put("listen.peer", ClusterShape.name(machine) + ":" + PORT);
        }
        flags.put("listen.insecure", "true");
        String region = shape.topology().regionOf(machine);
        if (shape.hasRegions() && (machine >= shape.nodes() || !region.equals(Region.DEFAULT_NAME))) {
            flags.put("node.region", region);
        }
        GrammeConfig config = NodeLauncher.config(flags);
        RetentionPeriods retention = shape.retention();
        return retention == null ? config : retention.applyTo(config);
    }

    @Override
    public RunningNode start(SimProcess process) throws IOException {
        String host = process.host();
        NodeLauncher.TransportSettings transportSettings = new NodeLauncher.TransportSettings(
                new PeerAddress(host, PORT),
                simulation.network()::nameLookup,
                () -> new TappedCodec(new KryoCodec(), host, tap),
                process.randomness().fork("transport"),
                new TransportTap(tap));
        NodeLauncher launcher = new NodeLauncher(
                config,
                shape.shards(),
                transportSettings,
                tap::wrapDisk,
                this::scaleDown,
                releaseLevel,
                metrics,
                SpanSink.NONE);
        NodeLauncher.Launched launched = launcher.start(process, null, this::tapTransport);
        return new RunningNode(host, shape.topology().regionOf(machine), launched, simulation.loop(), requestTap);
    }

    private NodeTransport tapTransport(NodeTransport transport) {
        return shape.hasRegions() ? new TappedTransport(transport, machine, requestTap) : transport;
    }

    /** Scales the store down, including the reserve for deletes and repair, so that a disk can be nearly full. */
    private EngineSettings scaleDown(EngineSettings production) {
        LogSettings log = production.log();
        LogSettings small = new LogSettings(
                log.sync(),
                shape.segmentBytes(),
                log.batchBytes(),
                2L * log.maxPayloadBytes(),
                log.maxPayloadBytes(),
                log.intervalMillis(),
                log.preallocate(),
                shape.flags().containsKey("storage.highWatermark")
                        ? log.disk()
                        : new LogSettings.DiskLimits(log.disk().ordinaryFreeFraction(), RESERVE_BYTES));
        EngineSettings scaled = production.withLog(small).withFlush(shape.deltaBytes(), 4L * shape.segmentBytes());
        return shape.segmentBytes() <= SMALL_SEGMENT_BYTES ? scaled.withPackAfter(PACK_AFTER_MILLIS) : scaled;
    }
}
