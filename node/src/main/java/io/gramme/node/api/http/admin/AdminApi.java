package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.audit.AuditTrail;
import io.gramme.node.api.http.data.RingRoutes;
import io.gramme.node.api.http.exchange.Access;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Serves the admin port: health, metrics and this node's view of the cluster. Confined to the control loop. */
public final class AdminApi {
    private static final String MEMBERS = "/v1/admin/members";

    private final AdminServices services;
    private final HttpMetrics metrics;
    private final RequestIds requestIds;
    private final Access access;
    private final AuditTrail trail;
    private final AdminForwarder others;
    private final HealthWatch watch;
    private final RouteTable routes = new RouteTable();

    /** @param trail records every request that may change state */
    public AdminApi(
            AdminServices services, AdminForwarder others, HttpMetrics metrics, Access access, AuditTrail trail) {
        this.services = services;
        this.others = others;
        this.watch = new HealthWatch(services.views(), services.unjoinedWithKeys(), services.lag(), services.clock());
        this.metrics = metrics;
        this.requestIds = new RequestIds(services.randomness());
        this.access = access;
        this.trail = trail;
        routes.on("GET", "/health/live", this::live);
        routes.on("GET", "/health/ready", this::ready);
        routes.on("GET", "/health/cluster", this::clusterHealth);
        routes.on("GET", "/version", this::version);
        routes.on(
                "GET",
                "/openapi.yaml",
                exchange -> respond(services.worker(), exchange, "application/yaml", AdminApi::openApi));
        routes.on("GET", "/metrics", this::metrics);
        routes.on("GET", "/v1/admin/cluster", this::cluster);
        routes.on("GET", MEMBERS, this::members);
        routes.on("GET", MEMBERS + "/", this::member);
        routes.on("GET", "/v1/admin/ring", this::ring);
        routes.on("GET", "/v1/admin/hints", this::hints);
        others.serve(this::handleForwarded);
    }

    /** Returns the route table, to which components add their routes before the first request. */
    public RouteTable routes() {
        return routes;
    }

    /** Returns all registered path patterns. */
    public List<String> patterns() {
        return routes.patterns();
    }

    /** Serves a request, or forwards it to the node that it names. */
    public void handle(HttpServerRequest request) {
        HttpExchange exchange = new HttpExchange(request, requestIds.next(), metrics, services.clock());
        exchange.put(Headers.NODE, others.localName());
        exchange.epoch(services.views().current().epoch());
        RouteTable.Entry entry = routes.find(exchange.path());
        if (entry != null) {
            trail.observe(exchange, entry.pattern());
        }
        if (!authorize(exchange)) {
            return;
        }
        // The node that serves the request writes the audit event for its outcome.
        exchange.setObserver(HttpExchange.NO_OBSERVER);
        TargetNodeParameter addressee = TargetNodeParameter.of(exchange.query());
        exchange.query(addressee.remainingQuery());
        if (addressee.problem() != null) {
            exchange.problem(addressee.problem());
        } else if (addressee.node() == null
                || exchange.path().equals(WhoamiRoutes.PATH)
                || !others.tryForward(exchange, addressee.node())) {
            // Whoami is never forwarded, because only this node has seen the access token.
            route(exchange);
        }
    }

    /** Serves a request that another node authorized and forwarded. */
    private void handleForwarded(ForwardedCall call) {
        String id = call.header(Headers.REQUEST_ID);
        HttpExchange exchange = new HttpExchange(call, id == null ? requestIds.next() : id, metrics, services.clock());
        AdminForwarder.sign(exchange, call);
        exchange.epoch(services.views().current().epoch());
        if (!OperatorRoutes.ADMIN_ONLY_PATHS.contains(exchange.path())
                || Access.permits(exchange, Permission.ADMIN, null)) {
            exchange.safely(this::route).accept(exchange);
        }
    }

