package io.gramme.node.base.requests;

import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.metrics.ObjectiveMetrics.Objective;
import io.gramme.node.base.requests.RecentRequests.Bucket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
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
    private final Map<Bucket, Served> all = new HashMap<>();
    private @Nullable Served latest;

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
            Map<Objective, ErrorBudget> both = new EnumMap<>(budgets);
            other.budgets.forEach((objective, budget) -> both.merge(objective, budget, ErrorBudget::plus));
            return new BucketBudgets(level, both);
        }
    }

    /** The counts for one objective. */
    private record ObjectiveWindows(Tally month, Tally hour) {
        ObjectiveWindows() {
            this(new Tally(TimeUnit.DAYS.toNanos(1), 30), new Tally(TimeUnit.MINUTES.toNanos(5), 12));
        }

        ErrorBudget budget(double allowed, long nowNanos) {
            return new ErrorBudget(
                    allowed,
                    month.requests(nowNanos),
                    month.missed(nowNanos),
                    hour.requests(nowNanos),
                    hour.missed(nowNanos));
        }
    }

    private static final class Served {
        final Bucket bucket;
        final ObjectiveWindows availability = new ObjectiveWindows();
        final ObjectiveWindows inTime = new ObjectiveWindows();

        private ObjectiveMetrics.OfBucket metrics;
        private @Nullable ServiceLevel level;

        Served(Bucket bucket, ObjectiveMetrics.OfBucket metrics) {
            this.bucket = bucket;
            this.metrics = metrics;
        }

        void count(Objective objective, boolean missed, long nowNanos) {
            ObjectiveWindows windows = objective == Objective.AVAILABILITY ? availability : inTime;
            windows.month().count(missed, nowNanos);
            windows.hour().count(missed, nowNanos);
            metrics.counted(objective, missed);
        }

        BucketBudgets budgets(ServiceLevel promised, long nowNanos) {
            Map<Objective, ErrorBudget> budgets = new EnumMap<>(Objective.class);
            budgets.put(
                    Objective.AVAILABILITY, availability.budget(promised.allowed(Objective.AVAILABILITY), nowNanos));
            budgets.put(Objective.LATENCY, inTime.budget(promised.allowed(Objective.LATENCY), nowNanos));
            return new BucketBudgets(promised, budgets);
        }
    }

    /** @param nanos the request's duration; negative if no latency objective applies */
    void served(byte[] bucket, boolean succeeded, long nanos, long nowNanos) {
        ServiceLevel level = levels.of(bucket);
        Served served = latest;
        if (served == null || !Arrays.equals(served.bucket.name(), bucket)) {
            served = of(new Bucket(bucket), level);
            latest = served;
        }
        setLevel(served, served.bucket.equals(OTHERS) ? levels.standard() : level);
        served.count(Objective.AVAILABILITY, !succeeded, nowNanos);
        if (succeeded && nanos >= 0) {
            served.count(Objective.LATENCY, nanos > level.latencyNanos(), nowNanos);
        }
    }

    private void setLevel(Served served, ServiceLevel now) {
        if (!now.equals(served.level)) {
            served.level = now;
            // A bucket that has gained its own objectives may now get its own series.
            served.metrics = metrics(served.bucket, now);
            served.metrics.objectives(
                    now.ratio(Objective.AVAILABILITY), now.ratio(Objective.LATENCY), now.latencyNanos() / 1e9);
        }
    }

    private Served of(Bucket bucket, ServiceLevel level) {
        Served known = all.get(bucket);
        if (known != null) {
            return known;
        }
        int named = all.size() - (all.containsKey(OTHERS) ? 1 : 0);
        boolean hasCapacity = named < (level.bucketSpecific() ? 2 * MAX_BUCKETS : MAX_BUCKETS);
        return all.computeIfAbsent(hasCapacity ? bucket : OTHERS, name -> new Served(name, metrics(name, level)));
    }

    private ObjectiveMetrics.OfBucket metrics(Bucket bucket, ServiceLevel level) {
        String text = new String(bucket.name(), StandardCharsets.UTF_8);
        boolean isText = text.indexOf('\uFFFD') < 0;
        return metrics.bucket(isText ? text : "0x" + HexFormat.of().formatHex(bucket.name()), level.bucketSpecific());
    }

    /** Returns the results by bucket; untracked buckets are combined under {@link #OTHERS}. */
    Map<Bucket, BucketBudgets> budgets(long nowNanos) {
        Map<Bucket, BucketBudgets> budgets = new HashMap<>();
        all.forEach((bucket, served) -> {
            ServiceLevel level = bucket.equals(OTHERS) ? levels.standard() : levels.of(bucket.name());
            budgets.put(bucket, served.budgets(level, nowNanos));
        });
        return budgets;
    }
}
