package io.gramme.node.cluster.register;

import io.gramme.node.cluster.register.Reply.Vote;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * An observer of every disk and every outcome. It fails at the first step that decides a second value or reports a
 * value that was not decided.
 */
final class RegisterHistory {
    /** The protocol has violated a safety property. */
    static final class Violation extends AssertionError {
        private static final long serialVersionUID = 1L;

        Violation(String message) {
            super(message);
        }
    }

    private record Attempt(RegisterId id, Ballot ballot, Value value) {}

    private final Map<Attempt, Set<Integer>> acceptorsByAttempt = new HashMap<>();
    private final Map<RegisterId, Value> chosen = new HashMap<>();
    private final Map<RegisterId, Long> reportedAtMillis = new HashMap<>();

    /** Records that an acceptor's disk holds this vote. A value is decided by {@code majority} such votes. */
    void onAccepted(int acceptor, RegisterId id, Vote vote, int majority) {
        Attempt attempt = new Attempt(id, vote.ballot(), vote.value());
        Set<Integer> acceptors = acceptorsByAttempt.computeIfAbsent(attempt, key -> new HashSet<>());
        acceptors.add(acceptor);
        if (acceptors.size() >= majority) {
            choose(id, vote.value());
        }
    }

    private void choose(RegisterId id, Value value) {
        Value previous = chosen.putIfAbsent(id, value);
        if (previous != null && !previous.equals(value)) {
            throw new Violation("two values for " + id + ": " + previous + " and " + value);
        }
    }

    void onDecided(RegisterId id, Value value, long nowMillis) {
        if (!value.equals(chosen.get(id))) {
            throw new Violation(id + " reported " + value + ", decided is " + chosen.get(id));
        }
        reportedAtMillis.putIfAbsent(id, nowMillis);
    }

    void onUndecided(RegisterId id, long startMillis) {
        Long reportedMillis = reportedAtMillis.get(id);
        if (reportedMillis != null && reportedMillis < startMillis) {
            throw new Violation(id + " read as undecided at " + startMillis + " though decided at " + reportedMillis);
        }
    }

    void onUnknown(RegisterOutcome.Unknown outcome, RegisterId id, Value proposedValue) {
        if (!outcome.mayTakeEffect() && proposedValue != null && proposedValue.equals(chosen.get(id))) {
            throw new Violation(id + " decided " + proposedValue + " of a proposal that claims to have had no effect");
        }
    }
}
