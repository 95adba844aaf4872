package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Histogram;

/** Metrics of the change feeds that a node serves. */
public class FeedMetrics extends MetricGroup {
    /** Records nothing. */
    public static final FeedMetrics NONE = new FeedMetrics();

    private final Counter open = registry.level("gramme_feeds_open", "Change feeds that this node serves.")
            .series();
    private final Counter notices = registry.counter(
                    "gramme_feed_notices_total",
                    "Log frames that members reported to this node's feeds; about N for each change.")
            .series();
    private final Counter events = registry.counter(
                    "gramme_feed_events_total", "Values and deletes sent to the consumers of change feeds.")
            .series();
    private final Counter cursorsTooOld = registry.counter(
                    "gramme_feed_cursors_too_old_total",
                    "Feeds that ended because changes may be missing; their consumers must start again.")
            .series();
    private final Histogram lag = registry.secondsHistogram(
                    "gramme_feed_behind_seconds",
                    "How far behind a feed was at each of its pages; up to half a heartbeat when idle.")
            .series();

    protected FeedMetrics() {
        this(MetricsRegistry.NONE);
    }

    public FeedMetrics(MetricsRegistry registry) {
        super(registry);
    }

    public void opened() {
        open.inc();
    }

    public void closed() {
        open.dec();
    }

    /** A member reported this many frames. */
    public void noticesReceived(int notices) {
        this.notices.inc(notices);
    }

    /** A page was sent. */
    public void delivered(int events, long lagMillis) {
        this.events.inc(events);
        lag.record(lagMillis * 1_000);
    }

    public void cursorTooOld() {
        cursorsTooOld.inc();
    }
}
