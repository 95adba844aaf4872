package io.gramme.chaos.strong;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call with all its attempts, by a client that follows the API's retry rules over a bad network: attempts go to
 * random nodes, arrive late, overtake each other and lose their responses.
 *
 * <p>The call also checks the responses that its client ignores. All attempts that report a change must report the same
 * one, and none may do so if the call was reported as not applied.
 */
final class RetriedCall {
    private static final int TIMEOUT_MARGIN_MILLIS = 300;
    private static final int MAX_RESTARTS = 3;

    private final Port port;
    private final Key key;
    private final StrongCommand command;
    private final Behavior behavior;
    private final Randomness random;
    private final @Nullable RequestId id;
    private Consumer<CallResult> endListener = callResult -> {};
    private long sinceVersion;
    private int sentAttempts;
    private int restarts;

    /** The attempts that are not known to have had no effect. */
    private int unresolved;

    /** Whether the call waits for the newest attempt, and not for the time of the next one. */
    private boolean waiting;

    private boolean ended;
    private String lastError = "no-response";
    private StrongResult.@Nullable Applied applied;
    private @Nullable String rejection;

    /** The call's environment. */
    interface Port {
        /** Sends a request to a random machine. Returns {@code false} if that is not running. */
        boolean send(StrongRequest request, Randomness random, Consumer<StrongResult> onResult);

        void after(long millis, Runnable task);

        void count(CoverageEvent event);

        void onProblem(String text);
    }

    /**
     * How a client and its network behave during one call.
     *
     * @param maxAttempts the maximum number; a change with only one has no request id
     * @param hedgeMillis the time without a response after which the next attempt begins, or 0 to wait for the timeout
     * @param pauseMillis the maximum pause between attempts
     * @param delayMillis the time that the first attempt spends in the network
     * @param losesResponse whether the response to the first attempt is lost
     */
    record Behavior(int maxAttempts, int hedgeMillis, int pauseMillis, int delayMillis, boolean losesResponse) {
        /** A reliable network, and enough attempts to outlast a takeover. */
        static final Behavior RELIABLE = new Behavior(4, 0, 200, 0, false);

        /** @param maxDelayMillis the maximum delay of a message */
        static Behavior random(Randomness random, int maxDelayMillis) {
            int maxAttempts = random.nextInt(6) == 0 ? 1 : 2 + random.nextInt(5);
            int kind = maxAttempts == 1 ? -1 : random.nextInt(24);
            int hedgeMillis = 1 + random.nextInt(random.nextInt(2) == 0 ? 3 : 300);
            int delayMillis = 1 + random.nextInt(random.nextInt(2) == 0 ? 300 : maxDelayMillis);
            return switch (kind) {
                case 0, 1 -> new Behavior(maxAttempts, hedgeMillis, 1, 0, false);
                case 2, 3 -> new Behavior(maxAttempts, hedgeMillis, 1, delayMillis, false);
                case 4, 5 -> new Behavior(maxAttempts, hedgeMillis, 100, 0, true);
                case 6 -> new Behavior(2, 0, 15_000, 0, true);
                default -> new Behavior(maxAttempts, 0, 1_000, 0, false);
            };
        }
    }

    /**
     * The end of a call.
     *
     * @param result a read, a change or a final refusal; {@code null} if the call failed
     * @param mayBeApplied whether a failed change may have been applied, or may still be
     */
    record CallResult(@Nullable StrongResult result, boolean mayBeApplied, String error) {}

    RetriedCall(Port port, Key key, StrongCommand command, Behavior behavior, Randomness random) {
        this.port = port;
        this.key = key;
        this.command = command;
        this.behavior = behavior;
        this.random = random;
        boolean needsId = command.isChange() && behavior.maxAttempts > 1;
        this.id = needsId ? new RequestId(random.nextLong(), random.nextLong()) : null;
    }

    /** @param version any number; a recent version avoids a round trip */
    void start(long version, Consumer<CallResult> onEnd) {
        sinceVersion = version;
        endListener = onEnd;
        send();
    }

