package io.gramme.node.replication.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import org.junit.jupiter.api.Test;

class SteadyTimeTest {
    private static final long START = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;

    private final SteadyTime time = new SteadyTime();

    @Test
    void aValueIsDueShortlyAfterItExpires() {
        time.observe(START, 0);
        assertThat(time.observe(START + HOUR + 900, HOUR)).isTrue();
        assertThat(time.dueMillis(START + HOUR, START + 2 * HOUR)).isEqualTo(START + 2 * HOUR + 15_000);
    }

    @Test
    void nothingIsDueWithoutAnExpiryOrWithoutEnoughClocks() {
        time.observe(START, 0);
        assertThat(time.dueMillis(START, 0)).isEqualTo(SteadyTime.NEVER);
        assertThat(time.dueMillis(0, Long.MAX_VALUE - 1)).isEqualTo(SteadyTime.NEVER);
        assertThat(time.observe(-1, 1_000)).isFalse();
        assertThat(time.dueMillis(START, START + 1)).isEqualTo(SteadyTime.NEVER);
    }

    @Test
    void neverEmptiesBeforeTheTtlHasElapsedHoweverTheClockMoves() {
        int emptied = 0;
        for (int seed = 1; seed <= 300; seed++) {
            Randomness random = new SeededRandomness(seed);
            SteadyTime steady = new SteadyTime();
            long offset = START;
            long ttl = 1_000 + random.nextInt(600_000);
            long writtenAt = 1_000L * random.nextInt(600);
            long writtenWall = 0;
            for (long now = 0; now < HOUR; now += 1_000) {
                offset += random.nextInt(400) == 0 ? random.nextInt(7_200_000) - HOUR : 0;
                offset += seed % 3 == 0 && random.nextInt(20) == 0 ? random.nextInt(4_000) : 0;
                steady = random.nextInt(1_000) == 0 ? new SteadyTime() : steady;
                steady.observe(offset + now, now);
                writtenWall = now == writtenAt ? offset + now : writtenWall;
                if (now >= writtenAt && steady.dueMillis(writtenWall, writtenWall + ttl) <= offset + now) {
                    assertThat(now - writtenAt).as("seed %s", seed).isGreaterThanOrEqualTo(ttl);
                    emptied++;
                    break;
                }
            }
        }
        assertThat(emptied).isGreaterThan(100);
    }
}
