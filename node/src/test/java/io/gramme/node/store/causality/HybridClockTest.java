package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HybridClockTest {
    private final HybridClock clock = new HybridClock(0);

    @Test
    void timestampsIncreaseWithinAMillisecondAndWhenTheWallClockGoesBack() {
        long first = clock.nextTimestamp(1_000, 0).hlc();
        assertThat(first).isEqualTo(HybridClock.of(1_000));
        assertThat(clock.nextTimestamp(1_000, 0).hlc()).isEqualTo(first + 1);
        assertThat(clock.nextTimestamp(500, 0).hlc()).isEqualTo(first + 2);
        assertThat(HybridClock.millis(clock.nextTimestamp(2_000, 0).hlc())).isEqualTo(2_000);
    }

    @Test
    void aTimestampExceedsItsFloor() {
        long floor = HybridClock.of(5_000) + 7;
        assertThat(clock.nextTimestamp(1_000, floor)).isEqualTo(new HybridClock.Stamp(floor + 1, false));
        assertThat(clock.nextTimestamp(1_000, 0).hlc()).isEqualTo(floor + 2);
    }

    @Test
    void aFarFutureFloorIsRespectedAndReportedButDoesNotMoveTheClock() {
        long floor = HybridClock.of(3_600_000);
        assertThat(clock.nextTimestamp(1_000, floor)).isEqualTo(new HybridClock.Stamp(floor + 1, true));
        assertThat(HybridClock.millis(clock.nextTimestamp(1_001, 0).hlc())).isEqualTo(1_001);
        clock.observe(1_001, floor);
        assertThat(HybridClock.millis(clock.nextTimestamp(1_002, 0).hlc())).isEqualTo(1_002);
    }

    @Test
    void advancesPastObservedTimestamps() {
        clock.observe(1_000, HybridClock.of(4_000));
        assertThat(clock.nextTimestamp(1_000, 0).hlc()).isEqualTo(HybridClock.of(4_000) + 1);
    }

    @Test
    void aNodeFarAheadOfItsPeersMayNotAssignTimestamps() {
        assertThat(HybridClock.mayIssueTimestamps(20_000, 10_000)).isTrue();
        assertThat(HybridClock.mayIssueTimestamps(20_001, 10_000)).isFalse();
        assertThat(HybridClock.mayIssueTimestamps(20_001, -1)).isTrue();
        assertThat(HybridClock.mayIssueTimestamps(1, 1_000_000)).isTrue();
    }
}
