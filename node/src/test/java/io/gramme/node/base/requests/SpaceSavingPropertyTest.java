package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.requests.Counts.Count;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Compares the summary with exact counters. */
class SpaceSavingPropertyTest {
    private static final int ROUNDS = 10_000;

    private final SeededRandomness random = new SeededRandomness(20261218);

    private record Seen(Map<Integer, Integer> reads, Map<Integer, Integer> writes) {
        Seen() {
            this(new HashMap<>(), new HashMap<>());
        }

        int of(int item) {
            return reads.getOrDefault(item, 0) + writes.getOrDefault(item, 0);
        }
    }

    private void addRequests(SpaceSaving<Integer> some, Seen all) {
        int items = 1 + random.nextInt(60);
        int times = random.nextInt(250);
        for (int i = 0; i < times; i++) {
            // Small numbers are requested more often.
            int item = random.nextInt(1 + random.nextInt(items));
            boolean write = random.nextInt(4) == 0;
            some.count(item, write, 10);
            (write ? all.writes : all.reads).merge(item, 1, Integer::sum);
        }
    }

    private static void check(int round, Counts<Integer> counts, Seen all, double share) {
        long total = 0;
        for (int item = 0; item < 60; item++) {
            int seen = all.of(item);
            total += seen;
            Count count = counts.items().get(item);
            if (count == null) {
                assertThat((long) seen).as("round %d, item %d", round, item).isLessThanOrEqualTo(counts.others());
                assertThat(seen).as("round %d, item %d", round, item).isLessThanOrEqualTo((int)
                        (counts.total() * share));
                continue;
            }
            assertThat((long) seen)
                    .as("round %d, item %d", round, item)
                    .isBetween(count.requests(), count.requests() + count.error());
            assertThat(count.reads()).isLessThanOrEqualTo(all.reads.getOrDefault(item, 0));
            assertThat(count.writes()).isLessThanOrEqualTo(all.writes.getOrDefault(item, 0));
            assertThat(count.bytes()).isEqualTo(10 * count.requests());
        }
        assertThat(counts.total()).isEqualTo(total);
    }

    @Test
    void noCountIsOffByMoreThanItsErrorAndNothingFrequentIsMissing() {
        for (int round = 0; round < ROUNDS; round++) {
            int capacity = 1 + random.nextInt(20);
            SpaceSaving<Integer> some = new SpaceSaving<>(capacity);
            Seen all = new Seen();
            addRequests(some, all);
            check(round, some.counts(), all, 1.0 / capacity);
        }
    }

    @Test
    void mergingTwoSummariesKeepsTheirGuarantees() {
        for (int round = 0; round < ROUNDS; round++) {
            int capacity = 1 + random.nextInt(20);
            SpaceSaving<Integer> one = new SpaceSaving<>(capacity);
            SpaceSaving<Integer> other = new SpaceSaving<>(capacity);
            Seen all = new Seen();
            addRequests(one, all);
            addRequests(other, all);
            check(round, one.counts().plus(other.counts()), all, 1.0 / capacity);
        }
    }
}
