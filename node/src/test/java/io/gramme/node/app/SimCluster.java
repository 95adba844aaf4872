package io.gramme.node.app;

import io.gramme.node.app.sim.NodeLauncher;
import io.gramme.node.app.sim.SimProcess;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.PauseDetector;
import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.traces.SpanSink;
import io.gramme.node.cluster.topology.BootstrapGuard.FormerMembership;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.cluster.transport.sim.SimNetwork;
import io.gramme.node.cluster.transport.wire.NameLookup;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Complete nodes on virtual time, for scripted tests. Unlike the simulator in {@code chaos}, it configures each node
 * individually, has disks without latency, and records a fatal fault without ending the process.
 */
public final class SimCluster {
    private static final long LOOKUP_NANOS = 3_000_000;

    public final SimLoop loop;
    public final SimNetwork net;
    final List<Process> processes = new ArrayList<>();
    /** The addresses that the name service returns for each host name. */
    public final Map<String, List<String>> addressesByHost = new HashMap<>();

    public int lookupCount;
    private final Randomness rootRandomness;
    private int startCount;

    public SimCluster(long seed) {
        this.rootRandomness = new SeededRandomness(seed);
        this.loop = new SimLoop(this.rootRandomness.fork("turns"), 20_000);
        this.net = new SimNetwork(loop, this.rootRandomness.fork("net"), SimNetwork.EventListener.NONE);
    }

    /** The settings and the disk of a node. Starting the same instance again restarts the node. */
    public static final class Spec {
        public final String name;
        final Map<String, String> flags = new HashMap<>();
        public PeerAddress address;
        /** The host name that the node advertises instead of its address. */
        @Nullable
        public String host;

        /** The membership that is recorded outside the data directory. */
        @Nullable
        FormerMembership formerMembership;

        /** The region of the machine, which need not be the configured one; empty for none. */
        public String region = "";

        public SimFiles files = SimFiles.empty();
        public Supplier<MessageCodec> codec = KryoCodec::new;
        UnaryOperator<NodeTransport> transportWrapper = UnaryOperator.identity();
        public FeatureLevel maxLevel = FeatureLevel.SUPPORTED;
        SpanSink spans = SpanSink.NONE;
        int shards = 1;
        NodeMetrics metrics = NodeMetrics.NONE;

        public Spec(String name, int port, List<Integer> seedPorts) {
            this.name = name;
            this.address = address(port);
            flags.put("node.name", name);
            flags.put("replication.partitions", "16");
            List<String> seeds = seedPorts.stream()
                    .map(seedPort -> address(seedPort).toString())
                    .toList();
            flags.put("cluster.seeds", String.join(",", seeds));
        }

        public Spec with(String key, String value) {
            flags.put(key, value);
            return this;
        }

        /** Configures the node's region and places its machine there; see {@link SimNetwork#setWideAreaLink}. */
        Spec inRegion(String name) {
            region = name;
            return with("node.region", name);
        }
    }

    /** Returns the address for a port. Each block of 100 ports belongs to a different machine. */
    public static PeerAddress address(int port) {
        return new PeerAddress("127.0.0." + port / 100, port);
    }

    /** Partitions the network between two groups of nodes until {@link SimNetwork#heal}. */
    public void partition(List<PeerAddress> side, List<PeerAddress> otherSide) {
        net.partition(hosts(side), hosts(otherSide));
    }

    private static List<String> hosts(List<PeerAddress> addresses) {
        return addresses.stream().map(PeerAddress::host).toList();
    }

    /** One process of a node. */
    @SuppressWarnings("JavaLangClash") // it simulates an operating system process
    public final class Process {
        public final Spec spec;
        public final Node node;
        public final NodePorts ports;
        public final List<String> fatalFaults = new ArrayList<>();
        public final SimClock clock = new SimClock(loop);
        private final SimProcess process;
        private final NodeLauncher.Launched launched;
        private boolean stopped;

