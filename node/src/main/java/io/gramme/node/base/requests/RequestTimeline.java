package io.gramme.node.base.requests;

import io.gramme.node.base.traces.OpenSpan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The timeline of one single-key request. The receiver of the request creates it and passes it to the
 * coordinator, which records its start time and each replica's request and response. The creator reads it once the
 * result is back. Only one event loop uses it at a time, so it needs no lock; responses that arrive after the result
 * do not change it.
 *
 * <pre>
 * arrived -- dispatched -- started ---------------- decided ----- (responded)
 *   | receiving   | queued for | replicas in parallel,  | returning to the original
 *   | the body    | the key's  | each with a request    | event loop, and building
 *   |             | event loop | and a response time    | the response
 * </pre>
 *
 * <p>It costs about 60 bytes, plus 50 per replica, and some extra clock reads. All times are nanoseconds on this
 * node's monotonic clock.
 *
 * <p>A traced request also has a span. Each replica request becomes a child span when its response arrives, even
 * after the result.
 */
public final class RequestTimeline {
    /** The time of an event that has not happened yet. */
    public static final long UNSET = Long.MIN_VALUE;

    private final long arrivedNanos;
    private final long dispatchedNanos;
    private final @Nullable OpenSpan span;
    private long startedNanos = UNSET;
    private long decidedNanos = UNSET;
    private boolean crossesRegions;
    private @Nullable PendingReplicaRequest lastRequest;

    /**
     * @param arrivedNanos when the request's headers arrived
     * @param dispatchedNanos when the complete request was handed to the coordinator
     */
    public RequestTimeline(long arrivedNanos, long dispatchedNanos) {
        this(arrivedNanos, dispatchedNanos, null);
    }

    /** @param span the span of the coordination, or {@code null} if the request is not traced */
    public RequestTimeline(long arrivedNanos, long dispatchedNanos, @Nullable OpenSpan span) {
        this.arrivedNanos = arrivedNanos;
        this.dispatchedNanos = dispatchedNanos;
        this.span = span;
    }

    /** Creates a timeline that is never read. */
    public RequestTimeline() {
        this(UNSET, UNSET);
    }

    /** The kind of request sent to a replica. */
    public enum ReplicaAction {
        /** A read from an owner. */
        READ("read"),
        /** A read of a fallback's hints, in place of an unresponsive or unreachable owner. */
        READ_HINT("read-hint"),
        /** A write to an owner, which acknowledges it after its fsync. */
        WRITE("write"),
        /** A write to a fallback, which stores it as a hint. */
        WRITE_HINT("write-hint"),
        /** A write forwarded to another coordinator, because this node cannot coordinate it. */
        FORWARD("forward"),
        /** A read repair of a stale owner. */
        REPAIR("repair"),
        /** A write to the gateway of another region, for which the client waits. */
        RELAY("relay"),
        /** A read from the gateway of another region. */
        RELAY_READ("relay-read");

        private final String text;

        ReplicaAction(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /**
     * One replica request. This node's own copy is treated like any other replica.
     *
     * @param node the replica's name
     * @param sentNanos when the request was sent
     * @param repliedNanos when the response arrived, or {@link #UNSET} if none arrived before the result
     * @param failure the reason for a failure in two or three words, or {@code null}
     */
    public record Replica(
            ReplicaAction action,
            String node,
            long sentNanos,
            long repliedNanos,
            @Nullable String failure) {}

    /** Records that the coordinator has started, on the key's event loop. */
    public void started(long nowNanos) {
        startedNanos = nowNanos;
    }

    /** Records that the coordinator has reached R or W, or has given up. */
    public void decided(long nowNanos) {
        decidedNanos = nowNanos;
    }

    /** Records that the request was admitted to wait for other regions. */
    public void markCrossRegion() {
        crossesRegions = true;
    }

    /** Whether the request was admitted to wait for other regions. */
    public boolean crossesRegions() {
        return crossesRegions;
    }

    /** Returns the span of the coordination, or {@code null} if the request is not traced. */
    public @Nullable OpenSpan span() {
        return span;
    }

    private boolean hasResult() {
        return decidedNanos != UNSET;
    }

    /** Records a replica request. The caller reports its outcome on the returned object. */
    public PendingReplicaRequest startRequest(ReplicaAction action, String node, long nowNanos) {
        PendingReplicaRequest request = new PendingReplicaRequest(this, action, node, nowNanos);
        if (!hasResult()) {
            request.previous = lastRequest;
            lastRequest = request;
        }
        return request;
    }

    /** A pending replica request. Confined to the coordinator's event loop. */
    public static final class PendingReplicaRequest {
        private final RequestTimeline phases;
        private final ReplicaAction action;
        private final String node;
        private final long sentNanos;
        private final @Nullable OpenSpan span;
        private long repliedNanos = UNSET;
        private @Nullable String failure;
        private @Nullable PendingReplicaRequest previous;

        private PendingReplicaRequest(RequestTimeline phases, ReplicaAction action, String node, long sentNanos) {
            this.phases = phases;
            this.action = action;
            this.node = node;
            this.sentNanos = sentNanos;
            OpenSpan parentSpan = phases.span;
            this.span = parentSpan == null ? null : parentSpan.startRequestChild(node);
        }

        /** Returns the span of this replica request, or {@code null} if it is not traced. */
        public @Nullable OpenSpan span() {
            return span;
        }

        /** Records a successful response. */
        public void replied(long nowNanos) {
            end(nowNanos, null);
        }

        /** @param reason the reason in two or three words */
        public void failed(long nowNanos, String reason) {
            end(nowNanos, reason);
        }

        private void end(long nowNanos, @Nullable String reason) {
            if (!phases.hasResult()) {
                repliedNanos = nowNanos;
                failure = reason;
            }
            OpenSpan requestSpan = span;
            if (requestSpan != null) {
                requestSpan.end(
                        action.text() + " " + node, sentNanos, nowNanos, Map.of("gramme.replica", node), reason);
            }
        }
    }

    public long arrivedNanos() {
        return arrivedNanos;
    }

    public long dispatchedNanos() {
        return dispatchedNanos;
    }

    /** Returns {@link #UNSET} if no coordinator has started the request. */
    public long startedNanos() {
        return startedNanos;
    }

    /** Returns {@link #UNSET} until there is a result. */
    public long decidedNanos() {
        return decidedNanos;
    }

    /** Returns the replica requests that were sent before the result, in order. */
    public List<Replica> replicas() {
        List<Replica> replicas = new ArrayList<>();
        for (PendingReplicaRequest request = lastRequest; request != null; request = request.previous) {
            replicas.add(new Replica(
                    request.action, request.node, request.sentNanos, request.repliedNanos, request.failure));
        }
        Collections.reverse(replicas);
        return replicas;
    }
}