    private void route(HttpExchange exchange) {
        RouteTable.Entry entry = routes.find(exchange.path());
        if (entry == null && exchange.path().equals("/")) {
            ConsoleRoutes.show(exchange);
            return;
        } else if (entry == null) {
            exchange.problem(Problem.of(404, "no-such-route", "no route matches this path; see /openapi.yaml"));
            return;
        }
        exchange.named(entry.pattern(), "admin");
        Consumer<HttpExchange> handler = entry.handler(exchange.method().name());
        if (handler == null) {
            exchange.methodNotAllowed(entry.allowed());
        } else {
            trail.observe(exchange, entry.pattern());
            handler.accept(exchange);
        }
    }

    /**
     * Authorizes a request. Health, version, the API description and the console's files are public, for load balancers
     * and browsers. Metrics accept any access token. Routes under {@code /v1/admin} need read or admin permission for
     * all buckets. Logs and thread dumps need admin permission.
     */
    private boolean authorize(HttpExchange exchange) {
        String path = exchange.path();
        boolean admin = path.startsWith("/v1/admin/");
        if (!admin && !path.equals("/metrics") && !path.equals(WhoamiRoutes.PATH)) {
            return true;
        }
        if (!access.enter(exchange)) {
            return false;
        }
        boolean reads = exchange.isHead() || exchange.method().name().equals("GET");
        boolean reader = reads && !OperatorRoutes.ADMIN_ONLY_PATHS.contains(path);
        return !admin || Access.permits(exchange, reader ? Permission.READ : Permission.ADMIN, null);
    }

    /** Always reports "up": responding proves that the event loop runs, and nothing else justifies a restart. */
    private void live(HttpExchange exchange) {
        exchange.json(200, Json.object().put("status", "up"));
    }

    private void ready(HttpExchange exchange) {
        List<UnmetCondition> missing = services.notReady().get();
        ObjectNode json = Json.object().put("status", missing.isEmpty() ? "ready" : "not ready");
        ArrayNode reasons = json.putArray("waitingFor");
        ArrayNode codes = json.putArray("codes");
        for (UnmetCondition condition : missing) {
            reasons.add(condition.text());
            codes.add(condition.code());
        }
        exchange.json(missing.isEmpty() ? 200 : 503, json);
    }

    private void clusterHealth(HttpExchange exchange) {
        withRing(exchange, (view, ring) -> {
            ClusterHealth now = watch.evaluate(view, ring);
            ObjectNode json = Json.object().put("status", now.isHealthy() ? "healthy" : "degraded");
            putHealth(json, now);
            exchange.json(now.withoutQuorum() == 0 ? 200 : 503, json);
        });
    }

    private void putHealth(ObjectNode json, ClusterHealth health) {
        json.putObject("partitions")
                .put("ok", health.whole())
                .put("degraded", health.degraded())
                .put("withoutQuorum", health.withoutQuorum());
        ArrayNode reasons = json.putArray("reasons");
        ArrayNode problems = json.putArray("troubles");
        for (HealthReason reason : health.reasons()) {
            reasons.add(reason.whole());
            problems.addObject()
                    .put("member", reason.member())
                    .put("reason", reason.reason())
                    .put("since", Instant.ofEpochMilli(watch.since(reason)).toString())
                    .put("text", reason.text())
                    .put("next", reason.next());
        }
    }

    private void version(HttpExchange exchange) {
        exchange.json(
                200,
                Json.object()
                        .put("name", "gramme")
                        .put("version", services.settings().version())
                        .put("java", Runtime.version().toString()));
    }

