package io.gramme.node.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;

class PaceTest {
    @Test
    void followsTheRecentRateAndSlowsDownWhileTheWorkStandsStill() {
        Pace pace = new Pace();
        double fraction = 0;
        for (int minute = 0; minute <= 30; minute++) {
            pace.onProgress(minute * 60_000L, fraction);
            fraction += minute < 15 ? 1 / 1024.0 : 1 / 64.0;
        }

        assertThat(pace.estimate(30 * 60_000L).fractionPerSecond() * 60).isCloseTo(1 / 64.0, withinPercentage(1));
        assertThat(pace.estimate(60 * 60_000L).remainingSeconds())
                .isGreaterThan(3 * pace.estimate(30 * 60_000L).remainingSeconds());
    }
}
