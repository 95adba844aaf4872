package io.gramme.node.replication.coordinator.service;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.read.ReadCore;
import io.gramme.node.replication.coordinator.read.ReadOperation;
import io.gramme.node.replication.coordinator.read.SloppyCompletion;
import io.gramme.node.replication.coordinator.read.SpareOwners;
import io.gramme.node.replication.coordinator.read.VersionSearch;
import io.gramme.node.replication.coordinator.relay.MultiRegionRead;
import io.gramme.node.replication.coordinator.relay.Relays;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import java.util.function.Consumer;

/** Coordinates reads. Any node can do so, because a read creates no dot. Confined to the shard's event loop. */
final class ReadHandler implements RequestHandler<ReadRequest, ReadResult> {
    private static final String VERSIONS_LOST =
            "no node has the versions that Gramme-Read-After requires; they were lost,"
                    + " for example in a restore. Read without the header (Session.forget in the SDK), or write the key again";

    private final Shard shard;
    private final Relays relays;
    private final SpareOwners spareOwners;

    ReadHandler(Shard shard, Relays relays) {
        this.relays = relays;
        this.shard = shard;
        this.spareOwners = new SpareOwners(shard.settings.hedgeReadsFrom(), shard::requestsInFlight);
    }

    @Override
    public void start(ReadRequest request, Route route, Consumer<ReadResult> onResult) {
        shard.recordMemory.await(request, route, onResult, (hasWaited, onRead) -> {
            if (hasWaited) {
                restart(request, newestRoute(route.partition()), onRead);
            } else {
                read(request, route, onRead);
            }
        });
    }

    private void read(ReadRequest request, Route route, Consumer<ReadResult> onResult) {
        BucketSettings bucket = shard.ports.buckets().settings(request.key().bucket());
        Quorums.Result quorum = Quorums.read(request, bucket, shard.settings, route);
        ConsistencyLevel level = quorum.level();
        if (level == null) {
            onResult.accept(Invariants.checkNotNull(quorum.failure(), "a quorum without level and failure"));
            return;
        }
        int spareSlots = spareOwners.choose(
                route.preferences(), level, node -> route.view().peer(node).reachable(), shard.nowNanos());

        Consumer<QuorumRead> onRead = outcome -> {
            if (hasOutdatedRegions(route, outcome, Quorums.readRegions(request, bucket))) {
                restart(request, newestRoute(route.partition()), onResult);
                return;
            }
            if (outcome instanceof QuorumRead.Failed missed && missed.staleResult() != null) {
                searchVersions(request, missed.failure(), onResult);
                return;
            }
            ReadResult result = resultOf(outcome, bucket);
            long bytes = result instanceof ReadResult.Found found ? bytes(found) : 0;
            shard.ports
                    .recentRequests()
                    .onRequest(request.key(), false, bytes, request.timeline().startedNanos());
            onResult.accept(result);
        };
        SloppyCompletion completion = SloppyCompletion.forValues(shard, bucket);
        if (route.ring().regions().isMultiRegion()) {
            ReadRequest resolved = request.withRegions(Quorums.readRegions(request, bucket));
            new MultiRegionRead(relays, route, resolved, level, onRead)
                    .completedBy(completion)
                    .chargedTo(request.requestId())
                    .start(spareSlots);
            return;
        }
        ReadCore.Options options =
                new ReadCore.Options(request.consistent(), request.readAfter(), true).completedBy(completion);
        ReadOperation.Query query =
                new ReadOperation.Query(request.key(), level, options, shard.budgetMillis(request), request.timeline());
        new ReadOperation(shard, route, query, onRead)
                .chargedTo(request.requestId())
                .start(spareSlots);
    }

    /** Repeats a stale read with the key's current context if the session's versions were purged or trimmed. */
    private void searchVersions(ReadRequest request, RequestFailure staleFailure, Consumer<ReadResult> onResult) {
        Route route = Invariants.checkNotNull(shard.route(request.key()), "a ring is never forgotten");
        CausalContext required = Invariants.checkNotNull(request.readAfter(), "only a session's read can be stale");
        Consumer<VersionSearch.Result> onSearched = result -> {
            if (result instanceof VersionSearch.Superseded superseded) {
                restart(request.withReadAfter(superseded.current()), newestRoute(route.partition()), onResult);

            } else if (result instanceof VersionSearch.Lost) {
                onResult.accept(Failures.conflict(
                        RequestFailure.Reason.STALE, VERSIONS_LOST, CausalContext.EMPTY, null, route));
            } else {
                onResult.accept(staleFailure);
            }
        };
        new VersionSearch(
                        shard,
                        route,
                        request.key(),
                        required,
                        request.deadline().dueNanos(),
                        onSearched)
                .start();
    }

    /**
     * Whether the local quorum was read under a newer ring with other regions. A node whose region is not in the ring
     * follows the home region, so even its local region can change.
     */
    private boolean hasOutdatedRegions(Route route, QuorumRead outcome, RegionQuorum regions) {
        if (!(outcome instanceof QuorumRead.Merged read
                && read.achievedQuorum().epoch().isAfter(route.epoch()))) {
            return false;
        }
        Ring newest = newestRoute(route.partition()).ring();
        boolean regionsChanged = newest.regions().all().stream()
                .anyMatch(region -> Epoch.unpack(region.since()).isAfter(route.epoch()));
        return newest.region().id() != route.ring().region().id() || (regions != RegionQuorum.LOCAL && regionsChanged);
    }

    private Route newestRoute(int partition) {
        return Invariants.checkNotNull(shard.route(partition), "a ring is never forgotten");
    }

    private void restart(ReadRequest request, Route route, Consumer<ReadResult> onResult) {
        RequestFailure refusal = ServingCheck.refusal(route.ring());
        if (refusal == null) {
            read(request, route, onResult);
        } else {
            onResult.accept(refusal);
        }
    }

    private static long bytes(ReadResult.Found found) {
        long bytes = 0;
        for (Sibling sibling : found.view().siblings()) {
            bytes += sibling.content().value().length();
        }
        return bytes;
    }

    private ReadResult resultOf(QuorumRead outcome, BucketSettings bucket) {
        if (outcome instanceof QuorumRead.Failed missed) {
            return missed.failure();
        }
        QuorumRead.Merged read = (QuorumRead.Merged) outcome;
        KeyRecord merged = read.merged();
        if (merged == null) {
            return new ReadResult.NotFound(null, read.achievedQuorum());
        }
        LiveView view = shard.liveView(merged, bucket);
        shard.ports.metrics().siblings(view.siblings().size());
        return view.isNotFound()
                ? new ReadResult.NotFound(view.context(), read.achievedQuorum())
                : new ReadResult.Found(view, read.achievedQuorum());
    }
}
