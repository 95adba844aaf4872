package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.repair.ExchangeCost.Cost;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bounds on the cost of an exchange. */
@Tag("full")
class ExchangeCostTest {
    @Test
    void oneDifferingKeyAmongAMillionOfItsPartitionTakesLessThanEightKibibytes() {
        ExchangeCost cost = new ExchangeCost(1, 1_000_000, "v", false, 0);
        cost.change(0, 4_711, RepairFixture.record(2, 1, "other"));
        Cost found = cost.exchange(1, 0);
        assertThat(found.result().pulled()).isEqualTo(1);
        assertThat(found.result().complete()).isTrue();
        assertThat(found.overheadBytes()).isLessThan(8 * 1024);
        assertThat(cost.exchange(0, 0).result().isEqual()).isTrue();
    }

    @Test
    void aRefillStaysWithinTheBudget() {
        ExchangeCost cost = new ExchangeCost(1, 20_000, "v".repeat(1_000), true, 4 << 20);
        Cost refilled = cost.exchange(1, 0);
        assertThat(refilled.result().pulled()).isEqualTo(20_000);
        double bytesPerSecond = refilled.recordBytes() / refilled.seconds();
        assertThat(bytesPerSecond).isBetween((4 << 20) * 0.75, (4 << 20) * 1.05);
    }
}
