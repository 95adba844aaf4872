package io.gramme.node.replication.find;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Collects the entries of one range from R owners of every partition. It queries only R at first, and the others for
 * the partitions that an owner declines or is late with. Confined to the shard's event loop.
 */
final class TermRound {
    /** The delay after which the remaining owners are queried. */
    private static final long HEDGE_NANOS = 100_000_000;

    private static final int BUILDING_RETRY_MILLIS = 1_000;

    private final Shard shard;
    private final TermRequests requests;
    private final Coverage coverage;
    private final Listener listener;
    private final long hedgeDeadlineNanos;
    private final List<TermPage> pages = new ArrayList<>();
    private final List<FailedNode> failed = new ArrayList<>();
    private final List<Integer> pendingNodes = new ArrayList<>();
    /** The partitions that an owner has declined while it was building the index. */
    private final BitSet building = new BitSet();

    private boolean hedged;
    private boolean awaitsRing;
    private boolean finished;

    /** Receives exactly one call, possibly from within {@link #advance}. */
    interface Listener {
        void onPage(TermPage page);

        /** An owner reported a newer ring, which has now arrived. */
        void onNewRing();

        void onFailure(RequestFailure failure);
    }

    TermRound(TermRequests requests, Coverage coverage, Listener listener) {
        this.shard = requests.shard();
        this.requests = requests;
        this.coverage = coverage;
        this.listener = listener;
        this.hedgeDeadlineNanos = shard.nowNanos() + HEDGE_NANOS;
    }

    /** Starts the round, or continues it after a response. */
    void advance() {
        if (finished) {
            return;
        } else if (coverage.firstIncomplete() < 0) {
            finished = true;
            listener.onPage(TermPage.merge(requests.range(), pages, requests.limit()));
            return;
        }
        coverage.assign(hedged).forEach(this::query);
        int impossible = finished || awaitsRing ? -1 : coverage.firstImpossible();
        if (impossible >= 0) {
            fail(impossible, failed.isEmpty() ? Reason.NOT_ENOUGH_REPLICAS : Reason.QUORUM_FAILED);
        }
    }

    void onTick(long nowNanos) {
        if (!finished && nowNanos - requests.deadlineNanos() >= 0) {
            pendingNodes.forEach(node -> addFailure(node, "no response yet"));
            fail(coverage.firstIncomplete(), Reason.QUORUM_TIMEOUT);
        } else if (!hedged && nowNanos - hedgeDeadlineNanos >= 0) {
            hedged = true;
            advance();
        }
    }

    private void query(Integer node, BitSet partitions) {
        pendingNodes.add(node);
        requests.send(
                node,
                partitions,
                page -> {
                    pages.add(page);
                    if (!page.partitions().equals(partitions)) {
                        onDeclined(node, partitions, page);
                    }
                    onResponse(node, partitions, page.partitions());
                },
                failure -> {
                    if (failure.kind() == PeerFailure.Kind.STALE_RING && !awaitsRing && !finished) {
                        awaitsRing = shard.awaitRing(requests.ring().epoch(), this::onNewRing);
                    }
                    addFailure(node, failure.reason());
                    onResponse(node, partitions, new BitSet());
                });
    }

    private void onDeclined(int node, BitSet requested, TermPage page) {
        addFailure(node, page.building() ? "index not built yet" : "not repaired yet, or cannot read its copy");
        if (page.building()) {
            requested.stream().filter(p -> !page.partitions().get(p)).forEach(building::set);
        }
    }

    private void addFailure(int node, String reason) {
        failed.add(new FailedNode(shard.ports.views().current().name(node), reason));
    }

    private void onResponse(Integer node, BitSet requested, BitSet scanned) {
        pendingNodes.remove(/* element */ node);
        coverage.onResponse(requested, scanned);
        advance();
    }

    private void onNewRing() {
        if (!finished) {
            finished = true;
            listener.onNewRing();
        }
    }

    private void fail(int partition, Reason reason) {
        finished = true;
        Route route = Invariants.checkNotNull(shard.route(partition), "a ring is never forgotten");
        int needed = coverage.needed(partition);
        int received = coverage.scanned(partition);
        RequestFailure missed = Failures.of(new QuorumResult(reason, needed, received, Outcome.NONE), failed, route);
        boolean isBuilding = building.get(partition);
        listener.onFailure(new RequestFailure(
                isBuilding ? Reason.INDEX_BUILDING : reason,
                needed,
                received,
                missed.failed(),
                Outcome.NONE,
                isBuilding
                        ? "the index is still being built; retry once it is ready"
                        : "a find needs every partition, but in partition " + partition + " " + missed.detail(),
                null,
                null,
                isBuilding ? BUILDING_RETRY_MILLIS : missed.retryAfterMillis(),
                missed.epoch()));
    }
}
