package io.gramme.node.app;

import java.time.Duration;
import java.util.function.Predicate;

/** Polls real nodes until a condition holds. This is the only place where these tests sleep. */
public final class Await {
    private static final long PAUSE_MILLIS = 20;

    private Await() {}

    /** A query to poll. */
    @FunctionalInterface
    public interface Probe<T> {
        T poll() throws Exception;
    }

    /**
     * Blocks until a result satisfies the condition.
     *
     * @param description names the condition in the failure message
     * @return the first result that satisfies the condition
     * @throws AssertionError on timeout, with the last result
     */
    public static <T> T until(String description, Duration timeout, Probe<T> probe, Predicate<T> condition)
            throws Exception {
        long startNanos = System.nanoTime();
        T result = probe.poll();
        while (!condition.test(result)) {
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                throw new AssertionError(description + ": not within " + timeout + ", but " + result);
            }
            Thread.sleep(PAUSE_MILLIS);
            result = probe.poll();
        }
        return result;
    }
}
