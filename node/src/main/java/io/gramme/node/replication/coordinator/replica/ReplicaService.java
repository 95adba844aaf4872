package io.gramme.node.replication.coordinator.replica;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.metrics.AdmissionMetrics.RequestOrigin;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.RingDeltas;
import io.gramme.node.cluster.transport.FeedMessage.DurableRead;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.ReplicaMessage.Preparation;
import io.gramme.node.cluster.transport.ReplicaMessage.PreparedRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadReply;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadUnreadable;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.RequestState;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replica's side of reads and writes: merges incoming records into this node's owned copies or hints, and returns
 * the stored ones. Confined to the shard's event loop.
 *
 * <p>Invariants: a write is acknowledged as durable only after its fsync. An unreadable record is never reported as
 * absent. A request based on outdated replica sets is rejected; one based on replica sets that this node does not know
 * yet waits for the newer ring.
 */
public final class ReplicaService {
    /** A record up to this size is sent in place of a digest, which saves a second round trip. */
    static final int MAX_INLINE_RECORD_BYTES = 4096;
    /** Maximum requests that wait for a newer ring. */
    private static final int MAX_PARKED = 1024;

    private static final int[] NO_HINTED_OWNERS = {};

    private final Shard shard;
    private final RingDeltas deltas = new RingDeltas();
    private List<ParkedRequest> parked = new ArrayList<>();

    private record ParkedRequest(Epoch epoch, Responder responder, Runnable retryTask) {}

    public ReplicaService(Shard shard) {
        this.shard = shard;
    }

    /** Starts handling requests for this shard's partitions. */
    public void listen() {
        shard.ports.transport().handle(ReplicaWrite.class, this::onWrite);
        shard.ports.transport().handle(ReplicaRead.class, this::onRead);
        shard.ports
                .transport()
                .handle(DurableRead.class, (request, responder) -> onRead(request.read(), true, responder));
        shard.ports.views().onChange((before, after) -> {
            Ring ring = after.ring();
            if (ring != null) {
                deltas.add(ring);
            }
            retryParked();
        });
    }

    /** @param span the span for this node's work, or {@code null} if it is not traced */
    public void serve(Request request, @Nullable OpenSpan span, Responder responder) {
        if (request instanceof ReplicaWrite write) {
            onWrite(write, span == null ? responder : new TracedResponder(shard, span, spanNameOf(write), responder));
        } else if (request instanceof ReplicaRead read) {
            ReplicaAction action =
                    ownsPartition(read.partition(), false) ? ReplicaAction.READ : ReplicaAction.READ_HINT;
            onRead(read, span == null ? responder : new TracedResponder(shard, span, action.text(), responder));
        }
    }

    private static String spanNameOf(ReplicaWrite write) {
        boolean isRepair = write.kind() == WriteKind.READ_REPAIR;
        return (write.isHint() ? ReplicaAction.WRITE_HINT : isRepair ? ReplicaAction.REPAIR : ReplicaAction.WRITE)
                .text();
    }

    private void retryParked() {
        List<ParkedRequest> waiting = parked;
        parked = new ArrayList<>();
        for (ParkedRequest entry : waiting) {
            shard.contain(null, entry.retryTask);
        }
    }

    /** Returns whether the request can be served now. If not, it has been rejected or parked. */
    private boolean admit(int partition, ReplicaSetVersion replicaSetVersion, Responder responder, Runnable retryTask) {
        Ring ring = shard.ports.views().current().ring();
        if (shard.store() == null || ring == null) {
            responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
        } else if (shard.ports.gate().isExpired(responder.deadlineNanos(), shard.nowNanos())) {
            responder.refuse(new NotServed(Refusal.Reason.EXPIRED));
        } else if (replicaSetVersion.ringEpoch().packed() < ring.changedAt(partition)) {
            shard.ports.metrics().staleRing();
            responder.refuse(new Refusal.StaleRing(ring.epoch(), deltas.since(replicaSetVersion.ringEpoch())));
        } else if (replicaSetVersion.isAheadOf(ring.epoch())) {
            park(new ParkedRequest(replicaSetVersion.ringEpoch(), responder, retryTask));
        } else if (!shard.ports.gate().tryAdmit(RequestOrigin.REPLICA)) {
            int retryMillis = shard.ports.gate().retryAfterMillis();
            responder.refuse(new NotServed(Refusal.Reason.OVERLOADED, retryMillis));
        } else {
            if (replicaSetVersion.ringEpoch().isAfter(ring.epoch())) {
                shard.ports.views().requestRing(replicaSetVersion.ringEpoch(), responder.from());
            }
            return true;
        }
        return false;
    }

