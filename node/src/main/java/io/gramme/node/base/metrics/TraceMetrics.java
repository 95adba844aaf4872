package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;

/** Metrics of span export. Thread-safe. */
public class TraceMetrics extends MetricGroup {
    private final Counter sent = registry.counter(
                    "gramme_trace_spans_sent_total", "Spans accepted by the trace collector.")
            .series();
    private final Counter dropped = registry.counter(
                    "gramme_trace_spans_dropped_total",
                    "Spans dropped because the export failed, the collector rejected them or the queue was full.")
            .series();

    protected TraceMetrics() {
        this(MetricsRegistry.NONE);
    }

    public TraceMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /** The collector accepted spans. */
    public void sent(int spans) {
        sent.inc(spans);
    }

    /** Spans were dropped, because the queue was full, the export failed or the collector rejected them. */
    public void dropped(int spans) {
        dropped.inc(spans);
    }
}
