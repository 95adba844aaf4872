package io.gramme.cli.bench;

import static io.gramme.cli.bench.BenchTrend.IMPROVING;
import static io.gramme.cli.bench.BenchTrend.NOT_IMPROVING;
import static io.gramme.cli.bench.BenchTrend.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.bench.BenchTrend.Second;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BenchTrendTest {
    private static final int RUNS = 1_000;
    private static final Second STEADY = new Second(500, 2_000);
    private static final Second STALLED = new Second(0, 0);

    private final Random random = new Random(1);

    private static BenchTrend trend(int seconds, IntFunction<Second> second) {
        return BenchTrend.of(
                seconds, IntStream.range(0, seconds).mapToObj(second).toList());
    }

    private static long improvingRuns(int seconds, IntFunction<Second> second) {
        return IntStream.range(0, RUNS)
                .filter(run -> trend(seconds, second) == IMPROVING)
                .count();
    }

    private long noisy(double value, double deviation) {
        return Math.round(value * Math.exp(deviation * random.nextGaussian()));
    }

    @Test
    void reportsRisingThroughputAlthoughTheBacklogRaisesLatency() {
        assertThat(trend(10, i -> new Second(3_000 + 200 * i, 500_000L * i))).isEqualTo(IMPROVING);
    }

    @Test
    void reportsFallingLatencyAtASustainedRate() {
        assertThat(trend(10, i -> new Second(500, 4_000 - 200 * i))).isEqualTo(IMPROVING);
    }

    @Test
    void ignoresASteadyOverloadAndADecline() {
        assertThat(trend(60, i -> new Second(3_000, 500_000L * i))).isEqualTo(NOT_IMPROVING);
        assertThat(trend(60, i -> new Second(3_000 - 30 * i, 2_000 + 30 * i))).isEqualTo(NOT_IMPROVING);
    }

    @Test
    void ignoresAGainThatIsTooSmallToMatter() {
        assertThat(trend(10, i -> new Second(3_000 + 30 * i, 2_000 - 20 * i))).isEqualTo(NOT_IMPROVING);
    }

    @Test
    void ignoresAWarmUpThatEndsEarlyInTheRun() {
        assertThat(trend(300, i -> new Second(500, Math.max(2_000, 8_000 - 100 * i))))
                .isEqualTo(NOT_IMPROVING);
    }

    @Test
    void ignoresTheFirstFifthOfTheRun() {
        assertThat(trend(10, i -> new Second(500, Math.max(2_000, 8_000 - 1_000 * i))))
                .isEqualTo(NOT_IMPROVING);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 60})
    void ignoresAStallAndTheBurstAfterIt(int seconds) {
        for (int stall = 0; stall < seconds; stall++) {
            int at = stall;
            assertThat(trend(seconds, i -> i == at ? STALLED : i == at + 1 ? new Second(1_000, 500_000) : STEADY))
                    .isEqualTo(NOT_IMPROVING);
        }
    }

    @ParameterizedTest
    @CsvSource({"10,0.05", "10,0.5", "13,0.3", "60,0.05", "60,0.5", "300,0.5"})
    void rarelyMistakesNoiseForATrend(int seconds, double deviation) {
        assertThat(improvingRuns(seconds, i -> new Second(noisy(3_000, deviation), noisy(2_000, deviation))))
                .isLessThan(RUNS / 20);
    }

    @Test
    void findsTheWarmUpOfAFirstMinuteDespiteNoise() {
        assertThat(improvingRuns(60, i -> new Second(500, noisy(6_000 - 60 * i, 0.2))))
                .isGreaterThan(RUNS * 9 / 10);
    }

    /** The median latencies of seven consecutive runs on three new nodes, on a busy machine. */
    @Test
    void findsTheWarmUpOfARealCluster() {
        int[] millis = {
            246, 150, 236, 89, 125, 65, 44, 46, 26, 18, 34, 30, 29, 19, 19, 28, 27, 26, 24, 18, 12, 14, 10, 11, 18, 16,
            16, 20, 17, 18, 15, 14, 17, 9, 12, 11, 11, 5, 8, 14, 11, 9, 5, 8, 6, 6, 8, 7, 6, 9, 9, 10, 10, 7, 6, 2, 7,
            6, 5, 1, 2, 2, 3, 2, 2, 2, 2, 2, 2, 2
        };
        for (int seconds : new int[] {10, 60, 70}) {
            assertThat(trend(seconds, i -> new Second(500, 1_000L * millis[i]))).isEqualTo(IMPROVING);
        }
    }

    @Test
    void doesNotJudgeAShortRun() {
        assertThat(trend(9, i -> new Second(500, 4_000 - 400 * i))).isEqualTo(UNKNOWN);
        assertThat(trend(0, i -> STEADY)).isEqualTo(UNKNOWN);
    }

    @Test
    void doesNotJudgeAShortRunThatOverloadProlonged() {
        List<Second> rising = IntStream.range(0, 22)
                .mapToObj(i -> new Second(3_000 + 200 * i, 500_000L * i))
                .toList();
        assertThat(BenchTrend.of(2, rising)).isEqualTo(UNKNOWN);
        assertThat(BenchTrend.of(10, rising)).isEqualTo(IMPROVING);
    }

    @Test
    void advisesALongerRunOnlyAtASustainedRate() {
        assertThat(BenchCommand.warnings(true, NOT_IMPROVING)).isEmpty();
        assertThat(BenchCommand.warnings(true, IMPROVING))
                .singleElement()
                .asString()
                .contains("--seconds 60");
        assertThat(String.join("\n", BenchCommand.warnings(false, IMPROVING)))
                .contains("could not sustain", "lower --rate")
                .doesNotContain("--seconds 60", "compiling");
    }

    @Test
    void doesNotJudgeARunInWhichMostSecondsHaveNoSuccess() {
        assertThat(trend(60, i -> i % 5 == 0 ? STEADY : STALLED)).isEqualTo(UNKNOWN);
    }

    @Test
    void theTimelineGroupsOperationsByTheSecondInWhichTheyEnd() {
        long millis = 1_000_000;
        long startNanos = -1_500 * millis;
        BenchTimeline timeline = new BenchTimeline(startNanos);
        timeline.onSuccess(startNanos, startNanos + millis);
        timeline.onSuccess(startNanos + millis, startNanos + 3 * millis);
        timeline.onSuccess(startNanos + 2 * millis, startNanos + 900 * millis);
        timeline.onSuccess(startNanos + 1_999 * millis, startNanos + 2_000 * millis);

        assertThat(timeline.firstSeconds(4))
                .containsExactly(new Second(3, 2_000), STALLED, new Second(1, 1_000), STALLED);
    }
}
