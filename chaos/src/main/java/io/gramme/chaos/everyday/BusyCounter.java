package io.gramme.chaos.everyday;

import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Creates a counter with a TTL, and retries some increments while others evict their receipts. When the fault ends, it
 * increments the counter through the node that has missed those writes. Each increment counts once, the counter keeps
 * its expiry, and a returned count includes the earlier increments.
 */
final class BusyCounter {
    private static final String INCREMENT = "{\"inc\":{\"\":1}}";
    private static final long TTL_MILLIS = 86_400_000;
    private static final int RETRIED_INCREMENTS = 3;
    /** Enough increments in a row to last until a fault that begins shortly after the program. */
    private static final int MAX_UNTIL_FAULT = 12;

    private static final int CONCURRENCY = 50;
    private static final int MAX_RETURN_ATTEMPTS = 40;

    private final Client client;
    private final Key key;
    private final long expiryMillis;
    private final long createdNanos;
    private final List<RetriedWrite> increments = new ArrayList<>();
    private boolean mustKeepExpiry = true;
    private int pending;
    private int remainingBusy;

    BusyCounter(Client client) {
        this.client = client;
        this.createdNanos = client.nowNanos();
        this.key = client.newKey(BucketKind.MERGE);
        this.expiryMillis = client.wallMillis() + TTL_MILLIS;
        // A thousand increments cost as much as the rest of a run.
        int maxReceipts = client.scaled(PatchReceipts.MAX_RECEIPTS);
        this.remainingBusy = 8 + (maxReceipts < CONCURRENCY || client.random.nextInt(60) == 0 ? maxReceipts : 0);
    }

    void start() {
        client.checkFinally(key, this::check);
        RetriedWrite creation = client.patch(key, INCREMENT, expiryMillis);
        increments.add(creation);
        creation.send(client.machineOtherThan(client.victim), () -> {
            mustKeepExpiry = creation.isOnMajority();
            client.faults().afterFault(() -> incrementAtVictim(MAX_RETURN_ATTEMPTS));
            // Without these, the victim has no copy of the counter when it returns.
            if (client.random.nextInt(3) > 0) {
                IntStream.range(0, RETRIED_INCREMENTS).forEach(_ -> incrementUntilFault(MAX_UNTIL_FAULT));
            }
        });
    }

    /** A patch reads first, so it is hidden on the victim only if the fault begins while it is being replicated. */
    private void incrementUntilFault(int remaining) {
        int index = increments.size();
        increment(client.victim, () -> {
            RetriedWrite ended = increments.get(index);
            if (remaining > 1 && ended.isAcknowledged() && !ended.wasRetried()) {
                incrementUntilFault(remaining - 1);
            } else {
                continueBusy();
            }
        });
    }

    /** Sends the next increments once all earlier ones have ended, and finally repeats an early one. */
    private void continueBusy() {
        if (pending > 0) {
            return;
        } else if (remainingBusy == 0) {
            increments.get(1).repeat();
        }
        for (int i = Math.min(CONCURRENCY, remainingBusy); i > 0; i--) {
            remainingBusy--;
            increment(client.machineOtherThan(client.victim), this::continueBusy);
        }
    }

    /** Waits until the victim serves reads of another key, so that no read repairs the counter. */
    private void incrementAtVictim(int attempts) {
        client.get(client.victim, Key.of(BucketKind.KEEP.bucket, "absent"), result -> {
            if (!(result instanceof RequestFailure)) {
                increment(client.victim, () -> {});
            } else if (attempts > 1) {
                client.after(20L + MAX_RETURN_ATTEMPTS - attempts, () -> incrementAtVictim(attempts - 1));
            }
        });
    }

    private void increment(int machine, Runnable onEnd) {
        long startNanos = client.nowNanos();
        long earlier = increments.stream().filter(RetriedWrite::isOnMajority).count();
        RetriedWrite increment = client.patch(key, INCREMENT, 0);
        increments.add(client.random.nextInt(2) == 0 ? increment.returningBody() : increment);
        pending++;
        increment.send(machine, () -> {
            pending--;
            boolean mayBeStale = client.faults().wasSplitSince(startNanos);
            mustKeepExpiry &= !mayBeStale;
            Written written = increment.written();
            LiveView body = written == null ? null : written.view();
            if (written != null && body != null && !mayBeStale && count(body) <= earlier) {
                client.reportProblem(
                        key,
                        "returned the count " + count(body) + " after " + earlier + " acknowledged increments, with "
                                + written.achievedQuorum());
            }
            onEnd.run();
        });
    }

    private static long count(LiveView view) {
        return view.isNotFound() ? 0 : Long.parseLong(Client.values(view).getFirst());
    }

    private void check(LiveView view) {
        long acknowledged =
                increments.stream().filter(RetriedWrite::isAcknowledged).count();
        long possible = increments.stream().filter(RetriedWrite::mayHaveApplied).count();
        boolean mayCountTwice = client.faults().wasSplitSince(createdNanos);
        if (count(view) < acknowledged || (count(view) > possible && !mayCountTwice)) {
            client.reportProblem(
                    key, "counts " + count(view) + " after " + acknowledged + " to " + possible + " increments");
        } else if (mustKeepExpiry && view.siblings().getFirst().content().expiryMillis() != expiryMillis) {
            client.reportProblem(key, "has lost the expiry with which it was created");
        }
    }
}
