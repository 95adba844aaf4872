package io.gramme.testkit.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Background tasks and pauses for tests. */
public final class Threads {
    private Threads() {}

    /** Runs a task on a new daemon thread. */
    public static CompletableFuture<Void> start(String name, Runnable task) {
        return CompletableFuture.runAsync(task, runnable -> {
            Thread thread = new Thread(runnable, name);
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Returns a future with the outcome of an operation, which completes a pause after that operation. */
    public static <T> CompletableFuture<T> pauseAfter(CompletableFuture<T> operation, Duration pause) {
        return operation.whenCompleteAsync(
                (result, failure) -> {},
                CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS, Runnable::run));
    }

    public static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
