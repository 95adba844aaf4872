package io.gramme.node.replication.repair;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordsRequest;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadUnreadable;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage.HeaderFound;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces an unreadable record with the merge of the other owners' copies. The index still has its version hash, so a
 * merge with the same hash proves that nothing was lost. Otherwise the merge replaces the record only after all owners
 * have responded, even if none has a copy. An owner that is down is awaited even while a plan removes it, because its
 * disk may hold the record. That plan waits too, so the key is reported until the owner returns or is declared lost.
 * If there is no other owner, or another owner's copy is unreadable too, the node keeps the record and leaves the
 * decision to the operator. Confined to the shard's event loop; reports one result.
 */
final class RecordRepair {
    private static final int TIMEOUT_MILLIS = 5_000;

    private final ExchangePorts ports;
    private final RecordStore records;
    private final int partition;
    private final Key key;
    private final Consumer<Result> onEnd;
    private boolean hasOtherOwners;
    private int outstanding = 1;
    private boolean allReplied = true;
    private boolean isUnreadableElsewhere;
    private boolean abandoned;
    private @Nullable KeyRecord merged;
    private @Nullable String absentLeaver;

    /** The result of a repair. */
    enum Result {
        /** The record is readable again, with all its versions. */
        REPAIRED,
        /** The other owners' versions were restored; versions that only this node had are lost. */
        REPAIRED_WITH_LOSS,
        /** Not all owners responded; the repair must be retried. */
        WAITING,
        /** All owners responded, and none can restore the record unless an operator restores its files. */
        NO_INTACT_COPY,
        /** This node no longer owns the partition, so its copy is not needed. */
        NOT_OWNED
    }

    RecordRepair(ExchangePorts ports, RecordStore records, int partition, Key key, Consumer<Result> onEnd) {
        this.ports = ports;
        this.records = records;
        this.partition = partition;
        this.key = key;
        this.onEnd = onEnd;
    }

    /** Ends the repair without a result, because the store is closing. */
    void abandon() {
        abandoned = true;
    }

    void start() {
        Ring ring = ports.views().current().ring();
        int self = ports.views().current().selfIndex();
        if (ring == null || !ring.isOwner(partition, self)) {
            boolean mayOwn = ring == null || ring.isOwnerOrTarget(partition, self);
            onEnd.accept(mayOwn ? Result.WAITING : Result.NOT_OWNED);
            return;
        }
        OwnerLiveness owners = new OwnerLiveness(ports.views().current(), ring);
        for (int owner : ring.current(partition).toArray()) {
            Member member = ring.member(owner);
            hasOtherOwners |= owner != self;
            if (owner != self && member != null && !ring.isLost(owner)) {
                if (owners.isLostOrDownAndLeaving(owner)) {
                    absentLeaver = member.name();
                }
                outstanding++;
                ReplicaRead read =
                        new ReplicaRead(partition, ReplicaSetVersion.of(ring, partition), ReadMode.FULL, key);
                ports.transport().request(member.id(), read, TIMEOUT_MILLIS, reply -> onRead(ring, member, reply));
            }
        }
        countDown();
    }

    private void onRead(Ring ring, Member owner, PeerOutcome outcome) {
        if (outcome instanceof ReadUnreadable) {
            // An untrusted copy refuses reads until it has completed an exchange with this node, and the damaged record
            // may fail that exchange. Such a copy still responds to the requests of anti-entropy.
            RecordsRequest request = new RecordsRequest(partition, ring.epoch(), new long[] {key.hash()});
            ports.transport().request(owner.id(), request, TIMEOUT_MILLIS, this::onRecords);
            return;
        }
        if (outcome instanceof ReadRecord found && !found.fromHint()) {
            merge(found.record());
        } else if (!(outcome instanceof ReadAbsent)) {
            allReplied = false;
        }
        countDown();
    }

    private void onRecords(PeerOutcome outcome) {
        if (outcome instanceof RecordList list) {
            isUnreadableElsewhere |= list.unreadable() > 0;
            list.records().stream().filter(found -> found.key().equals(key)).forEach(found -> merge(found.record()));
        } else {
            allReplied = false;
        }
        countDown();
    }

    private void merge(byte[] encoded) {
        try {
            KeyRecord record = RecordCodec.decode(encoded);
            merged = merged == null ? record : KeyRecord.merge(merged, record);
        } catch (MalformedRecordException e) {
            allReplied = false;
        }
    }

    private void countDown() {
        if (--outstanding == 0 && !abandoned) {
            records.storage().prefetcher().whenCached(key, Part.RECORD, 0, () -> {
                if (!abandoned) {
                    Result result = restore();
                    reportIfStuck(result);
                    onEnd.accept(result);
                }
            });
        }
    }

    private void reportIfStuck(Result result) {
        if (result == Result.NO_INTACT_COPY) {
            String cause = hasOtherOwners ? "no other owner has an intact copy" : "it has no other owner";
            records.storage().guard().report(Work.DAMAGE, key, cause);
        } else if (result == Result.WAITING && absentLeaver != null) {
            records.storage().guard().report(Work.DAMAGE, key, absentLeaver + " may hold the only intact copy");
        }
    }

    private Result restore() {
        if (!(records.lookup(KeySpace.LIVE, key) instanceof RecordStore.ReadFailed)) {
            return Result.REPAIRED;
        }
        KeyRecord recovered = merged;
        // A purged key reads as a context without versions, which is never stored.
        if (recovered == null || recovered.siblings().isEmpty()) {
            if (!allReplied) {
                return Result.WAITING;
            }
            return hasOtherOwners && !isUnreadableElsewhere ? remove() : Result.NO_INTACT_COPY;
        }
        boolean lossless = records.storage().header(KeySpace.LIVE, key) instanceof HeaderFound original
                && original.header().versionHash() == records.versionHash(recovered);
        if (!lossless && (!allReplied || isUnreadableElsewhere)) {
            return allReplied ? Result.NO_INTACT_COPY : Result.WAITING;
        }
        if (!records.replace(ChangeCause.REPAIR, key, recovered)) {
            return Result.WAITING;
        }
        return lossless ? Result.REPAIRED : Result.REPAIRED_WITH_LOSS;
    }

    private Result remove() {
        return records.remove(ChangeCause.REPAIR, KeySpace.LIVE, key, durability -> {})
                ? Result.REPAIRED_WITH_LOSS
                : Result.WAITING;
    }
}
