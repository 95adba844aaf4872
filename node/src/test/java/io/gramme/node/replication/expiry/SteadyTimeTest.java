package io.gramme.node.replication.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import org.junit.jupiter.api.Test;

class SteadyTimeTest {
    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final long HOUR_MILLIS = 3_600_000;

    private final SteadyTime time = new SteadyTime();

    @Test
    void aValueIsDueShortlyAfterItExpires() {
        time.observe(START_MILLIS, 0);
        assertThat(time.observe(START_MILLIS + HOUR_MILLIS + 900, HOUR_MILLIS)).isTrue();
        assertThat(time.dueMillis(START_MILLIS + HOUR_MILLIS, START_MILLIS + 2 * HOUR_MILLIS))
                .isEqualTo(START_MILLIS + 2 * HOUR_MILLIS + 15_000);
    }

    @Test
    void nothingIsDueWithoutAnExpiryOrWithoutEnoughClocks() {
        time.observe(START_MILLIS, 0);
        assertThat(time.dueMillis(START_MILLIS, 0)).isEqualTo(SteadyTime.NEVER);
        assertThat(time.dueMillis(0, Long.MAX_VALUE - 1)).isEqualTo(SteadyTime.NEVER);
        assertThat(time.observe(-1, 1_000)).isFalse();
        assertThat(time.dueMillis(START_MILLIS, START_MILLIS + 1)).isEqualTo(SteadyTime.NEVER);
    }

    @Test
    void aValueIsNeverDueBeforeItsTtlHoweverTheClockMoves() {
        int dueCount = 0;
        for (int seed = 1; seed <= 300; seed++) {
            Randomness random = new SeededRandomness(seed);
            SteadyTime steady = new SteadyTime();
            long offsetMillis = START_MILLIS;
            long ttlMillis = 1_000 + random.nextInt(600_000);
            long writtenAtMillis = 1_000L * random.nextInt(600);
            long writtenWallMillis = 0;
            for (long nowMillis = 0; nowMillis < HOUR_MILLIS; nowMillis += 1_000) {
                offsetMillis += random.nextInt(400) == 0 ? random.nextInt(7_200_000) - HOUR_MILLIS : 0;
                offsetMillis += seed % 3 == 0 && random.nextInt(20) == 0 ? random.nextInt(4_000) : 0;
                steady = random.nextInt(1_000) == 0 ? new SteadyTime() : steady;
                steady.observe(offsetMillis + nowMillis, nowMillis);
                writtenWallMillis = nowMillis == writtenAtMillis ? offsetMillis + nowMillis : writtenWallMillis;
                if (nowMillis >= writtenAtMillis
                        && steady.dueMillis(writtenWallMillis, writtenWallMillis + ttlMillis)
                                <= offsetMillis + nowMillis) {
                    assertThat(nowMillis - writtenAtMillis).as("seed %s", seed).isGreaterThanOrEqualTo(ttlMillis);
                    dueCount++;
                    break;
                }
            }
        }
        assertThat(dueCount).isGreaterThan(100);
    }
}
