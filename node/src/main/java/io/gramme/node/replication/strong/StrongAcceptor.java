package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Outbid;
import io.gramme.node.cluster.transport.StrongMessage.Peek;
import io.gramme.node.cluster.transport.StrongMessage.Peeked;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.cluster.transport.StrongMessage.ToOwner;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Marker;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An owner's side of the protocol: it promises, votes, and confirms its votes to readers. It serves this node's proposer
 * and those of other nodes alike. Confined to the shard's event loop.
 *
 * <p>Invariants: a promise or vote is reported only after its fsync, whatever the sync mode. Nothing is reported for
 * other replica sets than the present ones, or before a node that may have lost data has rejoined.
 */
final class StrongAcceptor {
    private static final byte[] NOTHING = {};
    private static final NotServed NOT_READY = new NotServed(Refusal.Reason.NOT_READY);
    private static final WriteAck VOTED = new WriteAck(WriteStatus.STORED, true);

    private final Shard shard;
    private final Promises promises;
    private final IntToLongFunction purgeHorizon;
    private final LeaseTimers leases = new LeaseTimers();
    /** The votes that are applied but not fsynced. */
    private int unsynced;

    StrongAcceptor(Shard shard, Promises promises, IntToLongFunction purgeHorizon) {
        this.shard = shard;
        this.promises = promises;
        this.purgeHorizon = purgeHorizon;
    }

    static long replicaSets(Ring ring, int partition) {
        return StrongBallot.replicaSets(ring.epoch().term(), ring.changedAt(partition));
    }

    /** Identifies the time for which the ring's home region has been the home region. */
    static long home(Ring ring) {
        return ring.regions().homeChange().since();
    }

    /** Whether this node is a current or target owner in the home region that knows the state of its disk, and so can make promises. */
    boolean takesPart(int partition) {
        ClusterView view = shard.ports.views().current();
        Ring ring = view.ring();
        ShardStore store = shard.store();
        return ring != null
                && store != null
                && ring.hasAcceptors()
                && view.isDiskConfirmed()
                && ring.isOwnerOrTarget(partition, view.selfIndex())
                && !ring.isLost(view.selfIndex())
                && store.misses().mayMerge(partition);
    }

    /** Whether this node counts in the partition's quorums. */
    boolean votes(int partition) {
        Ring ring = shard.ports.views().current().ring();
        return ring != null && takesPart(partition) && hasKeptVotes(partition, home(ring));
    }

    /** Whether this node has stopped voting because its region is handing over, and has all that it voted for. */
    boolean handsOver(int partition) {
        ClusterView view = shard.ports.views().current();
        Ring ring = view.ring();
        return ring != null
                && ring.regions().homeChange().from() == ring.region().id()
                && hasKeptVotes(partition, ring.regions().homeChange().fromSince());
    }

    private boolean hasKeptVotes(int partition, long home) {
        return promises.isComplete(partition, home)
                && promises.hasJoined(partition, home)
                && shard.trust().allows(partition, ReplicaUse.VOTE);
    }

    RecordStore records() {
        return Invariants.present(shard.store(), "the store must be open").records();
    }

    /** Starts to time the leases in a newly opened store, including those that arrive as copies. */
    void open() {
        leases.onOpened(shard.nowNanos());
        records().onExpiring((key, entry) -> {
            if (key.isStrong() && RecordStore.decode(entry) instanceof RecordStore.Held held) {
                leases.onStored(key, held.stored().record(), shard.nowNanos());
            }
        });
    }

    /** The time until a record's value or lease ends; see {@link LeaseTimers#remainingMillis}. */
    long remainingMillis(Key key, KeyRecord record, long wallMillis) {
        BooleanSupplier isStored = () -> records().lookup(Space.LIVE, key) instanceof RecordStore.Held held
                && held.stored().record().sibling(record.siblings().get(0).dot()) != null;
        return leases.remainingMillis(key, record, isStored, wallMillis, shard.nowNanos());
    }

    /** Returns the reason not to serve a request now, or {@code null}. It must be called again after every wait. */
    private @Nullable Refusal refusal(ToOwner request, boolean mustVote) {
        Ring ring = shard.ports.views().current().ring();
        if (ring == null) {
            return NOT_READY;
        }
        Epoch theirs = request.setVersion().ring();
        if (theirs.term() != ring.epoch().term() || theirs.packed() < ring.changedAt(request.partition())) {
            return new Refusal.StaleRing(ring.epoch(), NOTHING);
        }
        return (mustVote ? votes(request.partition()) : takesPart(request.partition())) ? null : NOT_READY;
    }

    /** Returns whether the ballot is this node's durable promise. If not, it has responded or will call {@code again}. */
    private boolean isPromised(int partition, StrongBallot ballot, Consumer<Message> respond, Runnable again) {
        promises.raise(partition, ballot);
        if (promises.of(partition).isAbove(ballot)) {
            respond.accept(new Outbid(promises.of(partition)));
        } else if (promises.isDurable(partition)) {
            return true;
        } else if (!promises.afterWrite(partition, again)) {
            respond.accept(new NotServed(Refusal.Reason.OVERLOADED));
        }
        return false;
    }

