package io.gramme.testkit;

import java.time.Duration;
import java.util.function.Supplier;

/** Polls a condition until it holds or a timeout expires. */
public final class Await {
    private static final long POLL_MILLIS = 25;

    private Await() {}

    /**
     * Blocks until a condition holds.
     *
     * @param description the start of the failure message
     * @param timeout the timeout
     * @param unmetReason describes why the condition does not hold yet, or returns an empty string once it does
     * @return the time spent waiting
     * @throws AssertionError on timeout, with the last description
     */
    public static Duration until(String description, Duration timeout, Supplier<String> unmetReason) {
        return until(description, timeout, POLL_MILLIS, unmetReason);
    }

    /**
     * Like {@link #until(String, Duration, Supplier)}, with a custom interval for expensive checks.
     *
     * @param pollMillis the delay between two checks
     */
    public static Duration until(String description, Duration timeout, long pollMillis, Supplier<String> unmetReason) {
        long startNanos = System.nanoTime();
        String reason = unmetReason.get();
        while (!reason.isEmpty()) {
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                throw new AssertionError(description + " after " + timeout.toMillis() + " ms: " + reason);
            }
            sleep(pollMillis);
            reason = unmetReason.get();
        }
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting", e);
        }
    }
}
