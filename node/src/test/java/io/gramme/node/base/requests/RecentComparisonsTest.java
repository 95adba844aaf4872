package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.CoordinatorMetrics.Comparison;
import io.gramme.node.base.metrics.Staleness.Reads;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentComparisonsTest {
    private static final long MINUTE_NANOS = 60_000_000_000L;

    @ParameterizedTest
    @ValueSource(longs = {0, -7 * MINUTE_NANOS, 1L << 60})
    void forgetsReadsAfterTenMinutes(long startNanos) {
        RecentComparisons recent = new RecentComparisons();
        recent.count(Comparison.SUPERSEDED, 90, startNanos);
        recent.count(Comparison.SUPERSEDED, 20, startNanos + 5 * MINUTE_NANOS);
        recent.count(Comparison.CURRENT, 0, startNanos + 5 * MINUTE_NANOS);
        assertThat(recent.total(startNanos + 9 * MINUTE_NANOS)).isEqualTo(new Reads(3, 2, 0, 90));

        recent.count(Comparison.INCOMPLETE, 0, startNanos + 10 * MINUTE_NANOS);
        assertThat(recent.total(startNanos + 10 * MINUTE_NANOS)).isEqualTo(new Reads(3, 1, 1, 20));
        assertThat(recent.total(startNanos + 20 * MINUTE_NANOS)).isEqualTo(Reads.NONE);
    }
}
