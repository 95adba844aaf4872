package io.gramme.client;

import io.gramme.ring.Key;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The identity of one change of a strong key, and what the responses so far prove about it. Single requests, batches
 * and the CLI share these rules. Used by one thread at a time.
 *
 * <ul>
 *   <li>Every attempt has the same request id and, while any attempt may have had an effect, the same {@code since}.
 *   <li>The refusal of a repeat leaves a receipt, so it is final for all attempts. The refusal of a first attempt is
 *       final only if there can be no other attempt. Otherwise the change is sent again as a repeat.
 *   <li>After {@code too-late}, the change starts over with the node's version, if no attempt can have had an effect.
 *   <li>Any other failure proves nothing about other attempts, and inherits their outcome.
 *   <li>Another call with the same request id counts as an attempt with an unknown outcome, even while in flight.
 * </ul>
 */
final class StrongChange {
    /** The limit on restarts, which a client needs more than once only if it cannot keep up with a busy key. */
    static final int MAX_RESTARTS = 32;

    static final String TOO_LATE = "too-late";
    /** The problem types that result from evaluating a change against the state of its key. */
    private static final Set<String> REFUSALS = Set.of(
            "precondition-failed", "fenced", "not-a-number", "conflict", "lock-held", "lock-lost", "quota-exceeded");

    private final SinceVersions versions;
    private final String id;
    /** Present if the application chose the id, so that attempts from other calls or processes may exist. */
    private final SinceVersions.@Nullable SharedSince claim;

    private long since;
    private boolean isRepeat;
    private int restarts;
    /** The possible effect of the attempts so far. */
    private Outcome outcomeSoFar = Outcome.NONE;

    /** @param requestId the application's id, or {@code null} to generate one */
    StrongChange(RequestDispatcher requests, Key key, @Nullable String requestId) {
        this.versions = requests.sinceVersions();
        this.id = requestId == null ? requests.wire().newId() : requestId;
        this.claim = requestId == null ? null : versions.claim(key, requestId);
        this.since = claim == null ? versions.recentVersion() : claim.since();
        checkForOtherCalls();
    }

    /** @param newId a request id that has never been used */
    StrongChange(SinceVersions versions, String newId) {
        this.versions = versions;
        this.id = newId;
        this.claim = null;
        this.since = versions.recentVersion();
    }

    /** Returns the headers that identify an attempt. */
    Map<String, String> headers(boolean asRepeat) {
        return asRepeat
                ? Map.of("Idempotency-Key", id, "Gramme-Since", Long.toString(since), Call.REPEAT_HEADER, "true")
                : Map.of("Idempotency-Key", id, "Gramme-Since", Long.toString(since));
    }

    String id() {
        return id;
    }

    long since() {
        return since;
    }

    Outcome outcomeSoFar() {
        return outcomeSoFar;
    }

    /** Whether even the first attempt of the next request is a repeat. */
    boolean isRepeat() {
        return isRepeat;
    }

    /** Returns the response with the outcome of all attempts, or {@code null} if the change must be sent again. */
    @Nullable
    FinalResponse onResponse(FinalResponse response) {
        if (response.raw().status() < 300) {
            versions.onSeen(response.version());
            onEffect(Outcome.UNKNOWN);
            return response;
        }
        boolean wasRepeat = isRepeat || response.isRepeat();
        Failure failure = ErrorMapper.parseFailure(response.raw());
        onEffect(response.earlierOutcome().leastCertain(failure.outcome()));
        if (failure.outcome() == Outcome.NONE && REFUSALS.contains(failure.type())) {
            versions.onSeen(response.version());
            if (wasRepeat || (outcomeSoFar == Outcome.NONE && claim == null)) {
                onEnd();
                return response.withEarlierOutcome(Outcome.NONE);
            }
            isRepeat = true;
            return null;
        }
        if (failure.type().equals(TOO_LATE) && response.version() > 0) {
            versions.onTooLate(response.version());
            if (outcomeSoFar == Outcome.NONE && restarts++ < MAX_RESTARTS) {
                restart(response.version());
                return null;
            }
            if (!wasRepeat && response.earlierOutcome() != Outcome.NONE) {
                // An overlapping attempt may have left a receipt.
                return null;
            }
        }
        onEnd();
        return response.withEarlierOutcome(outcomeSoFar);
    }

    /** Returns the failure of a request that got no final response, with the outcome of all attempts. */
    Throwable onFailure(Throwable failure) {
        onEffect(failure instanceof GrammeException e ? e.outcome() : Outcome.NONE);
        onEnd();
        if (failure instanceof GrammeException grammeFailure) {
            return grammeFailure.outcome() == outcomeSoFar
                    ? grammeFailure
                    : RequestDispatcher.withOutcome(grammeFailure, outcomeSoFar);
        }
        return outcomeSoFar == Outcome.NONE
                ? failure
                : new TransportException(
                        Failure.local("no-answer", String.valueOf(failure.getMessage()), outcomeSoFar, false));
    }

    /** Called when no further attempt follows. A later call with the id of a change without effect starts afresh. */
    void onEnd() {
        if (claim != null && outcomeSoFar == Outcome.NONE) {
            claim.withdraw();
            checkForOtherCalls();
        }
    }

    /** If another call has joined, the change keeps its {@code since} and continues as a repeat. */
    private void restart(long version) {
        if (claim != null) {
            claim.restart(version);
        }
        since = claim == null ? version : claim.since();
        checkForOtherCalls();
    }

    private void checkForOtherCalls() {
        if (claim != null && claim.isJoined()) {
            onEffect(Outcome.UNKNOWN);
        }
    }

    private void onEffect(Outcome outcome) {
        if (outcome != Outcome.NONE) {
            outcomeSoFar = Outcome.UNKNOWN;
            isRepeat = true;
        }
    }
}
