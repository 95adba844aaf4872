package io.gramme.node.api.http.data;

import io.gramme.common.stream.Frame;
import io.gramme.node.api.http.audit.AuditTrail;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Call;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.HttpText;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.api.http.exchange.RequestHead;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.ring.Ring;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the data port's requests, such as {@code /v1/kv}. Paths are matched directly against the raw request
 * target, because a router would normalise {@code .} and {@code ..}, which are valid keys. Confined to one shard's
 * event loop.
 */
public final class DataApi {
    private static final List<String> DATA_PATHS = List.of(
            KvPath.KV_PREFIX,
            KvPath.ITEMS_PREFIX,
            KvPath.STRONG_PREFIX,
            KvPath.LOCKS_PREFIX,
            FindRoutes.PATH,
            SweepRoutes.COUNT,
            SweepRoutes.CLEAR,
            ChangeRoutes.CLUSTER_PATH,
            BatchRoutes.PATH);

    private final DataServices services;
    private final HttpMetrics metrics;
    private final RequestIds requestIds;
    private final KvRoutes values;
    private final StrongRoutes strong;
    private final LockRoutes locks;
    private final SweepRoutes sweeps;
    private final RingRoutes ring;
    private final BucketRoutes buckets;
    private final BatchRoutes batches;
    private final AccessControl access;
    private final AuditTrail auditTrail;
    private RingRoutes.LagSource lagSource = region -> null;
    private Consumer<HttpExchange> findHandler = DataApi::noSuchRoute;
    private Consumer<HttpExchange> streamHandler = DataApi::noSuchRoute;
    private Consumer<HttpExchange> indexHandler = DataApi::noSuchRoute;
    private Consumer<HttpExchange> changeHandler = DataApi::noSuchRoute;

    /** @param auditTrail records requests that change settings */
    public DataApi(
            DataServices services,
            BucketRoutes buckets,
            HttpMetrics metrics,
            AccessControl access,
            AuditTrail auditTrail) {
        this.services = services;
        this.metrics = metrics;
        this.requestIds = new RequestIds(services.randomness());
        ListCursorCodec cursors = new ListCursorCodec(services.contextKeys());
        Watches watches = new Watches(services);
        this.values = new KvRoutes(services, cursors, watches);
        this.strong = new StrongRoutes(services, cursors, watches);
        this.locks = new LockRoutes(services, cursors, watches);
        this.sweeps = new SweepRoutes(services, cursors);
        this.ring = new RingRoutes(services, region -> lagSource.towards(region));
        this.buckets = buckets;
        this.batches = new BatchRoutes(services);
        this.access = access;
        this.auditTrail = auditTrail;
    }

    /** Sets the handler that upgrades connections to client streams. */
    public void setStreamHandler(Consumer<HttpExchange> handler) {
        streamHandler = handler;
    }

    /** Sets the source of the replication lag that the ring route reports. */
    public void setLagSource(RingRoutes.LagSource source) {
        lagSource = source;
    }

    /** Sets the handler of index definitions. */
    public void setIndexRoutes(IndexRoutes routes) {
        indexHandler = routes::handle;
    }

    /** Sets the handler of finds in secondary indexes. */
    public void setFindRoutes(FindRoutes routes) {
        findHandler = routes::handle;
    }

    /** Sets the handler of change feeds. */
    public void setChangeRoutes(ChangeRoutes routes) {
        changeHandler = routes::handle;
    }

    public RequestGate gate() {
        return services.gate();
    }

    private HttpExchange newExchange(Call call) {
        HttpExchange exchange = new HttpExchange(call, requestIds.next(), metrics, services.clock());
        exchange.describeCluster(services.views().current());
        exchange.timing().setRecentRequests(services.recentRequests());
        if (services.tracer().isEnabled()) {
            exchange.timing()
                    .setSpan(services.tracer()
                            .startSpan(exchange.header(Headers.TRACEPARENT), exchange.header(Headers.TRACESTATE)));
        }
        return exchange;
    }

    /** Rejects a request without routing it. */
    public void reject(Call call, Problem problem) {
        newExchange(call).problem(problem);
    }

