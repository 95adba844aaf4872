package io.gramme.node.replication.coordinator.relay;

import io.gramme.node.base.requests.Phases;
import io.gramme.node.base.requests.Phases.ReplicaAction;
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
 * fails or is silent, the next one is tried, and the first useful response ends the call. If an owner reports a newer
 * ring, the call continues under that ring. Confined to the shard's event loop.
 */
final class GatewayCall implements RequestTimer.Timed {
    private final Relays relays;
    private final Shard shard;
    private final Target target;
    private final Exchange exchange;
    private final BitSet tried = new BitSet();
    private final List<Attempt> attempts = new ArrayList<>(1);

    private State state = State.PENDING;
    private String unsent = "unreachable";
    /** The ring that a gateway rejected as outdated, until this node has a newer one. */
    private @Nullable Epoch outdated;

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
            @Nullable Client client) {}

    /** The timeline and the deadline of a waiting client. The call may outlast both. */
    record Client(Phases phases, ReplicaAction action, long deadlineNanos) {}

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
        unsent = reason;
        end(State.FAILED);
    }

    private void tryNext() {
        Ring ring = relays.ringIn(target.region.id());
        long leftMillis = (target.deadlineNanos - shard.nowNanos()) / 1_000_000;
        int node = ring == null || leftMillis <= 0
                ? -1
                : relays.gateways.next(ring.current(target.partition), tried, target.client != null);
        if (ring != null && node >= 0) {
            tried.set(node);
            Attempt attempt = new Attempt(node, ring.epoch());
            attempts.add(attempt);
            shard.send(ring, node, exchange.request(ReplicaSetVersion.of(ring, target.partition)), leftMillis, attempt);
        } else if (outdated == null && attempts.stream().allMatch(attempt -> attempt.failure != null)) {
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
        Epoch rejected = outdated;
        Attempt last = attempts.get(attempts.size() - 1);
        if (nowNanos - target.deadlineNanos >= 0) {
            end(State.FAILED);
        } else if (rejected != null && shard.ports.views().current().epoch().isAfter(rejected)) {
            outdated = null;
            attempts.forEach(Attempt::allowRetryIfStale);
            tryNext();
        } else if (!last.followed && last.isSilent(nowNanos)) {
            relays.gateways.onSilent(last.node);
            last.follow();
        }
        return isPending();
    }

    /** The request to one gateway. It starts the next attempt once, when it fails or is silent. */
    private final class Attempt implements Shard.OnAnswer {
        final int node;
        final Epoch ring;
        final long sentNanos = shard.nowNanos();
        final long dialNanos;
        final Phases.@Nullable PendingReplicaRequest asked;

        @Nullable
        String failure;

        boolean ambiguous;
        boolean staleRing;
        boolean followed;

        Attempt(int node, Epoch ring) {
            Client client = target.client;
            this.node = node;
            this.ring = ring;
            this.dialNanos = relays.gateways.dialNanos(node);
            this.asked = client == null ? null : client.phases.startRequest(client.action, nameOf(node), sentNanos);
        }

        /**
         * Unless a client waits, a gateway that responds to other requests is not silent: on a congested link, more
         * copies would only add to the queue. A waiting client keeps half of its time for the next gateway.
         */
        boolean isSilent(long nowNanos) {
            long timeoutNanos = relays.gateways.timeoutNanos(node, target.bytes);
            Client client = target.client;
            if (client != null) {
                long half = (client.deadlineNanos - sentNanos) / 2;
                return nowNanos - sentNanos >= Math.max(timeoutNanos, Math.min(timeoutNanos + dialNanos, half));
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
            if (asked != null) {
                asked.replied(shard.nowNanos());
            }
            end(State.ANSWERED);
        }

        @Override
        public void onFailure(PeerFailure reason) {
            ambiguous = reason.kind() == PeerFailure.Kind.AMBIGUOUS;
            if (reason.kind() == PeerFailure.Kind.STALE_RING) {
                staleRing = true;
                followed = true;
                outdated = ring;
            }
            fail(reason.reason());
        }

        private void fail(String reason) {
            failure = reason;
            if (asked != null) {
                asked.failed(shard.nowNanos(), reason);
            }
            if (isPending() && (!followed || attempts.stream().allMatch(attempt -> attempt.failure != null))) {
                follow();
            }
        }

        void allowRetryIfStale() {
            if (staleRing) {
                staleRing = false;
                tried.clear(node);
            }
        }

        void follow() {
            followed = true;
            if (outdated == null) {
                tryNext();
            }
        }
    }

    private String nameOf(int node) {
        return shard.ports.views().current().name(node);
    }

    int region() {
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
        Ring ring = relays.ringIn(region());
        if (ring != null && !wasSent()) {
            ReplicaSet owners = ring.current(target.partition);
            IntStream.range(0, owners.size()).forEach(slot -> reasons.put(owners.owner(slot), unsent));
        }
        return reasons.entrySet().stream()
                .map(each -> new FailedNode(nameOf(each.getKey()), each.getValue(), target.region.name()))
                .toList();
    }
}
