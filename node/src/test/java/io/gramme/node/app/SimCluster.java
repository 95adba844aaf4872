package io.gramme.node.app;

import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.node.base.traces.Spans;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.cluster.transport.sim.SimNetwork;
import io.gramme.node.cluster.transport.sim.SimSockets;
import io.gramme.node.cluster.transport.sim.SimTransport;
import io.gramme.node.cluster.transport.wire.NameLookup;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.ring.Addresses;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Whole nodes, with the real engine and the real wire protocol, on virtual time in one thread. */
public final class SimCluster {
    static final FeatureLevel NEW_RELEASE = new FeatureLevel(2, "0.2");
    private static final long LOOKUP_NANOS = 3_000_000;

    public final SimLoop loop;
    public final SimNetwork net;
    final List<Process> processes = new ArrayList<>();
    /** What the name service answers. */
    final Map<String, List<String>> names = new HashMap<>();

    int lookups;
    private final Randomness seed;
    private int starts;

    public SimCluster(long seed) {
        this.seed = new SeededRandomness(seed);
        this.loop = new SimLoop(this.seed.fork("turns"), 20_000);
        this.net = new SimNetwork(loop, this.seed.fork("net"), SimNetwork.Notes.NONE);
    }

    /** What a node is started with. */
    static final class Spec {
        final String name;
        final Map<String, String> flags = new HashMap<>();
        PeerAddress at;
        /** What peers are told, for the address that it listens at. */
        @Nullable
        String host;

        SimFiles files = SimFiles.empty();
        Supplier<MessageCodec> codec = KryoCodec::new;
        FeatureLevel speaks = NEW_RELEASE;
        Spans spans = Spans.NONE;

        Spec(String name, int port, List<Integer> seedPorts) {
            this.name = name;
            this.at = address(port);
            flags.put("node.name", name);
            flags.put("replication.partitions", "16");
            List<String> seeds = seedPorts.stream()
                    .map(seedPort -> address(seedPort).toString())
                    .toList();
            flags.put("cluster.seeds", String.join(",", seeds));
        }

        Spec with(String key, String value) {
            flags.put(key, value);
            return this;
        }
    }

    /** Every node has a machine of its own, and its ports a hundred for themselves. */
    public static PeerAddress address(int port) {
        return new PeerAddress("127.0.0." + port / 100, port);
    }

    /** Nothing passes between the two sides until {@link SimNetwork#heal}. */
    public void cut(List<PeerAddress> side, List<PeerAddress> otherSide) {
        net.partition(hosts(side), hosts(otherSide));
    }

    private static List<String> hosts(List<PeerAddress> addresses) {
        return addresses.stream().map(PeerAddress::host).toList();
    }

    /** One run of a node. */
    @SuppressWarnings("JavaLangClash") // it is what the operating system's would be
    public final class Process {
        public final Spec spec;
        public final Node node;
        final List<String> fatal = new ArrayList<>();
        private final SimSockets sockets;
        private final List<SimExecutor> executors = new ArrayList<>();
        public final SimClock clock = new SimClock(loop);
        private boolean dead;
        private boolean stopped;

        private Process(Spec spec) throws IOException {
            this.spec = spec;
            Randomness randomness = seed.fork(spec.name + "-" + starts++);
            SimExecutor control = executor("loop");
            sockets = net.open(spec.at, List.of(control));
            LoopPorts shard = new LoopPorts(control, new SimTimers(loop, control, clock));
            SimTransport transport = new SimTransport(
                    sockets,
                    clock,
                    randomness,
                    List.of(new SimTransport.Loop(control, shard.timers(), lookup(control), spec.codec)),
                    TransportMetrics.NONE);
            SimExecutor writer = executor("writer");
            NodePorts ports = new NodePorts(
                    clock,
                    randomness,
                    spec.files,
                    List.of(shard),
                    new LoopPorts(writer, new SimTimers(loop, writer, clock)),
                    executor("background"),
                    executor("cells"),
                    directory -> new MapDbRuns(spec.files, directory),
                    transport::make,
                    NodeMetrics.NONE,
                    (message, cause) -> fatal.add(message),
                    UnaryOperator.identity(),
                    spec.speaks,
                    spec.spans);
            node = Node.open(config(spec), ports);
            if (spec.speaks.number() == 1) {
                transport.playFirstRelease();
            }
            transport.listen();
            node.start(new Addresses(told(-2), told(-1), told(0)));
        }

        private String told(int offset) {
            String at = spec.host == null ? spec.at.host() : spec.host;
            return new PeerAddress(at, spec.at.port() + offset).toString();
        }

        private SimExecutor executor(String name) {
            SimExecutor executor = new SimExecutor(loop, spec.name + " " + name);
            executors.add(executor);
            return executor;
        }

        /** The process ends where it stands; its disk is left to the next one. */
        public void kill() {
            dead = true;
            executors.forEach(SimExecutor::end);
            sockets.vanish();
            spec.files = spec.files.crash(new Crash.SyncedOnly());
        }

        /** Stops cleanly and ends. */
        void stop() {
            node.stop(() -> stopped = true);
            runUntil("stopped", () -> stopped);
            kill();
        }

        @Nullable
        Ring ring() {
            var known = node.ring().known();
            return known == null ? null : known.ring();
        }

        Ring knownRing() {
            return Objects.requireNonNull(ring());
        }

        List<String> alarms() {
            return node.events().since(0).stream()
                    .filter(event -> event.alarm())
                    .map(event -> event.text())
                    .toList();
        }
    }

    private NameLookup lookup(SimExecutor asking) {
        return (name, onFound) -> {
            lookups++;
            loop.schedule(
                    LOOKUP_NANOS,
                    "name service",
                    () -> asking.execute(() -> onFound.accept(names.getOrDefault(name, List.of()))));
        };
    }

    private static GrammeConfig config(Spec spec) {
        ConfigResult result = ConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), spec.flags, path -> {
            throw new IOException("no file " + path);
        }));
        if (result instanceof ConfigResult.Loaded loaded) {
            return loaded.config();
        }
        throw new IllegalArgumentException(result.toString());
    }

    public Process start(Spec spec) throws IOException {
        Process process = new Process(spec);
        processes.add(process);
        return process;
    }

    List<Process> alive() {
        return processes.stream().filter(process -> !process.dead).toList();
    }

    public void run(Duration duration) {
        loop.runFor(duration);
    }

    /** Runs until the condition holds, for at most a minute of virtual time. */
    public void runUntil(String what, BooleanSupplier condition) {
        for (int i = 0; i < 1_200 && !condition.getAsBoolean(); i++) {
            run(Duration.ofMillis(50));
        }
        if (!condition.getAsBoolean()) {
            throw new AssertionError("not within a minute: " + what);
        }
    }
}
