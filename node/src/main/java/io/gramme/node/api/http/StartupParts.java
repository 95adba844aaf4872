package io.gramme.node.api.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.HttpAssembly.StaticServices;
import io.gramme.node.api.http.HttpServers.HttpParts;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the admin port open before the node's store. Recovery or an index rebuild can take a long time, and a supervisor
 * that gets no response to its liveness probe would kill the process again and again. Until {@link #attach}, the port
 * serves only the two probes.
 */
public final class StartupParts implements HttpParts {
    private static final Problem STARTING =
            Problem.of(503, "starting", "this node is opening its data directory; see its log for the progress");

    private final StaticServices staticServices;
    private final MemoryBudget memory;
    private volatile @Nullable HttpAssembly node;
    private volatile String waitingFor = "the store to open";
    /** Confined to the control loop. */
    private @Nullable Consumer<HttpServerRequest> adminRoutes;

    public StartupParts(StaticServices staticServices, MemoryBudget memory) {
        this.memory = memory;
        this.staticServices = staticServices;
    }

    /** Sets the progress that the readiness probe reports. Thread-safe. */
    public void setProgress(String text) {
        waitingFor = "the store to open: " + text;
    }

    /** Switches to the node's routes. Call on the control loop, before the data port opens. */
    public void attach(HttpAssembly assembly) {
        node = assembly;
        adminRoutes = assembly.adminHandler();
    }

    @Override
    public Consumer<HttpServerRequest> dataHandler(int shard) {
        return Invariants.checkNotNull(node, "the data port opened before the node")
                .dataHandler(shard);
    }

    @Override
    public Consumer<HttpServerRequest> adminHandler() {
        Supplier<String> ids = requestIds("startup");
        HttpMetrics metrics = connectionMetrics();
        return request -> {
            Consumer<HttpServerRequest> attached = adminRoutes;
            if (attached == null) {
                respondWhileStarting(new HttpExchange(request, ids.get(), metrics, clock()));
            } else {
                attached.accept(request);
            }
        };
    }

    private void respondWhileStarting(HttpExchange exchange) {
        boolean forAnotherNode = String.valueOf(exchange.query()).contains("node=");
        String probePath = forAnotherNode ? "" : exchange.path();
        if (probePath.equals("/health/live")) {
            exchange.json(200, Json.object().put("status", "up"));
        } else if (probePath.equals("/health/ready")) {
            ObjectNode json = Json.object().put("status", "starting");
            json.putArray("waitingFor").add(waitingFor);
            json.putArray("codes").add("starting");
            exchange.json(503, json);
        } else {
            exchange.problem(STARTING);
        }
    }

    @Override
    public Supplier<String> requestIds(String listener) {
        return new RequestIds(staticServices.randomness().fork("unrouted " + listener))::next;
    }

    @Override
    public int connectionsPerLoop() {
        return staticServices.connectionsPerLoop();
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public Clock clock() {
        return staticServices.clock();
    }

    @Override
    public List<String> allowedOrigins() {
        return staticServices.settings().allowedOrigins();
    }

    @Override
    public HttpMetrics connectionMetrics() {
        return staticServices.metricsFactory().get();
    }
}
