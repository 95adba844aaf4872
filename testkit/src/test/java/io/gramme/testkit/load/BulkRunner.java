package io.gramme.testkit.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;

/** Runs the operations numbered 0 to {@code count - 1} at full speed, and blocks until they have ended. */
public final class BulkRunner {
    private static final int FILL_ATTEMPTS = 30;
    private static final int PROGRESS_INTERVAL = 250_000;

    private BulkRunner() {}

    /**
     * Runs each operation once.
     *
     * @throws IllegalStateException if an operation fails; no further operations are started then
     */
    public static void run(int count, int concurrency, IntFunction<CompletableFuture<?>> operation) {
        Semaphore permits = new Semaphore(concurrency);
        AtomicReference<Throwable> firstFailure = new AtomicReference<>();
        for (int number = 0; number < count && firstFailure.get() == null; number++) {
            permits.acquireUninterruptibly();
            operation.apply(number).whenComplete((result, failure) -> {
                firstFailure.compareAndSet(null, failure);
                permits.release();
            });
        }
        permits.acquireUninterruptibly(concurrency);
        if (firstFailure.get() != null) {
            throw new IllegalStateException("an operation failed", firstFailure.get());
        }
    }

    /** Writes a data set. Logs the progress, and retries a failed write every second, because cold nodes shed load. */
    public static void fill(int count, int concurrency, IntFunction<CompletableFuture<?>> write) {
        long startNanos = System.nanoTime();
        run(count, concurrency, number -> {
            if ((number + 1) % PROGRESS_INTERVAL == 0 || number + 1 == count) {
                System.err.printf(
                        "%d of %d writes sent after %.0f s%n",
                        number + 1, count, (System.nanoTime() - startNanos) / 1e9);
            }
            return retry(write, number, FILL_ATTEMPTS);
        });
    }

    private static CompletableFuture<Object> retry(
            IntFunction<CompletableFuture<?>> write, int number, int remainingAttempts) {
        CompletableFuture<Object> attempt = write.apply(number).thenApply(result -> result);
        return remainingAttempts == 1
                ? attempt
                : attempt.exceptionallyComposeAsync(
                        failure -> retry(write, number, remainingAttempts - 1),
                        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
    }
}
