package io.gramme.node.replication.coordinator.list;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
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
 * progress, and the next step encounters the failure again. A delete that missed its quorum is encountered again too,
 * because a clear lists from the replicas of that quorum. Confined to the caller's event loop.
 */
public final class Sweep {
    /** The maximum number of deletes in flight. */
    static final int MAX_DELETES_IN_FLIGHT = 32;

    private static final int CLEAR_PAGE = 250;
    private static final int COUNT_PAGE = 1_000;

    /** The maximum number of pages in a step. */
    private static final int MAX_PAGES = 4_096;

    private final Ports ports;
    private final ListRequest request;
    private final WriteRequest.@Nullable Options deleteOptions;
    private final Consumer<SweepResult> onResult;
    private final long deadlineNanos;
    private final Deadline deadline;
    private ListPosition position;
    private Epoch epoch = Epoch.NONE;
    private int pages;
    private long keys;
    private long items;
    private long bytes;
    private long unconfirmedDeletes;

    /** The dependencies, all confined to the caller's event loop. */
    public record Ports(Coordinator coordinator, Clock clock, Timers timers) {}

    private Sweep(Ports ports, ListRequest request, Deadline deadline, Consumer<SweepResult> onResult) {
        this.ports = ports;
        this.deadline = deadline;
        this.request = request;
        this.deleteOptions = request.clearOptions();
        this.onResult = onResult;
        this.position = request.from();
        this.deadlineNanos = ports.clock().monotonicNanos() + request.budgetMillis() * 1_000_000L;
    }

    /** Counts keys. The request must ask for sizes; its limit is ignored. */
    public static void count(Ports ports, ListRequest request, Consumer<SweepResult> onResult) {
        new Sweep(ports, request, Deadline.NONE, onResult).nextPage();
    }

    /**
     * Deletes up to the request's limit of keys. The request must ask for values: each key is deleted with the context
     * of its listed versions, so that a concurrent write survives if the bucket keeps siblings. A document whose
     * counter has changed since it was listed refuses that context, and is deleted with the context of a new read.
     */
    public static void clear(
            Ports ports,
            ListRequest request,
            WriteRequest.Options options,
            Deadline deadline,
            Consumer<SweepResult> onResult) {
        new Sweep(ports, request.forClear(options), deadline, onResult).nextPage();
    }

    private int remainingMillis() {
        return (int) Math.max(1, (deadlineNanos - ports.clock().monotonicNanos()) / 1_000_000);
    }

    private void nextPage() {
        int limit = deleteOptions == null ? COUNT_PAGE : (int) Math.min(CLEAR_PAGE, request.limit() - keys - items);
        ports.coordinator().list(request.forPage(position, limit, remainingMillis()), this::onListed);
    }

    private void onListed(ListResult result) {
        if (result instanceof RequestFailure failure) {
            fail(failure);
            return;
        }
        Page page = (Page) result;
        epoch = page.epoch();
        if (deleteOptions != null) {
            new Deletes(page, deleteOptions).advance();
            return;
        }
        if (page.omissions() == 0) {
            page.keys().forEach(this::add);
        }
        onPageDone(page);
    }

    private void add(ListedKey listed) {
        if (listed.isDeleted()) {
            return;
        }
        keys += listed.key().isItem() ? 0 : 1;
        items += listed.key().isItem() ? 1 : 0;
        bytes += listed.bytes();
    }

    private void onPageDone(Page page) {
        ListPosition next = page.next();
        if (page.omissions() > 0) {
            String detail = "too few owners responded for " + page.omissions()
                    + " partitions or keys of the bucket; retry when they are back";
            fail(new RequestFailure(
                    Reason.NOT_ENOUGH_REPLICAS, 0, 0, List.of(), Outcome.NONE, detail, null, null, 1_000, epoch));
            return;
        }
        pages++;
        boolean full = pages >= MAX_PAGES || (deleteOptions != null && keys + items >= request.limit());
        boolean halfBudgetUsed = deadlineNanos - ports.clock().monotonicNanos() <= request.budgetMillis() * 500_000L;
        if (next == null || full || halfBudgetUsed) {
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
        onResult.accept(new SweepResult.Step(keys, items, bytes, unconfirmedDeletes, next, epoch));
    }

    /** Deletes the keys of one page, and stops at the first failure or when the time is nearly used. */
    private final class Deletes {
        private final Page page;
        private final WriteRequest.Options options;
        private final Iterator<ListedKey> remainingKeys;
        private @Nullable RequestFailure failure;
        private int inFlight;
        private boolean advancing;
        private boolean outOfTime;

        Deletes(Page page, WriteRequest.Options options) {
            this.page = page;
            this.options = options;
            this.remainingKeys = page.keys().iterator();
        }

        /** Safe to call reentrantly. */
        void advance() {
            if (advancing) {
                return;
            }
            advancing = true;
            while (failure == null && !outOfTime && inFlight < MAX_DELETES_IN_FLIGHT && remainingKeys.hasNext()) {
                delete(remainingKeys.next(), false);
            }
            advancing = false;
            if (inFlight > 0) {
                return;
            }
            if (failure != null) {
                fail(failure);
            } else if (remainingKeys.hasNext()) {
                finish(position);
            } else {
                onPageDone(page);
            }
        }

        private void delete(ListedKey listed, boolean force) {
            CausalContext listedContext = Invariants.checkNotNull(listed.view(), "a clear lists values")
                    .context();
            Mutation delete = new Mutation.Delete(ports.clock().wallMillis(), force);
            int budgetMillis = remainingMillis();
            WriteRequest write = new WriteRequest(
                    listed.key(), delete, force ? null : listedContext, null, options, request.requestId(), deadline);
            inFlight++;
            ports.coordinator().execute(write, result -> {
                // A delete that times out could not be counted, so none starts without twice the time that this one
                // took.
                outOfTime |= remainingMillis() < 2 * (budgetMillis - remainingMillis());
                if (!(result instanceof RequestFailure failed)) {
                    add(listed);
                } else if (failed.reason() == Reason.CONFLICT && !force) {
                    delete(listed, true);
                } else {
                    unconfirmedDeletes += failed.outcome() == Outcome.NONE || listed.isDeleted() ? 0 : 1;
                    failure = failure == null ? failed : failure;
                }
                inFlight--;
                advance();
            });
        }
    }
}
