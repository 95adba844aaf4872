package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Internal: not part of the SDK's API, and may change in any release.
 *
 * <p>Applies the SDK's retry rules to one request of the CLI, which has its own HTTP client (docs/adr/0018). The caller
 * chooses the nodes, the pauses and the number of attempts, and sends one attempt at a time. Performs no I/O and reads
 * no clock. Used by one thread.
 *
 * @hidden
 */
public final class RetryRules {
    /** What follows a response. */
    public enum Next {
        /** No further attempt can change the result. */
        STOP,
        /** Another attempt may succeed, preferably on another node. */
        RETRY,
        /** The change of a strong key has new headers, and is to be sent again at once. */
        RESTART
    }

    private final boolean isWrite;
    private final @Nullable StrongChange change;
    private Outcome outcome = Outcome.NONE;

    private RetryRules(boolean isWrite, @Nullable StrongChange change) {
        this.isWrite = isWrite;
        this.change = change;
    }

    public static RetryRules forRead() {
        return new RetryRules(false, null);
    }

    /** The patch must have an {@code Idempotency-Key} of its own. */
    public static RetryRules forPatch() {
        return new RetryRules(true, null);
    }

    /** @param newId a request id that has never been used */
    public static RetryRules forStrongChange(String newId, long wallMillis) {
        return new RetryRules(true, new StrongChange(new SinceVersions(() -> wallMillis), newId));
    }

    /** Whether the response is a failure that a retry, possibly on another node, may overcome. */
    public static boolean isRetryable(RawAnswer response) {
        return ErrorMapper.isRetryable(response.status())
                && ErrorMapper.parseFailure(response).retryable();
    }

    /** Whether the problem type means that the node serves no requests at present, although others may. */
    public static boolean isNotServing(String problemType) {
        return ErrorMapper.isNotServing(problemType);
    }

    /** Returns the headers to add to the next attempt, given the time since the first. */
    public Map<String, String> headers(long elapsedNanos) {
        if (change != null) {
            return change.headers(mayHaveBeenApplied());
        }
        return mayHaveBeenApplied() ? Map.of(Call.REPEAT_HEADER, SenderPool.repeatHeaderValue(elapsedNanos)) : Map.of();
    }

    public Next onResponse(URI node, RawAnswer raw) {
        if (isWrite) {
            FinalResponse response = new FinalResponse(raw, outcome, node, "", mayHaveBeenApplied());
            response = change == null ? response : change.onResponse(response);
            if (response == null) {
                return Next.RESTART;
            }
            outcome = response.unconfirmedOutcome();
        }
        // Unlike the SDK's callers, a script cannot repeat a change with the same id, so the CLI also retries a 500.
        return isRetryable(raw) || raw.status() == 500 ? Next.RETRY : Next.STOP;
    }

    /** Records an attempt that was sent and got no response. */
    public void onResponseLost() {
        outcome = isWrite ? Outcome.UNKNOWN : Outcome.NONE;
    }

    /** Whether an attempt that did not succeed may have had an effect. */
    public boolean mayHaveBeenApplied() {
        return outcome != Outcome.NONE;
    }
}
