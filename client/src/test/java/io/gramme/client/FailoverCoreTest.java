package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverCoreTest {
    private static final int NEVER = -1;
    private static final Duration LARGE_LAG = FailoverCore.MAX_CAUGHT_UP_LAG.plusSeconds(1);

    private final FailoverCore core = new FailoverCore(3);
    /** The monotonic clock may have any origin. */
    private long nowNanos = Long.MAX_VALUE - Duration.ofSeconds(4).toNanos();

    /** Reports the regions as healthy twice a second, and returns the milliseconds until the client moves. */
    private long millisUntilMove(int limitSeconds, Duration lag, int... healthyRegions) {
        for (long millis = 0; millis <= 1000L * limitSeconds; millis += 500) {
            for (int region : healthyRegions) {
                core.onHealthy(region, nowNanos);
                core.onLag(core.activeRegion(), region, lag, nowNanos);
            }
            if (core.decide(nowNanos)) {
                return millis;
            }
            nowNanos += Duration.ofMillis(500).toNanos();
        }
        return NEVER;
    }

    private void failOver() {
        core.onFailure(0, nowNanos);
        assertThat(millisUntilMove(10, Duration.ZERO, 2, 1)).isEqualTo(3000);
        assertThat(core.activeRegion()).isEqualTo(1);
    }

    @Test
    void probesNothingWithoutAFailure() {
        assertThat(millisUntilMove(60, Duration.ZERO, 1, 2)).isEqualTo(NEVER);
        assertThat(core.needsTicks()).isFalse();
        assertThat(core.needsProbe(0, nowNanos) || core.needsProbe(1, nowNanos)).isFalse();
    }

    @Test
    void aHealthyReportCancelsAFailure() {
        core.onFailure(0, nowNanos);
        assertThat(millisUntilMove(2, Duration.ZERO, 1)).isEqualTo(NEVER);
        core.onHealthy(0, nowNanos);

        assertThat(millisUntilMove(60, Duration.ZERO, 1)).isEqualTo(NEVER);
    }

    @Test
    void aLateFailureFromTheFormerRegionIsIgnored() {
        failOver();
        core.onFailure(0, nowNanos);

        assertThat(millisUntilMove(60, Duration.ZERO, 2)).isEqualTo(NEVER);
    }

    @Test
    void staysIfTheClientsOwnNetworkWasDown() {
        core.onFailure(0, nowNanos);
        assertThat(millisUntilMove(60, Duration.ZERO)).isEqualTo(NEVER);

        assertThat(millisUntilMove(0, Duration.ZERO, 1)).isEqualTo(NEVER);
        assertThat(millisUntilMove(60, Duration.ZERO, 1, 0)).isEqualTo(NEVER);
    }

    @Test
    void returnsAfterFiveSecondsOfHealthAndSmallLag() {
        failOver();
        assertThat(millisUntilMove(60, LARGE_LAG, 0)).isEqualTo(NEVER);
        assertThat(millisUntilMove(4, FailoverCore.MAX_CAUGHT_UP_LAG, 0)).isEqualTo(NEVER);
        core.onLag(1, 0, LARGE_LAG, nowNanos);

        assertThat(millisUntilMove(60, FailoverCore.MAX_CAUGHT_UP_LAG, 0)).isEqualTo(5000);
        assertThat(core.activeRegion()).isZero();
        assertThat(core.needsTicks()).isFalse();
    }

    @Test
    void ignoresTheLagIfTheOtherRegionFailsToo() {
        failOver();
        core.onFailure(1, nowNanos);

        assertThat(millisUntilMove(60, LARGE_LAG, 2, 0)).isEqualTo(3000);
        assertThat(core.activeRegion()).isZero();
    }

    @Test
    void waitsLongerEachTimeARegionFailsAgainSoonAfterAReturn() {
        List<Long> seconds = new ArrayList<>();
        for (int round = 0; round < 8; round++) {
            failOver();
            seconds.add(millisUntilMove(600, Duration.ZERO, 0) / 1000);
        }
        assertThat(seconds).containsExactly(5L, 10L, 20L, 40L, 80L, 160L, 300L, 300L);

        millisUntilMove(60, Duration.ZERO);
        failOver();
        assertThat(millisUntilMove(600, Duration.ZERO, 0)).isEqualTo(5000);
    }
}
