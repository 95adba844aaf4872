package io.gramme.node.base.traces;

/** Receives finished spans. Thread-safe and non-blocking. */
@FunctionalInterface
public interface Spans {
    /** Discards all spans; used if tracing is off. */
    Spans NONE = span -> {};

    void add(Span span);
}
