package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;

/** Metrics of hinted handoff. */
public class HandoffMetrics extends MetricGroup {
    /** Records nothing. */
    public static final HandoffMetrics NONE = new HandoffMetrics();

    private final Counter pending =
            registry.level("gramme_hints_pending", "Hints awaiting delivery.").series();
    private final Counter pendingBytes = registry.level(
                    "gramme_hints_pending_bytes", "Size of the hints awaiting delivery.")
            .series();
    private final Counter replayed =
            registry.counter("gramme_hints_replayed_total", "Hints delivered.").series();
    private final LabeledMetrics<DropReason, Counter> dropped = registry.counter(
                    "gramme_hints_dropped_total", "Hints dropped undelivered.", "reason")
            .by(DropReason.class);
    private final Counter refused = registry.counter(
                    "gramme_hints_refused_total",
                    "Hints refused because the store is full of hints that must not be dropped.")
            .series();

    protected HandoffMetrics() {
        this(MetricsRegistry.NONE);
    }

    public HandoffMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /** Hints were stored on this node, or found on disk at startup. */
    public void stored(long hints, long bytes) {
        pending.inc(hints);
        pendingBytes.inc(bytes);
    }

    /** Hints were delivered and removed. */
    public void replayed(long hints, long bytes) {
        replayed.inc(hints);
        pending.dec(hints);
        pendingBytes.dec(bytes);
    }

    /** Hints were dropped undelivered. */
    public void dropped(DropReason reason, long hints, long bytes) {
        dropped.of(reason).inc(hints);
        pending.dec(hints);
        pendingBytes.dec(bytes);
    }

    /** A hint was rejected, because the store is full of hints that must not be dropped. */
    public void refused() {
        refused.inc();
    }

    /** The reason for dropping a hint. */
    public enum DropReason implements Label {
        AGE("age"),
        ROOM("room"),
        COVERED("covered"),
        CORRUPT("corrupt");

        private final String text;

        DropReason(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
