package io.gramme.node.store.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskTrendTest {
    private static final long MINUTE = 60_000;
    private final DiskTrend trend = new DiskTrend();

    @Test
    void hasNoRateBeforeAMinuteHasPassed() {
        assertThat(trend.forecast()).isNull();
        trend.onMeasured(900, 0);
        trend.onMeasured(800, MINUTE - 1);
        assertThat(trend.forecast()).isEqualTo(new DiskTrend.Forecast(800, 0, 0));
        assertThat(trend.forecast().secondsUntilFull()).isEqualTo(-1);
    }

    @Test
    void seesThroughTheSawtoothOfCompactionAndForgetsAnOldLoad() {
        for (int minute = 0; minute <= 600; minute++) {
            long room =
                    minute < 100 ? 9_000_000 - 50_000L * minute : 1_200_000 - 1_000L * minute - 5_000L * (minute % 5);
            trend.onMeasured(room, minute * MINUTE);
        }
        assertThat(trend.forecast().bytesPerHour()).isBetween(59_000L, 61_000L);
        assertThat(trend.forecast().secondsUntilFull()).isBetween(35_000L, 37_000L);
    }
}
