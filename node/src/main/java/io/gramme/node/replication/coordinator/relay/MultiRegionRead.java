package io.gramme.node.replication.coordinator.relay;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.RelayMessage.CopyStatus;
import io.gramme.node.cluster.transport.RelayMessage.RegionCopy;
import io.gramme.node.cluster.transport.RelayMessage.RelayRead;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.RequestedQuorum;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.read.ReadCore;
import io.gramme.node.replication.coordinator.read.ReadOperation;
import io.gramme.node.replication.coordinator.read.SloppyCompletion;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.ring.Region;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read in a cluster of several regions. Confined to the shard's event loop.
 *
 * <ol>
 *   <li>It reads R local replicas. A local read ends here, unless the result lacks versions that its session has seen.
 *   <li>It sends the result's version hash to the other regions, whose gateways read R replicas and return their record
 *       only if it differs. It waits for the required number of regions, and for the session's versions.
 *   <li>If that brought new versions, it repairs the local replicas by reading them again with the merged record
 *       included.
 *   <li>A consistent read waits for that repair, and then for the regions that it needs to store the record too.
 * </ol>
 */
public final class MultiRegionRead {
    private static final byte[] NO_CONTEXT = {};

    private final Relays relays;
    private final Shard shard;
    private final Route route;
    private final ReadRequest request;
    private final ConsistencyLevel level;
    private final RegionQuorum regions;
    private final RegionRequirement requirement;
    private final long deadlineNanos;
    private final Consumer<QuorumRead> onRead;
    private final List<RemoteRead> regionReads = new ArrayList<>(0);

    private @Nullable String chargedRequestId;
    private @Nullable SloppyCompletion completion;
    private @Nullable KeyRecord localRecord;
    private @Nullable KeyRecord merged;

    /**
     * @param request a request whose regions are resolved, so that {@code null} means the local one
     * @param level the local quorum
     * @param onRead receives the result. A stale result is {@link QuorumRead.Failed#staleResult} only if every region
     *     responded
     */
    public MultiRegionRead(
            Relays relays, Route route, ReadRequest request, ConsistencyLevel level, Consumer<QuorumRead> onRead) {
        this.relays = relays;
        this.shard = relays.shard;
        this.route = route;
        this.request = request;
        this.level = level;
        this.regions = Objects.requireNonNullElse(request.regions(), RegionQuorum.LOCAL);
        this.requirement = RegionRequirement.ofRead(route.ring().regions(), regions);
        this.deadlineNanos = request.deadline().dueNanos();
        this.onRead = onRead;
    }

    /** Like {@link ReadOperation#chargedTo}. The read that precedes a write is not charged. */
    public MultiRegionRead chargedTo(String requestId) {
        chargedRequestId = requestId;
        return this;
    }

    /** Sets the rule by which fallbacks complete the local quorum. */
    public MultiRegionRead completedBy(SloppyCompletion rule) {
        completion = rule;
        return this;
    }

    /** @param spareSlots see {@link ReadOperation#start(int)} */
    public void start(int spareSlots) {
        ReadCore.Options options =
                new ReadCore.Options(request.consistent(), request.readAfter(), true).completedBy(completion);
        ReadOperation.Query query = new ReadOperation.Query(
                request.key(),
                level,
                requirement.counted().isEmpty() ? options : options.withFailFast(),
                shard.budgetMillis(request),
                request.timeline());
        new ReadOperation(shard, route, query, this::onLocalRead)
                .chargedTo(chargedRequestId)
                .start(spareSlots);
    }

    private void onLocalRead(QuorumRead outcome) {
        QuorumRead.Merged read =
                outcome instanceof QuorumRead.Failed missed ? missed.staleResult() : (QuorumRead.Merged) outcome;
        if (outcome instanceof QuorumRead.Merged reached && requirement.needed() == 0) {
            onRead.accept(new QuorumRead.Merged(
                    reached.merged(), reached.achievedQuorum().withRegions(AchievedRegions.onlyLocal(route.ring()))));
        } else if (read == null || requirement.counted().isEmpty()) {
            onRead.accept(outcome);
        } else {
            RequestFailure refusal = relays.admit(request.timeline(), route);
            if (refusal == null) {
                queryRegions(read);
            } else {
                onRead.accept(new QuorumRead.Failed(refusal));
            }
        }
    }

    private void queryRegions(QuorumRead.Merged read) {
        KeyRecord snapshot = read.merged();
        localRecord = snapshot;
        merged = snapshot;
        ShardStore store = shard.store();
        long hash = snapshot == null || store == null ? 0 : store.records().versionHash(snapshot);
        CausalContext required = request.readAfter();
        byte[] readAfter = required == null || coversReadAfter() ? NO_CONTEXT : encode(required);
        // A short timeout of the client must not make a gateway appear to have failed.
        long nowNanos = shard.nowNanos();
        long callDeadlineNanos =
                nowNanos + Math.max(deadlineNanos - nowNanos, shard.settings.replicaTimeoutMillis() * 1_000_000L);
        int bytes = snapshot == null ? 0 : (int) Math.min(RecordCodec.sizeBound(snapshot), Integer.MAX_VALUE);
        RegionWait wait = new RegionWait(shard, route, requirement, deadlineNanos);
        for (Region region : requirement.counted()) {
            GatewayCall.Target target = new GatewayCall.Target(
                    region, route.partition(), bytes, callDeadlineNanos, client(ReplicaAction.RELAY_READ));
            RemoteRead regionRead = new RemoteRead(target, wait, hash, readAfter);
            regionReads.add(regionRead);
            wait.add(regionRead.call);
            regionRead.call.start();
        }
        MemoryHold memory = chargedRequestId == null
                ? MemoryHold.untracked()
                : shard.ports.memory().holdResults(chargedRequestId);
        memory.add(snapshot == null ? 0 : snapshot.valueBytes());
        wait.await(this::coversReadAfter, () -> {
            onRegionsRead(wait, read.achievedQuorum());
            memory.release();
        });
    }

