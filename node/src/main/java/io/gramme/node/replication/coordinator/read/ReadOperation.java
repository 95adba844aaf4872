package io.gramme.node.replication.coordinator.read;

import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.cluster.transport.FeedMessage.DurableRead;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.ReplicaMessage.Preparation;
import io.gramme.node.cluster.transport.ReplicaMessage.PreparedRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.RequestState;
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
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One read in flight. Turns the effects of its {@link ReadCore} into messages and local lookups. It outlives the
 * client's response until every replica has replied and its {@link ReadRepair} has finished. Confined to the shard's event loop.
 */
public final class ReadOperation implements RequestTimer.Timed {
    /** Time reserved for a replica's response to arrive before the request's deadline. */
    private static final int MARGIN_MILLIS = 20;

    /** Spare owners are queried at the first tick of the request timer after this time. */
    private static final long HEDGE_NANOS = 3_000_000;

    private final Shard shard;
    private final Route route;
    private final Key key;
    private final long hedgeDeadlineNanos;
    private final long slowDeadlineNanos;
    private final long deadlineNanos;
    private final Query query;
    private ReadCore core;
    private Consumer<QuorumRead> onRead;
    private State state = State.RUNNING;
    private ReadMemory memory = ReadMemory.UNCOUNTED;
    private boolean ownersSlow;
    /** The version hash of the local record if this node is an owner, otherwise 0. */
    private long localHash;

    private @Nullable KeyRecord localRecord;

    /** A read that leaves out owners queries them only on a sign of trouble, so it would bias the measurement. */
    private boolean measured;

    private @Nullable LateReplies lateReplies;
    private @Nullable Preparation preparation;
    private Consumer<List<RequestState>> onRequestStates = states -> {};
    /** Each owner's first response, because a second query finds the announcement of the first. */
    private Map<Integer, List<RequestState>> requestStates = Map.of();
    /** Created for the first stale owner. */
    private @Nullable ReadRepair repair;

    /** The states follow each other in this order. The core knows whether the client has its response. */
    private enum State {
        RUNNING,
        /** A replica has reported a newer ring. The read restarts with it, unless the others decide it first. */
        AWAITING_RING,
        /** The read was restarted, refused or cut short, so this operation ignores all further events. */
        ABANDONED
    }

    public ReadOperation(Shard shard, Route route, Query query, Consumer<QuorumRead> onRead) {
        this.shard = shard;
        this.route = route;
        this.query = query;
        this.key = query.key();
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

    /**
     * Announces a write to the owners with the read. Call before the start.
     *
     * @param onRequests receives the states of the requests from each owner that counts, just before a successful result
     */
    public ReadOperation preparing(@Nullable Preparation announced, Consumer<List<RequestState>> onRequests) {
        preparation = announced;
        onRequestStates = onRequests;
        requestStates = announced == null ? Map.of() : new HashMap<>();
        return this;
    }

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
        ReplicaAction action = isOwner ? ReplicaAction.READ : ReplicaAction.READ_HINT;
        return query.phases().startRequest(action, route.view().name(node), shard.nowNanos());
    }

    /** Counts the records in the node's memory for reads, and fails the read if that is full. Call before the start. */
    public ReadOperation chargedTo(@Nullable String clientRequestId) {
        if (clientRequestId != null) {
            memory = new ReadMemory(clientRequestId, shard.holdResults(clientRequestId, key.bucket()));
        }
        return this;
    }

    /** Returns {@code false} after failing the read, if there is no room for the record. */
    private boolean tryKeep(KeyRecord record) {
        if (state != State.ABANDONED && !memory.tryAdd(record, core.hasResponded() || isRepairing())) {
            Consumer<QuorumRead> onFailure = onRead;
            // A read that competes with this one would otherwise be refused too.
            abandon();
            onFailure.accept(new QuorumRead.Failed(RequestFailure.readMemoryFull(shard.ports.memory())));
        }
        return state != State.ABANDONED;
    }

    private boolean isRepairing() {
        return repair != null && repair.holdsSlot();
    }

    /** Starts a read that queries all owners. */
    public void start() {
        start(0);
    }

