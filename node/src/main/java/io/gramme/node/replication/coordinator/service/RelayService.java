package io.gramme.node.replication.coordinator.service;

import io.gramme.node.base.metrics.AdmissionMetrics.RequestOrigin;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.RelayMessage.CopyStatus;
import io.gramme.node.cluster.transport.RelayMessage.RegionCopy;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RelayMessage.RelayAck;
import io.gramme.node.cluster.transport.RelayMessage.RelayRead;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.read.ReadCore;
import io.gramme.node.replication.coordinator.read.ReadOperation;
import io.gramme.node.replication.coordinator.relay.Relays;
import io.gramme.node.replication.coordinator.replica.ReplicaService;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.replication.coordinator.write.Gateway;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's side of relays and multi-region reads. A request passes the same checks as one to a replica: its
 * deadline and the version of its replica sets. Confined to the shard's event loop.
 */
final class RelayService {
    private static final byte[] NO_BYTES = {};

    private final Shard shard;
    private final ReplicaService replicas;
    private final Gateway gateway;
    private final Relays relays;

    RelayService(Shard shard, ReplicaService replicas, Gateway gateway, Relays relays) {
        this.shard = shard;
        this.replicas = replicas;
        this.gateway = gateway;
        this.relays = relays;
    }

    void listen() {
        shard.ports.transport().handle(Relay.class, this::onRelay);
        shard.ports.transport().handle(RelayRead.class, this::onRead);
    }

    private void onRelay(Relay relay, Responder responder) {
        replicas.runIfAdmitted(relay.partition(), relay.replicaSetVersion(), responder, () -> store(relay, responder));
    }

    private void store(Relay relay, Responder responder) {
        Ring ring = ring();
        if (isFromOutdatedSender(relay, ring, responder.from())) {
            shard.ports.metrics().staleRing();
            responder.refuse(new Refusal.StaleRing(ring.epoch(), NO_BYTES));
            return;
        }
        Gateway.Incoming incoming =
                new Gateway.Incoming(relay.key(), relay.record(), WriteKind.FOREGROUND, relay.quorum());
        gateway.store(incoming, budgetMillis(responder), result -> {
            switch (result) {
                case STORED -> responder.reply(new RelayAck(true));
                case QUORUM_MISSED -> responder.reply(new RelayAck(false));
                case NOT_READY -> responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
                case OVERLOADED -> refuseAsOverloaded(responder);
                case MALFORMED -> responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
            }
        });
    }

    /**
     * Whether the replicas in the sender's own region would refuse it. Purges do not wait for a node that has lost the
     * partition or its membership, so its record may contain versions that were purged long ago.
     */
    private boolean isFromOutdatedSender(Relay relay, Ring ring, NodeId from) {
        Epoch senderEpoch = relay.replicaSetVersion().ringEpoch();
        Member sender = ring.members().byId(from).orElse(null);
        Ring senderRing = sender == null ? null : relays.ringIn(sender.region());
        return senderRing == null
                ? !senderEpoch.isAfter(ring.epoch())
                : senderEpoch.packed() < senderRing.changedAt(relay.partition());
    }

    private void onRead(RelayRead read, Responder responder) {
        if (!shard.prefetcher().mustWait(read.key(), Part.READ)) {
            admit(read, responder);
        } else if (!shard.refuseIfDiskIsBehind(responder)) {
            shard.prefetcher().whenCached(read.key(), Part.READ, 0, () -> admit(read, responder));
        }
    }

    private void admit(RelayRead read, Responder responder) {
        // The sender may know that this region has been opened. Requiring its ring makes the request wait for that.
        Ring ring = shard.ports.views().current().ring();
        ReplicaSetVersion setVersion =
                ring != null && isFilling(ring) ? read.replicaSetVersion().exact() : read.replicaSetVersion();
        replicas.runIfAdmitted(read.partition(), setVersion, responder, () -> read(read, responder));
    }

    private static boolean isFilling(Ring ring) {
        return ring.region().state() == RegionState.FILLING;
    }

    private void read(RelayRead read, Responder responder) {
        CausalContext readAfter;
        try {
            readAfter = decode(read.readAfter());
        } catch (MalformedRecordException e) {
            responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
            return;
        }
        Route route = Invariants.checkNotNull(shard.route(read.key()), "the request was admitted");
        if (isFilling(route.ring())) {
            responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
        } else if (!shard.ports.gate().tryAdmit(RequestOrigin.REPLICA)) {
            refuseAsOverloaded(responder);
        } else {
            BucketSettings bucket = shard.ports.buckets().settings(read.key().bucket());
            ReadOperation.Query query = new ReadOperation.Query(
                    read.key(),
                    Quorums.relayedRead(read.quorum(), bucket, shard.settings, route),
                    new ReadCore.Options(read.consistent(), readAfter, true).withFailFast(),
                    budgetMillis(responder),
                    new RequestTimeline());
            Consumer<RegionCopy> respond = shard.inFlight.track(
                    read.key(),
                    query.budgetMillis(),
                    copy -> {
                        shard.ports.gate().leave(RequestOrigin.REPLICA);
                        responder.reply(copy);
                    },
                    () -> new RegionCopy(CopyStatus.QUORUM_MISSED, NO_BYTES));
            shard.contain(
                    read.key(),
                    new ReadOperation(shard, route, query, outcome -> respond.accept(copyOf(outcome, read)))::start);
        }
    }

    private static @Nullable CausalContext decode(byte[] context) throws MalformedRecordException {
        if (context.length == 0) {
            return null;
        }
        ByteSource source = new ByteSource(context, 0);
        CausalContext decoded = ContextCodec.read(source);
        source.requireEnd();
        return decoded;
    }

    /** A record that lacks the session's versions is still returned, because other regions may hold the rest. */
    private RegionCopy copyOf(QuorumRead outcome, RelayRead read) {
        QuorumRead.Merged result =
                outcome instanceof QuorumRead.Failed missed ? missed.staleResult() : (QuorumRead.Merged) outcome;
        ShardStore store = shard.store();
        if (result == null || store == null) {
            return new RegionCopy(CopyStatus.QUORUM_MISSED, NO_BYTES);
        }
        KeyRecord record = result.merged();
        if (record == null) {
            return new RegionCopy(CopyStatus.ABSENT, NO_BYTES);
        } else if (read.knownHash() != 0 && store.records().versionHash(record) == read.knownHash()) {
            return new RegionCopy(CopyStatus.SAME, NO_BYTES);
        }
        return new RegionCopy(CopyStatus.DIFFERENT, RecordCodec.encode(record));
    }

    private Ring ring() {
        return Invariants.checkNotNull(shard.ports.views().current().ring(), "the request was admitted");
    }

    /** The time for an owner to time out and for its fallback to respond, if the sender waits that long. */
    private int budgetMillis(Responder responder) {
        long remainingMillis = (responder.deadlineNanos() - shard.nowNanos()) / 1_000_000;
        return (int) Math.max(1, Math.min(remainingMillis, 2L * shard.settings.replicaTimeoutMillis()));
    }

    private void refuseAsOverloaded(Responder responder) {
        responder.refuse(
                new NotServed(Refusal.Reason.OVERLOADED, shard.ports.gate().retryAfterMillis()));
    }
}
