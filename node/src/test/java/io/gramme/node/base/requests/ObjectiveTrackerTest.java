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
    private static final long MILLI = 1_000_000;
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    /** A bucket whose name starts with "own" has its own objective. */
    private static final ServiceLevels LEVELS = new ServiceLevels() {
        @Override
        public ServiceLevel standard() {
            return new ServiceLevel(99_900, 100 * MILLI, false);
        }

        @Override
        public ServiceLevel of(byte[] bucket) {
            return bucket.length > 2 && bucket[0] == 'o' ? new ServiceLevel(99_000, 5 * MILLI, true) : standard();
        }
    };

    private final ObjectiveTracker served = new ObjectiveTracker(LEVELS, ObjectiveMetrics.NONE);

    private void serve(String bucket, boolean succeeded, long millis, long atNanos) {
        served.served(bucket.getBytes(StandardCharsets.UTF_8), succeeded, millis * MILLI, atNanos);
    }

    private ErrorBudget budget(String bucket, Objective objective, long nowNanos) {
        return served.budgets(nowNanos)
                .get(new Bucket(bucket.getBytes(StandardCharsets.UTF_8)))
                .budgets()
                .get(objective);
    }

    @Test
    void aBucketIsMeasuredAgainstItsOwnObjectives() {
        for (int i = 0; i < 1_000; i++) {
            serve("cart", i >= 2, 50, 0);
            serve("own", i >= 2, 50, 0);
        }
        ErrorBudget cart = budget("cart", Objective.AVAILABILITY, 0);
        assertThat(cart.remaining()).as("two of a thousand failed, one may").isCloseTo(-1, within(1e-9));
        assertThat(budget("cart", Objective.LATENCY, 0)).isEqualTo(new ErrorBudget(0.01, 998, 0, 998, 0));
        assertThat(budget("own", Objective.AVAILABILITY, 0).remaining()).isCloseTo(0.8, within(1e-9));
        assertThat(budget("own", Objective.LATENCY, 0).missed())
                .as("what failed is not slow as well")
                .isEqualTo(998);
    }

    @Test
    void countsExpireAfterAnHourAndAfterAMonth() {
        serve("cart", false, 1, 0);
        serve("cart", true, 1, 2 * HOUR);
        ErrorBudget later = budget("cart", Objective.AVAILABILITY, 2 * HOUR);
        assertThat(later).isEqualTo(new ErrorBudget(0.001, 2, 1, 1, 0));
        assertThat(later.burnRate()).isZero();
        assertThat(budget("cart", Objective.AVAILABILITY, 29 * 24 * HOUR).requests())
                .isEqualTo(2);
        assertThat(budget("cart", Objective.AVAILABILITY, 31 * 24 * HOUR))
                .isEqualTo(new ErrorBudget(0.001, 0, 0, 0, 0));
        assertThat(budget("cart", Objective.AVAILABILITY, 31 * 24 * HOUR).remaining())
                .isEqualTo(1);
    }

    /** Another loop may have taken the last slot for a bucket without objectives. */
    @Test
    void aBucketThatGetsObjectivesLaterIsTrackedSeparately() {
        boolean[] own = {false};
        ServiceLevels levels = new ServiceLevels() {
            @Override
            public ServiceLevel standard() {
                return LEVELS.standard();
            }

            @Override
            public ServiceLevel of(byte[] bucket) {
                return own[0] ? new ServiceLevel(99_000, 5 * MILLI, true) : standard();
            }
        };
        List<String> counted = new ArrayList<>();
        ObjectiveTracker late = new ObjectiveTracker(levels, (name, isOwn) -> new ObjectiveMetrics.OfBucket() {
            @Override
            public void counted(Objective objective, boolean missed) {
                counted.add(isOwn ? name : "other");
            }
        });
        late.served(new byte[] {'b'}, false, 1, 0);
        own[0] = true;
        late.served(new byte[] {'b'}, false, 1, 0);
        assertThat(counted).containsExactly("other", "b");
    }

    @Test
    void aggregatesExcessBucketsUnlessTheyHaveTheirOwnObjectives() {
        for (int i = 0; i < 1_000; i++) {
            serve("b" + i, true, 1, 0);
        }
        serve("own", true, 1, 0);
        Map<Bucket, ObjectiveTracker.BucketBudgets> all = served.budgets(0);
        assertThat(all).hasSize(ObjectiveTracker.MAX_BUCKETS + 2).containsKey(ObjectiveTracker.OTHERS);
        assertThat(budget("", Objective.AVAILABILITY, 0).requests()).isEqualTo(950);
        assertThat(budget("own", Objective.AVAILABILITY, 0).requests()).isEqualTo(1);
    }
}
