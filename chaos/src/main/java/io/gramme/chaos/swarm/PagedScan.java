package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.oracle.PaginationCheck;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One client's scan of a collection or a bucket. It requests each page from a random node and retries a failed
 * page. If a node's process ends before it responds, the scan never continues.
 */
final class PagedScan {
    private static final int MAX_R = 3;
    private static final int MAX_FAILURES = 8;
    private static final long RETRY_NANOS = 500_000_000;

    /** More pages than any scan needs, even if each of them is cut short. */
    private static final int MAX_PAGES = 1_000;

    private final Workload workload;
    private final Cluster cluster;
    private final PagedQuery query;
    private final Behavior behavior;
    private final Randomness random;
    private final PaginationCheck check;
    private ListPosition position = ListPosition.START;
    private @Nullable RequestFailure lastFailure;
    private int failures;
    private int pages;
    private boolean complete;
    private boolean stopped;
    private boolean strict;

    /** The region of the last request, in which the scan stays until a request fails. */
    private @Nullable String region;

    /**
     * @param r the smallest R of a page, or 0 for the default
     * @param maxLimit the largest limit of a page
     * @param pauseMillis the longest pause between two pages
     * @param client remembers the returned contexts
     */
    record Behavior(ListRequest.Detail detail, int r, int maxLimit, int pauseMillis, ClientContexts client) {}

    PagedScan(Workload workload, PagedQuery query, Behavior behavior, Randomness random) {
        this.workload = workload;
        this.cluster = workload.cluster();
        this.query = query;
        this.behavior = behavior;
        this.random = random;
        this.check = new PaginationCheck(cluster, workload.readCheck(), query, behavior.r);
    }

    /** Requests the first page, and all others as time passes. */
    void start() {
        continueWith(this::requestPage, 0);
    }

    /**
     * Like {@link #start}, but uses only ring members and the full timeout, so that a healthy cluster must serve it.
     */
    void startStrict() {
        strict = true;
        start();
    }

    /** One request of the scan. */
    interface Request {
        void send(int machine, ListRequest request);
    }

    /** Sends the next request after a delay, unless the scan has finished. */
    void continueWith(Request request, long delayNanos) {
        cluster.simulation().loop().schedule(delayNanos, "client", () -> {
            if (isFinished()) {
                return;
            }
            int machine = random.nextInt(cluster.machines().size());
            for (int tries = cluster.machines().size(); tries > 0 && !isReady(machine); tries--) {
                machine = (machine + 1) % cluster.machines().size();
            }
            if (isReady(machine)) {
                region = cluster.node(machine).region();
                request.send(machine, nextRequest());
            } else {
                onFailure(request, null);
            }
        });
    }

    /** A removed node cannot reach every owner, so only members qualify after a failure. */
    private boolean isReady(int machine) {
        return cluster.machine(machine).isRunning()
                && cluster.node(machine).node().isReady()
                && (region == null
                        || failures > 0
                        || region.equals(cluster.node(machine).region()))
                && ((failures == 0 && !strict) || isMember(cluster.node(machine)));
    }

    private boolean isMember(RunningNode node) {
        return cluster.running().stream()
                .map(RunningNode::ring)
                .filter(Objects::nonNull)
                .reduce((a, b) -> b.epoch().isAfter(a.epoch()) ? b : a)
                .flatMap(newest -> newest.members().byId(node.id()))
                .isPresent();
    }

    private ListRequest nextRequest() {
        return new ListRequest(
                query.selection(),
                position,
                1 + random.nextInt(behavior.maxLimit),
                behavior.detail,
                nextR(),
                strict ? Cluster.BUDGET_MILLIS : Workload.randomTimeoutMillis(random),
                "walk",
                new RequestTimeline());
    }

    /** A larger R may include an owner that has not filled its name index, and so change the order of a list. */
    private @Nullable Integer nextR() {
        return behavior.r == 0 ? null : random.nextInt(4) == 0 ? MAX_R : behavior.r;
    }

    private void requestPage(int machine, ListRequest request) {
        RunningNode node = cluster.node(machine);
        check.onRequest(node);
        workload.open().put(node.list(request, result -> onResult(node, request, result)), machine);
    }

    private void onResult(RunningNode node, ListRequest request, ListResult result) {
        if (!(result instanceof ListResult.Page page)) {
            onFailure(this::requestPage, (RequestFailure) result);
            return;
        }
        check.onPage(node, request, page);
        for (ListResult.ListedKey listed : page.keys()) {
            LiveView view = listed.view();
            if (view != null) {
                behavior.client.onRead(listed.key(), view.context());
            }
        }
        if (!page.keys().isEmpty() && ownersDiffer(page.keys().get(0).key())) {
            workload.count(CoverageEvent.OWNERS_DIFFERED);
        }
        ListPosition next = page.next();
        if (next == null) {
            workload.count(query instanceof PagedQuery.OfBucket ? CoverageEvent.LIST_ENDED : CoverageEvent.RANGE_ENDED);
        } else if (position.order() == ListPosition.Order.KEYS
                && next.order() == ListPosition.Order.HASH
                && next.name().length > 0) {
            workload.count(CoverageEvent.LIST_FELL_BACK);
        }
        onProgress(this::requestPage, next);
    }

    private boolean ownersDiffer(Key key) {
        List<ReplicaInspector.Copy> copies =
                List.copyOf(new ReplicaInspector(cluster).copiesOf(key).values());
        return copies.stream().anyMatch(copy -> !copy.isEqualTo(copies.get(0)));
    }

    /** @param next the position of the next request, or {@code null} at the end */
    void onProgress(Request request, @Nullable ListPosition next) {
        failures = 0;
        complete = next == null;
        position = next == null ? position : next;
        if (++pages == MAX_PAGES) {
            check.reportProblem("has not ended after " + pages + " pages");
        }
        continueWith(request, random.nextInt(behavior.pauseMillis + 1) * 1_000_000L);
    }

    /** @param failure {@code null} if no node is ready */
    void onFailure(Request request, @Nullable RequestFailure failure) {
        lastFailure = failure;
        failures++;
        continueWith(request, RETRY_NANOS);
    }

    /** Drops the cursor, so that the next request starts at the beginning. */
    void rewind() {
        position = ListPosition.START;
    }

    /** Sends no further requests. */
    void stop() {
        stopped = true;
    }

    boolean isComplete() {
        return complete;
    }

    boolean isFinished() {
        return complete || stopped || failures >= MAX_FAILURES || pages >= MAX_PAGES;
    }

    /** The last failure of a request, for messages. */
    @Nullable
    RequestFailure lastFailure() {
        return lastFailure;
    }

    PaginationCheck paginationCheck() {
        return check;
    }
}