    private void send() {
        if (ended) {
            return;
        }
        int number = ++sentAttempts;
        boolean repeat = id != null && unresolved > 0;
        int budgetMillis = random.nextInt(8) == 0 ? 20 + random.nextInt(400) : Cluster.BUDGET_MILLIS;
        StrongRequest.Attempt attempt =
                id == null ? StrongRequest.Attempt.NO_RETRY : new StrongRequest.Attempt(id, sinceVersion, repeat);
        StrongRequest request =
                new StrongRequest(key, command, attempt, "strong", new RequestTimeline(), Deadline.after(budgetMillis));
        unresolved++;
        waiting = true;
        port.after(number == 1 ? behavior.delayMillis : 0, () -> {
            if (!port.send(request, random, result -> onResult(number, repeat, result))) {
                onFailure(number, Outcome.NONE, "connection-refused");
            }
        });
        boolean hedges = behavior.hedgeMillis > 0 && number == 1;
        port.after(hedges ? behavior.hedgeMillis : budgetMillis + TIMEOUT_MARGIN_MILLIS, () -> retryOrEnd(number));
    }

    private void onResult(int number, boolean repeat, StrongResult result) {
        checkResponse(repeat, result);
        if (ended || (number == 1 && behavior.losesResponse)) {
            return;
        }
        if (result instanceof RequestFailure failure) {
            onFailure(number, failure.outcome(), failure.reason().text());
        } else if (result instanceof StrongResult.OutsideReceiptWindow late) {
            onTooLate(number, late);
        } else if (!(result instanceof StrongResult.Refused) || repeat || number == sentAttempts) {
            end(new CallResult(result, false, ""));
        }
    }

    /** Checks a response to a copy of an attempt, which the client never receives. */
    void onDiscardedResponse(StrongResult result) {
        checkResponse(true, result);
    }

    private void onFailure(int number, Outcome outcome, String error) {
        lastError = error;
        if (outcome == Outcome.NONE) {
            unresolved--;
        }
        retryOrEnd(number);
    }

    private void onTooLate(int number, StrongResult.OutsideReceiptWindow late) {
        if (number != sentAttempts) {
            return;
        }
        if (late.outcome() == Outcome.NONE && unresolved == 1) {
            port.count(CoverageEvent.STRONG_STARTED_OVER);
            sinceVersion = late.since();
            restarts = Math.min(restarts + 1, MAX_RESTARTS);
            onFailure(number, Outcome.NONE, "too-late");
        } else {
            port.count(CoverageEvent.STRONG_TOO_LATE);
            end(new CallResult(null, true, "too-late"));
        }
    }

    /** Stops waiting for an attempt, unless a later one has begun. */
    private void retryOrEnd(int number) {
        if (ended || number != sentAttempts || !waiting) {
            return;
        }
        waiting = false;
        if (sentAttempts - restarts < behavior.maxAttempts) {
            port.after(random.nextInt(behavior.pauseMillis), this::send);
        } else {
            end(new CallResult(null, command.isChange() && unresolved > 0, lastError));
        }
    }

    private void end(CallResult callResult) {
        ended = true;
        if (callResult.result instanceof StrongResult.Refused
                || (callResult.result == null && !callResult.mayBeApplied)) {
            recordRejection(callResult.toString());
        }
        endListener.accept(callResult);
    }

    private void checkResponse(boolean repeat, StrongResult result) {
        if (result instanceof StrongResult.Applied latest) {
            if (applied != null
                    && !(applied.dot().equals(latest.dot()) && applied.sumOrToken() == latest.sumOrToken())) {
                port.onProblem(this + " was applied twice: " + applied + " and " + latest);
            }
            applied = latest;
            checkNotAppliedAndRejected();
        } else if (repeat && result instanceof StrongResult.Refused) {
            port.count(CoverageEvent.STRONG_REPEAT_REFUSED);
            recordRejection(result.toString());
        }
    }

    private void recordRejection(String response) {
        rejection = response;
        checkNotAppliedAndRejected();
    }

    private void checkNotAppliedAndRejected() {
        if (applied != null && rejection != null) {
            port.onProblem(this + " was reported both as " + applied + " and as not applied: " + rejection);
        }
    }

    @Override
    public String toString() {
        return "the " + command.kind() + " of " + key + " with id " + id;
    }
}
