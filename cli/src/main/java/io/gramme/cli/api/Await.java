package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.time.Duration;
import java.util.function.Supplier;

/** Polls until a condition holds. */
public final class Await {
    private static final long PAUSE_MILLIS = 100;

    private Await() {}

    /**
     * Blocks until {@code missing} returns an empty string.
     *
     * @param description the start of the failure message
     * @param missing describes the unmet condition; returns an empty string once it is met
     * @throws CommandFailure with the given exit code, on timeout
     */
    public static void until(String description, int exitCode, Duration timeout, Supplier<String> missing) {
        long end = System.nanoTime() + timeout.toNanos();
        String last = missing.get();
        while (!last.isEmpty()) {
            if (System.nanoTime() > end) {
                throw new CommandFailure(exitCode, description + " after " + CliContext.text(timeout) + ": " + last);
            }
            pause();
            last = missing.get();
        }
    }

    public static void pause() {
        pause(Duration.ofMillis(PAUSE_MILLIS));
    }

    public static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted");
        }
    }
}
