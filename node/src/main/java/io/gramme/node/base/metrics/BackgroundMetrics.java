package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;
import io.gramme.node.base.metrics.MetricsRegistry.Histogram;

/** Metrics of the background budget. */
public class BackgroundMetrics extends MetricGroup {
    /** Records nothing. */
    public static final BackgroundMetrics NONE = new BackgroundMetrics();

    private final LabeledMetrics<Task, Counter> bytes = registry.counter(
                    "gramme_background_bytes_total", "Bytes granted by the background budget.", "task")
            .by(Task.class);
    private final LabeledMetrics<Task, Histogram> waits = registry.secondsHistogram(
                    "gramme_background_wait_seconds", "Time that background work waited for its budget.", "task")
            .by(Task.class);
    private final Gauge budget = registry.gauge(
                    "gramme_background_budget_bytes_per_second",
                    "Current share of the background budget for transfers, repair and hints.")
            .series();

    protected BackgroundMetrics() {
        this(MetricsRegistry.NONE);
    }

    public BackgroundMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /**
     * A request for budget was granted.
     *
     * @param waitedNanos how long it waited
     */
    public void granted(Task task, long bytes, long waitedNanos) {
        this.bytes.of(task).inc(bytes);
        waits.of(task).record(waitedNanos / 1_000);
    }

    /** Sets the current share of transfers, repair and hints. */
    public void budget(long bytesPerSecond) {
        budget.set(bytesPerSecond);
    }

    /** The kind of background work. */
    public enum Task implements Label {
        HINTS("hints"),
        REPAIR("repair"),
        TRANSFER("transfer"),
        COMPACTION("compaction"),
        PURGE("purge"),
        SCRUB("scrub"),
        FEED("feed"),
        INDEX("index");

        private final String text;

        Task(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
