package io.gramme.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A local Gramme cluster for tests. Each node is a separate process that a test can kill, pause and restart. All files
 * are in a temporary directory. Strong keys are enabled by default. Thread-safe.
 *
 * <p>No process outlives the test: {@link #close} kills all nodes, a shutdown hook does so if the JVM exits first, and
 * a node halts when its standard input closes because the test JVM was killed. {@link #close} also deletes the
 * directory, including the logs, unless {@link #keep} was called.
 */
public final class RealCluster implements AutoCloseable {
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
    /** Favours fast startup and a small heap, because tests restart nodes frequently. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xms32m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError");

    private final Path directory;
    private final List<RealNode> nodes;
    private final FreePorts ports;
    private final List<RealNode> extraNodes = new CopyOnWriteArrayList<>();
    private final @Nullable String token;
    private final GrammeClient client;
    private final Thread shutdownHook = new Thread(this::sendKillToAll, "testkit-last-resort");
    private boolean keepDirectory;
    private boolean closed;

    private RealCluster(Path directory, List<RealNode> nodes, FreePorts ports, @Nullable String token) {
        this.token = token;
        this.directory = directory;
        this.nodes = List.copyOf(nodes);
        this.ports = ports;
        this.client = clientBuilder().build();
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Starts a cluster of {@code nodes} identical nodes with default settings and waits until it is ready. */
    public static RealCluster start(int nodes) {
        return builder().nodes(nodes).start();
    }

    /** Returns a builder with the default settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** Configures and creates a {@link RealCluster}. Not thread-safe. */
    public static final class Builder {
        private int nodeCount = 3;
        private List<String> jvmOptions = JVM_OPTIONS;
        private boolean strongKeys = true;
        private @Nullable String token;
        private final Map<String, String> settings = new TreeMap<>();

        private Builder() {
            settings.put("cluster.name", "testkit");
            settings.put("node.zone", "a");
            settings.put("node.shards", "1");
        }

        /** Sets the number of nodes. The default is 3. */
        public Builder nodes(int number) {
            nodeCount = number;
            return this;
        }

        /** Sets a setting, such as {@code replication.n}, on all nodes. */
        public Builder set(String key, String value) {
            settings.put(key, value);
            return this;
        }

        /** Makes the nodes require this access token, which has all permissions. The cluster's clients send it. */
        public Builder token(String secret) {
            token = secret;
            return this;
        }

        /** Replaces the nodes' JVM options. The defaults favour fast startup and a small heap. */
        public Builder jvm(List<String> options) {
            jvmOptions = List.copyOf(options);
            return this;
        }

        /**
         * Keeps {@link #start} from enabling strong keys, as in a new production cluster. Partitions can then move
         * while a majority of their owners is down.
         */
        public Builder withoutStrongKeys() {
            strongKeys = false;
            return this;
        }

        /**
         * Creates the directories and settings without starting any node, so that the caller can give them other
         * settings or another release. Strong keys then need a call of {@link RealCluster#enableStrongKeys}.
         */
        public RealCluster create() {
            try {
                Path directory = Files.createTempDirectory("gramme-testkit-");
                FreePorts ports = new FreePorts(ProcessHandle.current().pid() * 97L + System.nanoTime() / 1000);
                List<String> peers = new ArrayList<>();
                for (int i = 0; i < nodeCount; i++) {
                    peers.add("127.0.0.1:" + ports.allocate());
                }
                List<RealNode> created = new ArrayList<>();
                for (int i = 1; i <= nodeCount; i++) {
                    created.add(node(i, directory, peers, ports));
                }
                return new RealCluster(directory, created, ports, token);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot create the cluster's directory", e);
            }
        }

        private RealNode node(int number, Path directory, List<String> peers, FreePorts ports) throws IOException {
            Path nodeDirectory = Files.createDirectories(directory.resolve("n" + number));
            Map<String, String> nodeSettings = new TreeMap<>();
            nodeSettings.put("node.name", "n" + number);
            nodeSettings.put("node.dataDir", nodeDirectory.resolve("data").toString());
            nodeSettings.put("listen.data", "127.0.0.1:" + ports.allocate());
            nodeSettings.put("listen.admin", "127.0.0.1:" + ports.allocate());
            nodeSettings.put("listen.peer", peers.get(number - 1));
            nodeSettings.put(
                    "cluster.seeds",
                    '['
                            + String.join(
                                    ", ",
                                    peers.stream().map(peer -> '"' + peer + '"').toList())
                            + ']');
            nodeSettings.put("cluster.bootstrapExpect", Integer.toString(nodeCount));
            nodeSettings.put("replication.n", Integer.toString(Math.min(3, nodeCount)));
            if (token != null) {
                nodeSettings.put("auth.tokens", NodeYaml.tokens(token));
            }
            nodeSettings.putAll(settings);
            return new RealNode(number, nodeDirectory, ports, nodeSettings, jvmOptions);
        }

        /**
         * Creates the cluster, starts all nodes, waits until they are ready and enables strong keys. On failure, it
         * kills them.
         */
        public RealCluster start() {
            RealCluster cluster = create();
            try {
                cluster.startAll();
                cluster.awaitReady();
                if (strongKeys) {
                    cluster.enableStrongKeys();
                }
                return cluster;
            } catch (RuntimeException | Error e) {
                cluster.keep();
                cluster.close();
                throw e;
            }
        }
    }

    /** Returns all nodes, running or not, ordered by number. */
    public List<RealNode> nodes() {
        return nodes;
    }

    /** Returns the node with the given number, starting at 1. */
    public RealNode node(int number) {
        return nodes.get(number - 1);
    }

    /** Returns the nodes whose processes are alive. */
    public List<RealNode> running() {
        return nodes.stream().filter(RealNode::isRunning).toList();
    }

    /** Returns the directory that contains all nodes' files. */
    public Path directory() {
        return directory;
    }

    /** Returns a free loopback port from the cluster's range, for another server that the test starts. */
    public synchronized int freePort() {
        return ports.allocate();
    }

    /** Returns the cluster's shared client, which is closed with the cluster. */
    public GrammeClient client() {
        return client;
    }

    /** Returns a client builder that has all nodes as endpoints. */
    public GrammeClient.Builder clientBuilder() {
        GrammeClient.Builder builder = GrammeClient.builder().token(token);
        nodes.forEach(node -> builder.endpoint(node.data().toString()));
        return builder;
    }

    /** Starts every node that is not running, without waiting for readiness. */
    public void startAll() {
        nodes.forEach(RealNode::start);
    }

    /** Kills all nodes simultaneously ({@code kill -9}). */
    public void killAll() {
        sendKillToAll();
        nodes.forEach(RealNode::kill);
        extraNodes.forEach(RealNode::kill);
    }

    private void sendKillToAll() {
        nodes.forEach(RealNode::sendKill);
        extraNodes.forEach(RealNode::sendKill);
    }

    /**
     * Creates an additional node with the cluster's settings and its own directory and ports. It is not included in
     * {@link #nodes()}. The caller configures, starts and stops it; {@link #close} kills it if it is still running.
     */
    public RealNode more(String name) {
        return more(name, List.of());
    }

    /** Like {@link #more(String)}, with additional JVM options. */
    public RealNode more(String name, List<String> options) {
        try {
            Path nodeDirectory = Files.createDirectories(directory.resolve("more-" + extraNodes.size()));
            Map<String, String> settings = nodes.get(0).settings();
            settings.put("node.name", name);
            settings.put("node.dataDir", nodeDirectory.resolve("data").toString());
            List<String> jvmOptions = new ArrayList<>(nodes.get(0).jvmOptions());
            jvmOptions.addAll(options);
            RealNode node = new RealNode(
                            nodes.size() + extraNodes.size() + 1, nodeDirectory, ports, settings, jvmOptions)
                    .moveToOtherPorts();
            extraNodes.add(node);
            return node;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Resumes paused nodes, starts stopped ones and waits until all are ready. */
    public void heal() {
        nodes.forEach(RealNode::resume);
        startAll();
        awaitReady();
    }

    /**
     * Waits until every running node is ready, sees the other running nodes as alive and is connected to them. Returns
     * the time taken.
     */
    public Duration awaitReady() {
        return awaitReady(STARTUP_TIMEOUT);
    }

    /**
     * Like {@link #awaitReady()}, with a custom timeout.
     *
     * @throws AssertionError on timeout, or with the end of a node's log if its process exits
     */
    public Duration awaitReady(Duration timeout) {
        List<RealNode> expected = running();
        return Await.until("the nodes are not ready", timeout, () -> {
            for (RealNode node : expected) {
                String reason = reasonNotReady(node, expected);
                if (!reason.isEmpty()) {
                    return reason;
                }
            }
            return "";
        });
    }

    private String reasonNotReady(RealNode node, List<RealNode> expected) {
        if (!node.isRunning()) {
            throw new AssertionError(
                    node.name() + " exited:\n  " + String.join("\n  ", node.lastLines(20)) + "\n" + node.log());
        }
        String reason = NodeStatus.of(this, node).reasonNotReady(expected);
        for (RealNode other : expected) {
            if (reason.isEmpty() && !other.equals(node)) {
                reason = NodeStatus.reasonNotConnected(this, node, other);
            }
        }
        return reason;
    }

    /**
     * Enables strong keys and locks, and waits until all running nodes have received the change. Idempotent.
     *
     * @throws AssertionError if the cluster is below feature level 4, or on timeout
     */
    public void enableStrongKeys() {
        RawRequest enable = RawRequest.of("POST", "/v1/admin/cluster/strong", Map.of());
        Await.until("strong keys are not enabled", STARTUP_TIMEOUT, () -> {
            try {
                RawAnswer response = send(running().get(0).admin(), enable, REQUEST_TIMEOUT);
                String body = new String(response.body(), StandardCharsets.UTF_8);
                if (response.status() == 404
                        || NodeStatus.json(response).path("type").asText().endsWith("/older-members")) {
                    throw new AssertionError("this cluster does not support strong keys: " + body);
                }
                return response.status() == 200 ? reasonStrongKeysPending() : body;
            } catch (CompletionException e) {
                return String.valueOf(e.getMessage());
            }
        });
    }

    private String reasonStrongKeysPending() {
        return running().stream()
                .filter(node ->
                        !adminJson(node, "/v1/admin/cluster").path("strongKeys").asBoolean())
                .map(node -> node.name() + " has an older ring")
                .findFirst()
                .orElse("");
    }

    /**
     * Sets {@code siblings: merge} on a bucket, so that it holds documents, counters and sets, and waits until all
     * running nodes have the setting. Idempotent.
     *
     * @throws AssertionError if the cluster rejects the setting, or on timeout
     */
    public void enableDocuments(String bucket) {
        String name = URLEncoder.encode(bucket, StandardCharsets.UTF_8);
        String path = "/v1/buckets/" + name.replace("+", "%20").replace(".", "%2E");
        byte[] setting = "{\"siblings\":\"merge\"}".getBytes(StandardCharsets.UTF_8);
        RawRequest change = new RawRequest("PATCH", path, Map.of("Content-Type", "application/json"), setting);
        RawAnswer response = exchange(running().get(0), change);
        if (response.status() >= 300) {
            throw new AssertionError("the bucket " + bucket + " cannot hold documents: "
                    + new String(response.body(), StandardCharsets.UTF_8));
        }
        for (RealNode node : running()) {
            Await.until(node.name() + " lacks the setting of " + bucket, STARTUP_TIMEOUT, () -> {
                JsonNode settings = NodeStatus.json(exchange(node, RawRequest.of("GET", path, Map.of())));
                return settings.path("siblings").asText().equals("merge") ? "" : settings.toString();
            });
        }
    }

    /** Returns the total number of pending hints on the running nodes. */
    public long hints() {
        return running().stream()
                .mapToLong(node ->
                        adminJson(node, "/v1/admin/hints").path("pending").asLong())
                .sum();
    }

    /** Fetches a JSON document from a node's admin port. */
    public JsonNode adminJson(RealNode node, String path) {
        return NodeStatus.json(send(node.admin(), RawRequest.of("GET", path, Map.of()), REQUEST_TIMEOUT));
    }

    /**
     * Sends a raw request to one node's data port, without routing or retries.
     *
     * @throws CompletionException if no response arrives within 20 s
     */
    public RawAnswer exchange(RealNode node, RawRequest request) {
        return send(node.data(), request, REQUEST_TIMEOUT);
    }

    RawAnswer send(URI address, RawRequest request, Duration timeout) {
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        if (token != null) {
            headers.putIfAbsent("Authorization", "Bearer " + token);
        }
        RawRequest authorized = new RawRequest(request.method(), request.target(), headers, request.body());
        return client.exchange(address, authorized, timeout).join();
    }

    /** Returns the owners of a key, in the order of its replica set. */
    public List<RealNode> owners(String bucket, String key) {
        JsonNode location = NodeStatus.json(
                exchange(running().get(0), RawRequest.of("GET", "/v1/locate/" + bucket + "/" + key, Map.of())));
        JsonNode owners = location.path("owners");
        return IntStream.range(0, owners.size())
                .mapToObj(i -> byName(owners.get(i).asText()))
                .toList();
    }

    private RealNode byName(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("this cluster has no node " + name));
    }

    /** Keeps the directory after {@link #close}, so that the logs of a failure can be inspected. */
    public synchronized void keep() {
        keepDirectory = true;
    }

    /** Kills all nodes and deletes the directory unless it is kept. Idempotent. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        client.close();
        killAll();
        extraNodes.forEach(RealNode::kill);
        if (!isJvmShuttingDown()) {
            deleteDirectory();
        }
    }

    private boolean isJvmShuttingDown() {
        try {
            return !Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }

    private synchronized void deleteDirectory() {
        if (keepDirectory) {
            System.err.println("kept the cluster's files for inspection: " + directory);
            return;
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
