package io.gramme.node.replication.strong;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.ring.Key;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends a shard's requests to other owners, and remembers which of them should not be chosen as proposers. An owner is
 * avoided from a failure until its next reply. This affects only speed. Confined to the shard's event loop.
 */
final class OwnerClient {
    /**
     * How long a node may fail to respond before the next one takes over. A client's shorter timeout proves nothing.
     */
    static final int UNRESPONSIVE_MILLIS = 250;

    private static final long PROBE_INTERVAL_NANOS = 100_000_000;

    private final Shard shard;
    private final Map<Integer, Peer> peers = new HashMap<>();

    private @Nullable Ring lastLocalRing;
    private @Nullable Ring homeRing;

    private static final class Peer {
        long responseCount;
        long lastResponseNanos;
        boolean unresponsive;
        /** The partitions in which the node has refused its last request. */
        final BitSet refusedPartitions = new BitSet();

        /** Whether the node has refused its last request because of its load. */
        boolean overloaded;

        boolean probing;
        long nextProbeNanos;
    }

    OwnerClient(Shard shard) {
        this.shard = shard;
    }

    /** Returns the key's route in the home region, or {@code null} if no ring is known yet. */
    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    @Nullable
    Route route(Key key) {
        Route local = shard.route(key);
        if (local == null || local.ring().isHome()) {
            return local;
        }
        Ring home = homeRing;
        if (home == null || lastLocalRing != local.ring()) {
            lastLocalRing = local.ring();
            home = local.ring().seenFromHome();
            homeRing = home;
        }
        return new Route(local.view(), home, local.partition(), local.preferences());
    }

    /** Whether a route leads to the owners in another region. */
    static boolean isRemote(Route route) {
        return route.ring().regions().isMultiRegion()
                && !route.ring().isLocal(route.view().selfIndex());
    }

    private Peer peer(int node) {
        Peer peer = peers.get(node);
        if (peer == null) {
            peer = new Peer();
            peer.nextProbeNanos = shard.nowNanos();
            peers.put(node, peer);
        }
        return peer;
    }

    void send(Route route, int node, Request request, long budgetMillis, Shard.ReplyCallback callback) {
        Peer peer = peer(node);
        shard.send(route, node, request, budgetMillis, new Shard.ReplyCallback() {
            @Override
            public void onReply(Reply reply) {
                peer.responseCount++;
                peer.lastResponseNanos = shard.nowNanos();
                peer.unresponsive = false;
                peer.overloaded = false;
                peer.refusedPartitions.clear(route.partition());
                callback.onReply(reply);
            }

            @Override
            public void onFailure(PeerFailure failure) {
                peer.overloaded = failure.isOverloaded();
                if (failure.isNoResponse()) {
                    int minTimeoutMillis =
                            isRemote(route) ? shard.settings.replicaTimeoutMillis() : UNRESPONSIVE_MILLIS;
                    peer.unresponsive |=
                            budgetMillis >= minTimeoutMillis || failure.kind() != PeerFailure.Kind.AMBIGUOUS;
                } else {
                    peer.responseCount++;
                    peer.lastResponseNanos = shard.nowNanos();
                    peer.unresponsive = false;
                    peer.refusedPartitions.set(route.partition(), failure.kind() != PeerFailure.Kind.STALE_RING);
                }
                callback.onFailure(failure);
            }
        });
    }

    /** A number that changes with each response of the node. */
    long responseCount(int node) {
        return peer(node).responseCount;
    }

    boolean hasRespondedSince(int node, long nanos) {
        Peer peer = peer(node);
        return peer.responseCount > 0 && peer.lastResponseNanos - nanos >= 0;
    }

    boolean isUnresponsive(int node) {
        return peer(node).unresponsive;
    }

    void markUnresponsive(int node) {
        peer(node).unresponsive = true;
    }

    /**
     * Returns the current owners in the order in which all nodes prefer them as proposers. One with a full disk comes
     * last, because it would take a new ballot for each write and then fail.
     */
    static int[] proposerOrder(Route route) {
        ReplicaSet owners = route.ring().current(route.partition());
        int[] order = new int[owners.size()];
        int first = 0;
        int last = order.length - 1;
        for (int i = 0; i < order.length; i++) {
            int node = owners.owner((route.partition() + i) % order.length);
            order[route.view().peer(node).conditions().contains(Condition.DISK_FULL) ? last-- : first++] = node;
        }
        return order;
    }

    /** Whether another node is expected to serve a request. */
    boolean isUsable(Route route, int node) {
        Peer peer = peer(node);
        return !peer.unresponsive
                && !peer.refusedPartitions.get(route.partition())
                && !route.view().peer(node).liveness().isDeadOrLeft()
                && !route.ring().isLost(node);
    }

    /** Explains to a client why another node is not {@linkplain #isUsable usable}. */
    String describeUnusable(int node) {
        return peer(node).overloaded ? "overloaded" : "unreachable or does not vote";
    }

    /** Whether only this node's link to another one seems to be down. */
    boolean isAliveButUnreachable(Route route, int node) {
        return peer(node).unresponsive && route.view().peer(node).liveness() == Liveness.ALIVE;
    }

    /** Whether this node and the usable owners are a quorum. */
    boolean hasMajority(Route route) {
        MajorityTracker majority = new MajorityTracker(
                route.ring().current(route.partition()), route.ring().target(route.partition()));
        for (int node : majority.members()) {
            majority.recordVote(node, node == route.view().selfIndex() || isUsable(route, node));
        }
        return majority.isReached();
    }

    /** Whether full disks leave too few live owners for a quorum. */
    static boolean isBlockedByFullDisks(Route route) {
        MajorityTracker majority = new MajorityTracker(
                route.ring().current(route.partition()), route.ring().target(route.partition()));
        boolean anyFull = false;
        for (int node : majority.members()) {
            ClusterView.PeerView peer = route.view().peer(node);
            boolean full = peer.conditions().contains(Condition.DISK_FULL);
            anyFull |= full;
            majority.recordVote(node, !full && !peer.liveness().isDeadOrLeft());
        }
        return anyFull && !majority.isReached();
    }

    /** Probes whether a node is alive, at a limited rate, so that no client's request has to. */
    void probe(Route route, int node, Key key) {
        Peer peer = peer(node);
        long nowNanos = shard.nowNanos();
        if (peer.probing
                || nowNanos - peer.nextProbeNanos < 0
                || (route.view().peer(node).liveness().isDeadOrLeft() && !isRemote(route))) {
            return;
        }
        peer.probing = true;
        peer.nextProbeNanos = nowNanos + PROBE_INTERVAL_NANOS;
        VoteCheck check = new VoteCheck(route.partition(), route.replicaSetVersion(), key, VoteCheck.NO_RECORD);
        send(route, node, check, shard.settings.replicaTimeoutMillis(), new Shard.ReplyCallback() {
            @Override
            public void onReply(Reply reply) {
                peer.probing = false;
            }

            @Override
            public void onFailure(PeerFailure failure) {
                peer.probing = false;
            }
        });
    }
}
