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
final class GatewayChoice {
    private static final long MILLI = 1_000_000;
    /** The round trip that is assumed until one has been measured. */
    private static final long FIRST_ROUND_TRIP_NANOS = 200 * MILLI;

    private static final long SLACK_NANOS = 250 * MILLI;
    /** The time allowed for each byte of a record, which corresponds to 4 MB/s. */
    private static final long BYTE_NANOS = 250;
    /** The round trips for TCP, TLS and the handshake of a new connection. */
    private static final int DIAL_ROUND_TRIPS = 5;
    /** After this time without a response, the connection may have been closed as unused. */
    private static final long COLD_NANOS = 60_000 * MILLI;
    /** How long a gateway that did not respond in time is tried last. */
    private static final long SILENT_NANOS = 5_000 * MILLI;

    private final Shard shard;
    private final Map<Integer, Peer> peers = new HashMap<>();

    private static final class Peer {
        long roundTripNanos = FIRST_ROUND_TRIP_NANOS;
        boolean measured;
        long lastReplyNanos;
        long silentUntilNanos;

        Peer(long nowNanos) {
            lastReplyNanos = nowNanos - COLD_NANOS;
            silentUntilNanos = nowNanos;
        }
    }

    /** How promising an owner is as a gateway, best first. */
    private enum Rank {
        WELL,
        SUSPECT,
        LAST_RESORT,
        UNFIT
    }

    GatewayChoice(Shard shard) {
        this.shard = shard;
    }

    /**
     * Returns the first of the most promising owners that have not been tried, or a negative number.
     *
     * @param awaited whether a client waits. The failure detector alone never fails its request, whereas other relays
     *     skip owners that are down or have stopped responding, so that they do not pile up
     */
    int next(ReplicaSet owners, BitSet tried, boolean awaited) {
        int best = -1;
        Rank bestRank = Rank.UNFIT;
        for (int slot = 0; slot < owners.size() && bestRank != Rank.WELL; slot++) {
            int owner = owners.owner(slot);
            Rank rank = tried.get(owner) ? Rank.UNFIT : rank(owner, awaited);
            if (rank.compareTo(bestRank) < 0) {
                best = owner;
                bestRank = rank;
            }
        }
        return best;
    }

    private Rank rank(int node, boolean awaited) {
        ClusterView.PeerView view = shard.ports.views().current().peer(node);
        if (!view.reachable() || view.liveness().isGone()) {
            return awaited && shard.isUsable(node) ? Rank.LAST_RESORT : Rank.UNFIT;
        }
        if (shard.nowNanos() - peer(node).silentUntilNanos < 0) {
            return awaited || shard.outstanding(node) == 0 ? Rank.LAST_RESORT : Rank.UNFIT;
        }
        return view.liveness() == Liveness.SUSPECT ? Rank.SUSPECT : Rank.WELL;
    }

    /** Two round trips and 250 ms, plus the time to transmit the record. */
    long timeoutNanos(int node, int bytes) {
        return 2 * peer(node).roundTripNanos + SLACK_NANOS + bytes * BYTE_NANOS;
    }

    /** The additional time that a request needs if it has to open a connection first; otherwise 0. */
    long dialNanos(int node) {
        Peer peer = peer(node);
        return shard.nowNanos() - peer.lastReplyNanos < COLD_NANOS
                ? 0
                : DIAL_ROUND_TRIPS * Math.max(peer.roundTripNanos, FIRST_ROUND_TRIP_NANOS);
    }

    /** The time of the node's last response to any request. */
    long lastReplyNanos(int node) {
        return peer(node).lastReplyNanos;
    }

    /** @param tookNanos the request's duration, or a negative number if that is not a sample of the round trip */
    void onReply(int node, long tookNanos) {
        Peer peer = peer(node);
        peer.lastReplyNanos = shard.nowNanos();
        peer.silentUntilNanos = peer.lastReplyNanos;
        if (tookNanos >= 0) {
            peer.roundTripNanos += (tookNanos - peer.roundTripNanos) / (peer.measured ? 8 : 1);
            peer.measured = true;
        }
    }

    void onSilent(int node) {
        peer(node).silentUntilNanos = shard.nowNanos() + SILENT_NANOS;
    }

    private Peer peer(int node) {
        return peers.computeIfAbsent(node, unknown -> new Peer(shard.nowNanos()));
    }
}
