package io.gramme.node.replication.coordinator.read;

import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.ReadEffect.Repair;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Sends one read's merged record to the stale owners. Confined to the shard's event loop. */
final class ReadRepair {
    private static final int[] NO_HINTED_OWNERS = {};

    private final Shard shard;
    private final Route route;
    private final ReadOperation.Query query;
    private final BiConsumer<Integer, Boolean> onRepaired;
    private Admission admission = Admission.NOT_HELD;
    private @Nullable KeyRecord encodedRecord;
    private byte @Nullable [] encodedBytes;

    /** Whether this read has one of the shard's slots for repairs. */
    private enum Admission {
        NOT_HELD,
        HELD,
        REFUSED
    }

    /** @param onRepaired receives each owner, and whether it has stored the record */
    ReadRepair(Shard shard, Route route, ReadOperation.Query query, BiConsumer<Integer, Boolean> onRepaired) {
        this.shard = shard;
        this.route = route;
        this.query = query;
        this.onRepaired = onRepaired;
    }

    void start(Repair repair, long budgetMillis) {
        if (repair.merged().valueBytes() > shard.settings.maxRecordBytes()
                || (!query.options().consistent() && !admit())) {
            onRepaired.accept(repair.node(), false);
        } else if (repair.node() == route.preferences().self()) {
            repairLocally(repair);
        } else {
            send(repair, budgetMillis);
        }
    }

    /**
     * Limits read repair to one read per key and a few keys at a time. A skipped repair is left to the next read or to
     * anti-entropy.
     */
    private boolean admit() {
        if (admission == Admission.NOT_HELD) {
            admission = shard.beginRepair(query.key()) ? Admission.HELD : Admission.REFUSED;
        }
        return holdsSlot();
    }

    boolean holdsSlot() {
        return admission == Admission.HELD;
    }

    void releaseSlot() {
        admission = Admission.NOT_HELD;
        shard.endRepair(query.key());
    }

    /** Drops the references to values. */
    void forgetRecord() {
        encodedRecord = null;
        encodedBytes = null;
    }

    private void send(Repair repair, long budgetMillis) {
        ReplicaWrite write = new ReplicaWrite(
                route.partition(),
                route.replicaSetVersion(),
                WriteKind.READ_REPAIR,
                NO_HINTED_OWNERS,
                0,
                false,
                query.key(),
                ValueBytes.of(encodeCached(repair.merged())));
        RequestTimeline.PendingReplicaRequest timing =
                query.phases().startRequest(ReplicaAction.REPAIR, route.view().name(repair.node()), shard.nowNanos());
        shard.send(
                route,
                repair.node(),
                Shard.withTraceContext(route, timing, write),
                budgetMillis,
                new Shard.ReplyCallback() {
                    @Override
                    public void onReply(Reply reply) {
                        timing.replied(shard.nowNanos());
                        boolean stored = reply instanceof WriteAck ack
                                && ack.status().isStored()
                                && meetsDurability(ack.durable());
                        onEnded(repair.node(), stored);
                    }

                    @Override
                    public void onFailure(PeerFailure failure) {
                        timing.failed(shard.nowNanos(), failure.reason());
                        onEnded(repair.node(), false);
                    }
                });
    }

    private void repairLocally(Repair repair) {
        ShardStore store = shard.store();
        if (store == null) {
            onEnded(repair.node(), false);
            return;
        }
        LocalCopy.MergeResult mergeResult = shard.ownedCopy(store, route.partition(), query.key())
                .receive(
                        Storage.WriteKind.REPAIR,
                        ChangeCause.REPAIR,
                        repair.merged(),
                        durability -> onEnded(repair.node(), meetsDurability(durability.isDurable())));
        Durability settled = mergeResult.durability();
        if (mergeResult.refusal() != null) {
            onEnded(repair.node(), false);
        } else if (settled != null) {
            onEnded(repair.node(), meetsDurability(settled.isDurable()));
        }
    }

    /** With {@code sync: interval}, a durable read that needs a repair fails. Its retry fsyncs the repaired copy. */
    private boolean meetsDurability(boolean fsynced) {
        return fsynced || !query.options().durable();
    }

    private void onEnded(int node, boolean stored) {
        if (stored) {
            shard.ports.metrics().readRepaired(1);
        }
        onRepaired.accept(node, stored);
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
}
