package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.replication.coordinator.write.WriteEffect.Respond;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendMissMark;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToFallback;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToOwner;
import io.gramme.node.replication.coordinator.write.WriteEffect.StoreHint;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LocalWriteResult;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Replicates one record within this region: stores it locally, sends it to the other replicas, and reports the result
 * when its {@link WriteCore} has decided. It outlives the result until every replica has replied, so that each owner
 * that missed the write gets a hint. If a replica reports a newer ring, the same record is sent to that ring's owners.
 * Confined to the shard's event loop.
 */
final class Replication implements RequestTimer.Timed {
    private static final int[] NO_HINTED_OWNERS = {};
    /** Time reserved for a replica's response to arrive before the client's deadline. */
    private static final int MARGIN_MILLIS = 20;

    private final Subject subject;
    private final Shard shard;
    private final ConsistencyLevel level;
    /** Replicas that reported a newer ring, while this node waits for that ring. */
    private final Set<Integer> staleRingReplicas = new TreeSet<>();

    private Round round;
    private ValueBytes encoded = ValueBytes.EMPTY;
    private @Nullable Durability localDurability;
    /** Whether the local copy rejected the record. */
    private boolean locallyRefused;

    private boolean awaitsRing;
    private boolean ownersSlow;
    private boolean finished;

    /** Counts the record once its request has ended, while a slow replica has not replied. */
    private @Nullable MemoryHold memory;

    /**
     * The state for one ring version: the route, this node's copy, and the decision core.
     *
     * @param ballot the ballot of a {@link FencedWrite}, or 0
     */
    record Round(Route route, LocalCopy copy, WriteCore core, long ballot) {}

    /** The record to replicate and the recipient of the result: a client's write, or a record from another region. */
    interface Subject {
        Shard shard();

        ShardStore store();

        Key key();

        KeyRecord record();

        WriteKind kind();

        RequestTimeline phases();

        /** The time after which replicas that have not responded count as slow. */
        long slowAtNanos();

        long deadlineNanos();

        /** Called before the encoded record is sent under a ring version, and again for each newer one. */
        default void onRoute(Route route, ValueBytes encoded) {}

        /** Called once, when W is reached or missed. */
        void onQuorum(QuorumResult result, Round round);
    }

    private Replication(Subject subject, ConsistencyLevel level, Round round) {
        this.subject = subject;
        this.shard = subject.shard();
        this.level = level;
        this.round = round;
    }

    /** Replicates a new version. It is stored locally before it is sent. */
    static void replicateNew(ClientWrite write, ConsistencyLevel level, Round round, VersionAssigner.Created created) {
        StoredRecord stored = write.store()
                .records()
                .withoutTrimmedActors(write.key(), created.write().stored());
        Subject version = new ClientVersion(
                write, stored.record(), created.write().dot(), created.write().context(), false);
        Replication replication = new Replication(version, level, round);
        replication.encoded = round.copy.store(
                created.reservation(), stored, replication.onStored(round.copy, replication.startTimingLocalWrite()));
        replication.send();
    }

    /** Replicates a retry: no new dot is issued, the record is resent, and W is counted again. */
    static void replicateDuplicate(
            ClientWrite write, ConsistencyLevel level, Round round, LocalWriteResult.Duplicate duplicate) {
        KeyRecord record = duplicate.record();
        write.shard().ports.metrics().retried(record.sibling(duplicate.dot()) != null);
        replicateRecord(
                new ClientVersion(write, record, duplicate.dot(), duplicate.context(), true),
                level,
                round,
                RecordCodec.encode(record));
    }

    /** Replicates a record as it is, and merges it into the local copy. */
    static void replicateRecord(Subject subject, ConsistencyLevel level, Round round, byte[] encoded) {
        Replication replication = new Replication(subject, level, round);
        replication.encoded = ValueBytes.of(encoded);
        replication.send();
        replication.mergeIntoLocalCopy();
    }

    private void send() {
        shard.timer.add(this);
        subject.onRoute(round.route, encoded);
        apply(round.core.start());
    }

    private void mergeIntoLocalCopy() {
        int self = round.route.preferences().self();
        localDurability = null;
        locallyRefused = !round.copy.isWritable();
        if (locallyRefused) {
            apply(round.core.onFailed(self, "not ready", false));
            return;
        }
        RequestTimeline.PendingReplicaRequest timing = startTimingLocalWrite();
        LocalCopy.MergeResult mergeResult =
                round.copy.receive(subject.kind(), subject.record(), onStored(round.copy, timing));
        LocalCopy.Refusal refusal = mergeResult.refusal();
        Durability settled = mergeResult.durability();
        if (refusal != null) {
            locallyRefused = true;
            timing.failed(shard.nowNanos(), refusal.text());
            apply(round.core.onFailed(self, refusal.text(), false));
        } else if (settled != null) {
            timing.replied(shard.nowNanos());
            onLocalAck(settled);
        }
    }

