package io.gramme.node.app;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.api.http.HttpAssembly;
import io.gramme.node.api.http.admin.AdminServices;
import io.gramme.node.api.http.admin.OperatorRoutes;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.app.sim.KeyFaults;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.logging.Logging;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.replication.snapshot.SnapshotMerger;
import io.gramme.node.replication.snapshot.Snapshots;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Simulated nodes, named n1, n2 and so on, with the components that {@link NodeProcess} gives to its HTTP servers.
 * Nodes are indexed from 0.
 */
public final class SimNodes {
    private static final long DISK_BYTES = 1L << 40;

    /** Above the watermark, but with space for deletes. */
    private static final long FREE_BYTES_WHEN_FULL = 1L << 30;

    private static final long STALLED_BYTES_PER_SECOND = 64 << 10;

    private final SimCluster cluster;
    private final Map<String, String> settings;
    private final List<Integer> seedPorts;
    private final List<SimCluster.Spec> specs = new ArrayList<>();
    private final Map<Integer, Started> started = new HashMap<>();
    private Interceptor interceptor = (node, message) -> message;

    /** Sees each message that a node sends to a peer, and returns the message to send in its place. */
    @FunctionalInterface
    public interface Interceptor {
        Message onSend(int node, Message message);
    }

    /** The inputs of one node's {@link HttpAssembly}. */
    public record HttpInputs(
            HttpAssembly.ComponentSource source, HttpAssembly.StaticServices services, Timers timers) {}

    private record Started(SimCluster.Process process, HttpInputs http) {}

    /** Configures the nodes without starting them. */
    public SimNodes(int size, Map<String, String> settings) {
        this(1, size, settings);
    }

    SimNodes(long seed, int size, Map<String, String> settings) {
        this.cluster = new SimCluster(seed);
        this.settings = settings;
        this.seedPorts = IntStream.range(0, size).mapToObj(SimNodes::port).toList();
        for (int i = 0; i < size; i++) {
            add();
        }
    }

    private static int port(int node) {
        return 7072 + 100 * node;
    }

    /** Configures the next node without starting it, and returns its index. */
    int add() {
        int node = specs.size();
        SimCluster.Spec spec = new SimCluster.Spec("n" + (node + 1), port(node), seedPorts);
        spec.with("storage.segment", "1MiB");
        settings.forEach(spec::with);
        spec.shards = Integer.parseInt(settings.getOrDefault("node.shards", "1"));
        spec.codec = () -> new InterceptedCodec(message -> interceptor.onSend(node, message));
        specs.add(spec);
        return node;
    }

    SimCluster cluster() {
        return cluster;
    }

    List<SimCluster.Spec> specs() {
        return specs;
    }

    /** Returns a node's latest process. */
    SimCluster.Process process(int node) {
        return started.get(node).process();
    }

    /** Replaces the interceptor of all nodes. */
    public void intercept(Interceptor replacement) {
        interceptor = replacement;
    }

    /** Sets the highest feature level that a node supports from its next start on. */
    public void setMaxLevel(int node, FeatureLevel level) {
        specs.get(node).maxLevel = level;
    }

    /** Sets the largest record of the nodes that are started afterwards. */
    public void limitRecords(int bytes) {
        cluster.net.limitRecords(bytes);
    }

    /** Starts a node on its disk. It is not ready yet when this method returns. */
    public HttpInputs start(int node) {
        SimCluster.Spec spec = specs.get(node);
        DropwizardMetrics metrics = new DropwizardMetrics(new MetricRegistry(), Version.TEXT, Version.COMMIT);
        spec.metrics = NodeMetrics.of(metrics);
        try {
            SimCluster.Process process = cluster.start(spec);
            started.put(node, new Started(process, httpInputs(process, metrics)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return started.get(node).http();
    }

    private static HttpInputs httpInputs(SimCluster.Process process, DropwizardMetrics metrics) {
        ConfigResult.Loaded loaded = (ConfigResult.Loaded)
                ConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), process.spec.flags, Main::readText));
        GrammeConfig config = loaded.config();
        Node node = process.node;
        NodePorts ports = process.ports;
        Snapshots snapshots = new Snapshots(
                new Snapshots.Ports(
                        node::engine,
                        node.tasks(),
                        node.membership(),
                        node.control(),
                        ports.background(),
                        ports.clock()),
                Path.of("/"),
                SnapshotCells.ALL);
        NodeHttpSource source = new NodeHttpSource(
                node,
                snapshots,
                new OperatorRoutes.Settings(
                        loaded.settings(), loaded.parsed(), Logging::setLevel, Logging::recentLines, loaded::warnings));
        metrics.setClusterHealthSource(source::healthSample);
        GrammeConfig.Replication replication = config.replication();
        HttpAssembly.StaticServices services = new HttpAssembly.StaticServices(
                config.node().name(),
                HttpSettings.of(config, Version.TEXT),
                new AdminServices.Quorum(replication.r(), replication.w()),
                config.limits().connections(),
                metrics::http,
                metrics::scrape,
                ports.clock(),
                ports.randomness().fork("http"));
        return new HttpInputs(source, services, ports.control().timers());
    }

