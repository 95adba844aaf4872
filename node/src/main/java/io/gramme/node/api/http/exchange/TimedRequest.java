package io.gramme.node.api.http.exchange;

import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.requests.RequestTimeline;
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
    private static final int MIN_ERROR_STATUS = 500;

    private final Clock clock;
    private final long arrivedNanos;
    private @Nullable RecentRequests recentRequests;
    private @Nullable OpenSpan span;
    private @Nullable RequestTimeline phases;
    private byte[] bucket = NO_BUCKET;
    private @Nullable Key key;
    private long bytes;
    private boolean objectivesRecorded;
    private byte[] uncountedBucket = NO_BUCKET;

    TimedRequest(Clock clock, long arrivedNanos) {
        this.clock = clock;
        this.arrivedNanos = arrivedNanos;
    }

    /** Sets the list that records this request if it is slow. */
    public void setRecentRequests(RecentRequests requests) {
        recentRequests = requests;
    }

    /** Sets the span that covers the request from its first byte; {@code null} disables tracing. */
    public void setSpan(@Nullable OpenSpan started) {
        span = started;
    }

    /** Returns the trace id, even if this node does not record the trace; {@code null} if there is none. */
    public @Nullable String traceId(HttpExchange exchange) {
        OpenSpan requestSpan = span;
        TraceContext context =
                requestSpan == null ? TraceContext.of(exchange.header(Headers.TRACEPARENT)) : requestSpan.context();
        return context == null ? null : context.traceId();
    }

    /** Starts timing one of several operations of this request. */
    public RequestTimeline startOperation(long nowNanos) {
        return new RequestTimeline(nowNanos, nowNanos, childSpan());
    }

    private @Nullable OpenSpan childSpan() {
        OpenSpan requestSpan = span;
        return requestSpan == null ? null : requestSpan.startLocalChild();
    }

    /**
     * Marks the request as fully received and handed to the coordinator. A watch calls this for each of its reads; the
     * last one describes the response.
     *
     * @param requestKey the key, or {@code null} if the request concerns the whole bucket
     */
    public RequestTimeline markDispatched(byte[] requestBucket, @Nullable Key requestKey) {
        RequestTimeline previous = phases;
        if (previous != null) {
            SpanNames.endCoordinatorSpan(previous, "get", bucket, null);
        }
        RequestTimeline next = new RequestTimeline(arrivedNanos, clock.monotonicNanos(), childSpan());
        phases = next;
        bucket = requestBucket;
        key = requestKey;
        return next;
    }

    /** Names the bucket in whose usage the request counts. */
    void countFor(byte[] requestBucket) {
        uncountedBucket = requestBucket;
    }

    /** Counts received or sent body bytes. */
    void countBytes(int count) {
        bytes += count;
    }

    /** Returns the value of the {@code Server-Timing} header. */
    String serverTiming() {
        OpenSpan requestSpan = span;
        String header = ServerTiming.of(arrivedNanos, phases, clock.monotonicNanos());
        return requestSpan == null
                ? header
                : header + ", traceparent;desc=\"" + requestSpan.context().text() + '"';
    }

    /** Ends the span, even if the client has gone. Later calls do nothing. */
    void endSpan(HttpExchange exchange, int status, @Nullable Problem problem) {
        OpenSpan requestSpan = span;
        RequestTimeline requestPhases = phases;
        if (requestSpan == null) {
            return;
        }
        span = null;
        String error = status < MIN_ERROR_STATUS ? null : problem == null ? "status " + status : problem.detail();
        if (requestPhases != null) {
            SpanNames.endCoordinatorSpan(requestPhases, exchange.operation(), bucket, error);
        }
        requestSpan.end(
                RequestSpan.name(exchange),
                arrivedNanos,
                clock.monotonicNanos(),
                RequestSpan.attributes(exchange, status, problem),
                error);
    }

    /** Counts the request towards its bucket's usage and objectives, even if the client has gone. */
    void recordForBucket(int status, @Nullable Problem problem) {
        RecentRequests requests = recentRequests;
        if (requests != null && uncountedBucket.length > 0) {
            requests.byBucket().count(uncountedBucket, problem != null && problem.isRefusal());
            uncountedBucket = NO_BUCKET;
        }
        RequestTimeline requestPhases = phases;
        if (requests != null && requestPhases != null && !objectivesRecorded) {
            objectivesRecorded = true;
            long nowNanos = clock.monotonicNanos();
            requests.onCompleted(
                    bucket,
                    status < MIN_ERROR_STATUS,
                    key == null ? -1 : nowNanos - requestPhases.dispatchedNanos(),
                    nowNanos);
        }
    }

    void recordIfSlow(HttpExchange exchange, int status, long nowNanos) {
        RecentRequests requests = recentRequests;
        RequestTimeline requestPhases = phases;
        if (requests != null
                && requestPhases != null
                && requests.isSlow(nowNanos - requestPhases.dispatchedNanos(), nowNanos)) {
            requests.add(new SlowRequest(
                    exchange.requestId(),
                    exchange.operation(),
                    bucket,
                    key,
                    status,
                    bytes,
                    exchange.callerName(),
                    false,
                    traceId(exchange),
                    clock.wallMillis(),
                    nowNanos,
                    requestPhases));
        }
    }
}
