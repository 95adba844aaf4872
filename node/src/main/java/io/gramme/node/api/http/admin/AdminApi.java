package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.health.ClusterHealth;
import io.gramme.node.api.health.HealthProblemTracker;
import io.gramme.node.api.health.HealthReason;
import io.gramme.node.api.health.HealthWarning;
import io.gramme.node.api.health.SingleFailures;
import io.gramme.node.api.health.UnmetCondition;
import io.gramme.node.api.http.audit.AuditTrail;
import io.gramme.node.api.http.data.ClusterCheck;
import io.gramme.node.api.http.data.RingRoutes;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.isolation.FailingKey;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.metrics.Staleness;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.cluster.backup.BackupStatus.Alarm;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.topology.ReplacementStatus;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Serves the admin port: health, metrics and this node's view of the cluster. Confined to the control loop. */
public final class AdminApi {
    private static final String MEMBERS_PATH = "/v1/admin/members";
    private static final Pattern MAJORITY_PARAMETER = Pattern.compile("(^|&)majority(=true)?($|&)");

    private final AdminServices services;
    private final HttpMetrics metrics;
    private final RequestIds requestIds;
    private final AccessControl access;
    private final AuditTrail auditTrail;
    private final AdminForwarder forwarder;
    private final RequestGate gate;
    private final HealthProblemTracker healthTracker;
    private final RouteTable routes = new RouteTable();

    /** @param auditTrail records every request that may change state */
    public AdminApi(
            AdminServices services,
            AdminForwarder forwarder,
            HttpMetrics metrics,
            AccessControl access,
            AuditTrail auditTrail) {
        this.services = services;
        this.forwarder = forwarder;
        this.gate = services.gate();
        this.healthTracker = new HealthProblemTracker(services.views(), services.health(), services.clock());
        this.metrics = metrics;
        this.requestIds = new RequestIds(services.randomness());
        this.access = access;
        this.auditTrail = auditTrail;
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
        routes.on("GET", MEMBERS_PATH, this::members);
        routes.on("GET", MEMBERS_PATH + "/", this::member);
        routes.on("GET", "/v1/admin/ring", this::ring);
        routes.on("GET", "/v1/admin/hints", this::hints);
        routes.on("GET", "/v1/admin/staleness", exchange -> exchange.json(200, staleness()));
        forwarder.serve(this::handleForwarded);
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
        HttpExchange exchange =
                new HttpExchange(new HttpCall(request, gate.ports()), requestIds.next(), metrics, services.clock());
        exchange.setHeader(Headers.NODE, forwarder.localName());
        exchange.describeCluster(services.views().current());
        if (ClusterCheck.responds(exchange, services.views().current().ring())) {
            return;
        }
        RouteTable.Entry entry = routes.find(exchange.path());
        if (entry != null) {
            audit(exchange, entry);
        }
        if (authorize(exchange)) {
            gate.admit(exchange, RequestGate.Kind.ADMINISTRATIVE, this::forwardOrRoute);
        }
    }

    private void forwardOrRoute(HttpExchange exchange) {
        // The node that serves the request writes the audit event for its outcome.
        exchange.setObserver(HttpExchange.NO_OBSERVER);
        TargetNodeParameter target = TargetNodeParameter.of(exchange.query());
        exchange.query(target.remainingQuery());
        if (target.problem() != null) {
            exchange.problem(target.problem());
        } else if (target.node() == null
                || exchange.path().equals(WhoamiRoutes.PATH)
                || !forwarder.tryForward(exchange, target.node())) {
            // Whoami is never forwarded, because only this node has seen the access token.
            route(exchange);
        }
    }

    /** Serves a request that another node authorized and forwarded. */
    private void handleForwarded(ForwardedCall call) {
        String id = call.header(Headers.REQUEST_ID);
        HttpExchange exchange = new HttpExchange(call, id == null ? requestIds.next() : id, metrics, services.clock());
        AdminForwarder.applyCallerIdentity(exchange, call);
        exchange.setEpoch(services.views().current().epoch());
        if (!OperatorRoutes.ADMIN_ONLY_PATHS.contains(exchange.path())
                || AccessControl.permits(exchange, Permission.ADMIN, null)) {
            exchange.<HttpExchange>withErrorResponse(
                            forwarded -> gate.admit(forwarded, RequestGate.Kind.ADMINISTRATIVE, this::route))
                    .accept(exchange);
        }
    }

    private void route(HttpExchange exchange) {
        RouteTable.Entry entry = routes.find(exchange.path());
        if (entry == null && exchange.path().equals("/")) {
            ConsoleRoutes.redirectToConsole(exchange);
            return;
        } else if (entry == null) {
            exchange.problem(Problem.of(404, "no-such-route", "no route matches this path; see /openapi.yaml"));
            return;
        }
        exchange.setRoute(entry.pattern(), "admin");
        Consumer<HttpExchange> handler = entry.handler(exchange.method().name());
        if (handler == null) {
            exchange.methodNotAllowed(entry.allowedMethods());
        } else {
            audit(exchange, entry);
            handler.accept(exchange);
        }
    }

