package io.gramme.node.replication.coordinator.read;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.cluster.transport.FeedMessage.DurableRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.ReadEffect.QueryReplica;
import io.gramme.node.replication.coordinator.read.ReadEffect.Repair;
import io.gramme.node.replication.coordinator.read.ReadEffect.Respond;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.ring.Key;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One read in flight. Turns the effects of its {@link ReadCore} into messages and local lookups. It outlives the
 * client's response until every replica has replied and read repair has finished. Confined to the shard's event loop.
 */
public final class ReadOperation implements RequestTimer.Timed {
    private static final int[] NO_HINTED_OWNERS = {};
    /** Time reserved for a replica's response to arrive before the request's deadline. */
    private static final int MARGIN_MILLIS = 20;

    /** Spare owners are queried at the first tick of the request timer after this time. */
    private static final long HEDGE_NANOS = 3_000_000;

    private final Shard shard;
    private final Route route;
    private final Key key;
    private final boolean consistent;
    private final long hedgeDeadlineNanos;
    private final long slowDeadlineNanos;
    private final long deadlineNanos;
    private final Query query;
    private ReadCore core;
    private Consumer<QuorumRead> onRead;
    private boolean ownersSlow;
    /** The version hash of the local record if this node is an owner, otherwise 0. */
    private long localHash;

    private @Nullable KeyRecord localRecord;

    private @Nullable String requestId;
    private @Nullable MemoryHold memory;

    /** Whether the read was restarted, refused or cut short, so that this operation ignores all further events. */
    private boolean abandoned;

    /** A read that leaves out owners queries them only on a sign of trouble, so it would bias the measurement. */
    private boolean measured;

    private @Nullable LateReplies lateReplies;
    private boolean awaitsRing;
    private boolean repairAdmitted;
    private boolean repairRefused;
    private @Nullable KeyRecord encodedRecord;
    private byte @Nullable [] encodedBytes;

    public ReadOperation(Shard shard, Route route, Query query, Consumer<QuorumRead> onRead) {
        this.shard = shard;
        this.route = route;
        this.query = query;
        this.key = query.key();
        this.consistent = query.options().consistent();
        this.onRead = onRead;
        ShardStore store = shard.store();
        ReadCore.Options options =
                store != null ? query.options() : query.options().withoutDigests();
        this.core = new ReadCore(
                query.level(),
                route.preferences(),
                options,
                store == null ? record -> 0 : record -> hashOf(store, record));
        long nowNanos = shard.nowNanos();
        this.hedgeDeadlineNanos = nowNanos + HEDGE_NANOS;
        this.slowDeadlineNanos = nowNanos + shard.settings.fallbackDelayMillis() * 1_000_000L;
        this.deadlineNanos = nowNanos + query.budgetMillis() * 1_000_000L;
    }

    /** The key, the requirements on the result, and the recorder of timings. */
    public record Query(
            Key key, ConsistencyLevel level, ReadCore.Options options, int budgetMillis, RequestTimeline phases) {}

    /** Returns a record's version hash, using the value from the index for the local copy. */
    @SuppressWarnings("ReferenceEquality") // the cached hash belongs to that instance only
    private long hashOf(ShardStore store, KeyRecord record) {
        return record == localRecord && localHash != 0
                ? localHash
                : store.records().versionHash(record);
    }

    private RequestTimeline.PendingReplicaRequest startTiming(int node) {
        PreferenceList preferences = route.preferences();
        boolean isOwner =
                preferences.current().contains(node) || preferences.target().contains(node);
        return startTiming(isOwner ? ReplicaAction.READ : ReplicaAction.READ_HINT, node);
    }

    private RequestTimeline.PendingReplicaRequest startTiming(ReplicaAction action, int node) {
        return query.phases().startRequest(action, route.view().name(node), shard.nowNanos());
    }

    /** Counts the records in the node's memory for reads, and fails the read if that is full. Call before the start. */
    public ReadOperation chargedTo(@Nullable String clientRequestId) {
        requestId = clientRequestId;
        memory = clientRequestId == null ? null : shard.holdResults(clientRequestId, key.bucket());
        return this;
    }

