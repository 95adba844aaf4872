package io.gramme.chaos.strong;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.requests.Phases;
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
    private static final int SILENCE_MARGIN_MILLIS = 300;
    private static final int MAX_RESTARTS = 3;

    private final Port port;
    private final Key key;
    private final StrongCommand command;
    private final Style style;
    private final Randomness random;
    private final @Nullable RequestId id;
    private Consumer<Ending> then = ending -> {};
    private long since;
    private int sent;
    private int restarts;

    /** The attempts that are not known to have had no effect. */
    private int unresolved;

    /** Whether the call waits for the newest attempt, and not for the time of the next one. */
    private boolean waiting;

    private boolean over;
    private String lastError = "no-response";
    private StrongResult.@Nullable Applied applied;
    private @Nullable String denial;

    /** The call's environment. */
    interface Port {
        /** Sends a request to a random machine. Returns {@code false} if that is not running. */
        boolean send(StrongRequest request, Randomness random, Consumer<StrongResult> onResult);

        /** Returns the request id that nodes see when the client generates the given one. */
        RequestId named(RequestId drawn);

        void after(long millis, Runnable task);

        void count(CoverageEvent event);

        void problem(String text);
    }

    /**
     * How a client and its network behave during one call.
     *
     * @param attempts the maximum number; a change with only one has no request id
     * @param hedgeMillis the silence after which the next attempt begins, or 0 to wait for the timeout
     * @param pauseMillis the maximum pause between attempts
     * @param delayMillis the time that the first attempt spends in the network
     * @param losesResponse whether the response to the first attempt is lost
     */
    record Style(int attempts, int hedgeMillis, int pauseMillis, int delayMillis, boolean losesResponse) {
        /** A reliable network, and enough attempts to outlast a takeover. */
        static final Style CAREFUL = new Style(4, 0, 200, 0, false);

        /** @param longestMillis the maximum delay of a message */
        static Style draw(Randomness random, int longestMillis) {
            int attempts = random.nextInt(6) == 0 ? 1 : 2 + random.nextInt(5);
            int kind = attempts == 1 ? -1 : random.nextInt(24);
            int soon = 1 + random.nextInt(random.nextInt(2) == 0 ? 3 : 300);
            int late = 1 + random.nextInt(random.nextInt(2) == 0 ? 300 : longestMillis);
            return switch (kind) {
                case 0, 1 -> new Style(attempts, soon, 1, 0, false);
                case 2, 3 -> new Style(attempts, soon, 1, late, false);
                case 4, 5 -> new Style(attempts, soon, 100, 0, true);
                case 6 -> new Style(2, 0, 15_000, 0, true);
                default -> new Style(attempts, 0, 1_000, 0, false);
            };
        }
    }

    /**
     * The end of a call.
     *
     * @param result a read, a change or a final refusal; {@code null} if the call failed
     * @param mayApply whether a failed change may have been applied, or may still be
     */
    record Ending(@Nullable StrongResult result, boolean mayApply, String error) {}

    RetriedCall(Port port, Key key, StrongCommand command, Style style, Randomness random) {
        this.port = port;
        this.key = key;
        this.command = command;
        this.style = style;
        this.random = random;
        boolean named = command.isChange() && style.attempts > 1;
        this.id = named ? port.named(new RequestId(random.nextLong(), random.nextLong())) : null;
    }

    /** @param version any number; a recent version avoids a round trip */
    void start(long version, Consumer<Ending> onEnd) {
        since = version;
        then = onEnd;
        send();
    }

    private void send() {
        if (over) {
            return;
        }
        int number = ++sent;
        boolean repeat = id != null && unresolved > 0;
        int budget = random.nextInt(8) == 0 ? 20 + random.nextInt(400) : Cluster.BUDGET_MILLIS;
        StrongRequest.Attempt attempt =
                id == null ? StrongRequest.Attempt.NO_RETRY : new StrongRequest.Attempt(id, since, repeat);
        StrongRequest request = new StrongRequest(key, command, attempt, budget, "strong", new Phases());
        unresolved++;
        waiting = true;
        port.after(number == 1 ? style.delayMillis : 0, () -> {
            if (!port.send(request, random, result -> onResult(number, repeat, result))) {
                onFailure(number, Outcome.NONE, "connection-refused");
            }
        });
        boolean hedges = style.hedgeMillis > 0 && number == 1;
        port.after(hedges ? style.hedgeMillis : budget + SILENCE_MARGIN_MILLIS, () -> next(number));
    }

    private void onResult(int number, boolean repeat, StrongResult result) {
        audit(repeat, result);
        if (over || (number == 1 && style.losesResponse)) {
            return;
        }
        if (result instanceof RequestFailure failure) {
            onFailure(number, failure.outcome(), failure.reason().text());
        } else if (result instanceof StrongResult.TooLate late) {
            onTooLate(number, late);
        } else if (!(result instanceof StrongResult.Refused) || repeat || number == sent) {
            end(new Ending(result, false, ""));
        }
    }

    private void onFailure(int number, Outcome outcome, String error) {
        lastError = error;
        if (outcome == Outcome.NONE) {
            unresolved--;
        }
        next(number);
    }

    private void onTooLate(int number, StrongResult.TooLate late) {
        if (number != sent) {
            return;
        }
        if (late.outcome() == Outcome.NONE && unresolved == 1) {
            port.count(CoverageEvent.STRONG_STARTED_OVER);
            since = late.since();
            restarts = Math.min(restarts + 1, MAX_RESTARTS);
            onFailure(number, Outcome.NONE, "too-late");
        } else {
            port.count(CoverageEvent.STRONG_TOO_LATE);
            end(new Ending(null, true, "too-late"));
        }
    }

    /** Stops waiting for an attempt, unless a later one has begun. */
    private void next(int number) {
        if (over || number != sent || !waiting) {
            return;
        }
        waiting = false;
        if (sent - restarts < style.attempts) {
            port.after(random.nextInt(style.pauseMillis), this::send);
        } else {
            end(new Ending(null, command.isChange() && unresolved > 0, lastError));
        }
    }

    private void end(Ending ending) {
        over = true;
        if (ending.result instanceof StrongResult.Refused || (ending.result == null && !ending.mayApply)) {
            deny(ending.toString());
        }
        then.accept(ending);
    }

    private void audit(boolean repeat, StrongResult result) {
        if (result instanceof StrongResult.Applied now) {
            if (applied != null && !(applied.dot().equals(now.dot()) && applied.number() == now.number())) {
                port.problem(this + " was applied twice: " + applied + " and " + now);
            }
            applied = now;
            checkDenial();
        } else if (repeat && result instanceof StrongResult.Refused) {
            port.count(CoverageEvent.STRONG_REPEAT_REFUSED);
            deny(result.toString());
        }
    }

    private void deny(String response) {
        denial = response;
        checkDenial();
    }

    private void checkDenial() {
        if (applied != null && denial != null) {
            port.problem(this + " was reported both as " + applied + " and as not applied: " + denial);
        }
    }

    @Override
    public String toString() {
        return "the " + command.kind() + " of " + key + " with id " + id;
    }
}