    /**
     * Serves a request about a whole partition, under the same checks as a read of one key.
     *
     * @param serve returns the reply, or {@code null} if this node's copy of the partition is not trusted
     */
    public void servePartition(
            int partition, ReplicaSetVersion replicaSetVersion, Responder responder, Supplier<@Nullable Reply> serve) {
        if (admit(
                partition,
                replicaSetVersion,
                responder,
                () -> servePartition(partition, replicaSetVersion, responder, serve))) {
            shard.ports.gate().leave(RequestOrigin.REPLICA);
            Reply reply = serve.get();
            if (reply == null) {
                responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
            } else {
                responder.reply(reply);
            }
        }
    }

    /** Starts work under the same checks. The work responds by itself, and must bound what it keeps waiting. */
    public void runIfAdmitted(int partition, ReplicaSetVersion replicaSetVersion, Responder responder, Runnable work) {
        if (admit(
                partition,
                replicaSetVersion,
                responder,
                () -> runIfAdmitted(partition, replicaSetVersion, responder, work))) {
            shard.ports.gate().leave(RequestOrigin.REPLICA);
            work.run();
        }
    }

    private void park(ParkedRequest request) {
        shard.ports.metrics().staleRing();
        if (parked.size() >= shard.scaled(MAX_PARKED)) {
            long nowNanos = shard.nowNanos();
            parked.removeIf(entry -> nowNanos - entry.responder.deadlineNanos() >= 0);
        }
        if (parked.size() >= shard.scaled(MAX_PARKED)) {
            request.responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
            return;
        }
        parked.add(request);
        shard.ports.views().requestRing(request.epoch, request.responder.from());
    }

    private void reply(Responder responder, Reply reply) {
        shard.ports.gate().leave(RequestOrigin.REPLICA);
        responder.reply(reply);
    }

    private void refuse(Responder responder, Refusal refusal) {
        shard.ports.gate().leave(RequestOrigin.REPLICA);
        responder.refuse(refusal);
    }

    void onWrite(ReplicaWrite write, Responder responder) {
        if (!shard.prefetcher().mustWait(write.key(), Part.RECORD)) {
            serveWrite(write, responder);
        } else if (!shard.refuseIfDiskIsBehind(responder)) {
            shard.prefetcher()
                    .whenCached(write.key(), Part.RECORD, write.record().length(), () -> serveWrite(write, responder));
        }
    }

    private void serveWrite(ReplicaWrite write, Responder responder) {
        ShardStore store = shard.store();
        // A hint identifies its owners by their node indices in the sender's ring.
        ReplicaSetVersion replicaSetVersion =
                write.isHint() ? write.replicaSetVersion().exact() : write.replicaSetVersion();
        if (!admit(write.partition(), replicaSetVersion, responder, () -> onWrite(write, responder)) || store == null) {
            return;
        }
        KeyRecord record = shard.ports.guard().attemptOrNull(Work.MERGE, write.key(), () -> decode(write));
        if (record == null) {
            refuse(responder, new NotServed(Refusal.Reason.MALFORMED));
            return;
        }
        LocalCopy copy = write.isHint()
                ? shard.hintCopy(
                        store,
                        write.key(),
                        new HintStore.Recipients(write.partition(), write.hintedFor(), write.writeQuorum()))
                : shard.ownedCopy(store, write.partition(), write.key());
        if (write.isHint() ? !copy.isWritable() : !ownsPartition(write.partition(), true)) {
            refuse(
                    responder,
                    new Refusal.StaleRing(
                            epoch(), deltas.since(write.replicaSetVersion().ringEpoch())));
        } else if (!copy.isWritable()) {
            refuse(responder, new NotServed(Refusal.Reason.NOT_READY));
        } else if (write.ballot() != 0 && !shard.fences.admits(write.key(), responder.from(), write.ballot())) {
            refuse(responder, new NotServed(Refusal.Reason.BUSY));
        } else if (write.targetMissed()) {
            store.targetMisses().recordMiss(write.partition(), recorded -> {
                if (recorded) {
                    receive(copy, write, record, responder);
                } else {
                    reply(responder, new WriteAck(WriteStatus.SEALED, false));
                }
            });
        } else {
            receive(copy, write, record, responder);
        }
    }