    /** Consults only the index, because loading values to refuse them would stall the event loop. */
    private boolean isKnownNotToFit() {
        ShardStore store = shard.store();
        return memory != null
                && store != null
                && !memory.hasRoom()
                && store.records().storage().header(KeySpace.LIVE, key) instanceof Storage.HeaderFound found
                && found.payloadBytes() > MemoryBudget.SMALL_BYTES;
    }

    /** Returns {@code false} after failing the read, if there is no room for the record. */
    private boolean tryKeep(KeyRecord record) {
        if (memory == null || abandoned) {
            return !abandoned;
        } else if (core.hasResponded() || repairAdmitted) {
            memory.add(record.valueBytes());
        } else if (!memory.tryAdd(record.valueBytes())) {
            abandoned = true;
            onRead.accept(new QuorumRead.Failed(RequestFailure.readMemoryFull(shard.ports.memory())));
        }
        return !abandoned;
    }

    /** Starts a read that queries all owners. */
    public void start() {
        start(0);
    }

    /** @param spareSlots the owners to query only if the others fail, disagree or are late; see {@link SpareOwners} */
    public void start(int spareSlots) {
        QuorumResult refusal = core.checkReachable();
        if (refusal != null) {
            failQuorum(refusal, null);
            return;
        }
        if (isKnownNotToFit()) {
            onRead.accept(new QuorumRead.Failed(RequestFailure.readMemoryFull(shard.ports.memory())));
            return;
        }
        measured = requestId != null && spareSlots == 0 && !query.options().durable();
        shard.timer.add(this);
        List<ReadEffect> effects = core.start(spareSlots);
        ReadEffect localQuery = null;
        for (ReadEffect effect : effects) {
            if (effect instanceof QueryReplica replicaQuery
                    && replicaQuery.node() == route.preferences().self()) {
                localQuery = effect;
            }
        }
        // Read the local copy first, so that replicas with the same versions can respond with a digest.
        if (localQuery != null) {
            apply(localQuery);
        }
        for (ReadEffect effect : effects) {
            if (effect != localQuery && !abandoned) {
                apply(effect);
            }
        }
    }

    private void apply(List<ReadEffect> effects) {
        if (abandoned) {
            return;
        }
        for (int i = 0; i < effects.size() && !abandoned; i++) {
            apply(effects.get(i));
        }
        if (repairAdmitted && core.hasResponded() && core.isSettled()) {
            repairAdmitted = false;
            shard.endRepair(key);
        }
    }

    private void apply(ReadEffect effect) {
        if (effect instanceof QueryReplica replicaQuery) {
            query(replicaQuery);
        } else if (effect instanceof Repair repair) {
            repair(repair);
        } else if (effect instanceof Respond respond) {
            shard.contain(key, () -> respond(respond));
        }
    }

    private void query(QueryReplica replicaQuery) {
        if (replicaQuery.node() == route.preferences().self()) {
            readLocally();
            return;
        }
        ReadMode mode =
                replicaQuery.fullRecord() ? ReadMode.FULL : localHash != 0 ? ReadMode.UNLESS_KNOWN : ReadMode.DIGEST;
        ReplicaRead read = new ReplicaRead(route.partition(), route.replicaSetVersion(), mode, localHash, key);
        RequestTimeline.PendingReplicaRequest timing = startTiming(replicaQuery.node());
        Request request =
                query.options().durable() ? new DurableRead(read) : Shard.withTraceContext(route, timing, read);
        shard.send(route, replicaQuery.node(), request, budgetMillis(), new Shard.ReplyCallback() {
            @Override
            public void onReply(Reply reply) {
                timing.replied(shard.nowNanos());
                apply(onReplicaReply(replicaQuery.node(), reply));
            }

            @Override
            public void onFailure(PeerFailure failure) {
                timing.failed(shard.nowNanos(), failure.reason());
                if (failure.kind() != PeerFailure.Kind.STALE_RING || !awaitRing()) {
                    apply(core.onError(replicaQuery.node(), failure.reason()));
                }
            }
        });
    }

    /** Waits for the newer ring that a replica reported, then restarts the read unless it has completed. */
    private boolean awaitRing() {
        if (!awaitsRing && !core.hasResponded()) {
            awaitsRing = shard.awaitRing(route.epoch(), this::restart);
        }
        return awaitsRing && !core.hasResponded();
    }

