package io.gramme.node.replication.coordinator.read;

import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.Phases;
import io.gramme.node.base.requests.Phases.ReplicaAction;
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
import io.gramme.node.replication.coordinator.read.ReadEffect.Answer;
import io.gramme.node.replication.coordinator.read.ReadEffect.Ask;
import io.gramme.node.replication.coordinator.read.ReadEffect.Repair;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.Cause;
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
    private static final int[] OWNER = {};
    /** Time reserved for a replica's response to arrive before the request's deadline. */
    private static final int MARGIN_MILLIS = 20;

    /** Spare owners are queried at the first tick of the request timer after this time. */
    private static final long HEDGE_NANOS = 3_000_000;

    private final Shard shard;
    private final Route route;
    private final Key key;
    private final boolean consistent;
    private final ReadCore core;
    private final Consumer<QuorumRead> onRead;
    private final long hedgeNanos;
    private final long slowNanos;
    private final long deadlineNanos;
    private final Query query;
    private boolean slow;
    /** The version hash of the local record if this node is an owner, otherwise 0. */
    private long localHash;

    private @Nullable KeyRecord localRecord;

    private boolean restarted;
    private boolean awaitsRing;
    private boolean mayRepair;
    private boolean repairRefused;
    private @Nullable KeyRecord encoded;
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
        long now = shard.nowNanos();
        this.hedgeNanos = now + HEDGE_NANOS;
        this.slowNanos = now + shard.settings.slowMillis() * 1_000_000L;
        this.deadlineNanos = now + query.budgetMillis() * 1_000_000L;
    }

    /** The key, the requirements on the result, and the recorder of timings. */
    public record Query(Key key, ConsistencyLevel level, ReadCore.Options options, int budgetMillis, Phases phases) {}

    /** Returns a record's version hash, using the value from the index for the local copy. */
    @SuppressWarnings("ReferenceEquality") // the cached hash belongs to that instance only
    private long hashOf(ShardStore store, KeyRecord record) {
        return record == localRecord && localHash != 0
                ? localHash
                : store.records().versionHash(record);
    }

    private Phases.PendingReplicaRequest asked(int node) {
        PreferenceList preferences = route.preferences();
        boolean owner =
                preferences.current().contains(node) || preferences.target().contains(node);
        return asked(owner ? ReplicaAction.READ : ReplicaAction.READ_HINT, node);
    }

    private Phases.PendingReplicaRequest asked(ReplicaAction action, int node) {
        return query.phases().startRequest(action, route.view().name(node), shard.nowNanos());
    }

    /** Starts a read that queries all owners. */
    public void start() {
        start(0);
    }

    /** @param spareSlots the owners to query only if the others fail, disagree or are late; see {@link SpareOwners} */
    public void start(int spareSlots) {
        QuorumResult refusal = core.refusal();
        if (refusal != null) {
            miss(refusal, null);
            return;
        }
        shard.timer.add(this);
        List<ReadEffect> effects = core.start(spareSlots);
        ReadEffect localRecord = null;
        for (ReadEffect effect : effects) {
            if (effect instanceof Ask ask && ask.node() == route.preferences().self()) {
                localRecord = effect;
            }
        }
        // Read the local copy first, so that replicas with the same versions can respond with a digest.
        if (localRecord != null) {
            apply(localRecord);
        }
        for (ReadEffect effect : effects) {
            if (effect != localRecord) {
                apply(effect);
            }
        }
    }

    private void apply(List<ReadEffect> effects) {
        if (restarted) {
            return;
        }
        for (int i = 0; i < effects.size(); i++) {
            apply(effects.get(i));
        }
        if (mayRepair && core.hasResponded() && core.isSettled()) {
            mayRepair = false;
            shard.endRepair(key);
        }
    }

    private void apply(ReadEffect effect) {
        if (effect instanceof Ask ask) {
            query(ask);
        } else if (effect instanceof Repair repair) {
            repair(repair);
        } else if (effect instanceof Answer answer) {
            respond(answer);
        }
    }

    private void query(Ask ask) {
        if (ask.node() == route.preferences().self()) {
            readLocally();
            return;
        }
        ReadMode mode = ask.full() ? ReadMode.FULL : localHash != 0 ? ReadMode.UNLESS_KNOWN : ReadMode.DIGEST;
        ReplicaRead read = new ReplicaRead(route.partition(), route.setVersion(), mode, localHash, key);
        Phases.PendingReplicaRequest timing = asked(ask.node());
        Request request = query.options().durable() ? new DurableRead(read) : Shard.traced(route, timing, read);
        shard.send(route, ask.node(), request, budgetMillis(), new Shard.OnAnswer() {
            @Override
            public void onReply(Reply reply) {
                timing.replied(shard.nowNanos());
                apply(replied(ask.node(), reply));
            }

            @Override
            public void onFailure(PeerFailure failure) {
                timing.failed(shard.nowNanos(), failure.reason());
                if (failure.kind() != PeerFailure.Kind.STALE_RING || !awaitRing()) {
                    apply(core.onError(ask.node(), failure.reason()));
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
        long left = (deadlineNanos - shard.nowNanos()) / 1_000_000;
        Route next = shard.route(key);
        if (!core.hasResponded() && left > 0 && next != null) {
            restarted = true;
            Query retry = new Query(key, query.level(), query.options(), (int) left, query.phases());
            RequestFailure closed = ServingCheck.refusalToContinue(next.ring());
            if (closed == null) {
                new ReadOperation(shard, next, retry, onRead).start();
            } else {
                onRead.accept(new QuorumRead.Missed(closed));
            }
        }
    }

    private long budgetMillis() {
        long left = (deadlineNanos - shard.nowNanos()) / 1_000_000 - MARGIN_MILLIS;
        return core.hasResponded() ? shard.settings.replicaMillis() : Math.min(left, shard.settings.replicaMillis());
    }

    private List<ReadEffect> replied(int node, Reply reply) {
        if (reply instanceof ReadRecord record) {
            try {
                return core.onRecord(node, record.hintedFor(), RecordCodec.decode(record.record()));
            } catch (MalformedRecordException malformed) {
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
        Phases.PendingReplicaRequest timing = asked(self);
        LocalCopy.Vote vote = shard.localCopy(store, route, key, 0).vote();
        if (vote instanceof LocalCopy.NoVote none) {
            timing.failed(shard.nowNanos(), none.reason());
        } else {
            timing.replied(shard.nowNanos());
        }
        if (vote instanceof LocalCopy.Holds holds) {
            localHash = holds.versionHash();
            localRecord = holds.record();
            if (query.options().durable()) {
                store.records().whenDurable(key, () -> apply(core.onRecord(self, holds.hintedFor(), holds.record())));
            } else {
                apply(core.onRecord(self, holds.hintedFor(), holds.record()));
            }
        } else if (vote instanceof LocalCopy.NoVote none) {
            apply(core.onError(self, none.reason()));
        } else {
            apply(core.onAbsent(self));
        }
    }

    private void repair(Repair repair) {
        if (!consistent && !admitRepair()) {
            apply(core.onRepaired(repair.node(), false));
        } else if (repair.node() == route.preferences().self()) {
            repairLocally(repair);
        } else {
            ReplicaWrite write = new ReplicaWrite(
                    route.partition(),
                    route.setVersion(),
                    WriteKind.READ_REPAIR,
                    OWNER,
                    0,
                    false,
                    key,
                    encoded(repair.merged()));
            Phases.PendingReplicaRequest timing = asked(ReplicaAction.REPAIR, repair.node());
            shard.send(route, repair.node(), Shard.traced(route, timing, write), budgetMillis(), new Shard.OnAnswer() {
                @Override
                public void onReply(Reply reply) {
                    timing.replied(shard.nowNanos());
                    boolean held = reply instanceof WriteAck ack && ack.status().isStored() && counts(ack.durable());
                    repaired(repair.node(), held);
                }

                @Override
                public void onFailure(PeerFailure failure) {
                    timing.failed(shard.nowNanos(), failure.reason());
                    repaired(repair.node(), false);
                }
            });
        }
    }

    /**
     * Limits read repair to one read per key and a few keys at a time. A skipped repair is left to the next read or to
     * anti-entropy.
     */
    private boolean admitRepair() {
        if (!mayRepair && !repairRefused) {
            mayRepair = shard.beginRepair(key);
            repairRefused = !mayRepair;
        }
        return mayRepair;
    }

    private void repairLocally(Repair repair) {
        ShardStore store = shard.store();
        if (store == null) {
            repaired(repair.node(), false);
            return;
        }
        LocalCopy.Received received = shard.ownedCopy(store, route.partition(), key)
                .receive(
                        Storage.WriteKind.RELIEF,
                        Cause.REPAIR,
                        repair.merged(),
                        durability -> repaired(repair.node(), counts(durability.isDurable())));
        Durability reached = received.reached();
        if (received.refusal() != null) {
            repaired(repair.node(), false);
        } else if (reached != null) {
            repaired(repair.node(), counts(reached.isDurable()));
        }
    }

    /** With {@code sync: interval}, a durable read that needs a repair fails. Its retry fsyncs the repaired copy. */
    private boolean counts(boolean fsynced) {
        return fsynced || !query.options().durable();
    }

    private void repaired(int node, boolean held) {
        if (held) {
            shard.ports.metrics().readRepaired(1);
        }
        apply(core.onRepaired(node, held));
    }

    @SuppressWarnings("ReferenceEquality") // encodes each instance only once
    private byte[] encoded(KeyRecord record) {
        byte[] bytes = encodedBytes;
        if (bytes == null || encoded != record) {
            bytes = RecordCodec.encode(record);
            encoded = record;
            encodedBytes = bytes;
        }
        return bytes;
    }

    private void respond(Answer answer) {
        QuorumResult result = answer.result();
        if (result.failure() == null) {
            onRead.accept(new QuorumRead.Merged(answer.merged(), core.achieved(route.epoch())));
            return;
        }
        boolean stale = result.failure() == RequestFailure.Reason.STALE;
        miss(result, stale ? new QuorumRead.Merged(answer.merged(), core.achieved(route.epoch())) : null);
    }

    private void miss(QuorumResult result, QuorumRead.@Nullable Merged uncovered) {
        if (uncovered == null || !query.options().failFast()) {
            shard.ports.metrics().quorumMissed(Operation.GET, Failures.missOf(result));
        }
        onRead.accept(new QuorumRead.Missed(Failures.missed(result, core.replicas(), route), uncovered));
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (restarted) {
            return false;
        }
        if (!core.hasResponded() && nowNanos - hedgeNanos >= 0) {
            apply(core.onHedge());
        }
        if (!slow && nowNanos - slowNanos >= 0) {
            slow = true;
            apply(core.onSlow());
        }
        if (!core.hasResponded() && nowNanos - deadlineNanos >= 0) {
            apply(core.onDeadline());
        }
        return !core.hasResponded() || !(core.isSettled() || awaitsRing);
    }
}
