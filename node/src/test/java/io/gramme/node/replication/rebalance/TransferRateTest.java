package io.gramme.node.replication.rebalance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.gramme.node.base.background.BudgetState;
import io.gramme.node.replication.rebalance.TransferRate.Stored;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransferRateTest {
    private static double predictSeconds(long limit, Stored stored) {
        BudgetState idle = new BudgetState(limit, limit, 0, 0, false, List.of());
        return (double) stored.bytes() / TransferRate.predictBytesPerSecond(idle, stored);
    }

    @Test
    void predictsTwoMeasuredReplacements() {
        assertThat(predictSeconds(128 << 20, new Stored(1, 256, 150_000, 613_000_000)))
                .isCloseTo(29, withinPercentage(20));
        assertThat(predictSeconds(128 << 20, new Stored(2, 256, 500_000, 5_100_000_000L)))
                .isCloseTo(96, withinPercentage(10));
    }

    @Test
    void neverExceedsTheLimit() {
        assertThat(predictSeconds(4 << 20, new Stored(16, 256, 100_000, 4L << 30)))
                .isEqualTo(1024);
    }
}
