package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.chaos.oracle.WalkCheck;
import io.gramme.chaos.oracle.WalkQuery;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.requests.Phases;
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
 * One client's walk through a collection or a bucket. It requests each page from a random node and retries a failed
 * page. If a node's process ends before it responds, the walk never continues.
 */
final class Walk {
    private static final int MAX_R = 3;
    private static final int MAX_FAILURES = 8;
    private static final long RETRY_NANOS = 500_000_000;

    /** More pages than any walk needs, even if each of them is cut short. */
    private static final int MAX_PAGES = 1_000;

    private final Workload workload;
    private final Cluster cluster;
    private final WalkQuery query;
    private final Style style;
    private final Randomness random;
    private final WalkCheck check;
    private ListPosition position = ListPosition.START;
    private @Nullable RequestFailure failure;
    private int failures;
    private int pages;
    private boolean complete;
    private boolean stopped;
    private boolean careful;

    /** The region of the last request, in which the walk stays until a request fails. */
    private @Nullable String region;

    /**
     * @param r the smallest R of a page, or 0 for the default
     * @param maxLimit the largest limit of a page
     * @param pauseMillis the longest pause between two pages
     * @param client remembers the returned contexts
     */
    record Style(ListRequest.Detail detail, int r, int maxLimit, int pauseMillis, ClientMemory client) {}

    Walk(Workload workload, WalkQuery query, Style style, Randomness random) {
        this.workload = workload;
        this.cluster = workload.cluster();
        this.query = query;
        this.style = style;
        this.random = random;
        this.check = new WalkCheck(cluster, workload.reads(), query, style.r);
    }

    /** Requests the first page, and all others as time passes. */
    void start() {
        continueWith(this::requestPage, 0);
    }

    /** Like {@link #start}, but uses only ring members and the full timeout, so that a healthy cluster must serve it. */
    void startCarefully() {
        careful = true;
        start();
    }

    /** One request of the walk. */
    interface Request {
        void send(int machine, ListRequest request);
    }

    /** Sends the next request after a delay, unless the walk is over. */
    void continueWith(Request request, long delayNanos) {
        cluster.simulation().loop().schedule(delayNanos, "client", () -> {
            if (isOver()) {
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
                && ((failures == 0 && !careful) || isMember(cluster.node(machine)));
    }

    private boolean isMember(RunningNode node) {
        return cluster.running().stream()
                .map(RunningNode::ring)
                .filter(Objects::nonNull)
                .reduce((one, other) -> other.epoch().isAfter(one.epoch()) ? other : one)
                .flatMap(newest -> newest.members().byId(node.id()))
                .isPresent();
    }

    private ListRequest nextRequest() {
        return new ListRequest(
                query.selection(),
                position,
                1 + random.nextInt(style.maxLimit),
                style.detail,
                nextR(),
                careful ? Cluster.BUDGET_MILLIS : Workload.budget(random),
                "walk",
                new Phases());
    }

    /** A larger R may include an owner that has not filled its name index, and so change the order of a list. */
    private @Nullable Integer nextR() {
        return style.r == 0 ? null : random.nextInt(4) == 0 ? MAX_R : style.r;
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
        for (ListResult.Listed listed : page.keys()) {
            LiveView view = listed.view();
            if (view != null) {
                style.client.onRead(listed.key(), view.context());
            }
        }
        if (!page.keys().isEmpty() && differs(page.keys().get(0).key())) {
            workload.count(CoverageEvent.OWNERS_DIFFERED);
        }
        ListPosition next = page.next();
        if (next == null) {
            workload.count(query instanceof WalkQuery.OfBucket ? CoverageEvent.LIST_ENDED : CoverageEvent.RANGE_ENDED);
        } else if (position.order() == ListPosition.Order.KEYS
                && next.order() == ListPosition.Order.HASH
                && next.name().length > 0) {
            workload.count(CoverageEvent.LIST_FELL_BACK);
        }
        onProgress(this::requestPage, next);
    }

    private boolean differs(Key key) {
        List<Replicas.Copy> copies = List.copyOf(new Replicas(cluster).of(key).values());
        return copies.stream().anyMatch(copy -> !copy.isEqualTo(copies.get(0)));
    }

    /** @param next the position of the next request, or {@code null} at the end */
    void onProgress(Request request, @Nullable ListPosition next) {
        failures = 0;
        complete = next == null;
        position = next == null ? position : next;
        if (++pages == MAX_PAGES) {
            check.problem("has not ended after " + pages + " pages");
        }
        continueWith(request, random.nextInt(style.pauseMillis + 1) * 1_000_000L);
    }

    /** @param failed {@code null} if no node is ready */
    void onFailure(Request request, @Nullable RequestFailure failed) {
        failure = failed;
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

    boolean isOver() {
        return complete || stopped || failures >= MAX_FAILURES || pages >= MAX_PAGES;
    }

    /** The last failure of a request, for messages. */
    @Nullable
    RequestFailure failure() {
        return failure;
    }

    WalkCheck check() {
        return check;
    }
}
