package io.gramme.node.api.http.exchange;

import io.gramme.node.base.requests.Phases;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.requests.SlowRequest;
import io.gramme.node.base.requests.SpanNames;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.base.traces.TraceContext;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/**
 * Times the phases of an exchange for the client, for traces and for the list of slow requests. Confined to the
 * connection's event loop.
 */
public final class TimedRequest {
    private static final byte[] NO_BUCKET = {};
    private static final int FAILED = 500;

    private final Clock clock;
    private final long arrivedNanos;
    private @Nullable RecentRequests recent;
    private @Nullable OpenSpan span;
    private @Nullable Phases phases;
    private byte[] bucket = NO_BUCKET;
    private @Nullable Key key;
    private long bytes;
    private boolean counted;

    TimedRequest(Clock clock, long arrivedNanos) {
        this.clock = clock;
        this.arrivedNanos = arrivedNanos;
    }

    /** Sets the list that records this request if it is slow. */
    public void remember(RecentRequests requests) {
        recent = requests;
    }

    /** Sets the span that covers the request from its first byte; {@code null} disables tracing. */
    public void trace(@Nullable OpenSpan started) {
        span = started;
    }

    /** Returns the trace id, even if this node does not record the trace; {@code null} if there is none. */
    public @Nullable String trace(HttpExchange exchange) {
        OpenSpan own = span;
        TraceContext context = own == null ? TraceContext.of(exchange.header(Headers.TRACEPARENT)) : own.context();
        return context == null ? null : context.trace();
    }

    /** Starts timing one of several operations of this request. */
    public Phases part(long nowNanos) {
        return new Phases(nowNanos, nowNanos, step());
    }

    private @Nullable OpenSpan step() {
        OpenSpan whole = span;
        return whole == null ? null : whole.step();
    }

    /**
     * Marks the request as fully received and handed to the coordinator. A watch calls this for each of its reads; the
     * last one describes the response.
     *
     * @param itsKey the key, or {@code null} if the request concerns the whole bucket
     */
    public Phases dispatched(byte[] itsBucket, @Nullable Key itsKey) {
        Phases before = phases;
        if (before != null) {
            SpanNames.coordinated(before, "get", bucket, null);
        }
        Phases begins = new Phases(arrivedNanos, clock.monotonicNanos(), step());
        phases = begins;
        bucket = itsBucket;
        key = itsKey;
        return begins;
    }

    /** Counts received or sent body bytes. */
    void countBytes(int more) {
        bytes += more;
    }

    /** Returns the value of the {@code Server-Timing} header. */
    String text() {
        OpenSpan whole = span;
        String times = ServerTiming.of(arrivedNanos, phases, clock.monotonicNanos());
        return whole == null
                ? times
                : times + ", traceparent;desc=\"" + whole.context().text() + '"';
    }

    /** Ends the span, even if the client has gone. Later calls do nothing. */
    void traced(HttpExchange exchange, int status, @Nullable Problem problem) {
        OpenSpan whole = span;
        Phases times = phases;
        if (whole == null) {
            return;
        }
        span = null;
        String error = status < FAILED ? null : problem == null ? "status " + status : problem.detail();
        if (times != null) {
            SpanNames.coordinated(times, exchange.operation(), bucket, error);
        }
        whole.end(
                RequestSpan.name(exchange),
                arrivedNanos,
                clock.monotonicNanos(),
                RequestSpan.attributes(exchange, status, problem),
                error);
    }

    /** Counts the request towards its bucket's objectives, even if the client has gone. */
    void served(int status) {
        RecentRequests known = recent;
        Phases times = phases;
        if (known != null && times != null && !counted) {
            counted = true;
            long now = clock.monotonicNanos();
            known.served(bucket, status < FAILED, key == null ? -1 : now - times.dispatchedNanos(), now);
        }
    }

    void responded(HttpExchange exchange, int status, long nowNanos) {
        RecentRequests known = recent;
        Phases times = phases;
        if (known != null && times != null && known.isSlow(nowNanos - times.dispatchedNanos(), nowNanos)) {
            known.add(new SlowRequest(
                    exchange.requestId(),
                    exchange.operation(),
                    bucket,
                    key,
                    status,
                    bytes,
                    exchange.callerName(),
                    false,
                    trace(exchange),
                    clock.wallMillis(),
                    nowNanos,
                    times));
        }
    }
}
