package io.gramme.node.api.http.exchange;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.background.Task;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.traces.TraceContext;
import io.gramme.node.cluster.access.Grant;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request and its response. Responding after the connection has closed does nothing. Confined to the
 * connection's event loop.
 */
public final class HttpExchange {
    private static final int SWITCHING_PROTOCOLS = 101;

    private final Call call;
    private final String requestId;
    private final HttpMetrics metrics;
    private final Clock clock;
    private final long startNanos;
    private String route = "other";
    private @Nullable String operation;
    private AuthenticatedCaller caller = AuthenticatedCaller.ANONYMOUS;
    private @Nullable String remoteAddress;
    private ExchangeObserver observer = NO_OBSERVER;
    private Epoch epoch = Epoch.NONE;
    private @Nullable String query;
    private @Nullable Query parsedQuery;
    private boolean responded;
    private boolean streamRecorded;
    private ValueEncoding encoding = ValueEncoding.AUTO;
    private final TimedRequest timing;
    private RequestGate.@Nullable Ticket ticket;
    private boolean reportsClock;

    public HttpExchange(HttpServerRequest request, String requestId, HttpMetrics metrics, Clock clock) {
        this(new HttpCall(request, null), requestId, metrics, clock);
    }

    public HttpExchange(Call call, String requestId, HttpMetrics metrics, Clock clock) {
        this.call = call;
        this.requestId = requestId;
        this.metrics = metrics;
        this.clock = clock;
        this.startNanos = clock.monotonicNanos();
        this.timing = new TimedRequest(clock, startNanos);
        this.query = call.query();
        call.setHeader(Headers.REQUEST_ID, requestId);
        call.onDisconnect(this::abandon);
    }

    /** Formats the request's trace id for a log message; empty if it has none. */
    public static String traceSuffix(@Nullable String traceparent) {
        TraceContext context = TraceContext.of(traceparent);
        return context == null ? "" : " (trace " + context.traceId() + ")";
    }

    /**
     * Wraps a callback that responds to this exchange. If it throws, the client receives an internal error and the
     * event loop continues, unless the exception is a broken invariant.
     */
    public <T extends @Nullable Object> Consumer<T> withErrorResponse(Consumer<T> callback) {
        return result -> {
            try {
                callback.accept(result);
            } catch (Invariants.BrokenInvariant e) {
                throw e;
            } catch (RuntimeException fault) {
                onInternalError(fault);
            }
        };
    }

    /** Logs an unexpected exception and responds with 500. */
    public void onInternalError(RuntimeException fault) {
        releaseMemory();
        call.onInternalError(fault);
    }

    /** Observes a request and its outcome. */
    public interface ExchangeObserver {
        default void onBody(byte[] body) {}

        /** Receives details that only the route can provide. */
        default void onDetails(String text) {}

        /** Receives a task that continues after the response. */
        default void onTask(Task task) {}

        /** @param problem {@code null} on success */
        void onResponse(int status, @Nullable Problem problem);
    }

    /** The no-op observer. */
    public static final ExchangeObserver NO_OBSERVER = (status, problem) -> {};

    /** Sets the observer of this exchange, replacing any previous one. */
    public void setObserver(ExchangeObserver listener) {
        observer = listener;
    }

    /** Returns the current observer, which may be {@link #NO_OBSERVER}. */
    public ExchangeObserver observer() {
        return observer;
    }

    /** Returns the result of authentication. */
    public AuthenticatedCaller caller() {
        return caller;
    }

    public void setCaller(AuthenticatedCaller authenticated) {
        caller = authenticated;
    }

    /** Returns the caller's identity: the access token's name, else the certificate's subject, else "anyone". */
    public String callerName() {
        String token = caller.callerName();
        String certificate = token == null ? call.certificate() : null;
        return token != null ? token : certificate != null ? certificate : "anyone";
    }

    /** Returns the request's permissions. */
    public Grant grant() {
        return caller.grant();
    }

