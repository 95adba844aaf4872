package io.gramme.testkit;

import java.time.Duration;
import java.util.function.Supplier;

/** Polls a condition until it holds or a timeout expires. */
public final class Await {
    private static final long PAUSE_MILLIS = 25;

    private Await() {}

    /**
     * Blocks until a condition holds.
     *
     * @param description the start of the failure message
     * @param timeout the timeout
     * @param missing describes why the condition does not hold yet, or returns an empty string once it does
     * @return the time spent waiting
     * @throws AssertionError on timeout, with the last description
     */
    public static Duration until(String description, Duration timeout, Supplier<String> missing) {
        return until(description, timeout, PAUSE_MILLIS, missing);
    }

    /**
     * Like {@link #until(String, Duration, Supplier)}, with a custom interval for expensive checks.
     *
     * @param pauseMillis the delay between two checks
     */
    public static Duration until(String description, Duration timeout, long pauseMillis, Supplier<String> missing) {
        long startNanos = System.nanoTime();
        String last = missing.get();
        while (!last.isEmpty()) {
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                throw new AssertionError(description + " after " + timeout.toMillis() + " ms: " + last);
            }
            pause(pauseMillis);
            last = missing.get();
        }
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting", stop);
        }
    }
}
