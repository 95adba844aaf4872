package io.gramme.examples.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Codec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Date;
import org.junit.jupiter.api.Test;

/** An application with the module for {@code java.time} on its class path stores times as ISO 8601 text. */
class JavaTimeTest {
    /** Times of all kinds; a {@code Date} is still written as epoch milliseconds. */
    record Trip(Instant booked, LocalDate day, Duration length, Date old) {}

    @Test
    void encodesTimesAsTextAndDecodesThem() {
        Codec<Trip> codec = Codec.json(Trip.class);
        Trip trip = new Trip(
                Instant.parse("2026-01-02T03:04:05Z"), LocalDate.of(2026, 2, 3), Duration.ofMinutes(90), new Date(7));
        byte[] bytes = codec.encode(trip);
        assertThat(new String(bytes, StandardCharsets.UTF_8))
                .isEqualTo(
                        "{\"booked\":\"2026-01-02T03:04:05Z\",\"day\":\"2026-02-03\",\"length\":\"PT1H30M\",\"old\":7}");
        assertThat(codec.decode(bytes, "")).isEqualTo(trip);
    }
}
