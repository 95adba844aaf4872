package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.requests.Phases;
import io.gramme.node.base.requests.Phases.ReplicaAction;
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
import io.gramme.node.replication.coordinator.write.WriteEffect.Answer;
import io.gramme.node.replication.coordinator.write.WriteEffect.KeepHint;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendMarked;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToFallback;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToOwner;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.WriteOutcome;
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
    private static final int[] OWNER = {};
    /** Time reserved for a replica's response to arrive before the client's deadline. */
    private static final int MARGIN_MILLIS = 20;

    private final Subject write;
    private final Shard shard;
    private final ConsistencyLevel level;
    /** Replicas that reported a newer ring, while this node waits for that ring. */
    private final Set<Integer> refusing = new TreeSet<>();

    private Round round;
    private byte[] wire = {};
    private @Nullable Durability stored;
    /** Whether the local copy rejected the record. */
    private boolean refused;

    private boolean awaitsRing;
    private boolean slow;
    private boolean over;

    /** The state for one ring version: the route, this node's copy, and the decision core. */
    record Round(Route route, LocalCopy copy, WriteCore core) {}

    /** The record to replicate and the recipient of the result: a client's write, or a record from another region. */
    interface Subject {
        Shard shard();

        ShardStore store();

        Key key();

        KeyRecord record();

        WriteKind kind();

        Phases phases();

        /** The time after which replicas that have not responded count as slow. */
        long slowNanos();

        long deadlineNanos();

        /** Called before the encoded record is sent under a ring version, and again for each newer one. */
        default void onRoute(Route route, byte[] wire) {}

        /** Called once, when W is reached or missed. */
        void onQuorum(QuorumResult result, Round round);
    }

    private Replication(Subject write, ConsistencyLevel level, Round round) {
        this.write = write;
        this.shard = write.shard();
        this.level = level;
        this.round = round;
    }

    /** Replicates a new version. It is stored locally before it is sent. */
    static void ofNew(ClientWrite write, ConsistencyLevel level, Round round, VersionAssigner.New fresh) {
        StoredRecord stored =
                write.store().records().trimmed(write.key(), fresh.write().stored());
        Subject version = new ClientVersion(
                write, stored.record(), fresh.write().dot(), fresh.write().context());
        Replication replication = new Replication(version, level, round);
        replication.wire = round.copy.store(
                fresh.reservation(), stored, replication.onStored(round.copy, replication.startTimingLocalWrite()));
        replication.send();
    }

    /** Replicates a retry: no new dot is issued, the record is resent, and W is counted again. */
    static void ofKnown(ClientWrite write, ConsistencyLevel level, Round round, WriteOutcome.Known known) {
        KeyRecord record = known.record();
        write.shard().ports.metrics().retried(record.sibling(known.dot()) != null);
        ofRecord(
                new ClientVersion(write, record, known.dot(), known.context()),
                level,
                round,
                RecordCodec.encode(record));
    }

    /** Replicates a record as it is, and merges it into the local copy. */
    static void ofRecord(Subject subject, ConsistencyLevel level, Round round, byte[] wire) {
        Replication replication = new Replication(subject, level, round);
        replication.wire = wire;
        replication.send();
        replication.mergeIntoLocalCopy();
    }

    private void send() {
        shard.timer.add(this);
        write.onRoute(round.route, wire);
        apply(round.core.start());
    }

    private void mergeIntoLocalCopy() {
        int self = round.route.preferences().self();
        stored = null;
        refused = !round.copy.isWritable();
        if (refused) {
            apply(round.core.onFailed(self, "not ready", false));
            return;
        }
        Phases.PendingReplicaRequest timing = startTimingLocalWrite();
        LocalCopy.Received received = round.copy.receive(write.kind(), write.record(), onStored(round.copy, timing));
        LocalCopy.Refusal refusal = received.refusal();
        Durability reached = received.reached();
        if (refusal != null) {
            refused = true;
            timing.failed(shard.nowNanos(), refusal.text());
            apply(round.core.onFailed(self, refusal.text(), false));
        } else if (reached != null) {
            timing.replied(shard.nowNanos());
            onLocalAck(reached);
        }
    }

    /** Counts the local copy only in the role in which it was stored; a newer ring may have changed that role. */
    @SuppressWarnings("ReferenceEquality") // copies are compared by identity
    private Storage.OnDurable onStored(LocalCopy copy, Phases.PendingReplicaRequest timing) {
        return durability -> {
            write.store().traceFsync(timing.span());
            timing.replied(shard.nowNanos());
            if (round.copy == copy) {
                onLocalAck(durability);
            }
        };
    }

    /** Starts timing the local write, from its append to the end of its fsync. */
    private Phases.PendingReplicaRequest startTimingLocalWrite() {
        PreferenceList preferences = round.route.preferences();
        return startTiming(
                preferences.selfIsOwner() ? ReplicaAction.WRITE : ReplicaAction.WRITE_HINT, preferences.self());
    }

    private Phases.PendingReplicaRequest startTiming(ReplicaAction action, int node) {
        return write.phases().startRequest(action, round.route.view().name(node), shard.nowNanos());
    }

    private void onLocalAck(Durability durability) {
        stored = durability;
        apply(round.core.onAck(round.route.preferences().self(), durability.isDurable()));
    }

    private void apply(List<WriteEffect> effects) {
        for (int i = 0; i < effects.size(); i++) {
            WriteEffect effect = effects.get(i);
            if (effect instanceof SendToOwner send) {
                send(send.node(), OWNER, false);
            } else if (effect instanceof SendToFallback send) {
                send(send.node(), send.hintedFor(), false);
            } else if (effect instanceof KeepHint hint) {
                keepHint(hint.owners());
            } else if (effect instanceof SendMarked send) {
                sendMarked(send.node());
            } else if (effect instanceof Answer answer) {
                write.onQuorum(answer.result(), round);
            }
        }
    }

    private void send(int node, int[] hintedFor, boolean marked) {
        Round current = round;
        ReplicaWrite message = new ReplicaWrite(
                current.route.partition(),
                current.route.setVersion(),
                write.kind(),
                hintedFor,
                hintedFor.length == 0 ? 0 : level.count(),
                marked,
                write.key(),
                wire);
        Phases.PendingReplicaRequest timing =
                startTiming(hintedFor.length == 0 ? ReplicaAction.WRITE : ReplicaAction.WRITE_HINT, node);
        shard.send(
                current.route,
                node,
                Shard.traced(current.route, timing, message),
                replicaMillis(),
                new Shard.OnAnswer() {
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
                                            ? current.core.onMarked(node, false)
                                            : current.core.onFailed(node, failure.reason(), ambiguous));
                        }
                    }
                });
    }

    @SuppressWarnings("ReferenceEquality") // rounds are compared by identity
    private boolean isCurrent(Round one) {
        return round == one;
    }

    private static List<WriteEffect> effectsOf(WriteCore core, int node, boolean marked, Reply reply) {
        if (!(reply instanceof WriteAck ack)) {
            return marked ? core.onMarked(node, false) : core.onFailed(node, "sent no acknowledgement", true);
        }
        if (marked) {
            return core.onMarked(node, ack.status().isStored());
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
    private long replicaMillis() {
        long left = (write.deadlineNanos() - shard.nowNanos()) / 1_000_000 - MARGIN_MILLIS;
        return left <= 0 ? shard.settings.replicaMillis() : Math.min(left, shard.settings.replicaMillis());
    }

    private void sendMarked(int node) {
        Round current = round;
        if (node != current.route.preferences().self()) {
            send(node, OWNER, true);
            return;
        }
        write.store().misses().note(current.route.partition(), recorded -> {
            if (isCurrent(current)) {
                apply(current.core.onMarked(node, recorded));
            }
        });
    }

    /** Stores a hint next to the local copy. It does not count towards W, so its fsync is not awaited. */
    private void keepHint(int[] owners) {
        if (round.copy.isWritable()) {
            HintStore.Obligation obligation = new HintStore.Obligation(round.route.partition(), owners, level.count());
            shard.hintCopy(write.store(), write.key(), obligation)
                    .receive(write.kind(), write.record(), durability -> {});
        }
    }

    /** Waits for the newer ring that a replica reported, then sends the record to that ring's owners. */
    private boolean awaitRing(int node) {
        if (!awaitsRing && !round.core.hasResponded()) {
            awaitsRing = shard.awaitRing(round.route.epoch(), this::reroute);
        }
        boolean waits = awaitsRing && !round.core.hasResponded();
        if (waits) {
            refusing.add(node);
        }
        return waits;
    }

    private void reroute() {
        awaitsRing = false;
        List<Integer> waiting = List.copyOf(refusing);
        refusing.clear();
        Round before = round;
        Route next = shard.route(write.key());
        if (over) {
            return;
        }
        if (before.core.hasResponded() || next == null) {
            waiting.forEach(node -> apply(before.core.onRefused(node, PeerFailure.STALE_RING.reason())));
            return;
        }
        boolean sameRole =
                next.preferences().selfIsOwner() == before.route.preferences().selfIsOwner();
        boolean keepsCopy = sameRole && !refused;
        LocalCopy copy = keepsCopy ? before.copy : shard.localCopy(write.store(), next, write.key(), level.count());
        round = new Round(next, copy, new WriteCore(level, next.preferences()));
        write.onRoute(next, wire);
        apply(round.core.start());
        if (!keepsCopy) {
            mergeIntoLocalCopy();
        } else if (stored != null) {
            onLocalAck(stored);
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (!slow && nowNanos - write.slowNanos() >= 0) {
            slow = true;
            apply(round.core.onSlow());
        }
        if (!round.core.hasResponded() && nowNanos - write.deadlineNanos() >= 0) {
            apply(round.core.onDeadline());
        }
        over = round.core.hasResponded() && (round.core.isSettled() || awaitsRing);
        if (over && !refusing.isEmpty()) {
            keepHintForRefusing();
        }
        return !over;
    }

    /**
     * Stores a hint for the slots of the refusing replicas, because a completed write no longer waits for the newer
     * ring.
     */
    private void keepHintForRefusing() {
        int[] owners = round.core.replicas().stream()
                .filter(replica -> refusing.contains(replica.node()) && !replica.isAcked())
                .flatMapToInt(
                        replica -> IntStream.of(replica.isFallback() ? replica.hintedFor : new int[] {replica.node()}))
                .distinct()
                .toArray();
        refusing.clear();
        if (owners.length > 0) {
            keepHint(owners);
        }
    }
}
