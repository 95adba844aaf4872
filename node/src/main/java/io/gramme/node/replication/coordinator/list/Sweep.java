package io.gramme.node.replication.coordinator.list;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.Listed;
import io.gramme.node.replication.coordinator.ListResult.Page;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.SweepResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Epoch;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One step of a count or a clear (decision 65). It takes pages of a selection for up to half of its time, and counts or
 * deletes their keys. The node keeps no state between steps, so the client can continue at any node.
 *
 * <p>A step never moves past a key that it could not read or delete. If it has made progress by then, it reports that
 * progress, and the next step meets the failure again. A delete that missed its quorum is met again too, because a
 * clear lists from the replicas of that quorum. Confined to the caller's event loop.
 */
public final class Sweep {
    /** The maximum number of deletes in flight. */
    static final int MAX_DELETES = 32;

    private static final int CLEAR_PAGE = 250;
    private static final int COUNT_PAGE = 1_000;

    /** The maximum number of pages in a step. */
    private static final int MAX_PAGES = 4_096;

    private final Ports ports;
    private final ListRequest request;
    private final WriteRequest.@Nullable Options deleting;
    private final Consumer<SweepResult> onResult;
    private final long deadlineNanos;
    private ListPosition position;
    private Epoch epoch = Epoch.NONE;
    private int pages;
    private long keys;
    private long items;
    private long bytes;
    private long unconfirmed;

    /** The dependencies, all confined to the caller's event loop. */
    public record Ports(Coordinator coordinator, Clock clock, Timers timers) {}

    private Sweep(Ports ports, ListRequest request, Consumer<SweepResult> onResult) {
        this.ports = ports;
        this.request = request;
        this.deleting = request.clearing();
        this.onResult = onResult;
        this.position = request.from();
        this.deadlineNanos = ports.clock().monotonicNanos() + request.budgetMillis() * 1_000_000L;
    }

    /** Counts keys. The request must ask for sizes; its limit is ignored. */
    public static void count(Ports ports, ListRequest request, Consumer<SweepResult> onResult) {
        new Sweep(ports, request, onResult).nextPage();
    }

    /**
     * Deletes up to the request's limit of keys. The request must ask for values: each key is deleted with the context
     * of its listed versions, so that a concurrent write survives if the bucket keeps siblings. A document whose
     * counter has changed since it was listed refuses that context, and is deleted as a new read shows it.
     */
    public static void clear(
            Ports ports, ListRequest request, WriteRequest.Options options, Consumer<SweepResult> onResult) {
        new Sweep(ports, request.forClear(options), onResult).nextPage();
    }

    private int remainingMillis() {
        return (int) Math.max(1, (deadlineNanos - ports.clock().monotonicNanos()) / 1_000_000);
    }

    private void nextPage() {
        int limit = deleting == null ? COUNT_PAGE : (int) Math.min(CLEAR_PAGE, request.limit() - keys - items);
        ports.coordinator().list(request.part(position, limit, remainingMillis()), this::onListed);
    }

    private void onListed(ListResult result) {
        if (result instanceof RequestFailure failure) {
            fail(failure);
            return;
        }
        Page page = (Page) result;
        epoch = page.epoch();
        if (deleting != null) {
            new Deletes(page, deleting).advance();
            return;
        }
        if (page.unread() == 0) {
            page.keys().forEach(this::add);
        }
        onPageDone(page);
    }

    private void add(Listed listed) {
        if (listed.isDeleted()) {
            return;
        }
        keys += listed.key().isItem() ? 0 : 1;
        items += listed.key().isItem() ? 1 : 0;
        bytes += listed.bytes();
    }

    private void onPageDone(Page page) {
        ListPosition next = page.next();
        if (page.unread() > 0) {
            String detail = "too few owners responded for " + page.unread()
                    + " partitions or keys of the bucket; retry when they are back";
            fail(new RequestFailure(
                    Reason.NOT_ENOUGH_REPLICAS, 0, 0, List.of(), Outcome.NONE, detail, null, null, 1_000, epoch));
            return;
        }
        pages++;
        boolean full = pages >= MAX_PAGES || (deleting != null && keys + items >= request.limit());
        boolean late = deadlineNanos - ports.clock().monotonicNanos() <= request.budgetMillis() * 500_000L;
        if (next == null || full || late) {
            finish(next);
        } else {
            position = next;
            ports.timers().schedule(0, this::nextPage);
        }
    }

    private void fail(RequestFailure failure) {
        if (pages > 0 || keys + items > 0) {
            finish(position);
        } else {
            onResult.accept(failure);
        }
    }

    private void finish(@Nullable ListPosition next) {
        onResult.accept(new SweepResult.Step(keys, items, bytes, unconfirmed, next, epoch));
    }

    /** Deletes the keys of one page, and stops at the first failure or when the time is nearly used. */
    private final class Deletes {
        private final Page page;
        private final WriteRequest.Options options;
        private final Iterator<Listed> waiting;
        private @Nullable RequestFailure failure;
        private int inFlight;
        private boolean advancing;
        private boolean late;

        Deletes(Page page, WriteRequest.Options options) {
            this.page = page;
            this.options = options;
            this.waiting = page.keys().iterator();
        }

        /** Safe to call reentrantly. */
        void advance() {
            if (advancing) {
                return;
            }
            advancing = true;
            while (failure == null && !late && inFlight < MAX_DELETES && waiting.hasNext()) {
                delete(waiting.next(), false);
            }
            advancing = false;
            if (inFlight > 0) {
                return;
            }
            if (failure != null) {
                fail(failure);
            } else if (waiting.hasNext()) {
                finish(position);
            } else {
                onPageDone(page);
            }
        }

        private void delete(Listed listed, boolean force) {
            CausalContext seen =
                    Invariants.present(listed.view(), "a clear lists values").context();
            Mutation delete = new Mutation.Delete(ports.clock().wallMillis(), force);
            int budgetMillis = remainingMillis();
            WriteRequest write = new WriteRequest(
                    listed.key(), delete, force ? null : seen, null, options, budgetMillis, request.requestId());
            inFlight++;
            ports.coordinator().execute(write, result -> {
                // A delete that times out could not be counted, so none starts without twice the time that this one
                // took.
                late |= remainingMillis() < 2 * (budgetMillis - remainingMillis());
                if (!(result instanceof RequestFailure failed)) {
                    add(listed);
                } else if (failed.reason() == Reason.CONFLICT && !force) {
                    delete(listed, true);
                } else {
                    unconfirmed += failed.outcome() == Outcome.NONE || listed.isDeleted() ? 0 : 1;
                    failure = failure == null ? failed : failure;
                }
                inFlight--;
                advance();
            });
        }
    }
}
