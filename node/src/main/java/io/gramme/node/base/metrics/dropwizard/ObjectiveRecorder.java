package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/**
 * Records objective metrics. The first {@link #MAX_BUCKETS} buckets used get their own series, as do that many more
 * with their own objectives. The rest, and any bucket of that name, are counted as {@link #OTHERS}.
 */
final class ObjectiveRecorder implements ObjectiveMetrics {
    static final int MAX_BUCKETS = 50;
    static final String OTHERS = "other";

    private final Instruments instruments;
    private final Map<String, Series> series = new ConcurrentHashMap<>();

    ObjectiveRecorder(Instruments instruments) {
        this.instruments = instruments;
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
            requests = new LabeledMetrics<>(
                    Objective.class, objective -> instruments.counter(Families.OBJECTIVE_REQUESTS, bucket, objective));
            missed = new LabeledMetrics<>(
                    Objective.class, label -> instruments.counter(Families.OBJECTIVE_MISSED, bucket, label));
            gauge(Families.OBJECTIVE_RATIO, ObjectiveTargets::availability, bucket, Objective.AVAILABILITY.text());
            gauge(Families.OBJECTIVE_RATIO, ObjectiveTargets::latencyRatio, bucket, Objective.LATENCY.text());
            gauge(Families.OBJECTIVE_SECONDS, ObjectiveTargets::seconds, bucket);
        }

        private void gauge(Family family, ToDoubleFunction<ObjectiveTargets> getter, String... labels) {
            instruments.gauge(family, () -> getter.applyAsDouble(targets), labels);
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