    /** Serves one request. */
    public void handle(Call call) {
        HttpExchange exchange = newExchange(call);
        if (ClusterCheck.responds(exchange, services.views().current().ring())) {
            return;
        }
        String path = exchange.path();
        String adminPrefix = path.startsWith(BucketRoutes.PATH + "/")
                ? BucketRoutes.PATH + "/"
                : path.startsWith(IndexRoutes.PATH) ? IndexRoutes.PATH : null;
        if (adminPrefix != null) {
            auditTrail.observe(exchange, adminPrefix);
        }
        if (access.authenticate(exchange) && !rejectIfNotServing(exchange, path)) {
            RequestGate.Kind kind = path.equals(BatchRoutes.PATH) ? RequestGate.Kind.BATCH : RequestGate.Kind.DATA;
            services.gate().admit(exchange, adminPrefix == null ? kind : RequestGate.Kind.ADMINISTRATIVE, this::route);
        }
    }

    private void route(HttpExchange exchange) {
        String path = exchange.path();
        if (path.startsWith(KvPath.KV_PREFIX)) {
            values.handle(exchange);
        } else if (path.startsWith(KvPath.ITEMS_PREFIX)) {
            values.handleItems(exchange);
        } else if (path.startsWith(KvPath.STRONG_PREFIX)) {
            strong.handle(exchange);
        } else if (path.startsWith(KvPath.LOCKS_PREFIX)) {
            locks.handle(exchange);
        } else if (path.startsWith(FindRoutes.PATH)) {
            findHandler.accept(exchange);
        } else if (path.startsWith(SweepRoutes.COUNT)) {
            sweeps.count(exchange);
        } else if (path.startsWith(SweepRoutes.CLEAR)) {
            sweeps.clear(exchange);
        } else if (path.startsWith(ChangeRoutes.PATH) || path.equals(ChangeRoutes.CLUSTER_PATH)) {
            changeHandler.accept(exchange);
        } else if (path.equals(RingRoutes.RING)) {
            ring.getRing(exchange);
        } else if (path.equals(BatchRoutes.PATH)) {
            batches.handle(exchange);
        } else if (path.startsWith(RingRoutes.LOCATE)) {
            ring.locate(exchange);
        } else if (path.equals(BucketRoutes.PATH) || path.startsWith(BucketRoutes.PATH + "/")) {
            buckets.handle(exchange);
        } else if (path.startsWith(IndexRoutes.PATH)) {
            indexHandler.accept(exchange);
        } else if (path.equals(Frame.PATH)) {
            streamHandler.accept(exchange);
        } else {
            noSuchRoute(exchange);
        }
    }

    /**
     * Rejects a request for data if this node's region is filling, leaving or removed. The ring and settings stay
     * available.
     */
    private boolean rejectIfNotServing(HttpExchange exchange, String path) {
        ClusterView view = services.views().current();
        Ring currentRing = view.ring();
        RequestFailure refusal = currentRing == null ? null : ServingCheck.refusal(view, currentRing);
        if (refusal == null || DATA_PATHS.stream().noneMatch(path::startsWith)) {
            return false;
        }
        exchange.problem(Problem.of(refusal));
        return true;
    }

    private static void noSuchRoute(HttpExchange exchange) {
        exchange.problem(
                Problem.of(404, "no-such-route", "no route matches this path; see /openapi.yaml on the admin port"));
    }

    /** Responds to a request that could not be decoded or has an invalid head. */
    public static void rejectInvalid(HttpServerRequest request, String requestId) {
        Throwable cause = request.decoderResult().cause();
        if (cause instanceof RequestHead.RejectedException rejected) {
            HttpCall.reject(request, rejected.problem(), requestId);
            return;
        }
        String name = cause == null ? "" : cause.getClass().getSimpleName();
        Problem problem = name.equals("TooLongHttpLineException")
                ? Problem.of(
                        414, "key-too-long", "the request line has more than " + HttpSettings.MAX_LINE_BYTES + " bytes")
                : name.equals("TooLongHttpHeaderException")
                        ? Problem.of(
                                431,
                                "headers-too-large",
                                "the request headers have more than " + HttpSettings.MAX_HEADER_BYTES + " bytes")
                        : Problem.of(
                                400,
                                "malformed-request",
                                "this is not a valid HTTP/1.1 request" + decoderErrorSuffix(cause));
        HttpCall.reject(request, problem, requestId);
    }

    /** Returns the decoder's error message, if it is short and safe to show. */
    private static String decoderErrorSuffix(@Nullable Throwable cause) {
        String rawMessage = cause == null ? null : cause.getMessage();
        // The decoder quotes a malformed header, which may contain the access token.
        String message = rawMessage == null ? null : rawMessage.replaceFirst("(?is)(authorization|bearer).+", "$1 ***");
        if (message == null || message.length() > 200 || message.contains("Exception")) {
            return "";
        }
        return HttpText.isPrintableAscii(message) ? ": " + message : "";
    }
}