    private static byte[] encode(CausalContext context) {
        ByteSink sink = new ByteSink(64);
        ContextCodec.write(context, sink);
        return sink.toByteArray();
    }

    private GatewayCall.WaitingClient client(ReplicaAction action) {
        return new GatewayCall.WaitingClient(request.timeline(), action, deadlineNanos);
    }

    private boolean coversReadAfter() {
        CausalContext required = request.readAfter();
        KeyRecord snapshot = merged;
        return required == null
                || required.isEmpty()
                || (snapshot != null && snapshot.context().covers(required));
    }

    /** The read from one other region. */
    private final class RemoteRead implements GatewayCall.Exchange {
        final Region region;
        final GatewayCall call;
        private final RegionWait wait;
        private final long hash;
        private final byte[] readAfter;

        @Nullable
        KeyRecord record;

        RemoteRead(GatewayCall.Target target, RegionWait wait, long hash, byte[] readAfter) {
            this.region = target.region();
            this.call = new GatewayCall(relays, target, this);
            this.wait = wait;
            this.hash = hash;
            this.readAfter = readAfter;
        }

        @Override
        public Request request(ReplicaSetVersion setVersion) {
            RequestedQuorum quorum = new RequestedQuorum(request.r(), request.pr());
            return new RelayRead(
                    route.partition(), setVersion, quorum, request.consistent(), hash, request.key(), readAfter);
        }

        @Override
        public boolean accept(Reply reply) {
            if (!(reply instanceof RegionCopy copy) || copy.status() == CopyStatus.QUORUM_MISSED) {
                return false;
            }
            if (copy.status() == CopyStatus.SAME) {
                record = localRecord;
            } else if (copy.status() == CopyStatus.DIFFERENT) {
                try {
                    KeyRecord remote = RecordCodec.decode(copy.record());
                    record = remote;
                    merged = merged == null ? remote : KeyRecord.merge(merged, remote);
                } catch (MalformedRecordException e) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public void onEnd(GatewayCall endedCall) {
            wait.decide();
        }
    }

    private void onRegionsRead(RegionWait wait, AchievedQuorum achieved) {
        KeyRecord record = merged;
        QuorumRead.Merged result = new QuorumRead.Merged(record, achieved.withRegions(wait.achievedRegions()));
        boolean succeeds = wait.isReached() && coversReadAfter();
        if (succeeds
                && request.consistent()
                && record != null
                && !record.siblings().isEmpty()) {
            repairLocally(record, true, failure -> {
                if (failure == null) {
                    writeBack(record, result);
                } else {
                    onRead.accept(new QuorumRead.Failed(failure));
                }
            });
            return;
        }
        if (record != null && !record.siblings().isEmpty()) {
            repairLocally(record, false, failure -> {});
        }
        if (succeeds) {
            onRead.accept(result);
        } else if (!wait.isReached()) {
            onRead.accept(new QuorumRead.Failed(wait.recordMiss(Operation.GET, Outcome.NONE, "")));
        } else {
            boolean allReplied = regionReads.stream().allMatch(regionRead -> regionRead.call.hasReply());
            onRead.accept(new QuorumRead.Failed(wait.recordStaleRead(), allReplied ? result : null));
        }
    }

    /** @param onEnd receives the failure, or {@code null} if there is none */
    private void repairLocally(KeyRecord record, boolean clientWaits, Consumer<@Nullable RequestFailure> onEnd) {
        if (localRecord != null && localRecord.hasSameVersions(record)) {
            onEnd.accept(null);
            return;
        }
        int budgetMillis = clientWaits ? shard.budgetMillis(request) : shard.settings.replicaTimeoutMillis();
        ReadOperation.Query query = new ReadOperation.Query(
                request.key(),
                level,
                new ReadCore.Options(clientWaits, null, true).including(record),
                budgetMillis,
                clientWaits ? request.timeline() : new RequestTimeline());
        Route currentRoute = Invariants.checkNotNull(shard.route(request.key()), "a ring is never forgotten");
        new ReadOperation(
                        shard,
                        currentRoute,
                        query,
                        outcome -> onEnd.accept(outcome instanceof QuorumRead.Failed missed ? missed.failure() : null))
                .start();
    }

    /**
     * Stores the record on R owners of each region that returned less, so that no later read of this kind does. The
     * result still names the regions that were read, which need not be the first to store the record.
     */
    private void writeBack(KeyRecord record, QuorumRead.Merged result) {
        RegionWait wait = new RegionWait(shard, route, requirement, deadlineNanos);
        byte[] encoded = null;
        for (RemoteRead regionRead : regionReads) {
            if (regionRead.record != null && regionRead.record.hasSameVersions(record)) {
                wait.add(regionRead.call);
            } else if (requirement.needed() > 0) {
                encoded = encoded != null ? encoded : RecordCodec.encode(record);
                // The default R of a region with another N is its own majority.
                int owners = level.forReplicaSet(regionRead.region.current(route.partition()))
                        .count();
                Relays.Payload payload = new Relays.Payload(
                        route.partition(), request.key(), encoded, new RequestedQuorum(owners, owners));
                wait.add(relays.writeBack(regionRead.region, payload, client(ReplicaAction.RELAY), wait::decide));
            }
        }
        wait.await(
                () -> true,
                () -> onRead.accept(
                        wait.isReached()
                                ? result
                                : new QuorumRead.Failed(wait.recordMiss(Operation.GET, Outcome.NONE, ""))));
    }
}