    private static byte[] openApi() {
        try (InputStream in = AdminApi.class.getResourceAsStream("/io/gramme/node/api/http/openapi.yaml")) {
            return Invariants.present(in, "openapi.yaml must be packaged in the jar")
                    .readAllBytes();
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    private void metrics(HttpExchange exchange) {
        Supplier<String> text = services.metrics().get();
        boolean seesBuckets = exchange.grant().allows(Permission.READ, null);
        respond(services.worker(), exchange, "text/plain; version=0.0.4; charset=utf-8", () -> {
            String visibleText = seesBuckets ? text.get() : BucketLabelRedactor.of(text.get());
            return visibleText.getBytes(StandardCharsets.UTF_8);
        });
    }

    /** Responds with a body that is built off the control loop. */
    static void respond(Worker worker, HttpExchange exchange, CharSequence type, Supplier<byte[]> body) {
        worker.run(body, exchange.safely(built -> {
            byte[] bytes = built.get();
            exchange.put(HttpHeaders.CONTENT_TYPE, type);
            exchange.send(200, bytes);
        }));
    }

    private interface RingRoute {
        void serve(ClusterView view, Ring ring);
    }

    private void withRing(HttpExchange exchange, RingRoute route) {
        ClusterView view = services.views().current();
        Ring ring = view.ring();
        if (ring == null) {
            // Without a ring, the first unmet condition explains why.
            exchange.problem(Problem.of(
                    503,
                    "starting",
                    "this node is waiting for "
                            + services.notReady().get().get(0).text()));
            return;
        }
        exchange.epoch(ring.epoch());
        route.serve(view, ring);
    }

    private void cluster(HttpExchange exchange) {
        withRing(exchange, (view, ring) -> {
            ObjectNode json = Json.object();
            json.put("cluster", ring.shape().cluster().toString());
            json.put("clusterName", services.settings().clusterName());
            json.put("node", services.nodeName());
            json.put("epoch", HttpExchange.text(ring.epoch()));
            json.put("level", ring.level().number());
            json.put("strongKeys", ring.hasStrongKeys());
            int replicas = ring.shape().replicas();
            json.put("n", replicas);
            json.put("r", services.quorum().reads(replicas));
            json.put("w", services.quorum().writes(replicas));
            ClusterHealth now = watch.evaluate(view, ring);
            json.put("healthy", now.isHealthy());
            putHealth(json, now);
            MemberDocuments.putAll(json, view, ring, services.unjoinedNodes().get());
            exchange.json(200, json);
        });
    }

    private void members(HttpExchange exchange) {
        withRing(exchange, (view, ring) -> {
            ObjectNode json = Json.object();
            MemberDocuments.putAll(json, view, ring, services.unjoinedNodes().get());
            exchange.json(200, json);
        });
    }

    private void member(HttpExchange exchange) {
        String nameOrId = exchange.path().substring(MEMBERS.length() + 1);
        withRing(exchange, (view, ring) -> {
            for (Member member : ring.members().all()) {
                if (member.name().equals(nameOrId) || member.id().toString().equals(nameOrId)) {
                    exchange.json(200, MemberDocuments.of(view, ring, member));
                    return;
                }
            }
            exchange.problem(Problem.of(404, "no-such-member", "no ring member has this name or id"));
        });
    }

    private void ring(HttpExchange exchange) {
        withRing(
                exchange,
                (view, ring) -> respond(
                        services.worker(),
                        exchange,
                        Headers.JSON,
                        () -> Json.bytes(RingRoutes.document(
                                view,
                                ring,
                                services.lag().get().status()::localLag,
                                services.settings().scheme()))));
    }

    private void hints(HttpExchange exchange) {
        ObjectNode json = Json.object();
        long pending = 0;
        long bytes = 0;
        ArrayNode targets = Json.array();
        ClusterView view = services.views().current();
        for (HintTarget target : services.hints().get()) {
            pending += target.pending();
            bytes += target.bytes();
            targets.addObject()
                    .put("node", view.name(target.node()))
                    .put("pending", target.pending())
                    .put("bytes", target.bytes())
                    .put("oldestSeconds", target.oldestSeconds());
        }
        json.put("pending", pending).put("bytes", bytes).set("targets", targets);
        exchange.json(200, json);
    }
}
