package io.gramme.node.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class SeededRandomnessTest {
    @Test
    void theSameSeedProducesTheSameSequence() {
        Randomness first = new SeededRandomness(42);
        Randomness second = new SeededRandomness(42);
        for (int i = 0; i < 100; i++) {
            assertThat(first.nextLong()).isEqualTo(second.nextLong());
        }
        assertThat(new SeededRandomness(43).nextLong()).isNotEqualTo(new SeededRandomness(42).nextLong());
    }

    @Test
    void aForkDependsOnSeedAndNameAndNotOnDraws() {
        Randomness parent = new SeededRandomness(42);
        long firstForkValue = parent.fork("network").nextLong();
        parent.nextLong();
        assertThat(parent.fork("network").nextLong()).isEqualTo(firstForkValue);
        assertThat(parent.fork("disk").nextLong()).isNotEqualTo(firstForkValue);
        assertThat(new SeededRandomness(43).fork("network").nextLong()).isNotEqualTo(firstForkValue);
        assertThat(parent.fork("a").fork("b").nextLong())
                .isNotEqualTo(parent.fork("b").fork("a").nextLong());
    }

    @Test
    void boundedNumbersAreUniform() {
        Randomness randomness = new SeededRandomness(7);
        int[] counts = new int[10];
        for (int i = 0; i < 100_000; i++) {
            counts[randomness.nextInt(10)]++;
            assertThat(randomness.nextDouble()).isGreaterThanOrEqualTo(0).isLessThan(1);
        }
        for (int count : counts) {
            assertThat(count).isBetween(9_600, 10_400);
        }
        assertThat(randomness.nextInt(1)).isZero();
        assertThat(randomness.nextInt(Integer.MAX_VALUE)).isNotNegative();
        assertThatThrownBy(() -> randomness.nextInt(0)).isInstanceOf(IllegalArgumentException.class);
    }
}
