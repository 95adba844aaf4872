package io.gramme.node.api.http.data;

import static io.gramme.node.cluster.transport.WatchMessage.NO_TICKET;

import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.cluster.transport.WatchMessage.QueuePlace;
import io.gramme.node.replication.coordinator.KeyWait;
import io.gramme.node.replication.coordinator.StrongResult;
import java.util.function.Consumer;

/**
 * A read of a lock with {@code Prefer: queue}, which reports a free lock only when no earlier waiter is left. It never
 * acquires the lock, so a client that has gone cannot become its holder. Only the first waiter reads the lock while it
 * waits. Confined to the connection's event loop.
 */
final class LockWaiter {
    private static final Problem EARLIER_WAITER = Problem.of(
            409,
            "lock-held",
            "the lock is free, but an earlier waiter has its turn; repeat the request with the ticket in"
                    + " Preference-Applied");

    private final HttpExchange exchange;
    private final Watches.Watch watch;
    private final KeyWait wait;
    private final Consumer<Consumer<StrongResult>> read;
    private final Consumer<StrongResult> respond;
    private long ticket;

    /**
     * @param read reads the lock once
     * @param respond responds as to a read without a queue
     */
    LockWaiter(
            HttpExchange exchange,
            Watches.Watch watch,
            KeyWait wait,
            Consumer<Consumer<StrongResult>> read,
            Consumer<StrongResult> respond) {
        this.exchange = exchange;
        this.watch = watch;
        this.wait = wait;
        this.read = read;
        this.respond = respond;
    }

    /** @param earlierTicket the ticket that the client sent, or 0 */
    void start(long earlierTicket) {
        ticket = earlierTicket;
        watch.start(() -> wait.joinQueue(ticket, exchange.withErrorResponse(this::onPlace)));
    }

    private void onPlace(QueuePlace place) {
        ticket = place.ticket();
        if (place.isFirst() || !watch.sleep(Watches.TICK_MILLIS)) {
            read.accept(result -> onRead(result, place.isFirst()));
        }
    }

    private void onRead(StrongResult result, boolean isFirst) {
        boolean isFree = result instanceof StrongResult.Read lock && LockRoutes.leaseOf(lock) == null;
        if (result instanceof StrongResult.Read && !isFree && watch.sleep(Watches.TICK_MILLIS)) {
            return;
        }
        watch.close(isFree && isFirst);
        if (ticket != NO_TICKET && !exchange.isFinished()) {
            exchange.setHeader(
                    Watches.PREFERENCE_APPLIED,
                    "queue=" + ticket + (watch.seconds() > 0 ? ", wait=" + watch.seconds() : ""));
        }
        if (isFree && !isFirst) {
            exchange.problem(EARLIER_WAITER);
        } else {
            respond.accept(result);
        }
    }
}
