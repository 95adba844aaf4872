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
     * Blocks until {@code unmetCondition} returns an empty string.
     *
     * @param description the start of the failure message
     * @param unmetCondition describes the unmet condition; returns an empty string once it is met
     * @throws CommandFailure with the given exit code, on timeout
     */
    public static void until(String description, int exitCode, Duration timeout, Supplier<String> unmetCondition) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        String unmet = unmetCondition.get();
        while (!unmet.isEmpty()) {
            if (System.nanoTime() > deadlineNanos) {
                throw new CommandFailure(
                        exitCode, description + " after " + CliContext.formatDuration(timeout) + ": " + unmet);
            }
            pause();
            unmet = unmetCondition.get();
        }
    }

    public static void pause() {
        pause(Duration.ofMillis(PAUSE_MILLIS));
    }

    public static void pause(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted");
        }
    }
}
