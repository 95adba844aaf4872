package io.gramme.node.base.traces;

import io.gramme.node.base.traces.Span.Kind;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A span in progress. It moves with its request and is used by one event loop at a time. Its children may end after it.
 * Times are on this node's monotonic clock.
 */
public final class OpenSpan {
    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

    private final Tracer tracer;
    private final TraceContext context;
    private final long parentId;
    private final Kind kind;
    private final Origin origin;

    private int childCount;

    /**
     * The values that all spans of a request on this node share.
     *
     * @param epochOffsetNanos the offset from the monotonic to the wall clock, fixed so that the spans stay in order
     * @param traceState see {@link Span#traceState}
     */
    record Origin(long epochOffsetNanos, String traceState) {}

    OpenSpan(Tracer tracer, TraceContext context, long parentId, Kind kind, Origin origin) {
        this.tracer = tracer;
        this.context = context;
        this.parentId = parentId;
        this.kind = kind;
        this.origin = origin;
    }

    /** Returns the trace context, which is propagated to other nodes. */
    public TraceContext context() {
        return context;
    }

    /** Starts a child span for a local step. */
    public OpenSpan startLocalChild() {
        return child(Kind.INTERNAL);
    }

    /** Starts a child span for a request to a node, which may be this one. */
    public OpenSpan startRequestChild(String node) {
        return child(tracer.isLocalNode(node) ? Kind.INTERNAL : Kind.CLIENT);
    }

    /** Derives the id from the parent's (SplitMix64 finalizer), so event loops share no random generator. */
    private OpenSpan child(Kind childKind) {
        long id = context.spanId() + GOLDEN_GAMMA * ++childCount;
        id = (id ^ (id >>> 30)) * 0xbf58476d1ce4e5b9L;
        id = (id ^ (id >>> 27)) * 0x94d049bb133111ebL;
        id ^= id >>> 31;
        TraceContext childContext = new TraceContext(context.high(), context.low(), id == 0 ? 1 : id, true);
        return new OpenSpan(tracer, childContext, context.spanId(), childKind, origin);
    }

    /**
     * Ends the span.
     *
     * @param attributes must not be modified afterwards
     * @param error the reason for a failure, or {@code null}
     */
    public void end(String name, long fromNanos, long toNanos, Map<String, Object> attributes, @Nullable String error) {
        long start = origin.epochOffsetNanos + fromNanos;
        long end = Math.max(start, origin.epochOffsetNanos + toNanos);
        tracer.ended(new Span(context, parentId, kind, name, start, end, attributes, error, origin.traceState));
    }
}
