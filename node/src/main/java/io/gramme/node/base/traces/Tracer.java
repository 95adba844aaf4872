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
    public record Ports(Spans spans, Clock clock, Randomness randomness) {}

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
    public boolean isOn() {
        return ports != null;
    }

    boolean isOf(String name) {
        return node.equals(name);
    }

    /**
     * Starts the span of a client request.
     *
     * @param traceparent the raw header; an invalid one is treated as absent
     * @param tracestate the raw header, which is kept only with a valid {@code traceparent}
     * @return {@code null} if the request is not traced
     */
    public @Nullable OpenSpan begin(@Nullable String traceparent, @Nullable String tracestate) {
        Ports on = ports;
        if (on == null) {
            return null;
        }
        TraceContext incoming = TraceContext.of(traceparent);
        if (incoming != null) {
            String state = tracestate == null || tracestate.length() > MAX_STATE_LENGTH ? "" : tracestate;
            return incoming.sampled() ? continueTrace(on, incoming, state) : null;
        }
        if (on.randomness.nextDouble() >= ratio) {
            return null;
        }
        return open(on, new TraceContext(id(on), id(on), id(on), true), 0, "");
    }

    /** Continues the trace of a client or another node; returns {@code null} if tracing is off. */
    public @Nullable OpenSpan continueTrace(TraceContext caller) {
        Ports on = ports;
        return on == null ? null : continueTrace(on, caller, "");
    }

    private OpenSpan continueTrace(Ports on, TraceContext caller, String state) {
        return open(on, new TraceContext(caller.high(), caller.low(), id(on), true), caller.span(), state);
    }

    private OpenSpan open(Ports on, TraceContext context, long parent, String state) {
        long epochNanos = on.clock.wallMicros() * 1_000 - on.clock.monotonicNanos();
        return new OpenSpan(this, context, parent, Kind.SERVER, new OpenSpan.Origin(epochNanos, state));
    }

    private static long id(Ports on) {
        long id = on.randomness.nextLong();
        return id == 0 ? 1 : id;
    }

    /** Thread-safe. */
    void ended(Span span) {
        Ports on = ports;
        if (on != null) {
            on.spans.add(span);
        }
    }
}