    /** Returns the connection's remote address. Headers that claim another address are not trusted. */
    public String remoteAddress() {
        if (remoteAddress == null) {
            String address = call.remoteAddress();
            remoteAddress = address == null ? "-" : address;
        }
        return remoteAddress;
    }

    /** @param address the client's address, as reported by the forwarding node */
    public void setRemoteAddress(String address) {
        remoteAddress = address;
    }

    /** Whether the response has been sent or the connection has closed. */
    public boolean isFinished() {
        return responded;
    }

    /**
     * Registers the task of a waiting route for when the client disconnects before the response is complete. It may run
     * twice. A client that has closed only its sending side looks the same, so it is disconnected too.
     */
    public void onDisconnect(Runnable task) {
        call.onDisconnect(() -> {
            abandon();
            task.run();
        });
        if (call instanceof HttpCall http) {
            http.onInputEnd(http::close);
        }
    }

    /** Returns the underlying HTTP request, for features that only HTTP supports; see {@link #canStream}. */
    public HttpServerRequest request() {
        return httpCall().request();
    }

    HttpCall httpCall() {
        if (call instanceof HttpCall httpCall) {
            return httpCall;
        }
        throw new IllegalStateException("this request did not come by HTTP");
    }

    /** Whether the response can be streamed. */
    public boolean canStream() {
        return call.canStream();
    }

    /** Returns whether the request may be one of several copies. Nothing resends the frames of a client stream. */
    public CopyRisk copyRisk() {
        return call instanceof HttpCall ? CopyRisk.of(method(), path(), this::header) : CopyRisk.NONE;
    }

    /** Like {@link #copyRisk()}, but an earlier call with the same request id counts as a copy too. */
    public CopyRisk retryRisk() {
        return header(Headers.SHARED_ID) != null ? CopyRisk.WITH_ID : copyRisk();
    }

    /** Like {@link #copyRisk()}, for one change of a batch. */
    public CopyRisk copyRisk(boolean hasId) {
        return call instanceof HttpCall ? CopyRisk.of(hasId, this::header) : CopyRisk.NONE;
    }

    /** Returns the deadline of a change. It starts again when the body has been read. */
    public Deadline deadline() {
        return ticket().deadline();
    }

    private RequestGate.Ticket ticket() {
        return Objects.requireNonNull(ticket, "the request has not passed the request gate");
    }

    void setTicket(RequestGate.Ticket admitted) {
        ticket = admitted;
    }

    long nowMillis() {
        return clock.monotonicMillis();
    }

    long startNanos() {
        return startNanos;
    }

    Call call() {
        return call;
    }

    /** Returns the request's timing. */
    public TimedRequest timing() {
        return timing;
    }

    public String requestId() {
        return requestId;
    }

    public HttpMethod method() {
        return call.method();
    }

    public boolean isHead() {
        return call.method().equals(HttpMethod.HEAD);
    }

    /** The raw path, never normalised. */
    public String path() {
        return call.path();
    }

    /** The raw query without an admin request's {@code node} parameter, or {@code null} if there is none. */
    @Nullable
    public String query() {
        return query;
    }

    public void query(@Nullable String remainingQuery) {
        query = remainingQuery;
        parsedQuery = null;
    }

    /** Returns the query for a route that accepts these names. */
    public Query parameters(Set<String> allowedNames) {
        return parsedQuery().allowing(allowedNames);
    }

    /** The query before any route has checked its names. */
    Query parsedQuery() {
        if (parsedQuery == null) {
            parsedQuery = new Query(query);
        }
        return parsedQuery;
    }

    @Nullable
    public String header(CharSequence name) {
        return call.header(name);
    }

    public void forEachHeader(BiConsumer<String, String> action) {
        call.forEachHeader(action);
    }

    /** Names the route for metrics and the operation for problem documents. */
    public void setRoute(String pattern, String operationName) {
        route = pattern;
        operation = operationName;
    }

    public HttpExchange setHeader(CharSequence name, CharSequence value) {
        call.setHeader(name, value);
        return this;
    }

