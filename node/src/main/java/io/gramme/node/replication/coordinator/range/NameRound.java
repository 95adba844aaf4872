package io.gramme.node.replication.coordinator.range;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.range.NameScanner.Declined;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.NameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects the pages of R owners for one range. It queries only R at first, and the others when one fails or is late.
 * One of the R sends the records. Until it has, every replacement is asked for them too, so any R pages include them.
 * Confined to the shard's event loop.
 */
final class NameRound {
    /** The delay after which the remaining owners are queried. Longer than for a read, because a scan takes longer. */
    private static final long HEDGE_NANOS = 50_000_000;

    private final Shard shard;
    private final NameScanner localScanner;
    private final Plan plan;
    private final Listener listener;
    private final long hedgeDeadlineNanos;
    private final List<NamePage> pages = new ArrayList<>();
    private final List<Integer> responders = new ArrayList<>();
    private final List<FailedNode> failed = new ArrayList<>();
    private final Set<Integer> pending = new TreeSet<>();
    private int queriedCount;
    private boolean hasRecords;
    private boolean notIndexed;
    private boolean awaitsRing;
    private boolean finished;

    /**
     * @param owners the usable owners, in the order in which to query them
     * @param needed R
     */
    record Plan(
            Route route,
            List<Integer> owners,
            int needed,
            NameRange range,
            int limit,
            boolean withRecords,
            long deadlineNanos,
            RequestTimeline phases,
            MemoryHold memory) {}

    /** Receives exactly one call, possibly from within {@link #start}. */
    interface Listener {
        /** @param responders the owners that sent the pages */
        void onPages(List<NamePage> pages, List<Integer> responders);

        /** R cannot be reached soon, and at least one owner has yet to fill its name index. */
        void onNotIndexed();

        /** An owner reported a newer ring, which has now arrived. */
        void onNewRing();

        void onMissed(QuorumResult result, RequestFailure failure);
    }

    NameRound(Shard shard, NameScanner localScanner, Plan plan, Listener listener) {
        this.shard = shard;
        this.localScanner = localScanner;
        this.plan = plan;
        this.listener = listener;
        this.hedgeDeadlineNanos = shard.nowNanos() + HEDGE_NANOS;
    }

    void start() {
        if (plan.owners.size() < plan.needed) {
            failQuorum(Reason.NOT_ENOUGH_REPLICAS, plan.owners.size());
            return;
        }
        queriedCount = plan.needed;
        pending.addAll(plan.owners.subList(0, queriedCount));
        // The first owner is this node if possible. It scans last, while the others already work.
        for (int index = plan.needed - 1; index >= 0 && !finished; index--) {
            query(plan.owners.get(index), plan.withRecords && index == 0);
        }
    }

    void onTick(long nowNanos) {
        if (!finished && nowNanos - plan.deadlineNanos >= 0) {
            pending.forEach(owner -> failed.add(new FailedNode(plan.route.view().name(owner), "no response yet")));
            failQuorum(Reason.QUORUM_TIMEOUT, pages.size());
        }
        if (!finished && notIndexed && nowNanos - hedgeDeadlineNanos >= 0) {
            // The replacement is late, and the scan by hash does not need it.
            finished = true;
            listener.onNotIndexed();
        }
        while (!finished && nowNanos - hedgeDeadlineNanos >= 0 && queriedCount < plan.owners.size()) {
            queryAnother();
        }
    }

    private void queryAnother() {
        int owner = plan.owners.get(queriedCount++);
        pending.add(owner);
        query(owner, plan.withRecords && !hasRecords);
    }

    private void query(int owner, boolean withRecords) {
        Route route = plan.route;
        NameRange range = plan.range;
        ScanNames scan = new ScanNames(
                route.partition(),
                route.replicaSetVersion(),
                range.from(),
                range.to(),
                range.reverse(),
                plan.limit,
                withRecords);
        PageCallback callback = new PageCallback(
                owner,
                withRecords,
                plan.phases.startRequest(
                        RequestTimeline.ReplicaAction.READ, route.view().name(owner), shard.nowNanos()));
        if (owner == route.preferences().self()) {
            localScanner.scan(scan, callback::onResult);
        } else {
            long remainingMillis = (plan.deadlineNanos - shard.nowNanos()) / 1_000_000;
            shard.send(route, owner, scan, Math.min(remainingMillis, shard.settings.replicaTimeoutMillis()), callback);
        }
    }

    private final class PageCallback implements Shard.ReplyCallback {
        private final int owner;
        private final boolean withRecords;
        private final RequestTimeline.PendingReplicaRequest timing;

        PageCallback(int owner, boolean withRecords, RequestTimeline.PendingReplicaRequest timing) {
            this.owner = owner;
            this.withRecords = withRecords;
            this.timing = timing;
        }

        @Override
        public void onReply(Reply reply) {
            NameScanner.Result result = Declined.UNAVAILABLE;
            try {
                if (reply instanceof ScanReply scanReply) {
                    NamePage page = NamePage.decode(scanReply.body(), plan.range);
                    result = page == null ? Declined.NOT_INDEXED : new NameScanner.Scan(page);
                }
            } catch (MalformedRecordException e) {
                fail("sent an invalid page");
                return;
            }
            onResult(result);
        }

        void onResult(NameScanner.Result result) {
            if (result instanceof NameScanner.Scan scan) {
                timing.replied(shard.nowNanos());
                hasRecords |= withRecords;
                onPage(owner, scan.page());
            } else {
                notIndexed |= result == Declined.NOT_INDEXED;
                fail(
                        result == Declined.NOT_INDEXED
                                ? "name index not filled yet"
                                : "not repaired yet, or cannot read its copy");
            }
        }

        @Override
        public void onFailure(PeerFailure failure) {
            if (failure.kind() == PeerFailure.Kind.STALE_RING && !awaitsRing && !finished) {
                awaitsRing = shard.awaitRing(plan.route.epoch(), NameRound.this::onNewRing);
            }
            fail(failure.reason());
        }

        private void fail(String reason) {
            timing.failed(shard.nowNanos(), reason);
            onOwnerFailed(owner, reason);
        }
    }

    private void onPage(int owner, NamePage page) {
        pending.remove(owner);
        if (finished) {
            return;
        }
        pages.add(page.keptIn(plan.memory));
        responders.add(owner);
        if (pages.size() == plan.needed) {
            finished = true;
            listener.onPages(pages, responders);
        }
    }

    private void onOwnerFailed(int owner, String reason) {
        pending.remove(owner);
        failed.add(new FailedNode(plan.route.view().name(owner), reason));
        if (finished) {
            return;
        }
        if (queriedCount < plan.owners.size()) {
            queryAnother();
        } else if (notIndexed) {
            // Even if R may still be reached, the remaining owners may be slow, and the scan by hash can use this one.
            finished = true;
            listener.onNotIndexed();
        } else if (pages.size() + pending.size() < plan.needed && !awaitsRing) {
            failQuorum(Reason.QUORUM_FAILED, pages.size());
        }
    }

    private void onNewRing() {
        if (!finished) {
            finished = true;
            listener.onNewRing();
        }
    }

    private void failQuorum(Reason reason, int received) {
        finished = true;
        QuorumResult result = new QuorumResult(reason, plan.needed, received, Outcome.NONE);
        listener.onMissed(result, Failures.of(result, failed, plan.route));
    }
}
