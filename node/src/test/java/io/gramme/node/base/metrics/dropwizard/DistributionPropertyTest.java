package io.gramme.node.base.metrics.dropwizard;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares the distribution with a model that keeps every value. */
class DistributionPropertyTest {
    private static final List<Long> BOUNDS = Family.Kind.SECONDS.bounds();

    @Test
    void bucketCountsMatchAListWithinOnePercentOfTheBound() {
        for (long seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Distribution distribution = new Distribution(100_000_000);
            List<Distribution.Cell> cells = List.of(distribution.cell(), distribution.cell(), distribution.cell());
            List<Long> model = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                long number = random.nextLong(1L << (1 + random.nextInt(28)));
                cells.get(random.nextInt(cells.size())).record(number);
                model.add(number);
                if (random.nextInt(100) == 0) {
                    assertMatchesModel(distribution, model, seed);
                }
            }
            assertMatchesModel(distribution, model, seed);
        }
    }

    @Test
    void outOfRangeValuesAreIncludedInTheCountAndSum() {
        Distribution distribution = new Distribution(1_000);
        Distribution.Cell cell = distribution.cell();
        cell.record(5_000);
        cell.record(-3);
        Distribution.Snapshot snapshot = distribution.snapshot(List.of(0L, 10L, 1_000L));
        assertThat(snapshot).isEqualTo(new Distribution.Snapshot(List.of(1L, 1L, 2L), 2, 5_000));
    }

    private static void assertMatchesModel(Distribution distribution, List<Long> model, long seed) {
        Distribution.Snapshot snapshot = distribution.snapshot(BOUNDS);
        assertThat(snapshot.count()).as("seed %d", seed).isEqualTo(model.size());
        assertThat(snapshot.sum())
                .as("seed %d", seed)
                .isEqualTo(model.stream().mapToLong(Long::longValue).sum());
        for (int i = 0; i < BOUNDS.size(); i++) {
            long bound = BOUNDS.get(i);
            assertThat(snapshot.cumulative().get(i))
                    .as("seed %d, numbers up to %d", seed, bound)
                    .isBetween(countUpTo(model, bound), countUpTo(model, bound + bound / 100));
        }
    }

    private static long countUpTo(List<Long> numbers, long bound) {
        return numbers.stream().filter(number -> number <= bound).count();
    }
}