    /** Adds a header with a stored, client-supplied value, unless the value is not valid in a header. */
    public void setHeaderIfValid(CharSequence name, String value) {
        if (HttpText.isFieldValue(value)) {
            call.setHeader(name, value);
        }
    }

    /** Updates the suggested {@code Gramme-Since} after a wait, or for a version in the response (otherwise 0). */
    public void suggestSince(long version) {
        if (isHttp() && !responded && !call.isFinished()) {
            call.setHeader(Headers.SINCE, Long.toString(SinceHeader.suggestion(clock.wallMillis(), version)));
        }
    }

    /** Applies the parameter {@code encoding}. An invalid one is recorded in the query. */
    public void selectEncoding(Query parameters) {
        encoding = ValueEncoding.of(parameters);
    }

    public ValueEncoding encoding() {
        return encoding;
    }

    /** Reports the ring version and, if every member accepts a start time on any change, the node's clock. */
    public void describeCluster(ClusterView view) {
        Ring ring = view.ring();
        setEpoch(view.epoch());
        reportsClock = ring != null && ring.level().allows(FeatureLevel.DEADLINES);
    }

    /** Sets the ring version reported in the response. By default it is the newest known version. */
    public void setEpoch(Epoch version) {
        if (!version.equals(Epoch.NONE)) {
            epoch = version;
        }
    }

    /** Formats an epoch as {@code number} in the first term, and as {@code term.number} after a recovery. */
    public static String formatEpoch(Epoch epoch) {
        return epoch.term() <= 1 ? Long.toString(epoch.number()) : epoch.term() + "." + epoch.number();
    }

    /** @param allowed the methods, formatted for an {@code Allow} header */
    public void methodNotAllowed(String allowed) {
        methodNotAllowed(allowed, "");
    }

    /** @param hint a hint that is appended to the error message */
    public void methodNotAllowed(String allowed, String hint) {
        setHeader(HttpHeaders.ALLOW, allowed);
        if (method().name().equals("OPTIONS")) {
            empty(204);
            return;
        }
        String detail = method().name() + " is not allowed on this path; allowed: " + allowed + hint;
        problem(Problem.of(405, "method-not-allowed", detail));
    }

    public void empty(int status) {
        send(status, null);
    }

    public void json(int status, JsonNode body) {
        json(status, Headers.JSON, body);
    }

    public void json(int status, CharSequence type, JsonNode body) {
        call.setHeader(HttpHeaders.CONTENT_TYPE, type);
        send(status, Json.body(body), null);
    }

    public void problem(Problem problem) {
        if (problem.failure() != null && problem.failure().retryAfterMillis() > 0) {
            int seconds = (problem.failure().retryAfterMillis() + 999) / 1000;
            call.setHeader(HttpHeaders.RETRY_AFTER, Integer.toString(seconds));
        } else if (problem.status() == 503) {
            call.setHeader(HttpHeaders.RETRY_AFTER, "1");
        }
        call.setHeader(HttpHeaders.CONTENT_TYPE, Headers.PROBLEM_JSON);
        Problem forCopies = copyRisk().adjustOutcome(problem, header(Headers.SEQUENCE) != null);
        Problem reported = RepeatHeader.adjustOutcome(forCopies, method(), header(Headers.REPEAT));
        send(problem.status(), Json.body(reported.document(operation(), path(), requestId)), problem);
    }

    /** @param body the body, or {@code null} for none */
    public void send(int status, byte @Nullable [] body) {
        send(status, body == null ? null : ResponseBody.of(body), null);
    }

    public void sendParts(int status, ResponseBody body) {
        send(status, body, null);
    }

