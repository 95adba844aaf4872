package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.WriteResult;
import java.util.List;
import java.util.function.Consumer;

/**
 * The attempts of one change, by a client that follows the API's retry rules over a bad network. The oracle also
 * receives the responses that the client misses.
 */
final class ChangeCall {
    /** Leaves time for a paused node to receive the last attempt within the 60 seconds of the guarantee. */
    private static final long RETRY_WINDOW_NANOS = 50_000_000_000L;

    private static final int TIMEOUT_MARGIN_MILLIS = 300;

    private final DocumentClients clients;
    private final DocumentChange change;
    private final WriteRequest request;
    private final Behavior behavior;
    private final Randomness random;
    private Consumer<Boolean> endListener = outcomeKnown -> {};
    private int awaitedAttempt;

    /** The attempts whose outcome the client does not know. */
    private int unknownOutcomes;

    /** How a client identifies the attempts of a change. */
    enum RetryMode {
        /** A sender and a number, as the SDK does. */
        SEQUENCE,
        IDEMPOTENCY_KEY,
        NEVER
    }

    /**
     * How a client and its network behave during one call.
     *
     * @param hedgeMillis the time without a response after which the second attempt begins, or 0 to wait for the
     *     timeout
     * @param pauseMillis the maximum pause between attempts
     * @param losesResponse whether the response to the first attempt is lost
     * @param routesToOwner whether the first attempt goes to the first running owner
     * @param marksRetries whether retries have {@code Gramme-Repeat}, so that they may continue after the retry window
     * @param attemptMachines the machine of each attempt; empty to choose them at random
     */
    record Behavior(
            RetryMode retryMode,
            int hedgeMillis,
            int pauseMillis,
            boolean losesResponse,
            boolean routesToOwner,
            boolean marksRetries,
            List<Integer> attemptMachines) {
        private static final int MAX_ATTEMPTS = 4;

        /** A client that goes to the first owner, and retries at once. */
        static Behavior immediateRetry(RetryMode retryMode) {
            return new Behavior(retryMode, 0, 1, false, true, true, List.of());
        }

        /** A client that misses one machine's response, and retries once at another. */
        static Behavior retryOnce(int first, int delayMillis, int second, boolean marksRetries) {
            return new Behavior(
                    RetryMode.IDEMPOTENCY_KEY, delayMillis, 1, true, false, marksRetries, List.of(first, second));
        }

        static Behavior random(RetryMode retryMode, Randomness random) {
            boolean routesToOwner = random.nextInt(2) == 0;
            boolean marksRetries = random.nextInt(2) == 0;
            List<Integer> noMachines = List.of();
            return switch (random.nextInt(16)) {
                case 0, 1 ->
                    new Behavior(retryMode, 1 + random.nextInt(2), 1, false, routesToOwner, marksRetries, noMachines);
                case 2 ->
                    new Behavior(
                            retryMode, 1 + random.nextInt(300), 100, true, routesToOwner, marksRetries, noMachines);
                case 3 ->
                    new Behavior(
                            retryMode,
                            0,
                            marksRetries ? 120_000 : 48_000,
                            true,
                            routesToOwner,
                            marksRetries,
                            noMachines);
                default -> new Behavior(retryMode, 0, 500, false, routesToOwner, marksRetries, noMachines);
            };
        }

        int maxAttempts() {
            return retryMode == RetryMode.NEVER ? 1 : attemptMachines.isEmpty() ? MAX_ATTEMPTS : attemptMachines.size();
        }
    }

    ChangeCall(
            DocumentClients clients,
            DocumentChange change,
            WriteRequest request,
            Behavior behavior,
            Randomness random) {
        this.clients = clients;
        this.change = change;
        this.request = request;
        this.behavior = behavior;
        this.random = random;
    }

    /** @param onEnd receives whether the client knows the outcome of every attempt */
    void start(Consumer<Boolean> onEnd) {
        endListener = onEnd;
        send();
    }

    private void send() {
        if (hasEnded()) {
            return;
        }
        boolean late = clients.nowNanos() - change.startNanos > RETRY_WINDOW_NANOS;
        if (change.attempts > 0
                && (clients.isStopped() || (late && !(behavior.marksRetries && clients.isAtLevel5())))) {
            end();
            return;
        }
        int attempt = ++change.attempts;
        int budgetMillis = random.nextInt(8) == 0 ? 30 + random.nextInt(400) : Cluster.BUDGET_MILLIS;
        awaitedAttempt = attempt;
        change.lastAttemptNanos = clients.nowNanos();
        RetryStatus mark = late ? RetryStatus.LATE : unknownOutcomes == 0 ? RetryStatus.FIRST : RetryStatus.REPEAT;
        if (!behavior.marksRetries) {
            mark = request.id() == null ? RetryStatus.FIRST : RetryStatus.POSSIBLE_COPY;
        }
        unknownOutcomes++;
        int machine = chooseMachine(attempt);
        WriteRequest sent = attemptRequest(budgetMillis, mark);
        clients.send(machine, sent, result -> onResult(attempt, machine, sent, result));
        boolean hedges = attempt == 1 && behavior.hedgeMillis > 0 && behavior.maxAttempts() > 1;
        clients.after(hedges ? behavior.hedgeMillis : budgetMillis + TIMEOUT_MARGIN_MILLIS, () -> retryOrEnd(attempt));
    }

    private int chooseMachine(int attempt) {
        if (!behavior.attemptMachines.isEmpty()) {
            return behavior.attemptMachines.get(attempt - 1);
        }
        return attempt == 1 && behavior.routesToOwner ? clients.firstOwner(change.key) : clients.anyMachine(random);
    }

    /** Each attempt has its own timings, in which its coordinator also records how it was admitted. */
    private WriteRequest attemptRequest(int budgetMillis, RetryStatus mark) {
        Mutation mutation = request.mutation();
        if (change.reserialized != null && change.attempts % 2 == 0) {
            mutation = change.reserialized;
            clients.count(CoverageEvent.PATCH_RESERIALIZED);
        }
        return new WriteRequest(
                request.key(),
                mutation,
                request.context(),
                request.id(),
                request.options().withRetryStatus(mark),
                request.requestId(),
                Deadline.after(budgetMillis));
    }

    private void onResult(int attempt, int machine, WriteRequest sent, WriteResult result) {
        clients.writeChecks().onResult(change, sent, machine, result);
        if (hasEnded() || (attempt == 1 && behavior.losesResponse)) {
            return;
        }
        if (!(result instanceof RequestFailure failure)) {
            unknownOutcomes--;
            end();
            return;
        }
        unknownOutcomes -= failure.outcome() == Outcome.NONE ? 1 : 0;
        retryOrEnd(attempt);
    }

    /** Stops waiting for an attempt, unless a later one has begun. */
    private void retryOrEnd(int attempt) {
        if (hasEnded() || attempt != awaitedAttempt) {
            return;
        }
        awaitedAttempt = 0;
        if (attempt < behavior.maxAttempts()) {
            clients.after(random.nextInt(behavior.pauseMillis), this::send);
        } else {
            end();
        }
    }

    private boolean hasEnded() {
        return change.endedNanos != Long.MAX_VALUE;
    }

    private void end() {
        change.endedNanos = clients.nowNanos();
        clients.history(change.key).onProgress(change);
        endListener.accept(unknownOutcomes == 0);
    }
}