    /** The backup agent's periodic reports would displace the operators' actions from the audit log. */
    private void audit(HttpExchange exchange, RouteTable.Entry entry) {
        if (!entry.pattern().equals(BackupRoutes.PROGRESS)) {
            auditTrail.observe(exchange, entry.pattern());
        }
    }

    /**
     * Authorizes a request. Health, version, the API description and the console's files are public, for load balancers
     * and browsers. Metrics accept any access token. Routes under {@code /v1/admin} need read or admin permission for
     * all buckets, except for the usage of a token's own buckets. Logs and thread dumps need admin permission, and the
     * backup agent's routes backup permission.
     */
    private boolean authorize(HttpExchange exchange) {
        String path = exchange.path();
        boolean isAdminPath = path.startsWith("/v1/admin/");
        if (!isAdminPath && !path.equals("/metrics") && !path.equals(WhoamiRoutes.PATH)) {
            return access.admitPublic(exchange);
        }
        if (!access.authenticate(exchange)) {
            return false;
        }
        boolean isRead = exchange.isHead() || exchange.method().name().equals("GET");
        if (BackupRoutes.AGENT_PATHS.contains(path)) {
            return AccessControl.permits(exchange, Permission.BACKUP, null);
        } else if (isRead && path.equals(UsageRoutes.PATH)) {
            return UsageRoutes.permits(exchange);
        }
        if (isRead
                && BackupRoutes.READABLE_PATHS.contains(path)
                && exchange.grant().allows(Permission.BACKUP, null)) {
            return true;
        }
        boolean needsOnlyRead = isRead && !OperatorRoutes.ADMIN_ONLY_PATHS.contains(path);
        return !isAdminPath
                || AccessControl.permits(exchange, needsOnlyRead ? Permission.READ : Permission.ADMIN, null);
    }

    /** Always reports "up": responding proves that the event loop runs, and nothing else justifies a restart. */
    private void live(HttpExchange exchange) {
        exchange.json(200, Json.object().put("status", "up"));
    }

    private void ready(HttpExchange exchange) {
        List<UnmetCondition> unmet = new ArrayList<>(services.unmetConditions().get());
        ClusterView view = services.views().current();
        String lostMajority = view.lostMajorityMessage().isEmpty() && view.isCutOffFromMajority()
                ? "requests to most of them fail"
                : view.lostMajorityMessage();
        if (!lostMajority.isEmpty() && needsMajority(exchange)) {
            unmet.add(new UnmetCondition("majority", "other members: " + lostMajority));
        }
        ObjectNode json = Json.object().put("status", unmet.isEmpty() ? "ready" : "not ready");
        ArrayNode reasons = json.putArray("waitingFor");
        ArrayNode codes = json.putArray("codes");
        for (UnmetCondition condition : unmet) {
            reasons.add(condition.text());
            codes.add(condition.code());
        }
        exchange.json(unmet.isEmpty() ? 200 : 503, json);
    }

    /** Other parameters are ignored, because some load balancers add their own. */
    private static boolean needsMajority(HttpExchange exchange) {
        return MAJORITY_PARAMETER.matcher(String.valueOf(exchange.query())).find();
    }

    private void clusterHealth(HttpExchange exchange) {
        withRing(exchange, (view, ring) -> {
            ClusterHealth health = healthTracker.evaluate(view, ring);
            ObjectNode json = Json.object().put("status", health.isHealthy() ? "healthy" : "degraded");
            putHealth(json, health, access.allowsAnonymous());
            exchange.json(health.withoutQuorum() == 0 ? 200 : 503, json);
        });
    }

    /** @param namesKeys whether the caller may read all buckets */
    private void putHealth(ObjectNode json, ClusterHealth health, boolean namesKeys) {
        json.put("state", health.state());
        json.putObject("partitions")
                .put("ok", health.healthy())
                .put("degraded", health.degraded())
                .put("withoutQuorum", health.withoutQuorum());
        json.putArray("reasons");
        json.putArray("troubles");
        health.reasons().forEach(reason -> addProblem(json, reason, healthTracker.sinceMillis(reason), false));
        String self = services.nodeName();
        for (FailingKey key : namesKeys ? services.failingKeys().get() : List.<FailingKey>of()) {
            HealthReason reason = new HealthReason(self, "failing-key", self + ' ' + key.text(), key.remedy());
            addProblem(json, reason, key.sinceMillis(), false);
        }
        // These leave the cluster healthy, because restarts and recoveries wait for that and need no backup.
        for (Alarm alarm : services.backup().get().alarms()) {
            HealthReason reason = new HealthReason("", alarm.reason(), alarm.text(), alarm.remedy());
            addProblem(json, reason, alarm.sinceMillis(), true);
        }
        for (HealthWarning warning : health.warnings()) {
            if (warning.isPublic() || namesKeys) {
                long sinceMillis = warning.sinceMillis().orElse(healthTracker.sinceMillis(warning.reason()));
                addProblem(json, warning.reason(), sinceMillis, true);
            }
        }
    }