    private void restart() {
        long remainingMillis = (deadlineNanos - shard.nowNanos()) / 1_000_000;
        Route newRoute = shard.route(key);
        if (!abandoned && !core.hasResponded() && remainingMillis > 0 && newRoute != null) {
            abandoned = true;
            Query retry = new Query(key, query.level(), query.options(), (int) remainingMillis, query.phases());
            RequestFailure refusal = ServingCheck.refusalToContinue(newRoute.ring());
            if (refusal == null) {
                new ReadOperation(shard, newRoute, retry, onRead)
                        .chargedTo(requestId)
                        .start();
            } else {
                onRead.accept(new QuorumRead.Failed(refusal));
            }
        }
    }

    private long budgetMillis() {
        long remainingMillis = (deadlineNanos - shard.nowNanos()) / 1_000_000 - MARGIN_MILLIS;
        return core.hasResponded()
                ? shard.settings.replicaTimeoutMillis()
                : Math.min(remainingMillis, shard.settings.replicaTimeoutMillis());
    }

    private List<ReadEffect> onReplicaReply(int node, Reply reply) {
        if (reply instanceof ReadRecord record) {
            try {
                KeyRecord decoded = RecordCodec.decode(record.record());
                return tryKeep(decoded) ? core.onRecord(node, record.hintedFor(), decoded) : List.of();
            } catch (MalformedRecordException e) {
                return core.onError(node, "sent no record");
            }
        } else if (reply instanceof ReadDigest digest) {
            return core.onDigest(node, digest.hintedFor(), digest.versionHash(), digest.hlc());
        } else if (reply instanceof ReadAbsent) {
            return core.onAbsent(node);
        }
        return core.onError(node, "not repaired yet, or cannot read its copy");
    }

    private void readLocally() {
        int self = route.preferences().self();
        ShardStore store = shard.store();
        if (store == null) {
            apply(core.onError(self, "not a ring member"));
            return;
        }
        RequestTimeline.PendingReplicaRequest timing = startTiming(self);
        LocalCopy.ReadResponse vote = shard.localCopy(store, route, key, 0).readResponse();
        if (vote instanceof LocalCopy.NotCounted unusable) {
            timing.failed(shard.nowNanos(), unusable.reason());
        } else {
            timing.replied(shard.nowNanos());
        }
        if (vote instanceof LocalCopy.Present present) {
            if (!tryKeep(present.record())) {
                return;
            }
            localHash = present.versionHash();
            localRecord = present.record();
            if (query.options().durable()) {
                store.records()
                        .whenDurable(key, () -> apply(core.onRecord(self, present.hintedFor(), present.record())));
            } else {
                apply(core.onRecord(self, present.hintedFor(), present.record()));
            }
        } else if (vote instanceof LocalCopy.NotCounted notCounted) {
            apply(core.onError(self, notCounted.reason()));
        } else {
            apply(core.onAbsent(self));
        }
    }

    private void repair(Repair repair) {
        if (repair.merged().valueBytes() > shard.settings.maxRecordBytes() || (!consistent && !admitRepair())) {
            apply(core.onRepaired(repair.node(), false));
        } else if (repair.node() == route.preferences().self()) {
            repairLocally(repair);
        } else {
            ReplicaWrite write = new ReplicaWrite(
                    route.partition(),
                    route.replicaSetVersion(),
                    WriteKind.READ_REPAIR,
                    NO_HINTED_OWNERS,
                    0,
                    false,
                    key,
                    ValueBytes.of(encodeCached(repair.merged())));
            RequestTimeline.PendingReplicaRequest timing = startTiming(ReplicaAction.REPAIR, repair.node());
            shard.send(
                    route,
                    repair.node(),
                    Shard.withTraceContext(route, timing, write),
                    budgetMillis(),
                    new Shard.ReplyCallback() {
                        @Override
                        public void onReply(Reply reply) {
                            timing.replied(shard.nowNanos());
                            boolean stored = reply instanceof WriteAck ack
                                    && ack.status().isStored()
                                    && meetsDurability(ack.durable());
                            onRepaired(repair.node(), stored);
                        }

                        @Override
                        public void onFailure(PeerFailure failure) {
                            timing.failed(shard.nowNanos(), failure.reason());
                            onRepaired(repair.node(), false);
                        }
                    });
        }
    }

