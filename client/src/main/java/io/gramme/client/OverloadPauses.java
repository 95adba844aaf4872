package io.gramme.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The pauses after a node's 503 {@code overloaded} (rule 4 of the rules for clients). They double up to the
 * {@code Retry-After}. A request that has used up the default attempts, or finds the retry budget empty, does not fail
 * but waits for the whole {@code Retry-After}, as after a 429. Thread-safe.
 */
record OverloadPauses(RequestDispatcher requests) {
    /** Also applies to the results of a batch, which have no headers. */
    private static final Duration MIN_RETRY_AFTER = Duration.ofSeconds(1);

    static boolean applyTo(Failure failure) {
        return failure.status() == 503 && failure.type().equals("overloaded");
    }

    /** Returns the pause before a retry, whose number starts at 1. A short pause takes a token of the retry budget. */
    Duration take(int retry, @Nullable Duration retryAfter) {
        double jitter = requests.wire().random();
        return retry < requests.settings().maxAttempts()
                        && requests.retryBudget().tryAcquire()
                ? backoff(retryAfter).delayBefore(retry, jitter)
                : longest(retryAfter).plus(requests.backoff().delayBefore(retry, jitter));
    }

    Backoff backoff(@Nullable Duration retryAfter) {
        return new Backoff(requests.backoff().base(), longest(retryAfter));
    }

    private static Duration longest(@Nullable Duration retryAfter) {
        return retryAfter == null || retryAfter.isZero() ? MIN_RETRY_AFTER : retryAfter;
    }
}
