package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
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
     */
    record Style(Retry retry, int hedgeMillis, int pauseMillis, boolean losesResponse, boolean routes) {
        private static final int ATTEMPTS = 4;

        static Style draw(Retry retry, Randomness random) {
            boolean routes = random.nextInt(2) == 0;
            return switch (random.nextInt(16)) {
                case 0, 1 -> new Style(retry, 1 + random.nextInt(2), 1, false, routes);
                case 2 -> new Style(retry, 1 + random.nextInt(300), 100, true, routes);
                case 3 -> new Style(retry, 0, 48_000, true, routes);
                default -> new Style(retry, 0, 500, false, routes);
            };
        }

        int attempts() {
            return retry == Retry.NEVER ? 1 : ATTEMPTS;
        }
    }

    ChangeCall(DocumentClients clients, Change change, WriteRequest request, Style style, Randomness random) {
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
        if (change.attempts > 0
                && (clients.isStopped() || clients.nowNanos() - change.beganNanos > RETRY_WINDOW_NANOS)) {
            end();
            return;
        }
        int attempt = ++change.attempts;
        int budget = random.nextInt(8) == 0 ? 30 + random.nextInt(400) : Cluster.BUDGET_MILLIS;
        awaited = attempt;
        unknown++;
        int machine = attempt == 1 && style.routes ? clients.firstOwner(change.key) : clients.anyMachine(random);
        clients.send(machine, attempt(budget), result -> onResult(attempt, machine, result));
        boolean hedges = attempt == 1 && style.hedgeMillis > 0 && style.attempts() > 1;
        clients.after(hedges ? style.hedgeMillis : budget + SILENCE_MARGIN_MILLIS, () -> next(attempt));
    }

    /** Each attempt has its own timings, in which its coordinator also notes how it was admitted. */
    private WriteRequest attempt(int budgetMillis) {
        return new WriteRequest(
                request.key(),
                request.mutation(),
                request.context(),
                request.id(),
                request.options(),
                budgetMillis,
                request.requestId());
    }

    private void onResult(int attempt, int machine, WriteResult result) {
        clients.onResult(change, request, machine, result);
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
