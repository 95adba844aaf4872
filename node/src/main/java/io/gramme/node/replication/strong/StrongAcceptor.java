package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.BallotRejected;
import io.gramme.node.cluster.transport.StrongMessage.OwnerRequest;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheckReply;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.ActorMarker;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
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
 * An owner's side of the protocol: it promises, votes, and confirms its votes to readers. It serves this node's
 * proposer and those of other nodes alike. Confined to the shard's event loop.
 *
 * <p>Invariants: a promise or vote is reported only after its fsync, whatever the sync mode. Nothing is reported for
 * other replica sets than the present ones, or before a node that may have lost data has rejoined.
 */
final class StrongAcceptor {
    private static final byte[] NO_BYTES = {};
    private static final NotServed NOT_READY = new NotServed(Refusal.Reason.NOT_READY);
    private static final WriteAck VOTED = new WriteAck(WriteStatus.STORED, true);

    private final Shard shard;
    private final Promises promises;
    private final IntToLongFunction purgeHorizon;
    private final LeaseTimers leases = new LeaseTimers();
    /** The votes that are applied but not fsynced. */
    private int unsyncedVotes;

    StrongAcceptor(Shard shard, Promises promises, IntToLongFunction purgeHorizon) {
        this.shard = shard;
        this.promises = promises;
        this.purgeHorizon = purgeHorizon;
    }

    static long replicaSetsId(Ring ring, int partition) {
        return StrongBallot.packReplicaSetsId(ring.epoch().term(), ring.changedAt(partition));
    }

    /** Identifies the time for which the ring's home region has been the home region. */
    static long homeRegionId(Ring ring) {
        return ring.regions().homeChange().since();
    }

    /**
     * Whether this node is a current or target owner in the home region that knows the state of its disk, and so can
     * make promises.
     */
    boolean mayPromise(int partition) {
        ClusterView view = shard.ports.views().current();
        Ring ring = view.ring();
        ShardStore store = shard.store();
        return ring != null
                && store != null
                && ring.hasAcceptors()
                && view.isRestoreRuledOut()
                && ring.isOwnerOrTarget(partition, view.selfIndex())
                && !ring.isLost(view.selfIndex())
                && store.targetMisses().mayMerge(partition);
    }

    /** Whether this node counts in the partition's quorums. */
    boolean mayVote(int partition) {
        Ring ring = shard.ports.views().current().ring();
        return ring != null && mayPromise(partition) && hasAllVotes(partition, homeRegionId(ring));
    }

    /**
     * Whether this node has stopped voting because its region is handing over, and still has every record that it voted
     * for.
     */
    boolean isHandingOver(int partition) {
        ClusterView view = shard.ports.views().current();
        Ring ring = view.ring();
        return ring != null
                && ring.regions().homeChange().formerHomeId() == ring.region().id()
                && hasAllVotes(partition, ring.regions().homeChange().formerHomeSince());
    }

    private boolean hasAllVotes(int partition, long homeRegionId) {
        return promises.hasAllVotes(partition, homeRegionId)
                && promises.hasGainedVote(partition, homeRegionId)
                && shard.trust().allows(partition, ReplicaUse.VOTE);
    }

    RecordStore records() {
        return Invariants.checkNotNull(shard.store(), "the store must be open").records();
    }

    /** Starts to time the leases in a newly opened store, including those that arrive as copies. */
    void open() {
        leases.onOpened(shard.nowNanos());
        records().onRecordWithTtl((key, entry) -> {
            if (key.isStrong() && RecordStore.decode(entry) instanceof RecordStore.Present present) {
                leases.onStored(key, present.stored().record(), shard.nowNanos());
            }
        });
    }

    /** The time until a record's value or lease ends; see {@link LeaseTimers#millisUntilExpiry}. */
    long millisUntilExpiry(Key key, KeyRecord record, long wallMillis) {
        BooleanSupplier isStored = () -> records().lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present
                && present.stored().record().sibling(record.siblings().get(0).dot()) != null;
        return leases.millisUntilExpiry(key, record, isStored, wallMillis, shard.nowNanos());
    }

    /** Returns the reason not to serve a request now, or {@code null}. It must be called again after every wait. */
    private @Nullable Refusal refusalFor(OwnerRequest request, boolean mustVote) {
        Ring ring = shard.ports.views().current().ring();
        if (ring == null) {
            return NOT_READY;
        }
        Epoch requestEpoch = request.replicaSetVersion().ringEpoch();
        if (requestEpoch.term() != ring.epoch().term() || requestEpoch.packed() < ring.changedAt(request.partition())) {
            return new Refusal.StaleRing(ring.epoch(), NO_BYTES);
        }
        return (mustVote ? mayVote(request.partition()) : mayPromise(request.partition())) ? null : NOT_READY;
    }

    /**
     * Returns whether the ballot is this node's durable promise. If not, it has responded or will call {@code retry}.
     */
    private boolean ensurePromised(int partition, StrongBallot ballot, Consumer<Message> respond, Runnable retry) {
        promises.raise(partition, ballot);
        if (promises.of(partition).isAbove(ballot)) {
            respond.accept(new BallotRejected(promises.of(partition)));
        } else if (promises.isDurable(partition)) {
            return true;
        } else if (!promises.afterWrite(partition, retry)) {
            respond.accept(new NotServed(Refusal.Reason.OVERLOADED));
        }
        return false;
    }

