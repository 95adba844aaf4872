package io.gramme.node.app;

import io.gramme.node.api.health.UnmetCondition;
import io.gramme.node.api.http.RawHttp;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.cluster.transport.ClockMessage.ClockReply;
import io.gramme.node.cluster.transport.ClockMessage.ClockRequest;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.ring.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Real nodes in this process, with event loops, sockets and disks. They are bootstrapped, ready and connected when
 * {@link #start} returns.
 */
public final class LiveCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int PORT_RANGE_SIZE = 50;
    /** Below the ephemeral range and apart from the ports of the other test JVM, so that these ports stay free. */
    private static final int FIRST_PORT =
            10_000 + PORT_RANGE_SIZE * (int) (ProcessHandle.current().pid() % 200);

    private static final AtomicInteger NEXT_PORT = new AtomicInteger();

    private final Path directory;
    private final int[] peerPorts;
    private final Map<String, String> settings;
    private final List<NodeProcess.Running> nodes = new ArrayList<>();
    private final Set<NodeProcess.Running> stopped = new HashSet<>();

    private LiveCluster(Path directory, int[] peerPorts, Map<String, String> settings) {
        this.directory = directory;
        this.peerPorts = peerPorts;
        this.settings = settings;
    }

    /** @param settings of every node, by configuration key; tokens are given as text of {@code gramme.yaml} */
    public static LiveCluster start(int size, Map<String, String> settings) throws Exception {
        Path directory = Files.createTempDirectory("gramme-live");
        LiveCluster cluster = new LiveCluster(directory, freePorts(size), settings);
        for (int i = 0; i < size; i++) {
            cluster.startNode(i);
        }
        for (NodeProcess.Running node : cluster.nodes) {
            Await.until("a node is ready", TIMEOUT, () -> unmetConditions(node.node()), List::isEmpty);
        }
        for (int i = 0; i < size; i++) {
            cluster.awaitLinks(cluster.node(i));
        }
        for (int i = 0; i < size; i++) {
            cluster.awaitWrite(i);
        }
        return cluster;
    }

    private void startNode(int node) throws Exception {
        nodes.add(NodeProcess.start(config(node)));
    }

    static int[] freePorts(int size) {
        return IntStream.generate(() -> FIRST_PORT + NEXT_PORT.getAndIncrement() % PORT_RANGE_SIZE)
                .limit(PORT_RANGE_SIZE)
                .filter(LiveCluster::isFree)
                .limit(size)
                .toArray();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Waits until every other node replies to this one. Bootstrap closes the earlier connections, which are dialed
     * again after a delay. A write cannot show that this is complete: it may be forwarded, and a replica that it finds
     * unreachable is excluded from writes for a second.
     */
    private void awaitLinks(Node from) throws Exception {
        for (int i = 0; i < size(); i++) {
            NodeId to = node(i).views(0).current().self();
            if (!to.equals(from.views(0).current().self())) {
                Await.until(
                        "n" + (i + 1) + " answers",
                        TIMEOUT,
                        () -> requestClock(from, to),
                        ClockReply.class::isInstance);
            }
        }
    }

    private static List<UnmetCondition> unmetConditions(Node node) throws Exception {
        return CompletableFuture.supplyAsync(() -> Readiness.unmetConditions(node), node.control()::execute)
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static PeerOutcome requestClock(Node from, NodeId to) throws Exception {
        CompletableFuture<PeerOutcome> outcome = new CompletableFuture<>();
        from.control().execute(() -> from.transport(0).request(to, new ClockRequest(), 5_000, outcome::complete));
        return outcome.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Waits until a client's write through that node is stored by three nodes, or by all in a smaller cluster. */
    private void awaitWrite(int node) throws Exception {
        String target = "/v1/kv/probe/k" + node + "?w=" + Math.min(3, size());
        Await.until(
                "node " + node + " takes a write",
                TIMEOUT,
                () -> RawHttp.send(dataPort(node), "PUT", target, "probe").status(),
                // If a token or TLS is required, the response is 401 or 400.
                status -> status == 204 || status == 401 || status == 400);
    }

    private ConfigResult.Loaded config(int i) throws IOException {
        Map<String, String> flags = new HashMap<>();
        flags.put("node.name", "n" + (i + 1));
        flags.put("node.shards", "1");
        flags.put("node.dataDir", directory.resolve("n" + (i + 1)).toString());
        flags.put("listen.data", "127.0.0.1:0");
        flags.put("listen.admin", "127.0.0.1:0");
        flags.put("listen.peer", "127.0.0.1:" + peerPorts[i]);
        flags.put("replication.partitions", "16");
        flags.put("storage.segment", "1MiB");
        // A busy machine must not turn a request into a timeout.
        flags.put("timeouts.request", "60s");
        flags.put("timeouts.replica", "50s");
        flags.put(
                "cluster.seeds",
                IntStream.of(peerPorts).mapToObj(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
        Optional<ConfigSources.TextFile> file = Optional.empty();
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            if (setting.getKey().equals("yaml")) {
                file = Optional.of(new ConfigSources.TextFile("gramme.yaml", setting.getValue()));
            } else {
                flags.put(setting.getKey(), setting.getValue());
            }
        }
        ConfigResult result = ConfigLoader.load(new ConfigSources(file, Map.of(), flags, Main::readText));
        if (result instanceof ConfigResult.Rejected rejected) {
            throw new IllegalArgumentException(rejected.errors().toString());
        }
        return (ConfigResult.Loaded) result;
    }

    public int size() {
        return nodes.size();
    }

    /** The client port of a node. Nodes are indexed from 0. */
    public int dataPort(int node) {
        return nodes.get(node).data().port();
    }

    /** The admin port of a node. Nodes are indexed from 0. */
    public int adminPort(int node) {
        return nodes.get(node).admin().port();
    }

    /** The paths that a node's admin port serves. */
    public List<String> adminPaths(int node) {
        return nodes.get(node).adminPaths();
    }

    /** Stops a node permanently. */
    public void stop(int node) {
        if (stopped.add(nodes.get(node))) {
            nodes.get(node).stop();
        }
    }

    /** The node itself, for state that no route exposes. */
    public Node node(int node) {
        return nodes.get(node).node();
    }

    public MemoryBudget memory(int node) {
        return node(node).ports.memory();
    }

    @Override
    public void close() throws IOException {
        for (int i = 0; i < nodes.size(); i++) {
            stop(i);
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
