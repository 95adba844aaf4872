package io.gramme.node.replication.coordinator.relay;

import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.ring.Epoch;
import io.gramme.ring.Region;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One request to another region. It is sent to one owner of the partition there, the gateway. If that owner refuses,
 * fails or is unresponsive, the next one is tried, and the first useful response ends the call. If an owner reports a
 * newer ring, the call continues under that ring. Confined to the shard's event loop.
 */
final class GatewayCall implements RequestTimer.Timed {
    private final Relays relays;
    private final Shard shard;
    private final Target target;
    private final Exchange exchange;
    private final BitSet tried = new BitSet();
    private final List<Attempt> attempts = new ArrayList<>(1);

    private State state = State.PENDING;
    private String unsentReason = "unreachable";
    /** The ring that a gateway rejected as outdated, until this node has a newer one. */
    private @Nullable Epoch outdatedEpoch;

    private enum State {
        PENDING,
        ANSWERED,
        FAILED
    }

    /**
     * @param bytes the size of the record that the request or its response is expected to carry
     * @param deadlineNanos the end of the call
     * @param client the client that waits for the call, or {@code null}
     */
    record Target(
            Region region,
            int partition,
            int bytes,
            long deadlineNanos,
            @Nullable WaitingClient client) {}

    /** The timeline and the deadline of a waiting client. The call may outlast both. */
    record WaitingClient(RequestTimeline phases, ReplicaAction action, long deadlineNanos) {}

    /** The messages of a call, and the recipient of its result. */
    interface Exchange {
        /** Returns the request for the next gateway. */
        Request request(ReplicaSetVersion setVersion);

        /** Handles a gateway's reply, and returns whether the region has reached its quorum. */
        boolean accept(Reply reply);

        /** Called once, possibly within {@link GatewayCall#start}. */
        void onEnd(GatewayCall call);
    }

    GatewayCall(Relays relays, Target target, Exchange exchange) {
        this.relays = relays;
        this.shard = relays.shard;
        this.target = target;
        this.exchange = exchange;
    }

    void start() {
        tryNext();
        if (isPending()) {
            shard.timer.add(this);
        }
    }

    /** Ends the call without sending anything. */
    void abandon(String reason) {
        unsentReason = reason;
        end(State.FAILED);
    }

    private void tryNext() {
        Ring ring = relays.ringIn(target.region.id());
        long remainingMillis = (target.deadlineNanos - shard.nowNanos()) / 1_000_000;
        int node = ring == null || remainingMillis <= 0
                ? -1
                : relays.gateways.next(ring.current(target.partition), tried, target.client != null);
        if (ring != null && node >= 0) {
            tried.set(node);
            Attempt attempt = new Attempt(node, ring.epoch());
            attempts.add(attempt);
            shard.send(
                    ring,
                    node,
                    exchange.request(ReplicaSetVersion.of(ring, target.partition)),
                    remainingMillis,
                    attempt);
        } else if (outdatedEpoch == null && attempts.stream().allMatch(attempt -> attempt.failure != null)) {
            end(State.FAILED);
        }
    }