    private void send(int status, @Nullable ResponseBody body, @Nullable Problem problem) {
        releaseMemory();
        // Notify the observer even if the client has gone, because the request still took effect.
        ExchangeObserver current = observer;
        observer = NO_OBSERVER;
        current.onResponse(status, problem);
        timing.recordForBucket(status, problem);
        if (responded || call.isFinished()) {
            timing.endSpan(this, status, problem);
            return;
        }
        responded = true;
        putClusterHeaders();
        if (call.header(Headers.TIMING) != null) {
            call.setHeader(Headers.SERVER_TIMING, timing.serverTiming());
        }
        if (body == null || isHead()) {
            if (status != 204 && status != 304) {
                call.setHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body == null ? 0 : body.length()));
            }
            call.respond(status, null, this::share);
        } else {
            caller.charge(body.length());
            timing.countBytes(body.length());
            call.respond(status, body, this::share);
        }
        long nowNanos = clock.monotonicNanos();
        metrics.responded(route, methodName(), status, nowNanos - startNanos);
        timing.recordIfSlow(this, status, nowNanos);
        timing.endSpan(this, status, problem);
    }

    /** The share in which the request's body and its unsent response count. */
    public BucketShare share() {
        return ticket == null
                ? BucketShare.ofCaller(callerName())
                : ticket.ports().shareOf(path(), callerName());
    }

    private void releaseMemory() {
        if (ticket != null) {
            ticket.onEnd();
        }
    }

    /** Returns the route's label for metrics. */
    String route() {
        return route;
    }

    /** Whether the request arrived by HTTP rather than on a client stream. */
    boolean isHttp() {
        return call instanceof HttpCall;
    }

    String operation() {
        return operation == null ? method().name().toLowerCase(Locale.ROOT) : operation;
    }

    /** Marks the exchange as complete after a protocol upgrade. */
    public void onUpgraded() {
        responded = true;
        metrics.responded(route, methodName(), SWITCHING_PROTOCOLS, clock.monotonicNanos() - startNanos);
    }

    /** Starts a streamed response; {@link #endStream} completes it. */
    HttpServerResponse stream(int status) {
        putClusterHeaders();
        return request().response().setStatusCode(status);
    }

    private void putClusterHeaders() {
        if (reportsClock) {
            call.setHeader(Headers.CLOCK, Long.toString(clock.wallMillis()));
        }
        if (!epoch.equals(Epoch.NONE)) {
            call.setHeader(Headers.RING_EPOCH, formatEpoch(epoch));
        }
    }

    void endStream() {
        if (!responded && !call.isFinished()) {
            responded = true;
            request().response().end();
            recordStream();
        }
    }

    /**
     * Records a streamed response in the metrics and the trace, once. A response that stays open for as long as the
     * client wants calls this after its first line, because its duration is not a latency.
     */
    public void recordStream() {
        if (!streamRecorded) {
            streamRecorded = true;
            int status = request().response().getStatusCode();
            metrics.responded(route, methodName(), status, clock.monotonicNanos() - startNanos);
            timing.endSpan(this, status, null);
        }
    }

    String methodName() {
        return switch (call.method().name()) {
            case "GET", "HEAD", "PUT", "POST", "DELETE", "PATCH", "OPTIONS" ->
                call.method().name();
            default -> "OTHER";
        };
    }

    /**
     * Reads the body. An oversized body is read and discarded, up to 64 MiB, and rejected with 413.
     *
     * @param maxBytes the maximum size in bytes
     */
    public void readBody(int maxBytes, Consumer<byte[]> onBody) {
        readBody(
                maxBytes,
                size -> "the request body has " + size + ", but this route accepts at most " + maxBytes,
                onBody);
    }

    /** @param tooLargeMessage builds the error message, given the size of the body, such as {@code 20000 bytes} */
    public void readBody(int maxBytes, UnaryOperator<String> tooLargeMessage, Consumer<byte[]> onBody) {
        ticket().readBody(maxBytes, tooLargeMessage, onBody);
    }

    /** Reserves more memory for what is built from the body, or responds with 503 and returns {@code false}. */
    public boolean reserveOrRefuse(long bytes) {
        return bytes <= 0 || ticket().reserveOrRefuse(bytes);
    }

    /** Ends the exchange without a response, because the client has gone or its body was cut short. */
    void abandon() {
        responded = true;
        if (ticket != null) {
            ticket.onDisconnect();
        }
    }
}