    private static @Nullable KeyRecord decode(ReplicaWrite write) {
        try {
            return RecordCodec.decode(write.record());
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    private boolean ownsPartition(int partition, boolean includeTargets) {
        ClusterView view = shard.ports.views().current();
        Ring ring = view.ring();
        if (ring == null) {
            return false;
        }
        return includeTargets
                ? ring.isOwnerOrTarget(partition, view.selfIndex())
                : ring.isOwner(partition, view.selfIndex());
    }

    private Epoch epoch() {
        Ring ring = shard.ports.views().current().ring();
        return ring == null ? Epoch.NONE : ring.epoch();
    }

    private void receive(LocalCopy copy, ReplicaWrite write, KeyRecord record, Responder responder) {
        LocalCopy.MergeResult mergeResult;
        try (MemoryHold memory = shard.recordMemory.tryHoldForReplica(write.key(), !write.isHint())) {
            if (memory == null) {
                replyToRefusal(responder, LocalCopy.Refusal.OVERLOADED);
                return;
            }
            mergeResult =
                    copy.receive(write.kind(), record, durability -> ack(responder, WriteStatus.STORED, durability));
        }
        LocalCopy.Refusal refusal = mergeResult.refusal();
        Durability settled = mergeResult.durability();
        if (refusal != null) {
            replyToRefusal(responder, refusal);
        } else if (settled != null) {
            ack(responder, WriteStatus.KNOWN, settled);
        }
    }

    private void ack(Responder responder, WriteStatus status, Durability durability) {
        reply(responder, new WriteAck(status, durability.isDurable()));
    }

    private void replyToRefusal(Responder responder, LocalCopy.Refusal refusal) {
        switch (refusal) {
            case DISK_FULL -> reply(responder, new WriteAck(WriteStatus.DISK_FULL, false));
            case HINTS_FULL -> reply(responder, new WriteAck(WriteStatus.HINTS_FULL, false));
            case TOO_LARGE -> reply(responder, new WriteAck(WriteStatus.TOO_LARGE, false));
            case UNREADABLE -> reply(responder, new WriteAck(WriteStatus.UNREADABLE, false));
            case OVERLOADED ->
                refuse(
                        responder,
                        new NotServed(
                                Refusal.Reason.OVERLOADED, shard.ports.gate().retryAfterMillis()));
            case STOPPED -> refuse(responder, new NotServed(Refusal.Reason.DRAINING));
        }
    }

    void onRead(ReplicaRead read, Responder responder) {
        onRead(read, false, responder);
    }

    private void onRead(ReplicaRead read, boolean durable, Responder responder) {
        if (!shard.prefetcher().mustWait(read.key(), Part.READ)) {
            serveRead(read, durable, responder);
            return;
        }
        if (shard.refuseIfDiskIsBehind(responder)) {
            return;
        }
        // Replicas nearly always agree, and then the index entry is enough to confirm the coordinator's copy.
        shard.prefetcher().whenCached(read.key(), Part.HEADER, 0, () -> {
            ShardStore store = shard.store();
            // After a start, a lookup of requests needs the record's marks.
            Preparation preparation = read.preparation();
            boolean looksUp = preparation != null && !preparation.requests().isEmpty();
            if (store == null || (!looksUp && knownEntry(store, read) != null)) {
                serveRead(read, durable, responder);
            } else {
                shard.prefetcher().whenCached(read.key(), Part.READ, 0, () -> serveRead(read, durable, responder));
            }
        });
    }

    /** The key's index entry if the coordinator already has the same versions; otherwise {@code null}. */
    private static Storage.@Nullable HeaderFound knownEntry(ShardStore store, ReplicaRead read) {
        return read.mode() == ReadMode.UNLESS_KNOWN
                        && store.records().storage().header(KeySpace.LIVE, read.key())
                                instanceof Storage.HeaderFound found
                        && found.header().versionHash() == read.knownHash()
                ? found
                : null;
    }

    private void serveRead(ReplicaRead read, boolean durable, Responder responder) {
        ShardStore store = shard.store();
        if (!admit(read.partition(), read.replicaSetVersion(), responder, () -> onRead(read, durable, responder))
                || store == null) {
            return;
        }
        boolean isOwner = ownsPartition(read.partition(), false);
        Preparation preparation = read.preparation();
        List<RequestState> requests =
                preparation == null ? List.of() : shard.prepare(store, read.key(), preparation, responder.from());
        if (requests == null) {
            refuse(responder, new NotServed(Refusal.Reason.BUSY));
            return;
        }
        ReadReply reply;
        try (MemoryHold memory = knownEntry(store, read) != null
                ? MemoryHold.untracked()
                : shard.recordMemory.tryHoldForReplica(read.key(), isOwner)) {
            if (memory == null) {
                replyToRefusal(responder, LocalCopy.Refusal.OVERLOADED);
                return;
            }
            reply = shard.ports
                    .guard()
                    .attempt(Work.REQUEST, read.key(), () -> readCopy(store, read), new ReadUnreadable(!isOwner));
        }
        if (durable) {
            store.records().whenDurable(read.key(), () -> reply(responder, reply));
        } else {
            reply(responder, requests.isEmpty() ? reply : new PreparedRead(reply, requests));
        }
    }

    /** An untrusted record or hint is reported as unreadable, so that it does not count. */
    private ReadReply readCopy(ShardStore store, ReplicaRead read) {
        boolean isOwner = ownsPartition(read.partition(), false);
        if (!shard.trust().allowsRead(read.partition(), read.key(), shard.ports.guard())) {
            return new ReadUnreadable(!isOwner);
        }
        return isOwner ? readOwned(store, read) : readHint(store, read.key());
    }

    /**
     * Returns the stored bytes without decoding them. If the coordinator already has the same versions, the index entry
     * is sufficient and the record is not read.
     */
    private ReadReply readOwned(ShardStore store, ReplicaRead read) {
        Storage.HeaderFound known = knownEntry(store, read);
        if (known != null) {
            return new ReadDigest(
                    NO_HINTED_OWNERS,
                    read.knownHash(),
                    known.payloadBytes(),
                    known.header().hlc());
        }
        Storage.ReadOutcome outcome = store.records().storage().read(KeySpace.LIVE, read.key());
        if (outcome instanceof Storage.Absent && shard.trust().allows(read.partition(), ReplicaUse.REPORT_ABSENCE)) {
            LedgerRead ledgerEntry = store.records().readLedger(read.key());
            if (ledgerEntry.unreadable()) {
                return new ReadUnreadable(false);
            }
            KeyRecord purged = ledgerEntry.purgedRecord();
            return purged == null
                    ? new ReadAbsent(false)
                    : new ReadRecord(NO_HINTED_OWNERS, RecordCodec.encode(purged));
        }
        if (!(outcome instanceof Storage.Found found)) {
            return new ReadUnreadable(false);
        }
        try {
            ValueBytes wire = RecordCodec.wireFormOf(found.entry().payload());
            if (read.mode() == ReadMode.FULL || wire.length() <= MAX_INLINE_RECORD_BYTES) {
                return new ReadRecord(NO_HINTED_OWNERS, wire.toByteArray());
            }
            return new ReadDigest(
                    NO_HINTED_OWNERS,
                    found.entry().header().versionHash(),
                    wire.length(),
                    found.entry().header().hlc());
        } catch (MalformedRecordException e) {
            return new ReadUnreadable(false);
        }
    }

    private static ReadReply readHint(ShardStore store, Key key) {
        HintStore.Lookup lookup = store.hints().lookup(key);
        if (lookup instanceof HintStore.Hint hint) {
            return new ReadRecord(
                    hint.owners(), RecordCodec.encode(hint.stored().record()));
        }
        return lookup instanceof HintStore.Missing ? new ReadAbsent(true) : new ReadUnreadable(true);
    }
}
