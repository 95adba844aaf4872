package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.metrics.ObjectiveMetrics.Objective;
import io.gramme.node.base.requests.RecentRequests.Bucket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ObjectiveTrackerTest {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    /** A bucket whose name starts with "own" has its own objective. */
    private static final ServiceLevels LEVELS = new ServiceLevels() {
        @Override
        public ServiceLevel defaults() {
            return new ServiceLevel(99_900, 100 * NANOS_PER_MILLI, false);
        }

        @Override
        public ServiceLevel of(byte[] bucket) {
            return bucket.length > 2 && bucket[0] == 'o'
                    ? new ServiceLevel(99_000, 5 * NANOS_PER_MILLI, true)
                    : defaults();
        }
    };

    private final ObjectiveTracker tracker = new ObjectiveTracker(LEVELS, ObjectiveMetrics.NONE);

    private void recordRequest(String bucket, boolean succeeded, long latencyMillis, long atNanos) {
        tracker.onCompleted(
                bucket.getBytes(StandardCharsets.UTF_8), succeeded, latencyMillis * NANOS_PER_MILLI, atNanos);
    }

    private ErrorBudget budget(String bucket, Objective objective, long nowNanos) {
        return tracker.budgets(nowNanos)
                .get(new Bucket(bucket.getBytes(StandardCharsets.UTF_8)))
                .budgets()
                .get(objective);
    }

    @Test
    void aBucketIsMeasuredAgainstItsOwnObjectives() {
        for (int i = 0; i < 1_000; i++) {
            recordRequest("cart", i >= 2, 50, 0);
            recordRequest("own", i >= 2, 50, 0);
        }
        ErrorBudget cart = budget("cart", Objective.AVAILABILITY, 0);
        assertThat(cart.remaining())
                .as("two of a thousand failed, and the budget allows one")
                .isCloseTo(-1, within(1e-9));
        assertThat(budget("cart", Objective.LATENCY, 0)).isEqualTo(new ErrorBudget(0.01, 998, 0, 998, 0));
        assertThat(budget("own", Objective.AVAILABILITY, 0).remaining()).isCloseTo(0.8, within(1e-9));
        assertThat(budget("own", Objective.LATENCY, 0).missed())
                .as("a failed request does not also count as slow")
                .isEqualTo(998);
    }

    @Test
    void countsExpireAfterAnHourAndAfterAMonth() {
        recordRequest("cart", false, 1, 0);
        recordRequest("cart", true, 1, 2 * HOUR_NANOS);
        ErrorBudget later = budget("cart", Objective.AVAILABILITY, 2 * HOUR_NANOS);
        assertThat(later).isEqualTo(new ErrorBudget(0.001, 2, 1, 1, 0));
        assertThat(later.burnRate()).isZero();
        assertThat(budget("cart", Objective.AVAILABILITY, 29 * 24 * HOUR_NANOS).requests())
                .isEqualTo(2);
        assertThat(budget("cart", Objective.AVAILABILITY, 31 * 24 * HOUR_NANOS))
                .isEqualTo(new ErrorBudget(0.001, 0, 0, 0, 0));
        assertThat(budget("cart", Objective.AVAILABILITY, 31 * 24 * HOUR_NANOS).remaining())
                .isEqualTo(1);
    }

    /** Another loop may have taken the last slot for a bucket without objectives. */
    @Test
    void aBucketThatGetsObjectivesLaterIsTrackedSeparately() {
        boolean[] hasObjectives = {false};
        ServiceLevels levels = new ServiceLevels() {
            @Override
            public ServiceLevel defaults() {
                return LEVELS.defaults();
            }

            @Override
            public ServiceLevel of(byte[] bucket) {
                return hasObjectives[0] ? new ServiceLevel(99_000, 5 * NANOS_PER_MILLI, true) : defaults();
            }
        };
        List<String> countedBuckets = new ArrayList<>();
        ObjectiveTracker lateTracker =
                new ObjectiveTracker(levels, (name, isOwn) -> new ObjectiveMetrics.BucketMetrics() {
                    @Override
                    public void counted(Objective objective, boolean missed) {
                        countedBuckets.add(isOwn ? name : "other");
                    }
                });
        lateTracker.onCompleted(new byte[] {'b'}, false, 1, 0);
        hasObjectives[0] = true;
        lateTracker.onCompleted(new byte[] {'b'}, false, 1, 0);
        assertThat(countedBuckets).containsExactly("other", "b");
    }

    @Test
    void aggregatesExcessBucketsUnlessTheyHaveTheirOwnObjectives() {
        for (int i = 0; i < 1_000; i++) {
            recordRequest("b" + i, true, 1, 0);
        }
        recordRequest("own", true, 1, 0);
        Map<Bucket, ObjectiveTracker.BucketBudgets> budgets = tracker.budgets(0);
        assertThat(budgets).hasSize(ObjectiveTracker.MAX_BUCKETS + 2).containsKey(ObjectiveTracker.OTHERS);
        assertThat(budget("", Objective.AVAILABILITY, 0).requests()).isEqualTo(950);
        assertThat(budget("own", Objective.AVAILABILITY, 0).requests()).isEqualTo(1);
    }
}
