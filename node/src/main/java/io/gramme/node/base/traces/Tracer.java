package io.gramme.node.base.traces;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.traces.Span.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests of one event loop are traced, and starts their spans. A request with a {@code traceparent}
 * follows that header's sampled flag; other requests are sampled at a configured ratio.
 */
public final class Tracer {
    /** Traces nothing. */
    public static final Tracer OFF = new Tracer(null, "", 0);

    /** The length of {@code tracestate} that W3C Trace Context asks every system to keep. */
    private static final int MAX_STATE_LENGTH = 512;

    private final @Nullable Ports ports;
    private final String node;
    private final double ratio;

    /** The tracer's dependencies. */
    public record Ports(SpanSink spans, Clock clock, Randomness randomness) {}

    /**
     * @param node this node's name
     * @param ratio the share of requests without a {@code traceparent} that are traced, from 0 to 1
     */
    public Tracer(@Nullable Ports ports, String node, double ratio) {
        this.ports = ports;
        this.node = node;
        this.ratio = ratio;
    }

    /** Whether tracing is enabled. */
    public boolean isEnabled() {
        return ports != null;
    }

    boolean isLocalNode(String name) {
        return node.equals(name);
    }

    /**
     * Starts the span of a client request.
     *
     * @param traceparent the raw header; an invalid one is treated as absent
     * @param tracestate the raw header, which is kept only with a valid {@code traceparent}
     * @return {@code null} if the request is not traced
     */
    public @Nullable OpenSpan startSpan(@Nullable String traceparent, @Nullable String tracestate) {
        Ports activePorts = ports;
        if (activePorts == null) {
            return null;
        }
        TraceContext incoming = TraceContext.of(traceparent);
        if (incoming != null) {
            String state = tracestate == null || tracestate.length() > MAX_STATE_LENGTH ? "" : tracestate;
            return incoming.sampled() ? continueTrace(activePorts, incoming, state) : null;
        }
        if (activePorts.randomness.nextDouble() >= ratio) {
            return null;
        }
        return open(
                activePorts,
                new TraceContext(randomId(activePorts), randomId(activePorts), randomId(activePorts), true),
                0,
                "");
    }

    /** Continues the trace of a client or another node; returns {@code null} if tracing is off. */
    public @Nullable OpenSpan continueTrace(TraceContext caller) {
        Ports activePorts = ports;
        return activePorts == null ? null : continueTrace(activePorts, caller, "");
    }

    private OpenSpan continueTrace(Ports activePorts, TraceContext caller, String state) {
        return open(
                activePorts,
                new TraceContext(caller.high(), caller.low(), randomId(activePorts), true),
                caller.spanId(),
                state);
    }

    private OpenSpan open(Ports activePorts, TraceContext context, long parentId, String state) {
        long epochOffsetNanos = activePorts.clock.wallMicros() * 1_000 - activePorts.clock.monotonicNanos();
        return new OpenSpan(this, context, parentId, Kind.SERVER, new OpenSpan.Origin(epochOffsetNanos, state));
    }

    private static long randomId(Ports activePorts) {
        long id = activePorts.randomness.nextLong();
        return id == 0 ? 1 : id;
    }

    /** Thread-safe. */
    void ended(Span span) {
        Ports activePorts = ports;
        if (activePorts != null) {
            activePorts.spans.add(span);
        }
    }
}