        private Process(Spec spec) throws IOException {
            this.spec = spec;
            process = new SimProcess(
                    loop,
                    net,
                    new SimProcess.Machine(spec.address.host(), clock, spec.files),
                    rootRandomness.fork(spec.name + "-" + startCount++),
                    (message, cause) -> fatalFaults.add(message));
            launched = process.start(started ->
                    launcher(spec, started.randomness()).start(started, spec.formerMembership, spec.transportWrapper));
            node = launched.node();
            ports = launched.ports();
        }

        /** Returns the deadline of a change that arrives now. */
        public Deadline deadline(long timeoutMillis) {
            return new PauseDetector(clock, (delayMillis, task) -> () -> {})
                    .deadline(Deadline.Limits.of(timeoutMillis));
        }

        /** Cuts the machine's power. The synced contents of its disk remain in the spec for the next start. */
        public void kill() {
            process.end(true);
            spec.files = spec.files.crash(Crash.syncedOnly());
        }

        /** Delays all messages and timers until {@link #resume}. */
        public void pause() {
            process.pause();
        }

        public void resume() {
            process.resume();
        }

        /** Stops the node cleanly and ends the process. */
        public void stop() {
            node.stop(() -> stopped = true);
            runUntil("stopped", () -> stopped);
            kill();
        }

        @Nullable
        public Ring ring() {
            var known = node.ringStore().known();
            return known == null ? null : known.ring();
        }

        public Ring knownRing() {
            return Objects.requireNonNull(ring());
        }

        public List<String> alarms() {
            return launched.alarms();
        }
    }

    private NodeLauncher launcher(Spec spec, Randomness randomness) {
        PeerAddress advertised = spec.host == null ? spec.address : new PeerAddress(spec.host, spec.address.port());
        return new NodeLauncher(
                NodeLauncher.config(spec.flags),
                spec.shards,
                new NodeLauncher.TransportSettings(
                        advertised, this::lookup, spec.codec, randomness, TransportMetrics.NONE),
                UnaryOperator.identity(),
                UnaryOperator.identity(),
                spec.maxLevel,
                spec.metrics,
                spec.spans);
    }

    private NameLookup lookup(SimExecutor caller) {
        return (name, onFound) -> {
            lookupCount++;
            loop.schedule(
                    LOOKUP_NANOS,
                    "name service",
                    () -> caller.execute(() -> onFound.accept(addressesByHost.getOrDefault(name, List.of()))));
        };
    }

    public Process start(Spec spec) throws IOException {
        if (!spec.region.isEmpty()) {
            net.setRegion(spec.address.host(), spec.region);
        }
        Process process = new Process(spec);
        processes.add(process);
        return process;
    }

    public List<Process> alive() {
        return processes.stream().filter(each -> !each.process.hasEnded()).toList();
    }

    /** Enables strong keys and waits until all running nodes know. */
    public void enableStrongKeys() {
        Node first = alive().get(0).node;
        List<PlanResult> results = new ArrayList<>();
        first.control().execute(() -> first.rebalancer().plans().enableStrongKeys(Deadline.NONE, results::add));
        runUntil("the ring change has a result", () -> !results.isEmpty());
        if (!(results.get(0) instanceof PlanResult.Decided)) {
            throw new AssertionError("strong keys were not enabled: " + results.get(0));
        }
        runUntil(
                "all nodes have strong keys",
                () -> alive().stream().map(Process::ring).allMatch(ring -> ring != null && ring.hasStrongKeys()));
    }

    public void run(Duration duration) {
        loop.runFor(duration);
    }

    /** Runs until the condition holds, for at most a minute of virtual time. */
    public void runUntil(String description, BooleanSupplier condition) {
        if (!loop.runUntil(Duration.ofMinutes(1), Duration.ofMillis(50), condition)) {
            throw new AssertionError("not within a minute: " + description);
        }
    }
}
