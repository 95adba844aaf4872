package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RingWatchTest {
    @Test
    void ordersEpochsByTermAndThenByNumber() {
        assertThat(RingWatch.isBefore("9", "10")).isTrue();
        assertThat(RingWatch.isBefore("10", "10")).isFalse();
        assertThat(RingWatch.isBefore("12", "2.3")).isTrue();
        assertThat(RingWatch.isBefore("2.10", "2.9")).isFalse();
    }
}
