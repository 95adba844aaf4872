package io.gramme.node.base.metrics.dropwizard;

import io.gramme.node.base.metrics.LabeledMetrics;
import io.gramme.node.base.metrics.Metric;
import io.gramme.node.base.metrics.MetricGroup;
import io.gramme.node.base.metrics.MetricsRegistry;
import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/**
 * Records objective metrics. The first {@link #MAX_BUCKETS} buckets used get their own series, as do that many more
 * with their own objectives. The rest, and any bucket of that name, are counted as {@link #OTHERS}.
 */
final class ObjectiveRecorder extends MetricGroup implements ObjectiveMetrics {
    static final int MAX_BUCKETS = 50;
    static final String OTHERS = "other";

    private final Metric<Counter> objectiveRequests = registry.counter(
            "gramme_objective_requests_total",
            "Requests that count towards a bucket's objective; for latency, only served single-key requests.",
            "bucket",
            "objective");
    private final Metric<Counter> objectiveMissed = registry.counter(
            "gramme_objective_missed_total",
            "Requests that missed the objective: they failed (status 5xx) or exceeded the bucket's latency.",
            "bucket",
            "objective");
    private final Metric<Gauge> objectiveRatio = registry.gauge(
            "gramme_objective_ratio", "Share of requests that must meet the objective.", "bucket", "objective");
    private final Metric<Gauge> objectiveSeconds =
            registry.gauge("gramme_objective_seconds", "Latency threshold of the bucket's objective.", "bucket");
    private final Map<String, Series> series = new ConcurrentHashMap<>();

    ObjectiveRecorder(MetricsRegistry registry) {
        super(registry);
    }

    @Override
    public BucketMetrics bucket(String name, boolean hasOwnObjectives) {
        Series existing = series.get(name);
        if (existing != null) {
            return existing;
        }
        int namedBuckets = series.size() - (series.containsKey(OTHERS) ? 1 : 0);
        boolean hasCapacity = namedBuckets < (hasOwnObjectives ? 2 * MAX_BUCKETS : MAX_BUCKETS);
        return series.computeIfAbsent(name.isEmpty() || !hasCapacity ? OTHERS : name, Series::new);
    }

    /** A bucket's objectives. */
    private record ObjectiveTargets(double availability, double latencyRatio, double seconds) {}

    private final class Series implements BucketMetrics {
        private final LabeledMetrics<Objective, Counter> requests;
        private final LabeledMetrics<Objective, Counter> missed;
        private volatile ObjectiveTargets targets = new ObjectiveTargets(0, 0, 0);

        Series(String bucket) {
            requests = new LabeledMetrics<>(Objective.class, objective -> objectiveRequests.series(bucket, objective));
            missed = new LabeledMetrics<>(Objective.class, label -> objectiveMissed.series(bucket, label));
            gauge(objectiveRatio, ObjectiveTargets::availability, bucket, Objective.AVAILABILITY.text());
            gauge(objectiveRatio, ObjectiveTargets::latencyRatio, bucket, Objective.LATENCY.text());
            gauge(objectiveSeconds, ObjectiveTargets::seconds, bucket);
        }

        private void gauge(Metric<Gauge> metric, ToDoubleFunction<ObjectiveTargets> getter, String... labels) {
            metric.observe(() -> getter.applyAsDouble(targets), labels);
        }

        @Override
        public void objectives(double availability, double latencyRatio, double seconds) {
            targets = new ObjectiveTargets(availability, latencyRatio, seconds);
        }

        @Override
        public void counted(Objective objective, boolean isMissed) {
            requests.of(objective).inc();
            if (isMissed) {
                missed.of(objective).inc();
            }
        }
    }
}
