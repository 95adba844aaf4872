package io.gramme.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the read and the conditional write of one update until the write succeeds, or fails for another reason than
 * a lost race (rule 7 of docs/reference/client-rules.md). Starts no further try once its future is cancelled.
 */
final class UpdateLoop<T> {
    static final int MAX_TRIES = 100;
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(4), Duration.ofMillis(200));

    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final CallExecutor calls;
    private final Try<T> nextTry;
    private final Predicate<Throwable> startsAgain;

    /** One read, and the write that follows it. */
    interface Try<T> {
        /** The inner future is the write's, so that an exception of the change function is never taken for a refusal. */
        CompletableFuture<CompletableFuture<T>> start(boolean isLast);
    }

    private UpdateLoop(CallExecutor calls, Try<T> nextTry, Predicate<Throwable> startsAgain) {
        this.calls = calls;
        this.nextTry = nextTry;
        this.startsAgain = startsAgain;
    }

    /** @param startsAgain whether a failure of the write calls for another try */
    static <T> CompletableFuture<T> run(CallExecutor calls, Try<T> nextTry, Predicate<Throwable> startsAgain) {
        UpdateLoop<T> loop = new UpdateLoop<>(calls, nextTry, startsAgain);
        loop.attempt(1);
        return loop.result;
    }

    /** Whether the write of a plain key, item or document has lost a race, and has had no effect. */
    static boolean isDefiniteRefusal(Throwable failure) {
        Throwable cause = Bucket.cause(failure);
        return cause instanceof PreconditionFailedException refusal
                ? refusal.outcome() == Outcome.NONE || refusal.failure().isUncertainOnlyForCopies()
                : cause instanceof ConflictException conflict && conflict.outcome() == Outcome.NONE;
    }

    /** Returns the options for the reads of an update, whose condition is checked in the regions of the write. */
    static ReadOptions readOptionsFor(WriteOptions options) {
        RegionQuorum regions = options.regions();
        return regions == null ? ReadOptions.defaults() : ReadOptions.defaults().withRegions(regions);
    }

    private void attempt(int tryNumber) {
        if (!result.isDone()) {
            failOnError(nextTry.start(tryNumber == MAX_TRIES)
                    .thenAccept(
                            write -> write.whenComplete((value, failure) -> onWriteEnded(tryNumber, value, failure))));
        }
    }

    private void onWriteEnded(int tryNumber, T value, @Nullable Throwable failure) {
        if (failure == null) {
            result.complete(value);
        } else if (tryNumber < MAX_TRIES && startsAgain.test(failure)) {
            Duration pause =
                    BACKOFF.delayBefore(tryNumber, calls.requests().wire().random());
            failOnError(
                    calls.onUserExecutor(calls.requests().completeAfter(pause)).thenRun(() -> attempt(tryNumber + 1)));
        } else {
            result.completeExceptionally(failure);
        }
    }

    private void failOnError(CompletableFuture<?> step) {
        step.whenComplete((ignored, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            }
        });
    }
}