    /**
     * Limits read repair to one read per key and a few keys at a time. A skipped repair is left to the next read or to
     * anti-entropy.
     */
    private boolean admitRepair() {
        if (!repairAdmitted && !repairRefused) {
            repairAdmitted = shard.beginRepair(key);
            repairRefused = !repairAdmitted;
        }
        return repairAdmitted;
    }

    private void repairLocally(Repair repair) {
        ShardStore store = shard.store();
        if (store == null) {
            onRepaired(repair.node(), false);
            return;
        }
        LocalCopy.MergeResult mergeResult = shard.ownedCopy(store, route.partition(), key)
                .receive(
                        Storage.WriteKind.REPAIR,
                        ChangeCause.REPAIR,
                        repair.merged(),
                        durability -> onRepaired(repair.node(), meetsDurability(durability.isDurable())));
        Durability settled = mergeResult.durability();
        if (mergeResult.refusal() != null) {
            onRepaired(repair.node(), false);
        } else if (settled != null) {
            onRepaired(repair.node(), meetsDurability(settled.isDurable()));
        }
    }

    /** With {@code sync: interval}, a durable read that needs a repair fails. Its retry fsyncs the repaired copy. */
    private boolean meetsDurability(boolean fsynced) {
        return fsynced || !query.options().durable();
    }

    private void onRepaired(int node, boolean stored) {
        if (stored) {
            shard.ports.metrics().readRepaired(1);
        }
        apply(core.onRepaired(node, stored));
    }

    @SuppressWarnings("ReferenceEquality") // encodes each instance only once
    private byte[] encodeCached(KeyRecord record) {
        byte[] bytes = encodedBytes;
        if (bytes == null || encodedRecord != record) {
            bytes = RecordCodec.encode(record);
            encodedRecord = record;
            encodedBytes = bytes;
        }
        return bytes;
    }

    private void respond(Respond respond) {
        QuorumResult result = respond.result();
        if (result.failure() == null) {
            lateReplies = measured ? new LateReplies(shard, respond.merged()) : null;
            onRead.accept(new QuorumRead.Merged(respond.merged(), core.achievedQuorum(route.epoch())));
            return;
        }
        boolean stale = result.failure() == RequestFailure.Reason.STALE;
        failQuorum(result, stale ? new QuorumRead.Merged(respond.merged(), core.achievedQuorum(route.epoch())) : null);
    }

    private void failQuorum(QuorumResult result, QuorumRead.@Nullable Merged uncovered) {
        if (uncovered == null || !query.options().failFast()) {
            shard.ports.metrics().quorumMissed(Operation.GET, Failures.missReasonOf(result));
        }
        onRead.accept(new QuorumRead.Failed(Failures.quorumMissed(result, core.replicas(), route), uncovered));
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (memory != null && core.hasResponded() && !repairAdmitted && memory.isUnderPressure()) {
            skipRepair();
        }
        boolean continues = checkDeadlines(nowNanos) && nowNanos - deadlineNanos < RequestTimer.MAX_OVERTIME_NANOS;
        if (!continues && lateReplies != null) {
            lateReplies.compare(core.replicas(), route.preferences().current().size(), nowNanos);
        }
        if (!continues && memory != null) {
            // The timer keeps this operation and its records until now.
            memory.release();
        }
        return continues;
    }

    /**
     * Stops waiting for late replicas, because one slow owner would otherwise fill the memory for reads. Their pending
     * requests keep this operation reachable, so it drops everything that refers to values.
     */
    private void skipRepair() {
        abandoned = true;
        core = new ReadCore(query.level(), route.preferences(), ReadCore.Options.PLAIN, record -> 0);
        localRecord = null;
        encodedRecord = null;
        encodedBytes = null;
        onRead = result -> {};
    }

    private boolean checkDeadlines(long nowNanos) {
        if (abandoned) {
            return false;
        }
        if (!core.hasResponded() && nowNanos - hedgeDeadlineNanos >= 0) {
            apply(core.onHedge());
        }
        if (!ownersSlow && nowNanos - slowDeadlineNanos >= 0) {
            ownersSlow = true;
            apply(core.onOwnersSlow());
        }
        if (!core.hasResponded() && nowNanos - deadlineNanos >= 0) {
            apply(core.onDeadline());
        }
        return !core.hasResponded() || !(core.isSettled() || awaitsRing);
    }
}
