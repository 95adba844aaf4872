package io.gramme.client;

import java.time.Duration;

/**
 * Exponential backoff with full jitter: uniform between zero and {@code base * 2^n}, up to a cap.
 *
 * @param base the upper bound of the first delay
 * @param cap the upper bound of every delay
 */
record Backoff(Duration base, Duration cap) {
    /**
     * Returns the delay before a retry.
     *
     * @param retry the number of the retry, starting at 1
     * @param jitter a random number from 0 (inclusive) to 1 (exclusive)
     */
    Duration delayBefore(int retry, double jitter) {
        long boundNanos = base.toNanos() << Math.min(20, retry - 1);
        return Duration.ofNanos((long) (Math.min(cap.toNanos(), boundNanos) * jitter));
    }
}
