package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SendTimesTest {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final SendTimes times = new SendTimes(500 * NANOS_PER_MILLI);

    private long sentMillis(long elapsedMillis, long receivedMillis) {
        return times.nextSentNanos(Duration.ofMillis(elapsedMillis), receivedMillis * NANOS_PER_MILLI)
                / NANOS_PER_MILLI;
    }

    @Test
    void pagesThatArriveTogetherKeepTheirAges() {
        assertThat(sentMillis(0, 60_000)).isEqualTo(500);
        assertThat(sentMillis(1_000, 60_000)).isEqualTo(1_501);
        assertThat(sentMillis(2_000, 60_000)).isEqualTo(2_502);
    }

    @Test
    void aSlowClockAtTheNodeDoesNotAgePagesOverADay() {
        for (long second = 1; second <= 86_400; second += 10) {
            long receivedMillis = 500 + second * 1_000;
            assertThat(sentMillis(second * 1_000 - second / 2, receivedMillis)).isEqualTo(receivedMillis);
        }
    }

    @Test
    void aFastClockAtTheNodeDoesNotHideALaterDelay() {
        assertThat(sentMillis(100_000, 90_000)).isEqualTo(90_000);
        assertThat(sentMillis(101_000, 99_000)).isEqualTo(91_001);
    }
}