    /** Counts the local copy only in the role in which it was stored; a newer ring may have changed that role. */
    @SuppressWarnings("ReferenceEquality") // copies are compared by identity
    private Storage.OnDurable onStored(LocalCopy copy, RequestTimeline.PendingReplicaRequest timing) {
        return durability -> {
            subject.store().traceFsync(timing.span());
            timing.replied(shard.nowNanos());
            if (round.copy == copy) {
                onLocalAck(durability);
            }
        };
    }

    /** Starts timing the local write, from its append to the end of its fsync. */
    private RequestTimeline.PendingReplicaRequest startTimingLocalWrite() {
        PreferenceList preferences = round.route.preferences();
        return startTiming(
                preferences.selfIsOwner() ? ReplicaAction.WRITE : ReplicaAction.WRITE_HINT, preferences.self());
    }

    private RequestTimeline.PendingReplicaRequest startTiming(ReplicaAction action, int node) {
        return subject.phases().startRequest(action, round.route.view().name(node), shard.nowNanos());
    }

    private void onLocalAck(Durability durability) {
        localDurability = durability;
        apply(round.core.onAck(round.route.preferences().self(), durability.isDurable()));
    }

    private void apply(List<WriteEffect> effects) {
        for (int i = 0; i < effects.size(); i++) {
            WriteEffect effect = effects.get(i);
            if (effect instanceof SendToOwner send) {
                send(send.node(), NO_HINTED_OWNERS, false);
            } else if (effect instanceof SendToFallback send) {
                send(send.node(), send.hintedFor(), false);
            } else if (effect instanceof StoreHint hint) {
                storeHint(hint.owners());
            } else if (effect instanceof SendMissMark send) {
                sendMarked(send.node());
            } else if (effect instanceof Respond respond) {
                shard.contain(subject.key(), () -> subject.onQuorum(respond.result(), round));
            }
        }
    }

    private void send(int node, int[] hintedFor, boolean marked) {
        Round current = round;
        ReplicaWrite message = new ReplicaWrite(
                current.route.partition(),
                current.route.replicaSetVersion(),
                subject.kind(),
                hintedFor,
                hintedFor.length == 0 ? 0 : level.count(),
                marked,
                subject.key(),
                encoded,
                hintedFor.length == 0 ? current.ballot : 0);
        RequestTimeline.PendingReplicaRequest timing =
                startTiming(hintedFor.length == 0 ? ReplicaAction.WRITE : ReplicaAction.WRITE_HINT, node);
        shard.send(
                current.route,
                node,
                Shard.withTraceContext(current.route, timing, message),
                replicaTimeoutMillis(),
                new Shard.ReplyCallback() {
                    @Override
                    public void onReply(Reply reply) {
                        if (reply instanceof WriteAck ack && !ack.status().isStored()) {
                            timing.failed(shard.nowNanos(), ack.status().text());
                        } else {
                            timing.replied(shard.nowNanos());
                        }
                        if (isCurrent(current)) {
                            apply(effectsOf(current.core, node, marked, reply));
                        }
                    }

                    @Override
                    public void onFailure(PeerFailure failure) {
                        boolean staleRing = failure.kind() == PeerFailure.Kind.STALE_RING;
                        boolean ambiguous = failure.kind() == PeerFailure.Kind.AMBIGUOUS;
                        timing.failed(shard.nowNanos(), failure.reason());
                        if (isCurrent(current) && !(staleRing && awaitRing(node))) {
                            apply(
                                    marked
                                            ? current.core.onMissMarkResult(node, false)
                                            : current.core.onFailed(node, failure.reason(), ambiguous));
                        }
                    }
                });
    }

    @SuppressWarnings("ReferenceEquality") // rounds are compared by identity
    private boolean isCurrent(Round candidate) {
        return round == candidate;
    }

    private static List<WriteEffect> effectsOf(WriteCore core, int node, boolean marked, Reply reply) {
        if (!(reply instanceof WriteAck ack)) {
            return marked ? core.onMissMarkResult(node, false) : core.onFailed(node, "sent no acknowledgement", true);
        }
        if (marked) {
            return core.onMissMarkResult(node, ack.status().isStored());
        }
        if (ack.status().isStored()) {
            return core.onAck(node, ack.durable());
        }
        return core.onFailed(node, ack.status().text(), false);
    }