    public KeyFaults keyFaults() {
        return cluster.net.keyFaults();
    }

    public Node node(int node) {
        return started.get(node).process().node;
    }

    public MemoryBudget memory(int node) {
        return process(node).ports.memory();
    }

    /** Whether a node would pass its readiness check. */
    public boolean isReady(int node) {
        return Readiness.unmetConditions(node(node)).isEmpty();
    }

    /** Stops a node cleanly and keeps its disk. */
    public void stop(int node) {
        started.get(node).process().stop();
    }

    /** Cuts a node's power. Its peers notice only that it no longer responds. */
    public void kill(int node) {
        started.get(node).process().kill();
    }

    /** Delays all data to and from a node, until {@link #heal}. */
    public void addLatency(int node, Duration oneWayDelay) {
        cluster.net.addLatency(specs.get(node).address.host(), oneWayDelay);
    }

    /** Cuts a node off from all others, until {@link #heal}. */
    public void isolate(int node) {
        List<String> others =
                new ArrayList<>(specs.stream().map(spec -> spec.address.host()).toList());
        cluster.net.partition(List.of(others.remove(node)), others);
    }

    /** Ends all network faults. */
    public void heal() {
        cluster.net.heal();
    }

    /** Steps a node's wall clock, in either direction. */
    public void stepClock(int node, Duration step) {
        started.get(node).process().clock.stepWall(step.toMillis());
    }

    /** Stalls a node's background work, by overdrawing its budget until {@link #resumeBackground}. */
    public void stallBackground(int node) {
        RingChangeFixture.throttle(started.get(node).process(), STALLED_BYTES_PER_SECOND);
        node(node).shards.repair().budget().chargeCompaction(STALLED_BYTES_PER_SECOND * 10_000);
        // The handle's event loop receives only grants.
        node(node)
                .shards
                .repair()
                .budget()
                .forLoop(Runnable::run)
                .charge(Task.REPAIR, STALLED_BYTES_PER_SECOND * 1_250);
    }

    public void resumeBackground(int node) {
        RingChangeFixture.throttle(started.get(node).process(), 10L << 30);
    }

    /** Takes a snapshot of a node, and returns a new disk to which it has been restored. */
    public SimFiles backUp(int node) throws IOException {
        return SimSnapshots.restore(cluster.loop, SimSnapshots.begin(node(node)), disk(node));
    }

    /** Takes a snapshot of a node, for an offline export. */
    public SnapshotMerger.NodeDirectory snapshotPart(int node) throws IOException {
        SimFiles part = backUp(node);
        SimSnapshots.copyFileList(disk(node), part);
        return SnapshotParts.of(specs.get(node).name, part);
    }

    /** Replaces the disk of a stopped node. */
    public void replaceDisk(int node, SimFiles disk) {
        specs.get(node).files = disk;
    }

    /** Returns a node's data directory, which its routes report as {@code /}. */
    public SimFiles disk(int node) {
        return specs.get(node).files;
    }

    /** Fills a node's disk beyond the watermark. */
    public void fillDisk(int node) {
        disk(node).setCapacity(DISK_BYTES);
        disk(node).setOtherUsageBytes(DISK_BYTES - FREE_BYTES_WHEN_FULL);
    }

    /** Makes every fsync on a node's disk take this long. */
    public void slowDownFsyncs(int node, Duration duration) {
        disk(node).setLatency(new SlowDisk(cluster.loop, DiskLatency.Access.FORCE, duration));
    }

    /** Gives a node's disk an empty page cache, and makes every read that misses it take this long. */
    public void slowDownReads(int node, Duration duration) {
        disk(node).setLatency(new SlowDisk(cluster.loop, DiskLatency.Access.UNCACHED_READ, duration));
    }

    /** Advances virtual time, and fails if a node has reported a fatal fault. */
    public void run(Duration duration) {
        cluster.run(duration);
        for (Started node : started.values()) {
            if (!node.process().fatalFaults.isEmpty()) {
                throw new AssertionError(node.process().spec.name + " failed: " + node.process().fatalFaults);
            }
        }
    }
}