    private static void addProblem(ObjectNode json, HealthReason reason, long sinceMillis, boolean isWarning) {
        json.withArray("reasons").add(reason.textWithRemedy());
        ObjectNode problem = json.withArray("troubles").addObject();
        problem.put("member", reason.member())
                .put("reason", reason.reason())
                .put("since", Instant.ofEpochMilli(sinceMillis).toString())
                .put("text", reason.text())
                .put("next", reason.remedy());
        if (isWarning) {
            problem.put("warning", true);
        }
    }

    private static void putSingleFailures(ObjectNode document, SingleFailures failures) {
        ObjectNode json = document.putObject("singleFailure").put("survivesNodeLoss", failures.survivesNodeLoss());
        ArrayNode risks = json.putArray("risks");
        for (SingleFailures.Risk risk : failures.risks()) {
            ObjectNode entry = risks.addObject().put("risk", risk.kind().text());
            risk.members().forEach(entry.putArray("members")::add);
            entry.put("text", risk.text()).put("next", risk.remedy());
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
            return Invariants.checkNotNull(in, "openapi.yaml must be packaged in the jar")
                    .readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void metrics(HttpExchange exchange) {
        Supplier<String> text = services.metrics().get();
        boolean maySeeBuckets = exchange.grant().allows(Permission.READ, null);
        respond(services.worker(), exchange, "text/plain; version=0.0.4; charset=utf-8", () -> {
            String visibleText = maySeeBuckets ? text.get() : BucketLabelRedactor.redact(text.get());
            return visibleText.getBytes(StandardCharsets.UTF_8);
        });
    }

    /** Responds with a body that is built off the control loop. */
    static void respond(Worker worker, HttpExchange exchange, CharSequence type, Supplier<byte[]> body) {
        worker.run(body, exchange.withErrorResponse(built -> {
            byte[] bytes = built.get();
            exchange.setHeader(HttpHeaders.CONTENT_TYPE, type);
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
                            + services.unmetConditions().get().get(0).text()));
            return;
        }
        exchange.setEpoch(ring.epoch());
        route.serve(view, ring);
    }

    private void cluster(HttpExchange exchange) {
        withRing(exchange, (view, ring) -> {
            ObjectNode json = Json.object();
            json.put("cluster", ring.shape().cluster().toString());
            json.put("clusterName", services.settings().clusterName());
            json.put("node", services.nodeName());
            json.put("epoch", HttpExchange.formatEpoch(ring.epoch()));
            json.put("level", ring.level().number());
            json.put("strongKeys", ring.hasStrongKeys());
            int replicas = ring.shape().replicas();
            json.put("n", replicas);
            json.put("r", services.quorum().readQuorum(replicas));
            json.put("w", services.quorum().writeQuorum(replicas));
            int moving = ring.regions().all().stream()
                    .mapToInt(region -> region.ownership().movingCount())
                    .sum();
            if (moving > 0) {
                json.put("movingPartitions", moving);
            }
            ClusterHealth health = healthTracker.evaluate(view, ring);
            json.put("healthy", health.isHealthy());
            putHealth(json, health, true);
            putSingleFailures(
                    json, SingleFailures.of(view, ring, services.health().get()));
            json.set("staleness", staleness());
            MemberDocuments.putReplacement(json, services.replacement().get());
            MemberDocuments.putAll(json, view, ring, services.unjoinedNodes().get());
            exchange.json(200, json);
        });
    }

    private ObjectNode staleness() {
        Staleness staleness = services.staleness().get();
        Staleness.Reads reads = staleness.reads();
        ObjectNode json = Json.object()
                .put("seconds", Staleness.WINDOW_SECONDS)
                .put("sampledReads", reads.sampled())
                .put("supersededReads", reads.superseded())
                .put("incompleteReads", reads.incomplete());
        reads.supersededShare().ifPresent(share -> json.put("supersededShare", share));
        reads.supersededShareOfCompared().ifPresent(share -> json.put("supersededShareOfCompared", share));
        if (reads.superseded() > 0) {
            json.put("oldestMissedMillis", reads.maxAgeMillis());
        }
        json.put("pairs", staleness.pairs()).put("uncomparedPairs", staleness.uncomparedPairs());
        staleness.agreedSecondsAgo().ifPresent(seconds -> json.put("agreedSecondsAgo", seconds));
        return json;
    }

    private void members(HttpExchange exchange) {
        withRing(exchange, (view, ring) -> {
            ObjectNode json = Json.object();
            MemberDocuments.putAll(json, view, ring, services.unjoinedNodes().get());
            ReplacementStatus replacement = services.replacement().get();
            if (!replacement.spares().isEmpty() || !replacement.deadSpares().isEmpty()) {
                MemberDocuments.putReplacement(json, replacement);
            }
            exchange.json(200, json);
        });
    }

    private void member(HttpExchange exchange) {
        String nameOrId = exchange.path().substring(MEMBERS_PATH.length() + 1);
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
                                services.health().get().lag().status()::localLag,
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
                    .put("oldestSeconds", target.oldestAgeSeconds());
        }
        json.put("pending", pending).put("bytes", bytes).set("targets", targets);
        exchange.json(200, json);
    }
}
