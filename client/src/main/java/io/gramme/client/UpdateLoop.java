package io.gramme.client;

import io.gramme.ring.Key;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the read and the conditional write of one update until the write succeeds, or fails for another reason than
 * a lost race (rule 7 of docs/reference/client-rules.md). It waits for its {@linkplain UpdateTurns turn}, and
 * starts no further try after its deadline or once its future is cancelled.
 */
final class UpdateLoop<T> {
    static final int MAX_TRIES = 100;
    static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(4), Duration.ofMillis(200));

    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final CallExecutor calls;
    private final Try<T> nextTry;
    private final Predicate<Throwable> startsAgain;
    private final long deadlineNanos;
    private final UpdateTurns.Turn turn;

    /** One read, and the write that follows it. */
    interface Try<T> {
        /** The inner future is the write's, so that an exception of the change function is never taken for a refusal. */
        CompletableFuture<CompletableFuture<T>> start();
    }

    private UpdateLoop(CallExecutor calls, Key key, Try<T> nextTry, Predicate<Throwable> startsAgain) {
        this.calls = calls;
        this.nextTry = nextTry;
        this.startsAgain = startsAgain;
        RequestDispatcher requests = calls.requests();
        this.deadlineNanos = requests.wire().nanos()
                + Math.max(
                        DEADLINE.toNanos(), requests.settings().requestTimeout().toNanos());
        this.turn = requests.updateTurns().take(key, deadlineNanos);
    }

    /** @param startsAgain whether a failure of the write calls for another try */
    static <T> CompletableFuture<T> run(CallExecutor calls, Key key, Try<T> nextTry, Predicate<Throwable> startsAgain) {
        UpdateLoop<T> loop = new UpdateLoop<>(calls, key, nextTry, startsAgain);
        loop.start();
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

    private void start() {
        // This covers a cancellation. Otherwise the turn ends first, because a dependent stage may update the key.
        result.whenComplete((value, failure) -> turn.end(failure));
        if (!turn.begun.isDone()) {
            failOnError(calls.onUserExecutor(turn.begun).thenRun(() -> attempt(1)));
            return;
        }
        try {
            attempt(1);
        } catch (RuntimeException e) {
            turn.end(e);
            throw e;
        }
    }

    private void attempt(int tryNumber) {
        if (!result.isDone()) {
            failOnError(nextTry.start()
                    .thenAccept(
                            write -> write.whenComplete((value, failure) -> onWriteEnded(tryNumber, value, failure))));
        }
    }

    private void onWriteEnded(int tryNumber, T value, @Nullable Throwable failure) {
        if (failure == null) {
            turn.end(null);
            result.complete(value);
        } else if (!startsAgain.test(failure)) {
            fail(failure);
        } else if (tryNumber < MAX_TRIES && calls.requests().wire().nanos() - deadlineNanos < 0) {
            Duration pause =
                    BACKOFF.delayBefore(tryNumber, calls.requests().wire().random());
            failOnError(
                    calls.onUserExecutor(calls.requests().completeAfter(pause)).thenRun(() -> attempt(tryNumber + 1)));
        } else if (Bucket.cause(failure) instanceof PreconditionFailedException refusal) {
            // The node may have allowed for copies of the write, which this client rules out.
            fail(new CompletionException(
                    new PreconditionFailedException(refusal.failure().withOutcome(Outcome.NONE))));
        } else {
            fail(failure);
        }
    }

    private void fail(Throwable failure) {
        turn.end(failure);
        result.completeExceptionally(failure);
    }

    private void failOnError(CompletableFuture<?> step) {
        step.whenComplete((ignored, failure) -> {
            if (failure != null) {
                fail(failure);
            }
        });
    }
}
