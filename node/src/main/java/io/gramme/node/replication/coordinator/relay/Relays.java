package io.gramme.node.replication.coordinator.relay;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RelayMessage.RelayAck;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.RequestedQuorum;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.relay.RelayLog.Miss;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends one shard's writes to the other regions, and limits what may wait for them. There is no queue and no hint: a
 * relay that cannot be sent now, or fails, is reported to the {@link RelayLog} as missed. Confined to the shard's event
 * loop.
 */
public final class Relays {
    /**
     * The limit on the records of unacknowledged relays, unless the memory budget is smaller. Each region has an equal share, so that a cut does not affect
     * the others. Large records use one half of it and small ones the other, so that neither displaces the other. The
     * last record may overshoot its half.
     */
    static final int MAX_WAITING_BYTES = 16 << 20;

    private static final int LARGE_RECORD_BYTES = 64 << 10;
    /** The approximate heap that a relay needs besides its record. */
    private static final int OVERHEAD_BYTES = 512;
    /** The time after which a relay is missed, unless its client waits longer. */
    private static final long LIFETIME_NANOS = 5_000_000_000L;

    final Shard shard;
    final GatewaySelector gateways;
    private final MemoryHold memory;

    private final Map<BudgetKey, Long> waitingBytes = new HashMap<>();
    private final Map<Integer, Ring> ringsByRegion = new HashMap<>();
    private @Nullable Ring sourceRing;
    private RelayLog log = RelayLog.NONE;

    private record BudgetKey(int region, boolean large) {}

    /** A record to relay, in encoded form, with the W and PW that the client specified. */
    record Payload(int partition, Key key, byte[] encoded, RequestedQuorum quorum) {}

    public Relays(Shard shard) {
        this.shard = shard;
        this.gateways = new GatewaySelector(shard);
        this.memory = shard.ports.memory().hold(MemoryPool.RELAYS);
    }

    /** Sets the recipient of reports on relays. Call before serving. */
    public void reportTo(RelayLog relayLog) {
        log = relayLog;
    }

    /** Relays an encoded record to every other region, in the background. */
    public void send(Route route, Key key, byte[] encoded) {
        Payload payload = new Payload(route.partition(), key, encoded, RequestedQuorum.DEFAULT);
        for (Region region : route.ring().regions().remoteRegions()) {
            relay(region, payload, null, () -> {});
        }
    }

    /**
     * Starts the relay of a write to one region.
     *
     * @param onEnd called once, possibly within this call
     */
    GatewayCall relay(Region region, Payload payload, GatewayCall.@Nullable WaitingClient client, Runnable onEnd) {
        return relay(region, payload, client, log.startRelay(region.id(), payload.partition), onEnd);
    }

    /** Like {@link #relay}, for the result of a read. It is not a new write, so it does not affect the lag. */
    GatewayCall writeBack(Region region, Payload payload, GatewayCall.WaitingClient client, Runnable onEnd) {
        return relay(region, payload, client, RelayLog.Entry.NONE, onEnd);
    }

    private GatewayCall relay(
            Region region,
            Payload payload,
            GatewayCall.@Nullable WaitingClient client,
            RelayLog.Entry entry,
            Runnable onEnd) {
        long nowNanos = shard.nowNanos();
        long deadlineNanos =
                nowNanos + Math.max(LIFETIME_NANOS, client == null ? 0 : client.deadlineNanos() - nowNanos);
        BudgetKey budgetKey = new BudgetKey(region.id(), payload.encoded.length >= LARGE_RECORD_BYTES);
        boolean withinBudget = waitingBytes.getOrDefault(budgetKey, 0L) < budgetShareBytes();
        GatewayCall call = new GatewayCall(
                this,
                new GatewayCall.Target(region, payload.partition, payload.encoded.length, deadlineNanos, client),
                new Delivery(payload, budgetKey, withinBudget, entry, onEnd));
        charge(budgetKey, payload.encoded.length + OVERHEAD_BYTES);
        if (withinBudget) {
            call.start();
        } else {
            call.abandon("too many relays waiting");
        }
        return call;
    }

    private long budgetShareBytes() {
        Ring ring = shard.ports.views().current().ring();
        return Math.min(MAX_WAITING_BYTES, shard.ports.memory().shardLimitBytes(MemoryPool.RELAYS))
                / 2
                / Math.max(1, ring == null ? 1 : ring.regions().size() - 1);
    }

    private void charge(BudgetKey budgetKey, long bytes) {
        memory.add(bytes);
        waitingBytes.merge(budgetKey, bytes, (before, added) -> before + added == 0 ? null : before + added);
    }

    private final class Delivery implements GatewayCall.Exchange {
        private final BudgetKey budgetKey;
        private final boolean withinBudget;
        private final RelayLog.Entry entry;
        private final Runnable onEnd;
        /** Released at the end, because the request to an unresponsive gateway keeps the call reachable for longer. */
        private @Nullable Payload payload;

        Delivery(Payload payload, BudgetKey budgetKey, boolean withinBudget, RelayLog.Entry entry, Runnable onEnd) {
            this.payload = payload;
            this.budgetKey = budgetKey;
            this.withinBudget = withinBudget;
            this.entry = entry;
            this.onEnd = onEnd;
        }

        @Override
        public Request request(ReplicaSetVersion setVersion) {
            Payload current = Invariants.checkNotNull(payload, "the relay has not ended");
            entry.onTransmitted(current.encoded.length);
            return new Relay(current.partition, setVersion, current.quorum, current.key, current.encoded);
        }

        @Override
        public boolean accept(Reply reply) {
            return reply instanceof RelayAck ack && ack.stored();
        }

        @Override
        public void onEnd(GatewayCall call) {
            charge(budgetKey, -(Invariants.checkNotNull(payload, "a relay ends once").encoded.length + OVERHEAD_BYTES));
            payload = null;
            if (call.hasReply()) {
                entry.onAcknowledged();
            } else {
                entry.onMissed(!withinBudget ? Miss.DROPPED : call.wasSent() ? Miss.FAILED : Miss.UNREACHABLE);
            }
            onEnd.run();
        }
    }

    /**
     * Lets an admitted client request wait for other regions, under the separate limit for that. Idempotent.
     *
     * @return the failure to respond with, or {@code null} if the request may wait
     */
    public @Nullable RequestFailure admit(RequestTimeline phases, Route route) {
        boolean inFlight = phases.decidedNanos() == RequestTimeline.UNSET;
        if (!phases.crossesRegions() && inFlight && shard.ports.gate().tryMoveToCrossRegion()) {
            phases.markCrossRegion();
        }
        return phases.crossesRegions()
                ? null
                : Failures.refused(
                        Reason.OVERLOADED,
                        "too many requests on this node are waiting for other regions",
                        shard.ports.gate().retryAfterMillis(),
                        route);
    }

    /** Returns the current ring as a region sees it, or {@code null} if the region no longer exists. */
    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    public @Nullable Ring ringIn(int region) {
        Ring ring = shard.ports.views().current().ring();
        if (ring != sourceRing) {
            ringsByRegion.clear();
            sourceRing = ring;
        }
        return ring == null || ring.regions().byId(region) == null
                ? null
                : ringsByRegion.computeIfAbsent(region, ring::seenFromRegion);
    }
}
