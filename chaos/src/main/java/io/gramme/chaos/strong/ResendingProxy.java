package io.gramme.chaos.strong;

import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.Receipts;
import io.gramme.ring.Key;
import java.util.function.Consumer;

/**
 * A proxy that sends each attempt of a change twice without marking the copies, and returns only one response. The
 * other copy comes first, or is delayed. Sometimes so many changes follow the first that the record drops its receipt.
 */
final class ResendingProxy implements RetriedCall.Port {
    private static final int MAX_DELAY_MILLIS = 3_000;
    private static final int FLOOD_CLIENTS = 6;
    private static final int ADDS_PER_FLOOD_CLIENT = Receipts.MAX_RETAINED / FLOOD_CLIENTS + 2;

    private final StrongClients clients;
    private final RetriedCall.Port network;
    private Consumer<StrongResult> onDiscarded = result -> {};

    ResendingProxy(StrongClients clients, RetriedCall.Port network) {
        this.clients = clients;
        this.network = network;
    }

    /** Sets the observer of the responses that the client does not receive. */
    void onDiscardedResponse(Consumer<StrongResult> observer) {
        onDiscarded = observer;
    }

    @Override
    public boolean send(StrongRequest request, Randomness random, Consumer<StrongResult> onResult) {
        boolean detectsCopies = clients.nodesDetectCopies();
        Consumer<StrongResult> respond = result ->
                onResult.accept(detectsCopies && clients.nodesDetectCopies() ? result : withUnknownOutcome(result));
        count(CoverageEvent.STRONG_RESENT);
        if (random.nextInt(2) == 0) {
            boolean sent = network.send(copy(request), random, respond);
            if (sent) {
                clients.schedule(
                        random.nextInt(MAX_DELAY_MILLIS), () -> network.send(copy(request), random, onDiscarded));
            }
            return sent;
        }
        return network.send(copy(request), random, result -> {
            onDiscarded.accept(result);
            Runnable resend = () -> network.send(copy(request), random, respond);
            if (result instanceof StrongResult.Applied
                    && request.command().kind() == StrongCommand.Kind.ADD
                    && clients.takeFlood()) {
                flood(request.key(), random, resend);
            } else {
                clients.schedule(0, resend);
            }
        });
    }

    private static StrongResult withUnknownOutcome(StrongResult result) {
        return result instanceof StrongResult.OutsideReceiptWindow late
                ? new StrongResult.OutsideReceiptWindow(late.since(), Outcome.UNKNOWN)
                : result;
    }

    private static StrongRequest copy(StrongRequest request) {
        StrongRequest.Attempt sent = request.attempt();
        StrongRequest.Attempt attempt = new StrongRequest.Attempt(sent.id(), sent.since(), sent.repeat(), true);
        return new StrongRequest(
                request.key(),
                request.command(),
                attempt,
                "copy",
                new RequestTimeline(),
                Deadline.after(request.deadline().timeoutMillis()));
    }

    private void flood(Key key, Randomness random, Runnable onEnd) {
        int[] running = {FLOOD_CLIENTS};
        for (int i = 0; i < FLOOD_CLIENTS; i++) {
            add(key, ADDS_PER_FLOOD_CLIENT, random.fork("flood " + i), () -> {
                if (--running[0] == 0) {
                    onEnd.run();
                }
            });
        }
    }

    /** Stops at the first failure, because many unknown outcomes would make the history too hard to check. */
    private void add(Key key, int remaining, Randomness random, Runnable onEnd) {
        clients.call(key, ModeledRequest.add(1, 0), RetriedCall.Behavior.RELIABLE, random, result -> {
            if (remaining > 1 && result instanceof StrongResult.Applied) {
                clients.schedule(0, () -> add(key, remaining - 1, random, onEnd));
            } else {
                onEnd.run();
            }
        });
    }

    @Override
    public void after(long millis, Runnable task) {
        network.after(millis, task);
    }

    @Override
    public void count(CoverageEvent event) {
        network.count(event);
    }

    @Override
    public void onProblem(String text) {
        network.onProblem(text);
    }
}
