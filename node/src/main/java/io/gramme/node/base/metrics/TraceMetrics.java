package io.gramme.node.base.metrics;

/** Metrics of span export. Thread-safe. */
public interface TraceMetrics {
    /** The collector accepted spans. */
    default void sent(int spans) {}

    /** Spans were dropped, because the queue was full, the export failed or the collector rejected them. */
    default void dropped(int spans) {}
}
