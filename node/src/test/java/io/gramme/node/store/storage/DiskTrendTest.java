package io.gramme.node.store.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskTrendTest {
    private static final long MINUTE = 60_000;
    private static final long VOLUME = 10_000_000;
    private final DiskTrend trend = new DiskTrend();

    @Test
    void hasNoRateBeforeAMinuteHasPassed() {
        assertThat(trend.forecast()).isNull();
        trend.onMeasured(900, VOLUME, 0);
        trend.onMeasured(800, VOLUME, MINUTE - 1);
        assertThat(trend.forecast()).isEqualTo(new DiskTrend.Forecast(800, 0, 0));
        assertThat(trend.forecast().secondsUntilFull()).isEqualTo(-1);
    }

    @Test
    void seesThroughTheSawtoothOfCompactionAndForgetsAnOldLoad() {
        for (int minute = 0; minute <= 600; minute++) {
            long room =
                    minute < 100 ? 9_000_000 - 50_000L * minute : 1_200_000 - 1_000L * minute - 5_000L * (minute % 5);
            trend.onMeasured(room, VOLUME, minute * MINUTE);
        }
        assertThat(trend.forecast().bytesPerHour()).isBetween(59_000L, 61_000L);
        assertThat(trend.forecast().secondsUntilFull()).isBetween(35_000L, 37_000L);
    }

    /** The disk fills by 60,000 bytes an hour. After two hours, its room changes by a step that takes some minutes. */
    @ParameterizedTest
    @CsvSource({"3000000, 1", "3000000, 40"})
    void aStepBeginsANewTrend(long stepBytes, int stepMinutes) {
        for (int minute = 0; minute <= 180; minute++) {
            long steppedBytes = stepBytes * Math.max(0, Math.min(stepMinutes, minute - 120)) / stepMinutes;
            trend.onMeasured(5_000_000 - 1_000L * minute + steppedBytes, VOLUME, minute * MINUTE);
        }

        assertThat(trend.forecast().bytesPerHour()).isBetween(30_000L, 61_000L);
    }

    @Test
    void hourlyBurstsAreATrend() {
        for (int minute = 0; minute < 360; minute++) {
            trend.onMeasured(9_000_000 - 1_000_000L * (minute / 60), VOLUME, minute * MINUTE);
        }

        assertThat(trend.forecast().bytesPerHour()).isBetween(900_000L, 1_100_000L);
    }

    @Test
    void neitherAFastLoadNorALargeSawtoothIsAStep() {
        for (int minute = 0; minute <= 20; minute++) {
            trend.onMeasured(9_000_000 - 300_000L * minute, VOLUME, minute * MINUTE);
        }
        assertThat(trend.forecast().seconds()).isEqualTo(20 * 60);

        for (int minute = 21; minute <= 200; minute++) {
            trend.onMeasured(3_000_000 - 150_000L * (minute % 5), VOLUME, minute * MINUTE);
        }
        assertThat(trend.forecast().seconds()).isEqualTo(200 * 60);
    }
}
