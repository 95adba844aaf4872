package io.gramme.node.base.requests;

import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.metrics.ObjectiveMetrics.Objective;
import io.gramme.node.base.requests.RecentRequests.Bucket;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tracks one event loop's requests against each bucket's objectives. Confined to that loop. */
public final class ObjectiveTracker {
    /** The number of buckets tracked individually. Twice as many are allowed if they have their own objectives. */
    static final int MAX_BUCKETS = 50;
    /** Stands for all remaining buckets; no real bucket has an empty name. */
    static final Bucket OTHERS = new Bucket(new byte[0]);

    private final ServiceLevels levels;
    private final ObjectiveMetrics metrics;
    private final Map<Bucket, BucketTracker> trackers = new HashMap<>();
    private @Nullable BucketTracker lastTracker;

    ObjectiveTracker(ServiceLevels levels, ObjectiveMetrics metrics) {
        this.levels = levels;
        this.metrics = metrics;
    }

    /**
     * One bucket's error budgets.
     *
     * @param level the bucket's latest objectives
     */
    public record BucketBudgets(ServiceLevel level, Map<Objective, ErrorBudget> budgets) {
        BucketBudgets plus(BucketBudgets other) {
            Map<Objective, ErrorBudget> merged = new EnumMap<>(budgets);
            other.budgets.forEach((objective, budget) -> merged.merge(objective, budget, ErrorBudget::plus));
            return new BucketBudgets(level, merged);
        }
    }

    /** The counts for one objective. */
    private record ObjectiveWindows(SlidingCounts month, SlidingCounts hour) {
        ObjectiveWindows() {
            this(new SlidingCounts(TimeUnit.DAYS.toNanos(1), 30), new SlidingCounts(TimeUnit.MINUTES.toNanos(5), 12));
        }

        ErrorBudget budget(double allowedMissRatio, long nowNanos) {
            return new ErrorBudget(
                    allowedMissRatio,
                    month.requests(nowNanos),
                    month.missed(nowNanos),
                    hour.requests(nowNanos),
                    hour.missed(nowNanos));
        }
    }

    private static final class BucketTracker {
        final Bucket bucket;
        final ObjectiveWindows availability = new ObjectiveWindows();
        final ObjectiveWindows latency = new ObjectiveWindows();

        private ObjectiveMetrics.BucketMetrics metrics;
        private @Nullable ServiceLevel level;

        BucketTracker(Bucket bucket, ObjectiveMetrics.BucketMetrics metrics) {
            this.bucket = bucket;
            this.metrics = metrics;
        }

        void count(Objective objective, boolean missed, long nowNanos) {
            ObjectiveWindows windows = objective == Objective.AVAILABILITY ? availability : latency;
            windows.month().count(missed, nowNanos);
            windows.hour().count(missed, nowNanos);
            metrics.counted(objective, missed);
        }

        BucketBudgets budgets(ServiceLevel targets, long nowNanos) {
            Map<Objective, ErrorBudget> budgets = new EnumMap<>(Objective.class);
            budgets.put(
                    Objective.AVAILABILITY,
                    availability.budget(targets.allowedMissRatio(Objective.AVAILABILITY), nowNanos));
            budgets.put(Objective.LATENCY, latency.budget(targets.allowedMissRatio(Objective.LATENCY), nowNanos));
            return new BucketBudgets(targets, budgets);
        }
    }

    /** @param nanos the request's duration; negative if no latency objective applies */
    void onCompleted(byte[] bucket, boolean succeeded, long nanos, long nowNanos) {
        ServiceLevel level = levels.of(bucket);
        BucketTracker tracker = lastTracker;
        if (tracker == null || !Arrays.equals(tracker.bucket.name(), bucket)) {
            tracker = trackerFor(new Bucket(bucket), level);
            lastTracker = tracker;
        }
        setLevel(tracker, tracker.bucket.equals(OTHERS) ? levels.defaults() : level);
        tracker.count(Objective.AVAILABILITY, !succeeded, nowNanos);
        if (succeeded && nanos >= 0) {
            tracker.count(Objective.LATENCY, nanos > level.latencyNanos(), nowNanos);
        }
    }

    private void setLevel(BucketTracker tracker, ServiceLevel newLevel) {
        if (!newLevel.equals(tracker.level)) {
            tracker.level = newLevel;
            // A bucket that has gained its own objectives may now get its own series.
            tracker.metrics = metrics(tracker.bucket, newLevel);
            tracker.metrics.objectives(
                    newLevel.ratio(Objective.AVAILABILITY),
                    newLevel.ratio(Objective.LATENCY),
                    newLevel.latencyNanos() / 1e9);
        }
    }

    private BucketTracker trackerFor(Bucket bucket, ServiceLevel level) {
        BucketTracker existing = trackers.get(bucket);
        if (existing != null) {
            return existing;
        }
        int namedBuckets = trackers.size() - (trackers.containsKey(OTHERS) ? 1 : 0);
        boolean hasCapacity = namedBuckets < (level.bucketSpecific() ? 2 * MAX_BUCKETS : MAX_BUCKETS);
        return trackers.computeIfAbsent(
                hasCapacity ? bucket : OTHERS, name -> new BucketTracker(name, metrics(name, level)));
    }

    private ObjectiveMetrics.BucketMetrics metrics(Bucket bucket, ServiceLevel level) {
        return metrics.bucket(ObjectiveMetrics.labelOf(bucket.name()), level.bucketSpecific());
    }

    /** Returns the results by bucket; untracked buckets are combined under {@link #OTHERS}. */
    Map<Bucket, BucketBudgets> budgets(long nowNanos) {
        Map<Bucket, BucketBudgets> budgets = new HashMap<>();
        trackers.forEach((bucket, tracker) -> {
            ServiceLevel level = bucket.equals(OTHERS) ? levels.defaults() : levels.of(bucket.name());
            budgets.put(bucket, tracker.budgets(level, nowNanos));
        });
        return budgets;
    }
}
