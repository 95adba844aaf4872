package io.gramme.node.replication.coordinator.relay;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.ring.ReplicaSet;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Chooses the gateways of one shard's requests to other regions, and decides how long to wait for one before another is
 * tried. It learns from those requests alone, so it reacts before the failure detector does. Confined to the shard's
 * event loop; bounded by the number of node indices.
 */
final class GatewaySelector {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** The round trip that is assumed until one has been measured. */
    private static final long INITIAL_ROUND_TRIP_NANOS = 200 * NANOS_PER_MILLI;

    private static final long SLACK_NANOS = 250 * NANOS_PER_MILLI;
    /** The time allowed for each byte of a record, which corresponds to 4 MB/s. */
    private static final long NANOS_PER_BYTE = 250;
    /** The round trips for TCP, TLS and the handshake of a new connection. */
    private static final int DIAL_ROUND_TRIPS = 5;
    /** After this time without a response, the connection may have been closed as unused. */
    private static final long CONNECTION_IDLE_NANOS = 60_000 * NANOS_PER_MILLI;
    /** How long a gateway that did not respond in time is tried last. */
    private static final long PENALTY_NANOS = 5_000 * NANOS_PER_MILLI;

    private final Shard shard;
    private final Map<Integer, Peer> peers = new HashMap<>();

    private static final class Peer {
        long roundTripNanos = INITIAL_ROUND_TRIP_NANOS;
        boolean measured;
        long lastReplyNanos;
        long penalizedUntilNanos;

        Peer(long nowNanos) {
            lastReplyNanos = nowNanos - CONNECTION_IDLE_NANOS;
            penalizedUntilNanos = nowNanos;
        }
    }

    /** How promising an owner is as a gateway, best first. */
    private enum Rank {
        HEALTHY,
        SUSPECT,
        LAST_RESORT,
        UNUSABLE
    }

    GatewaySelector(Shard shard) {
        this.shard = shard;
    }

    /**
     * Returns the first of the most promising owners that have not been tried, or a negative number.
     *
     * @param clientWaits whether a client waits. The failure detector alone never fails its request, whereas other
     *     relays skip owners that are down or have stopped responding, so that they do not pile up
     */
    int next(ReplicaSet owners, BitSet tried, boolean clientWaits) {
        int best = -1;
        Rank bestRank = Rank.UNUSABLE;
        for (int slot = 0; slot < owners.size() && bestRank != Rank.HEALTHY; slot++) {
            int owner = owners.owner(slot);
            Rank rank = tried.get(owner) ? Rank.UNUSABLE : rank(owner, clientWaits);
            if (rank.compareTo(bestRank) < 0) {
                best = owner;
                bestRank = rank;
            }
        }
        return best;
    }

    private Rank rank(int node, boolean clientWaits) {
        ClusterView.PeerView view = shard.ports.views().current().peer(node);
        if (!view.reachable() || view.liveness().isDeadOrLeft()) {
            return clientWaits && shard.isUsable(node) ? Rank.LAST_RESORT : Rank.UNUSABLE;
        }
        if (shard.nowNanos() - peer(node).penalizedUntilNanos < 0) {
            return clientWaits || shard.requestsInFlight(node) == 0 ? Rank.LAST_RESORT : Rank.UNUSABLE;
        }
        return view.liveness() == Liveness.SUSPECT ? Rank.SUSPECT : Rank.HEALTHY;
    }

    /** Two round trips and 250 ms, plus the time to transmit the record. */
    long timeoutNanos(int node, int bytes) {
        return 2 * peer(node).roundTripNanos + SLACK_NANOS + bytes * NANOS_PER_BYTE;
    }

    /** The additional time that a request needs if it has to open a connection first; otherwise 0. */
    long connectNanos(int node) {
        Peer peer = peer(node);
        return shard.nowNanos() - peer.lastReplyNanos < CONNECTION_IDLE_NANOS
                ? 0
                : DIAL_ROUND_TRIPS * Math.max(peer.roundTripNanos, INITIAL_ROUND_TRIP_NANOS);
    }

    /** The time of the node's last response to any request. */
    long lastReplyNanos(int node) {
        return peer(node).lastReplyNanos;
    }

    /** @param elapsedNanos the request's duration, or a negative number if that is not a sample of the round trip */
    void onReply(int node, long elapsedNanos) {
        Peer peer = peer(node);
        peer.lastReplyNanos = shard.nowNanos();
        peer.penalizedUntilNanos = peer.lastReplyNanos;
        if (elapsedNanos >= 0) {
            peer.roundTripNanos += (elapsedNanos - peer.roundTripNanos) / (peer.measured ? 8 : 1);
            peer.measured = true;
        }
    }

    void onUnresponsive(int node) {
        peer(node).penalizedUntilNanos = shard.nowNanos() + PENALTY_NANOS;
    }

    private Peer peer(int node) {
        return peers.computeIfAbsent(node, _ -> new Peer(shard.nowNanos()));
    }
}
