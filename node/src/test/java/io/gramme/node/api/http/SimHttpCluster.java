package io.gramme.node.api.http;

import io.gramme.node.api.http.data.DataApi;
import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.stream.StreamClient;
import io.gramme.node.api.http.stream.Streams;
import io.gramme.node.app.Node;
import io.gramme.node.app.SimNodes;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.ring.FeatureLevel;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The production routes of both ports in front of a simulated cluster, on virtual time in the test's thread. Requests
 * enter after the HTTP parser, so parsing, framing and connections are left to the integration tests. Each test
 * creates its own cluster, which needs no closing. Nodes are indexed from 0.
 */
public final class SimHttpCluster {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    /** Long enough for the nodes to reconnect and exchange gossip after a start. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(3);

    private final SimNodes nodes;
    private final Map<Integer, Server> servers = new HashMap<>();

    private record Server(SimNodes.HttpInputs inputs, HttpAssembly assembly, Port data, Port admin) {}

    private SimHttpCluster(int size, Map<String, String> settings) {
        this(new SimNodes(size, settings));
    }

    /** Serves nodes that have not been started yet. */
    public SimHttpCluster(SimNodes nodes) {
        this.nodes = nodes;
    }

    /** Starts a cluster and runs it until all nodes are ready and connected. */
    public static SimHttpCluster start(int size) {
        return start(size, Map.of());
    }

    /** @param settings configuration flags for every node */
    public static SimHttpCluster start(int size, Map<String, String> settings) {
        SimHttpCluster cluster = new SimHttpCluster(size, settings);
        cluster.startNodes(IntStream.range(0, size).toArray());
        return cluster;
    }

    /** Enables strong keys and runs until all nodes, which must be up, have the new ring. */
    public SimHttpCluster withStrongKeys() {
        Response enabled = admin(0).send("POST", "/v1/admin/cluster/strong", "");
        if (enabled.status() != 200) {
            throw new AssertionError("strong keys were not enabled: " + enabled);
        }
        runUntil(
                "all nodes have strong keys",
                () -> servers.keySet().stream()
                        .map(node -> node(node).views(0).current().ring())
                        .allMatch(ring -> ring != null && ring.hasStrongKeys()));
        return this;
    }

    /** Starts a cluster whose nodes support only the given feature level. */
    static SimHttpCluster startAt(FeatureLevel level, int size, Map<String, String> settings) {
        SimHttpCluster cluster = new SimHttpCluster(size, settings);
        IntStream.range(0, size).forEach(node -> cluster.nodes.setMaxLevel(node, level));
        cluster.startNodes(IntStream.range(0, size).toArray());
        return cluster;
    }

    /** Starts only the first node, which therefore cannot form the cluster. */
    static SimHttpCluster startFirstOf(int size) {
        SimHttpCluster cluster = new SimHttpCluster(size, Map.of());
        cluster.startWithoutWaiting(0);
        cluster.run(SETTLE_TIME);
        return cluster;
    }

    /** Starts stopped nodes and runs until they are ready and connected. */
    public void startNodes(int... indices) {
        IntStream.of(indices).forEach(this::startWithoutWaiting);
        runUntil("the nodes are ready", () -> IntStream.of(indices).allMatch(nodes::isReady));
        run(SETTLE_TIME);
    }

    /** Starts a stopped node without advancing virtual time. */
    public void startWithoutWaiting(int node) {
        SimNodes.HttpInputs inputs = nodes.start(node);
        HttpAssembly assembly = new HttpAssembly(inputs.source(), inputs.services(), inputs.timers());
        StartupParts parts = new StartupParts(
                inputs.services(), MemoryBudget.unlimited(inputs.services().clock()));
        SerialExecutor loop = node(node).control();
        Port data = new Port(
                loop, new RequestPreprocessor(parts, "data0", RequestPreprocessor.NO_CACHE), assembly.dataHandler(0));
        Port admin = new Port(
                loop, new RequestPreprocessor(parts, "admin", RequestPreprocessor.NO_STORE), assembly.adminHandler());
        servers.put(node, new Server(inputs, assembly, data, admin));
    }

    public SimNodes nodes() {
        return nodes;
    }

    public Node node(int node) {
        return nodes.node(node);
    }

    public Clock clock(int node) {
        return servers.get(node).inputs().services().clock();
    }

    public Port data(int node) {
        return servers.get(node).data();
    }

    public Port admin(int node) {
        return servers.get(node).admin();
    }

    /** Returns the path patterns of the admin port. */
    List<String> adminPaths() {
        return servers.get(0).assembly().adminPaths();
    }

    /** Opens a client stream, without the HTTP upgrade. */
    SimStream stream(int node, @Nullable String authorization) {
        Server server = servers.get(node);
        SimNodes.HttpInputs inputs = server.inputs();
        HttpAssembly.ShardComponents shard =
                Objects.requireNonNull(inputs.source().shard(0));
        DataApi api = server.assembly()
                .dataApi(shard, HttpMetrics.NONE, inputs.services().randomness().fork("stream"));
        SerialExecutor loop = node(node).control();
        Streams streams = new Streams(new Streams.Ports(api, shard.views(), inputs.timers(), loop));
        return new SimStream(
                this,
                loop,
                port -> streams.open(new StreamClient(authorization, null, SimRequest.CLIENT_ADDRESS), port));
    }

    public void run(Duration duration) {
        nodes.run(duration);
    }

    /** Advances virtual time until the condition holds. */
    public void runUntil(String description, BooleanSupplier condition) {
        poll(description, Duration.ofMillis(1), condition::getAsBoolean, satisfied -> satisfied);
    }

    /** Repeats a request until its result is the expected one, and returns that result. */
    public <T> T await(String description, Supplier<T> request, Predicate<T> expected) {
        return poll(description, Duration.ofMillis(100), request, expected);
    }

    private <T> T poll(String description, Duration interval, Supplier<T> probe, Predicate<T> expected) {
        T result = probe.get();
        for (long remaining = MAX_WAIT.dividedBy(interval); !expected.test(result); remaining--) {
            if (remaining == 0) {
                throw new AssertionError("timed out waiting until " + description + "; last result: " + result);
            }
            run(interval);
            result = probe.get();
        }
        return result;
    }

    /** The data port or admin port of one node. */
    public final class Port {
        private final SerialExecutor loop;
        private final RequestPreprocessor preprocessor;
        private final Consumer<HttpServerRequest> routes;

        private Port(SerialExecutor loop, RequestPreprocessor preprocessor, Consumer<HttpServerRequest> routes) {
            this.loop = loop;
            this.preprocessor = preprocessor;
            this.routes = routes;
        }

        public Response get(String target) {
            return send("GET", target, "");
        }

        public Response send(String method, String target, String body) {
            return request(method, target, Map.of(), body.getBytes(StandardCharsets.UTF_8));
        }

        /** Sends a request and advances virtual time until its response is complete. */
        public Response request(String method, String target, Map<String, String> headers, byte[] body) {
            SimRequest request = begin(method, target, headers, body);
            runUntil("the response is complete", request::isDone);
            return request.response();
        }

        /** Sends a request without advancing virtual time. */
        SimRequest begin(String method, String target, Map<String, String> headers, byte[] body) {
            SimRequest request = new SimRequest(method, target, headers, body);
            loop.execute(() -> request.deliverTo(http -> {
                preprocessor.addCommonHeaders(http);
                Problem invalid = request.validate();
                if (invalid != null) {
                    HttpCall.reject(http, invalid, preprocessor.requestId());
                } else if (!preprocessor.handleOptions(http)) {
                    routes.accept(http);
                }
            }));
            return request;
        }
    }
}