    /**
     * @param respond receives a {@link Reply} or a {@link Refusal} once, possibly within this call; so in all methods
     */
    void prepare(Prepare prepare, Consumer<Message> respond) {
        int partition = prepare.partition();
        Key key = prepare.key();
        Refusal refusal = refusalFor(prepare, key != null);
        if (refusal != null) {
            respond.accept(refusal);
        } else if (ensurePromised(partition, prepare.ballot(), respond, () -> prepare(prepare, respond))) {
            RecordStore.Lookup lookup =
                    key == null ? RecordStore.Missing.MISSING : records().lookup(KeySpace.LIVE, key);
            LedgerRead ledgerRead = key == null ? LedgerRead.MISSING : records().readLedger(key);
            KeyRecord newest = newest(lookup, ledgerRead);
            byte[] record = newest == null ? NO_BYTES : RecordCodec.encode(newest);
            respond.accept(
                    lookup instanceof RecordStore.ReadFailed || ledgerRead.unreadable()
                            ? new WriteAck(WriteStatus.UNREADABLE, false)
                            : new Promise(mayVote(partition), purgeHorizon.applyAsLong(partition), record));
        }
    }

    /** Returns the higher of the stored record and the purge ledger's, or {@code null} if there is neither. */
    private static @Nullable KeyRecord newest(RecordStore.Lookup lookup, LedgerRead ledgerRead) {
        KeyRecord purged = ledgerRead.purgedRecord();
        if (!(lookup instanceof RecordStore.Present present)) {
            return purged;
        }
        return purged == null
                ? present.stored().record()
                : KeyRecord.merge(present.stored().record(), purged);
    }

    /**
     * Votes for a record unless a higher ballot or position is known.
     *
     * @param record the decoded record of the request
     * @return whether the record was applied within this call
     */
    boolean accept(Accept accept, KeyRecord record, Consumer<Message> respond) {
        Refusal refusal = refusalFor(accept, true);
        if (refusal != null) {
            respond.accept(refusal);
            return false;
        }
        StrongBallot ballot = StrongState.of(record).ballot();
        if (!ensurePromised(accept.partition(), ballot, respond, () -> accept(accept, record, respond))) {
            return false;
        }
        RecordStore.Lookup lookup = records().lookup(KeySpace.LIVE, accept.key());
        LedgerRead ledgerRead = records().readLedger(accept.key());
        KeyRecord newest = newest(lookup, ledgerRead);
        int order = newest == null ? 1 : StrongState.compare(record, newest);
        if (lookup instanceof RecordStore.ReadFailed || ledgerRead.unreadable()) {
            respond.accept(new WriteAck(WriteStatus.UNREADABLE, false));
            return false;
        } else if (newest != null
                && (order < 0 || (order == 0 && newest.siblings().isEmpty()))) {
            respond.accept(new BallotRejected(StrongState.of(newest).ballot()));
            return false;
        }
        return store(accept, record, newest, respond);
    }

    private static Storage.WriteKind kindOf(Accept accept, @Nullable KeyRecord replaced, int bytes) {
        if (!accept.addsNoData()) {
            return Storage.WriteKind.ORDINARY;
        } else if (replaced == null) {
            return Storage.WriteKind.RELIEF;
        }
        return replaced.siblings().stream().anyMatch(version -> Leases.isLease(version.content()))
                ? Storage.WriteKind.LEASE
                : Storage.WriteKind.RELIEF.forSizes(replaced.valueBytes(), bytes);
    }

    private boolean store(Accept accept, KeyRecord record, @Nullable KeyRecord replaced, Consumer<Message> respond) {
        RecordStore records = records();
        Storage.Entry entry = records.entryOf(new StoredRecord(ActorMarker.VOTE, record));
        Storage.WriteKind kind = kindOf(accept, replaced, entry.payload().length);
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
        unsyncedVotes++;
        Runnable onSynced = () -> {
            unsyncedVotes--;
            respond.accept(VOTED);
        };
        records.store(
                ((Storage.Reserved) outcome).reservation(),
                ChangeCause.CLIENT,
                accept.key(),
                entry,
                durability -> afterFsync(durability, onSynced));
        return true;
    }

    /** Responds for the record that is the newest now, even if another arrives before this one is durable. */
    void checkVote(VoteCheck check, Consumer<Message> respond) {
        Refusal refusal = refusalFor(check, true);
        if (refusal != null) {
            respond.accept(refusal);
            return;
        }
        Storage storage = records().storage();
        Storage.HeaderOutcome outcome = storage.header(KeySpace.LIVE, check.key());
        if (!(outcome instanceof Storage.HeaderFound found)) {
            respond.accept(new VoteCheckReply(
                    outcome instanceof Storage.Absent && check.versionHash() == VoteCheck.NO_RECORD));
        } else if (found.header().versionHash() != check.versionHash()
                || (found.header().flags() & Header.VOTE) == 0) {
            respond.accept(new VoteCheckReply(false));
        } else if (unsyncedVotes == 0) {
            respond.accept(new VoteCheckReply(true));
        } else {
            Runnable confirm = () -> respond.accept(new VoteCheckReply(true));
            Durability durability =
                    storage.checkDurability(KeySpace.LIVE, check.key(), later -> afterFsync(later, confirm));
            if (durability != null) {
                afterFsync(durability, confirm);
            }
        }
    }

    private void afterFsync(Durability durability, Runnable task) {
        if (durability.isDurable()) {
            task.run();
        } else {
            records().storage().force(task);
        }
    }
}
