package io.gramme.node.replication.coordinator.range;

import io.gramme.node.base.requests.Phases;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.Scanned;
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
 * Collects the pages of R owners for one range. It asks only R at first, and the others when one fails or is late. One
 * of the R sends the records. Until it has, every replacement is asked for them too, so any R pages include them.
 * Confined to the shard's event loop.
 */
final class NameRound {
    /** The delay after which the remaining owners are asked. Longer than for a read, because a scan takes longer. */
    private static final long HEDGE_NANOS = 50_000_000;

    private final Shard shard;
    private final NameScanner local;
    private final Plan plan;
    private final Listener listener;
    private final long hedgeNanos;
    private final List<NamePage> pages = new ArrayList<>();
    private final List<Integer> responders = new ArrayList<>();
    private final List<FailedNode> failed = new ArrayList<>();
    private final Set<Integer> pending = new TreeSet<>();
    private int asked;
    private boolean hasRecords;
    private boolean notIndexed;
    private boolean awaitsRing;
    private boolean over;

    /**
     * @param owners the usable owners, in the order in which to ask them
     * @param needed R
     */
    record Plan(
            Route route,
            List<Integer> owners,
            int needed,
            NameRange range,
            int limit,
            boolean records,
            long deadlineNanos,
            Phases phases) {}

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

    NameRound(Shard shard, NameScanner local, Plan plan, Listener listener) {
        this.shard = shard;
        this.local = local;
        this.plan = plan;
        this.listener = listener;
        this.hedgeNanos = shard.nowNanos() + HEDGE_NANOS;
    }

    void start() {
        if (plan.owners.size() < plan.needed) {
            miss(Reason.NOT_ENOUGH_REPLICAS, plan.owners.size());
            return;
        }
        asked = plan.needed;
        pending.addAll(plan.owners.subList(0, asked));
        // The first owner is this node if possible. It scans last, while the others already work.
        for (int place = plan.needed - 1; place >= 0 && !over; place--) {
            query(plan.owners.get(place), plan.records && place == 0);
        }
    }

    void onTick(long nowNanos) {
        if (!over && nowNanos - plan.deadlineNanos >= 0) {
            pending.forEach(owner -> failed.add(new FailedNode(plan.route.view().name(owner), "no response yet")));
            miss(Reason.QUORUM_TIMEOUT, pages.size());
        }
        if (!over && notIndexed && nowNanos - hedgeNanos >= 0) {
            // The replacement is late, and the walk by hash does not need it.
            over = true;
            listener.onNotIndexed();
        }
        while (!over && nowNanos - hedgeNanos >= 0 && asked < plan.owners.size()) {
            queryAnother();
        }
    }

    private void queryAnother() {
        int owner = plan.owners.get(asked++);
        pending.add(owner);
        query(owner, plan.records && !hasRecords);
    }

    private void query(int owner, boolean records) {
        Route route = plan.route;
        NameRange range = plan.range;
        ScanNames scan = new ScanNames(
                route.partition(), route.setVersion(), range.from(), range.to(), range.reverse(), plan.limit, records);
        Answer result = new Answer(
                owner,
                records,
                plan.phases.startRequest(Phases.ReplicaAction.READ, route.view().name(owner), shard.nowNanos()));
        if (owner == route.preferences().self()) {
            local.scan(scan, result::onResult);
        } else {
            long leftMillis = (plan.deadlineNanos - shard.nowNanos()) / 1_000_000;
            shard.send(route, owner, scan, Math.min(leftMillis, shard.settings.replicaMillis()), result);
        }
    }

    private final class Answer implements Shard.OnAnswer {
        private final int owner;
        private final boolean records;
        private final Phases.PendingReplicaRequest timing;

        Answer(int owner, boolean records, Phases.PendingReplicaRequest timing) {
            this.owner = owner;
            this.records = records;
            this.timing = timing;
        }

        @Override
        public void onReply(Reply reply) {
            NameScanner.Result result = Declined.UNAVAILABLE;
            try {
                if (reply instanceof Scanned scanned) {
                    NamePage page = NamePage.decode(scanned.body(), plan.range);
                    result = page == null ? Declined.NOT_INDEXED : new NameScanner.Scan(page);
                }
            } catch (MalformedRecordException malformed) {
                fail("sent an invalid page");
                return;
            }
            onResult(result);
        }

        void onResult(NameScanner.Result result) {
            if (result instanceof NameScanner.Scan scan) {
                timing.replied(shard.nowNanos());
                hasRecords |= records;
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
            if (failure.kind() == PeerFailure.Kind.STALE_RING && !awaitsRing && !over) {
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
        if (over) {
            return;
        }
        pages.add(page);
        responders.add(owner);
        if (pages.size() == plan.needed) {
            over = true;
            listener.onPages(pages, responders);
        }
    }

    private void onOwnerFailed(int owner, String reason) {
        pending.remove(owner);
        failed.add(new FailedNode(plan.route.view().name(owner), reason));
        if (over) {
            return;
        }
        if (asked < plan.owners.size()) {
            queryAnother();
        } else if (notIndexed) {
            // Even if R may still be reached, the remaining owners may be slow, and the walk by hash can use this one.
            over = true;
            listener.onNotIndexed();
        } else if (pages.size() + pending.size() < plan.needed && !awaitsRing) {
            miss(Reason.QUORUM_FAILED, pages.size());
        }
    }

    private void onNewRing() {
        if (!over) {
            over = true;
            listener.onNewRing();
        }
    }

    private void miss(Reason reason, int received) {
        over = true;
        QuorumResult result = new QuorumResult(reason, plan.needed, received, Outcome.NONE);
        listener.onMissed(result, Failures.of(result, failed, plan.route));
    }
}