    /** @param spareSlots the owners to query only if the others fail, disagree or are late; see {@link SpareOwners} */
    @SuppressWarnings("ReferenceEquality") // the local query is one of these effects
    public void start(int spareSlots) {
        QuorumResult refusal = core.checkReachable();
        if (refusal != null) {
            failQuorum(refusal, null);
            return;
        }
        if (memory.isKnownNotToFit(shard.store(), key)) {
            onRead.accept(new QuorumRead.Failed(RequestFailure.readMemoryFull(shard.ports.memory())));
            return;
        }
        measured = memory.requestId() != null
                && spareSlots == 0
                && !query.options().durable();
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
            if (effect != localQuery && state != State.ABANDONED) {
                apply(effect);
            }
        }
    }

    private void apply(List<ReadEffect> effects) {
        if (state == State.ABANDONED) {
            return;
        }
        for (int i = 0; i < effects.size() && state != State.ABANDONED; i++) {
            apply(effects.get(i));
        }
        if (repair != null && repair.holdsSlot() && core.hasResponded() && core.isSettled()) {
            repair.releaseSlot();
        }
    }

    private void apply(ReadEffect effect) {
        if (effect instanceof QueryReplica replicaQuery) {
            query(replicaQuery);
        } else if (effect instanceof Repair stale) {
            if (repair == null) {
                repair = new ReadRepair(shard, route, query, (node, stored) -> apply(core.onRepaired(node, stored)));
            }
            repair.start(stale, budgetMillis());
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
        ReplicaRead read = new ReplicaRead(
                route.partition(),
                route.replicaSetVersion(),
                mode,
                localHash,
                key,
                preparationFor(replicaQuery.node()));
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

    private @Nullable Preparation preparationFor(int node) {
        return route.preferences().current().contains(node) ? preparation : null;
    }

    /** Waits for the newer ring that a replica reported, then restarts the read unless it has completed. */
    private boolean awaitRing() {
        if (state == State.RUNNING && !core.hasResponded() && shard.awaitRing(route.epoch(), this::restart)) {
            state = State.AWAITING_RING;
        }
        return state == State.AWAITING_RING && !core.hasResponded();
    }

    private void restart() {
        long remainingMillis = (deadlineNanos - shard.nowNanos()) / 1_000_000;
        Route newRoute = shard.route(key);
        if (state != State.ABANDONED && !core.hasResponded() && remainingMillis > 0 && newRoute != null) {
            state = State.ABANDONED;
            Query retry = new Query(key, query.level(), query.options(), (int) remainingMillis, query.phases());
            RequestFailure refusal = ServingCheck.refusalToContinue(newRoute.ring());
            if (refusal == null) {
                new ReadOperation(shard, newRoute, retry, onRead)
                        .chargedTo(memory.requestId())
                        .preparing(preparation, onRequestStates)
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
        if (reply instanceof PreparedRead prepared
                && preparation != null
                && prepared.requests().size() == preparation.requests().size()) {
            requestStates.putIfAbsent(node, prepared.requests());
            return onReplicaReply(node, prepared.reply());
        } else if (reply instanceof ReadRecord record) {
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
        Preparation announced = preparationFor(self);
        if (announced != null) {
            List<RequestState> states =
                    shard.prepare(store, key, announced, route.view().self());
            if (states == null) {
                apply(core.onError(self, Refusal.Reason.BUSY.text()));
                return;
            }
            requestStates.putIfAbsent(self, states);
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

    private void respond(Respond respond) {
        QuorumResult result = respond.result();
        if (result.failure() == null) {
            for (int i = 0; preparation != null && i < core.replicas().size(); i++) {
                QueriedReplica replica = core.replicas().get(i);
                List<RequestState> states = requestStates.get(replica.node());
                if (states != null && replica.counted) {
                    onRequestStates.accept(states);
                }
            }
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
        if (core.hasResponded() && !isRepairing() && memory.isUnderPressure()) {
            // One slow owner would otherwise fill the memory for reads.
            abandon();
        }
        boolean continues = checkDeadlines(nowNanos) && nowNanos - deadlineNanos < RequestTimer.MAX_OVERTIME_NANOS;
        if (!continues && lateReplies != null) {
            lateReplies.compare(core.replicas(), route.preferences().current().size(), nowNanos);
        }
        if (!continues) {
            // The timer keeps this operation and its records until now.
            memory.release();
        }
        return continues;
    }

    /**
     * Stops waiting for replicas, and frees the memory. Their pending requests keep this operation reachable, so it
     * drops everything that refers to values.
     */
    private void abandon() {
        state = State.ABANDONED;
        core = new ReadCore(query.level(), route.preferences(), ReadCore.Options.PLAIN, record -> 0);
        localRecord = null;
        if (repair != null) {
            repair.forgetRecord();
        }
        onRead = result -> {};
        memory.release();
    }

    private boolean checkDeadlines(long nowNanos) {
        if (state == State.ABANDONED) {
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
        return !core.hasResponded() || !(core.isSettled() || state == State.AWAITING_RING);
    }
}
