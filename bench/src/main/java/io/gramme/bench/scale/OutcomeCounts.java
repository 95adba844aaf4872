package io.gramme.bench.scale;

import io.gramme.client.GrammeException;
import io.gramme.client.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** Counts the outcomes of the operations on one store, and keeps the first wrong result. Thread-safe. */
final class OutcomeCounts {
    final LongAdder successes = new LongAdder();
    final LongAdder failures = new LongAdder();
    /** The failures of changes that may have been applied. */
    final LongAdder unknownOutcomes = new LongAdder();

    private final Predicate<Throwable> mayHaveApplied;
    private final AtomicReference<String> firstWrongResult = new AtomicReference<>();

    /** @param mayHaveApplied whether a change that failed for this reason may have been applied */
    OutcomeCounts(Predicate<Throwable> mayHaveApplied) {
        this.mayHaveApplied = mayHaveApplied;
    }

    /** Returns whether a change that Gramme's SDK failed for this reason may have been applied. */
    static boolean isUnknownInGramme(Throwable failure) {
        return failure instanceof GrammeException grammeFailure && grammeFailure.outcome() != Outcome.NONE;
    }

    /** Counts an operation. */
    CompletableFuture<?> count(CompletableFuture<?> operation) {
        return operation.whenComplete((result, failure) -> {
            if (failure != null) {
                failures.increment();
            } else {
                successes.increment();
            }
        });
    }

    /** Counts a change if its outcome is unknown. */
    <T> CompletableFuture<T> countUnknown(CompletableFuture<T> change) {
        return change.whenComplete((result, failure) -> {
            if (isUnknown(failure)) {
                unknownOutcomes.increment();
            }
        });
    }

    boolean isUnknown(Throwable failure) {
        return failure != null
                && mayHaveApplied.test(failure instanceof CompletionException ? failure.getCause() : failure);
    }

    /** Records a wrong result, and returns an exception that fails its operation. */
    IllegalStateException recordWrong(String description) {
        firstWrongResult.compareAndSet(null, description);
        return new IllegalStateException(description);
    }

    void requireNoWrongResult(String storeName) {
        if (firstWrongResult.get() != null) {
            throw new AssertionError(storeName + " returned a wrong result: " + firstWrongResult.get());
        }
    }
}
