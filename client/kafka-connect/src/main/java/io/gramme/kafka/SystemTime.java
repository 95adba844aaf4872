package io.gramme.kafka;

import java.time.Duration;

/** The JVM's monotonic clock. */
final class SystemTime implements Time {
    private final long originNanos = System.nanoTime();

    @Override
    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - originNanos);
    }
}
