package io.gramme.node.api.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.HttpAssembly.StaticServices;
import io.gramme.node.api.http.HttpServers.HttpParts;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestIds;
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

    private final StaticServices offers;
    private volatile @Nullable HttpAssembly node;
    private volatile String waitingFor = "the store to open";
    /** Confined to the control loop. */
    private @Nullable Consumer<HttpServerRequest> routes;

    public StartupParts(StaticServices offers) {
        this.offers = offers;
    }

    /** Sets the progress that the readiness probe reports. Thread-safe. */
    public void progress(String text) {
        waitingFor = "the store to open: " + text;
    }

    /** Switches to the node's routes. Call on the control loop, before the data port opens. */
    public void attach(HttpAssembly parts) {
        node = parts;
        routes = parts.admin();
    }

    @Override
    public Consumer<HttpServerRequest> data(int shard) {
        return Invariants.present(node, "the data port opened before the node").data(shard);
    }

    @Override
    public Consumer<HttpServerRequest> admin() {
        Supplier<String> ids = requestIds("startup");
        HttpMetrics metrics = connections();
        return request -> {
            Consumer<HttpServerRequest> attached = routes;
            if (attached == null) {
                starting(new HttpExchange(request, ids.get(), metrics, clock()));
            } else {
                attached.accept(request);
            }
        };
    }

    private void starting(HttpExchange exchange) {
        boolean forAnotherNode = String.valueOf(exchange.query()).contains("node=");
        String probe = forAnotherNode ? "" : exchange.path();
        if (probe.equals("/health/live")) {
            exchange.json(200, Json.object().put("status", "up"));
        } else if (probe.equals("/health/ready")) {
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
        return new RequestIds(offers.randomness().fork("unrouted " + listener))::next;
    }

    @Override
    public int connectionsPerLoop() {
        return offers.connectionsPerLoop();
    }

    @Override
    public Clock clock() {
        return offers.clock();
    }

    @Override
    public List<String> allowedOrigins() {
        return offers.settings().allowedOrigins();
    }

    @Override
    public HttpMetrics connections() {
        return offers.recorders().get();
    }
}
