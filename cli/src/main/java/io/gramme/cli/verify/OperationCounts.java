package io.gramme.cli.verify;

import io.gramme.client.AuthException;
import io.gramme.client.GrammeException;
import org.jspecify.annotations.Nullable;

/** Counts the operations of one workload. Thread-safe. */
final class OperationCounts {
    private long completed;
    private long failed;
    private long unknown;
    private boolean changed;
    private @Nullable GrammeException lastFailure;

    /** Counts a success or a definite rejection, such as a failed condition. */
    synchronized void onCompleted(boolean isAppliedChange) {
        completed++;
        changed |= isAppliedChange;
    }

    /** @throws AuthException if the credentials never allowed a change, so that the run would be pointless */
    synchronized void onFailed(GrammeException failure, boolean outcomeUnknown) {
        unknown += outcomeUnknown ? 1 : 0;
        failed += outcomeUnknown ? 0 : 1;
        lastFailure = failure;
        if (failure instanceof AuthException && !changed) {
            throw failure;
        }
    }

    synchronized long completed() {
        return completed;
    }

    synchronized long failed() {
        return failed;
    }

    synchronized long unknownOutcomes() {
        return unknown;
    }

    /** A history without a successful change is trivially correct, and proves nothing. */
    synchronized Verdict checkAnyWriteSucceeded() {
        return changed ? Verdict.PASSED : Verdict.inconclusive("no write succeeded" + lastErrorSuffix());
    }

    /** Returns the most recent error as the end of a sentence, or an empty string. */
    synchronized String lastErrorSuffix() {
        return lastFailure == null ? "" : "; the last error was: " + lastFailure.getMessage();
    }
}