    /**
     * Returns the replica timeout. A write sent near the client's deadline gets the full timeout, for the sake of
     * hints.
     */
    private long replicaTimeoutMillis() {
        long remainingMillis = (subject.deadlineNanos() - shard.nowNanos()) / 1_000_000 - MARGIN_MILLIS;
        return remainingMillis <= 0
                ? shard.settings.replicaTimeoutMillis()
                : Math.min(remainingMillis, shard.settings.replicaTimeoutMillis());
    }

    private void sendMarked(int node) {
        Round current = round;
        if (node != current.route.preferences().self()) {
            send(node, NO_HINTED_OWNERS, true);
            return;
        }
        subject.store().targetMisses().recordMiss(current.route.partition(), recorded -> {
            if (isCurrent(current)) {
                apply(current.core.onMissMarkResult(node, recorded));
            }
        });
    }

    /**
     * Stores a hint next to the local copy. It does not count towards W, so its fsync is not awaited. The request may
     * have ended, and its key may have left the cache since.
     */
    private void storeHint(int[] owners) {
        HintStore.Recipients recipients = new HintStore.Recipients(round.route.partition(), owners, level.count());
        LocalCopy copy = round.copy;
        subject.store()
                .records()
                .storage()
                .prefetcher()
                .whenCached(subject.key(), Part.RECORD, encoded.length(), () -> {
                    if (copy.isWritable()) {
                        shard.hintCopy(subject.store(), subject.key(), recipients)
                                .receive(subject.kind(), subject.record(), durability -> {});
                    }
                });
    }

    /** Waits for the newer ring that a replica reported, then sends the record to that ring's owners. */
    private boolean awaitRing(int node) {
        if (!awaitsRing && !round.core.hasResponded()) {
            awaitsRing = shard.awaitRing(round.route.epoch(), this::reroute);
        }
        boolean waits = awaitsRing && !round.core.hasResponded();
        if (waits) {
            staleRingReplicas.add(node);
        }
        return waits;
    }

    private void reroute() {
        awaitsRing = false;
        List<Integer> waiting = List.copyOf(staleRingReplicas);
        staleRingReplicas.clear();
        Round previous = round;
        Route newRoute = shard.route(subject.key());
        if (finished) {
            return;
        }
        if (previous.core.hasResponded() || newRoute == null) {
            waiting.forEach(node -> apply(previous.core.onRefused(node, PeerFailure.STALE_RING.reason())));
            return;
        }
        boolean sameRole = newRoute.preferences().selfIsOwner()
                == previous.route.preferences().selfIsOwner();
        boolean keepsCopy = sameRole && !locallyRefused;
        LocalCopy copy =
                keepsCopy ? previous.copy : shard.localCopy(subject.store(), newRoute, subject.key(), level.count());
        round = new Round(newRoute, copy, new WriteCore(level, newRoute.preferences()), previous.ballot);
        subject.onRoute(newRoute, encoded);
        apply(round.core.start());
        if (!keepsCopy) {
            mergeIntoLocalCopy();
        } else if (localDurability != null) {
            onLocalAck(localDurability);
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (!ownersSlow && nowNanos - subject.slowAtNanos() >= 0) {
            ownersSlow = true;
            apply(round.core.onOwnersSlow());
        }
        if (!round.core.hasResponded() && nowNanos - subject.deadlineNanos() >= 0) {
            apply(round.core.onDeadline());
        }
        finished = (round.core.hasResponded() && (round.core.hasAllResponses() || awaitsRing))
                || nowNanos - subject.deadlineNanos() > RequestTimer.MAX_OVERTIME_NANOS;
        if (finished && memory != null) {
            memory.release();
        } else if (!finished && memory == null && round.core.hasResponded()) {
            memory = shard.ports.memory().hold(MemoryPool.RECORDS);
            memory.add(2L * encoded.length());
        }
        if (finished && !staleRingReplicas.isEmpty()) {
            storeHintForStaleRing();
        }
        return !finished;
    }

    /**
     * Stores a hint for the slots of the refusing replicas, because a completed write no longer waits for the newer
     * ring.
     */
    private void storeHintForStaleRing() {
        int[] owners = round.core.replicas().stream()
                .filter(replica -> staleRingReplicas.contains(replica.node()) && !replica.isAcked())
                .flatMapToInt(
                        replica -> IntStream.of(replica.isFallback() ? replica.hintedFor : new int[] {replica.node()}))
                .distinct()
                .toArray();
        staleRingReplicas.clear();
        if (owners.length > 0) {
            storeHint(owners);
        }
    }
}
