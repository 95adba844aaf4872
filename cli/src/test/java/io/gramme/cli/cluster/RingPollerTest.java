package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RingPollerTest {
    @Test
    void ordersEpochsByTermAndThenByNumber() {
        assertThat(RingPoller.isBefore("9", "10")).isTrue();
        assertThat(RingPoller.isBefore("10", "10")).isFalse();
        assertThat(RingPoller.isBefore("12", "2.3")).isTrue();
        assertThat(RingPoller.isBefore("2.10", "2.9")).isFalse();
    }
}
