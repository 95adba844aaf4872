package io.gramme.node.base.traces;

/** Receives finished spans. Thread-safe and non-blocking. */
@FunctionalInterface
public interface SpanSink {
    /** Discards all spans; used if tracing is off. */
    SpanSink NONE = span -> {};

    void add(Span span);
}