    /** @param respond receives a {@link Reply} or a {@link Refusal} once, possibly within this call; so in all methods */
    void prepare(Prepare prepare, Consumer<Message> respond) {
        int partition = prepare.partition();
        Key key = prepare.key();
        Refusal refusal = refusal(prepare, key != null);
        if (refusal != null) {
            respond.accept(refusal);
        } else if (isPromised(partition, prepare.ballot(), respond, () -> prepare(prepare, respond))) {
            RecordStore.Lookup lookup =
                    key == null ? RecordStore.Missing.MISSING : records().lookup(Space.LIVE, key);
            LedgerRead listed = key == null ? LedgerRead.MISSING : records().ledger(key);
            KeyRecord newest = newest(lookup, listed);
            byte[] record = newest == null ? NOTHING : RecordCodec.encode(newest);
            respond.accept(
                    lookup instanceof RecordStore.Broken || listed.unreadable()
                            ? new WriteAck(WriteStatus.UNREADABLE, false)
                            : new Promise(votes(partition), purgeHorizon.applyAsLong(partition), record));
        }
    }

    /** Returns the higher of the stored record and the purge ledger's, or {@code null} if there is neither. */
    private static @Nullable KeyRecord newest(RecordStore.Lookup lookup, LedgerRead listed) {
        KeyRecord purged = listed.purged();
        if (!(lookup instanceof RecordStore.Held held)) {
            return purged;
        }
        return purged == null
                ? held.stored().record()
                : KeyRecord.merge(held.stored().record(), purged);
    }

    /**
     * Votes for a record unless a higher ballot or position is known.
     *
     * @param record the decoded record of the request
     * @return whether the record was applied within this call
     */
    boolean accept(Accept accept, KeyRecord record, Consumer<Message> respond) {
        Refusal refusal = refusal(accept, true);
        if (refusal != null) {
            respond.accept(refusal);
            return false;
        }
        StrongBallot ballot = StrongState.of(record).ballot();
        if (!isPromised(accept.partition(), ballot, respond, () -> accept(accept, record, respond))) {
            return false;
        }
        RecordStore.Lookup lookup = records().lookup(Space.LIVE, accept.key());
        LedgerRead listed = records().ledger(accept.key());
        KeyRecord newest = newest(lookup, listed);
        int order = newest == null ? 1 : StrongState.compare(record, newest);
        if (lookup instanceof RecordStore.Broken || listed.unreadable()) {
            respond.accept(new WriteAck(WriteStatus.UNREADABLE, false));
            return false;
        } else if (newest != null
                && (order < 0 || (order == 0 && newest.siblings().isEmpty()))) {
            respond.accept(new Outbid(StrongState.of(newest).ballot()));
            return false;
        }
        return store(accept, record, respond);
    }

    private boolean store(Accept accept, KeyRecord record, Consumer<Message> respond) {
        RecordStore records = records();
        Storage.Entry entry = records.entryOf(new StoredRecord(Marker.VOTE, record));
        Storage.WriteKind kind = accept.relief() ? Storage.WriteKind.RELIEF : Storage.WriteKind.ORDINARY;
        Storage.ReserveOutcome outcome = records.storage().reserve(kind, entry.payload().length);
        if (outcome instanceof Storage.Refused refused) {
            respond.accept(
                    switch (refused.reason()) {
                        case DISK_FULL, TOO_LARGE -> new WriteAck(WriteStatus.DISK_FULL, false);
                        case OVERLOADED -> new NotServed(Refusal.Reason.OVERLOADED);
                        case STOPPED -> NOT_READY;
                    });
            return false;
        }
        leases.onStored(accept.key(), record, shard.nowNanos());
        unsynced++;
        Runnable onSynced = () -> {
            unsynced--;
            respond.accept(VOTED);
        };
        records.store(
                ((Storage.Reserved) outcome).reservation(),
                Cause.CLIENT,
                accept.key(),
                entry,
                durability -> afterFsync(durability, onSynced));
        return true;
    }

    /** Responds for the record that is the newest now, even if another arrives before this one is durable. */
    void peek(Peek peek, Consumer<Message> respond) {
        Refusal refusal = refusal(peek, true);
        if (refusal != null) {
            respond.accept(refusal);
            return;
        }
        Storage storage = records().storage();
        Storage.HeaderOutcome outcome = storage.header(Space.LIVE, peek.key());
        if (!(outcome instanceof Storage.HeaderFound found)) {
            respond.accept(new Peeked(outcome instanceof Storage.Absent && peek.versionHash() == Peek.NOTHING));
        } else if (found.header().versionHash() != peek.versionHash()
                || (found.header().flags() & Header.VOTE) == 0) {
            respond.accept(new Peeked(false));
        } else if (unsynced == 0) {
            respond.accept(new Peeked(true));
        } else {
            Runnable confirm = () -> respond.accept(new Peeked(true));
            Durability reached = storage.settled(Space.LIVE, peek.key(), durability -> afterFsync(durability, confirm));
            if (reached != null) {
                afterFsync(reached, confirm);
            }
        }
    }

    private void afterFsync(Durability reached, Runnable task) {
        if (reached.isDurable()) {
            task.run();
        } else {
            records().storage().force(task);
        }
    }
}