    private void end(State result) {
        if (isPending()) {
            state = result;
            exchange.onEnd(this);
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (!isPending()) {
            return false;
        }
        Epoch rejectedEpoch = outdatedEpoch;
        Attempt last = attempts.get(attempts.size() - 1);
        if (nowNanos - target.deadlineNanos >= 0) {
            end(State.FAILED);
        } else if (rejectedEpoch != null
                && shard.ports.views().current().epoch().isAfter(rejectedEpoch)) {
            outdatedEpoch = null;
            attempts.forEach(Attempt::allowRetryIfStale);
            tryNext();
        } else if (!last.failedOver && last.isUnresponsive(nowNanos)) {
            relays.gateways.onUnresponsive(last.node);
            last.failOver();
        }
        return isPending();
    }

    /** The request to one gateway. It starts the next attempt once, when it fails or is unresponsive. */
    private final class Attempt implements Shard.ReplyCallback {
        final int node;
        final Epoch epoch;
        final long sentNanos = shard.nowNanos();
        final long dialNanos;
        final RequestTimeline.@Nullable PendingReplicaRequest timing;

        @Nullable
        String failure;

        boolean ambiguous;
        boolean staleRing;
        boolean failedOver;

        Attempt(int node, Epoch epoch) {
            WaitingClient client = target.client;
            this.node = node;
            this.epoch = epoch;
            this.dialNanos = relays.gateways.connectNanos(node);
            this.timing = client == null ? null : client.phases.startRequest(client.action, nameOf(node), sentNanos);
        }

        /**
         * Unless a client waits, a gateway that responds to other requests is not considered unresponsive: on a
         * congested link, more copies would only add to the queue. A waiting client keeps half of its time for the next
         * gateway.
         */
        boolean isUnresponsive(long nowNanos) {
            long timeoutNanos = relays.gateways.timeoutNanos(node, target.bytes);
            WaitingClient client = target.client;
            if (client != null) {
                long halfBudgetNanos = (client.deadlineNanos - sentNanos) / 2;
                return nowNanos - sentNanos
                        >= Math.max(timeoutNanos, Math.min(timeoutNanos + dialNanos, halfBudgetNanos));
            }
            return nowNanos - sentNanos >= timeoutNanos + dialNanos
                    && nowNanos - relays.gateways.lastReplyNanos(node) >= timeoutNanos;
        }

        @Override
        public void onReply(Reply reply) {
            relays.gateways.onReply(node, dialNanos == 0 ? shard.nowNanos() - sentNanos : -1);
            if (isPending() && !exchange.accept(reply)) {
                ambiguous = true;
                fail("quorum failed");
                return;
            }
            if (timing != null) {
                timing.replied(shard.nowNanos());
            }
            end(State.ANSWERED);
        }

        @Override
        public void onFailure(PeerFailure peerFailure) {
            ambiguous = peerFailure.kind() == PeerFailure.Kind.AMBIGUOUS;
            if (peerFailure.kind() == PeerFailure.Kind.STALE_RING) {
                staleRing = true;
                failedOver = true;
                outdatedEpoch = epoch;
            }
            fail(peerFailure.reason());
        }

        private void fail(String reason) {
            failure = reason;
            if (timing != null) {
                timing.failed(shard.nowNanos(), reason);
            }
            if (isPending() && (!failedOver || attempts.stream().allMatch(attempt -> attempt.failure != null))) {
                failOver();
            }
        }

        void allowRetryIfStale() {
            if (staleRing) {
                staleRing = false;
                tried.clear(node);
            }
        }

        void failOver() {
            failedOver = true;
            if (outdatedEpoch == null) {
                tryNext();
            }
        }
    }

    private String nameOf(int node) {
        return shard.ports.views().current().name(node);
    }

    int regionId() {
        return target.region.id();
    }

    boolean isPending() {
        return state == State.PENDING;
    }

    boolean hasReply() {
        return state == State.ANSWERED;
    }

    /** Whether any gateway was tried. */
    boolean wasSent() {
        return !attempts.isEmpty();
    }

    /** Whether the region has reached its quorum or, unknown to this node, may have. */
    boolean mayHaveSucceeded() {
        return state != State.FAILED
                || attempts.stream().anyMatch(attempt -> attempt.ambiguous || attempt.failure == null);
    }

    /** Lists the gateways that have not responded usefully, or the region's owners if none of them was tried. */
    List<FailedNode> failures() {
        Map<Integer, String> reasons = new TreeMap<>();
        for (Attempt attempt : attempts) {
            reasons.put(attempt.node, attempt.failure == null ? "no response yet" : attempt.failure);
        }
        Ring ring = relays.ringIn(regionId());
        if (ring != null && !wasSent()) {
            ReplicaSet owners = ring.current(target.partition);
            IntStream.range(0, owners.size()).forEach(slot -> reasons.put(owners.owner(slot), unsentReason));
        }
        return reasons.entrySet().stream()
                .map(entry -> new FailedNode(nameOf(entry.getKey()), entry.getValue(), target.region.name()))
                .toList();
    }
}
