package io.gramme.node.base.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class LatencyWindowPropertyTest {
    private static final int ROUNDS = 10_000;

    @Test
    void theP99MatchesASortedListWithinOneBucket() {
        SeededRandomness random = new SeededRandomness(20260101);
        for (int round = 0; round < ROUNDS; round++) {
            LatencyWindow window = new LatencyWindow();
            LatencyWindow otherWindow = new LatencyWindow();
            List<Long> sorted = new ArrayList<>();
            int count = 1 + random.nextInt(300);
            for (int i = 0; i < count; i++) {
                long nanos = 1_024 + (random.nextLong() >>> (25 + random.nextInt(25)));
                sorted.add(nanos);
                (i % 2 == 0 ? window : otherWindow).add(nanos);
            }
            window.add(otherWindow);
            Collections.sort(sorted);
            long exactP99Nanos = sorted.get(count - 1 - count / 100);
            assertThat(window.total()).isEqualTo(count);
            assertThat(window.percentileNanos(99)).as("round %d", round).isGreaterThan(exactP99Nanos);
            assertThat(window.percentileNanos(99)).as("round %d", round).isLessThanOrEqualTo((long)
                    (exactP99Nanos * 1.26));
        }
    }

    @Test
    void anEmptyWindowHasNoP99() {
        assertThat(new LatencyWindow().percentileNanos(99)).isZero();
    }
}
