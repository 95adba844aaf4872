package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.UnexpectedErrors;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** Waits for a condition, a task or a time. */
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

    /** Waits for a task of another thread, and throws its failure as this thread's. */
    public static <T> T result(Future<T> task) {
        try {
            return task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw UnexpectedErrors.toFailure(e.getCause() instanceof Exception failure ? failure : e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted");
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
