package io.gramme.common.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(10, 50);

    @Test
    void doublesUpToTheMaximum() {
        assertThat(IntStream.range(0, 5).mapToLong(backoff::delay)).containsExactly(10L, 20L, 40L, 50L, 50L);
    }

    @Test
    void staysAtTheMaximumWhereDoublingWouldOverflow() {
        assertThat(IntStream.range(3, 200).mapToLong(backoff::delay)).containsOnly(50L);
    }
}
