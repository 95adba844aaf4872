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
     * @param what the start of the failure message
     * @param patience the timeout
     * @param missing describes why the condition does not hold yet, or returns an empty string once it does
     * @return the time spent waiting
     * @throws AssertionError on timeout, with the last description
     */
    public static Duration until(String what, Duration patience, Supplier<String> missing) {
        return until(what, patience, PAUSE_MILLIS, missing);
    }

    /**
     * Like {@link #until(String, Duration, Supplier)}, with a custom interval for expensive checks.
     *
     * @param pauseMillis the delay between two checks
     */
    public static Duration until(String what, Duration patience, long pauseMillis, Supplier<String> missing) {
        long begun = System.nanoTime();
        String last = missing.get();
        while (!last.isEmpty()) {
            if (System.nanoTime() - begun > patience.toNanos()) {
                throw new AssertionError(what + " after " + patience.toMillis() + " ms: " + last);
            }
            pause(pauseMillis);
            last = missing.get();
        }
        return Duration.ofNanos(System.nanoTime() - begun);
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
