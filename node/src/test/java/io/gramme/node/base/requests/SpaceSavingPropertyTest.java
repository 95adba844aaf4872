package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.requests.Counts.Count;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the summary with exact counters. */
@Tag("full")
class SpaceSavingPropertyTest {
    private static final int ROUNDS = 10_000;

    private final SeededRandomness random = new SeededRandomness(20261218);

    private record ExactCounts(Map<Integer, Integer> reads, Map<Integer, Integer> writes) {
        ExactCounts() {
            this(new HashMap<>(), new HashMap<>());
        }

        int total(int item) {
            return reads.getOrDefault(item, 0) + writes.getOrDefault(item, 0);
        }
    }

    private void addRequests(SpaceSaving<Integer> summary, ExactCounts exact) {
        int distinctItems = 1 + random.nextInt(60);
        int requests = random.nextInt(250);
        for (int i = 0; i < requests; i++) {
            // Small numbers are requested more often.
            int item = random.nextInt(1 + random.nextInt(distinctItems));
            boolean write = random.nextInt(4) == 0;
            summary.count(item, write, 10);
            (write ? exact.writes : exact.reads).merge(item, 1, Integer::sum);
        }
    }

    private static void assertGuarantees(int round, Counts<Integer> counts, ExactCounts exact, double maxMissingShare) {
        long total = 0;
        for (int item = 0; item < 60; item++) {
            int exactCount = exact.total(item);
            total += exactCount;
            Count count = counts.items().get(item);
            if (count == null) {
                assertThat((long) exactCount)
                        .as("round %d, item %d", round, item)
                        .isLessThanOrEqualTo(counts.untrackedBound());
                assertThat(exactCount).as("round %d, item %d", round, item).isLessThanOrEqualTo((int)
                        (counts.total() * maxMissingShare));
                continue;
            }
            assertThat((long) exactCount)
                    .as("round %d, item %d", round, item)
                    .isBetween(count.requests(), count.requests() + count.error());
            assertThat(count.reads()).isLessThanOrEqualTo(exact.reads.getOrDefault(item, 0));
            assertThat(count.writes()).isLessThanOrEqualTo(exact.writes.getOrDefault(item, 0));
            assertThat(count.bytes()).isEqualTo(10 * count.requests());
        }
        assertThat(counts.total()).isEqualTo(total);
    }

    @Test
    void noCountIsOffByMoreThanItsErrorAndNothingFrequentIsMissing() {
        for (int round = 0; round < ROUNDS; round++) {
            int capacity = 1 + random.nextInt(20);
            SpaceSaving<Integer> summary = new SpaceSaving<>(capacity);
            ExactCounts exact = new ExactCounts();
            addRequests(summary, exact);
            assertGuarantees(round, summary.counts(), exact, 1.0 / capacity);
        }
    }

    @Test
    void mergingTwoSummariesKeepsTheirGuarantees() {
        for (int round = 0; round < ROUNDS; round++) {
            int capacity = 1 + random.nextInt(20);
            SpaceSaving<Integer> first = new SpaceSaving<>(capacity);
            SpaceSaving<Integer> second = new SpaceSaving<>(capacity);
            ExactCounts exact = new ExactCounts();
            addRequests(first, exact);
            addRequests(second, exact);
            assertGuarantees(round, first.counts().plus(second.counts()), exact, 1.0 / capacity);
        }
    }
}
