package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.ClientTransport;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.Attempt;
import io.gramme.node.replication.coordinator.WriteResult;
import java.util.List;
import java.util.function.Consumer;

/**
 * The attempts of one change, by a client that follows the API's retry rules over a bad network. The oracle also receives
 * the responses that the client misses.
 */
final class ChangeCall {
    /** Leaves time for a paused node to receive the last attempt within the 60 seconds of the promise. */
    private static final long RETRY_WINDOW_NANOS = 50_000_000_000L;

    private static final int SILENCE_MARGIN_MILLIS = 300;

    private final DocumentClients clients;
    private final Change change;
    private final WriteRequest request;
    private final Style style;
    private final ClientTransport transport;
    private final Randomness random;
    private Consumer<Boolean> then = certain -> {};
    private int awaited;

    /** The attempts whose outcome the client does not know. */
    private int unknown;

    /** How a client identifies the attempts of a change. */
    enum Retry {
        /** A sender and a number, as the SDK does. */
        SEQUENCE,
        IDEMPOTENCY_KEY,
        NEVER
    }

    /**
     * How a client and its network behave during one call.
     *
     * @param hedgeMillis the silence after which the second attempt begins, or 0 to wait for the timeout
     * @param pauseMillis the maximum pause between attempts
     * @param losesResponse whether the response to the first attempt is lost
     * @param routes whether the first attempt goes to the first running owner
     * @param marks whether retries have {@code Gramme-Repeat}, so that they may continue after the retry window
     * @param script the machine of each attempt; empty to choose them at random
     */
    record Style(
            Retry retry,
            int hedgeMillis,
            int pauseMillis,
            boolean losesResponse,
            boolean routes,
            boolean marks,
            List<Integer> script) {
        private static final int ATTEMPTS = 4;

        /** A client that goes to the first owner, and retries at once. */
        static Style eager(Retry retry) {
            return new Style(retry, 0, 1, false, true, true, List.of());
        }

        /** A client that misses one machine's response, and retries once at another. */
        static Style twice(int first, int afterMillis, int second, boolean marks) {
            return new Style(Retry.IDEMPOTENCY_KEY, afterMillis, 1, true, false, marks, List.of(first, second));
        }

        static Style draw(Retry retry, Randomness random) {
            boolean routes = random.nextInt(2) == 0;
            boolean marks = random.nextInt(2) == 0;
            List<Integer> any = List.of();
            return switch (random.nextInt(16)) {
                case 0, 1 -> new Style(retry, 1 + random.nextInt(2), 1, false, routes, marks, any);
                case 2 -> new Style(retry, 1 + random.nextInt(300), 100, true, routes, marks, any);
                case 3 -> new Style(retry, 0, marks ? 120_000 : 48_000, true, routes, marks, any);
                default -> new Style(retry, 0, 500, false, routes, marks, any);
            };
        }

        int attempts() {
            return retry == Retry.NEVER ? 1 : script.isEmpty() ? ATTEMPTS : script.size();
        }
    }

    ChangeCall(
            DocumentClients clients,
            Change change,
            WriteRequest request,
            Style style,
            ClientTransport transport,
            Randomness random) {
        this.transport = transport;
        this.clients = clients;
        this.change = change;
        this.request = request;
        this.style = style;
        this.random = random;
    }

    /** @param onEnd receives whether the client knows the outcome of every attempt */
    void start(Consumer<Boolean> onEnd) {
        then = onEnd;
        send();
    }

    private void send() {
        if (isOver()) {
            return;
        }
        boolean late = clients.nowNanos() - change.startNanos > RETRY_WINDOW_NANOS;
        if (change.attempts > 0 && (clients.isStopped() || (late && !(style.marks && clients.isAtLevel5())))) {
            end();
            return;
        }
        int attempt = ++change.attempts;
        int budget = random.nextInt(8) == 0 ? 30 + random.nextInt(400) : Cluster.BUDGET_MILLIS;
        awaited = attempt;
        Attempt mark = !style.marks || (unknown == 0 && !late) ? Attempt.FIRST : late ? Attempt.LATE : Attempt.REPEAT;
        unknown++;
        int machine = machine(attempt);
        WriteRequest sent = attempt(budget, mark);
        clients.send(transport, machine, sent, result -> onResult(attempt, machine, sent, result));
        boolean hedges = attempt == 1 && style.hedgeMillis > 0 && style.attempts() > 1;
        clients.after(hedges ? style.hedgeMillis : budget + SILENCE_MARGIN_MILLIS, () -> next(attempt));
    }

    private int machine(int attempt) {
        if (!style.script.isEmpty()) {
            return style.script.get(attempt - 1);
        }
        return attempt == 1 && style.routes ? clients.firstOwner(change.key) : clients.anyMachine(random);
    }

    /** Each attempt has its own timings, in which its coordinator also notes how it was admitted. */
    private WriteRequest attempt(int budgetMillis, Attempt mark) {
        return new WriteRequest(
                request.key(),
                request.mutation(),
                request.context(),
                request.id(),
                request.options().withAttempt(mark),
                budgetMillis,
                request.requestId());
    }

    private void onResult(int attempt, int machine, WriteRequest sent, WriteResult result) {
        clients.writes().onResult(change, sent, machine, result);
        if (isOver() || (attempt == 1 && style.losesResponse)) {
            return;
        }
        if (!(result instanceof RequestFailure failure)) {
            unknown--;
            end();
            return;
        }
        unknown -= failure.outcome() == Outcome.NONE ? 1 : 0;
        next(attempt);
    }

    /** Stops waiting for an attempt, unless a later one has begun. */
    private void next(int attempt) {
        if (isOver() || attempt != awaited) {
            return;
        }
        awaited = 0;
        if (attempt < style.attempts()) {
            clients.after(random.nextInt(style.pauseMillis), this::send);
        } else {
            end();
        }
    }

    private boolean isOver() {
        return change.endedNanos != Long.MAX_VALUE;
    }

    private void end() {
        change.endedNanos = clients.nowNanos();
        clients.history(change.key).onProgress(change);
        then.accept(unknown == 0);
    }
}
