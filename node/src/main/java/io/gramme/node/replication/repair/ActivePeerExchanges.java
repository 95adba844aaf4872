package io.gramme.node.replication.repair;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which peer is comparing each partition with this node. No other exchange of that partition starts meanwhile,
 * because an owner that lost data would otherwise receive it from every other owner.
 *
 * <p>A peer does not announce the end of an exchange, so it counts as finished after a period without requests. Pure:
 * time is an argument. Holds at most one entry per partition.
 */
final class ActivePeerExchanges {
    /** How long other peers wait for one that has died or is waiting for its budget between two requests. */
    static final long QUIET_NANOS = 5_000_000_000L;

    private final Map<Integer, Round> rounds = new HashMap<>();

    private record Round(int peer, long lastNanos) {}

    /** Whether a different peer is exchanging the partition. */
    boolean isOther(int partition, int peer, long nowNanos) {
        Round round = current(partition, nowNanos);
        return round != null && round.peer != peer;
    }

    /** Whether any peer is exchanging the partition. */
    boolean isActive(int partition, long nowNanos) {
        return current(partition, nowNanos) != null;
    }

    private @Nullable Round current(int partition, long nowNanos) {
        Round round = rounds.get(partition);
        return round == null || nowNanos - round.lastNanos >= QUIET_NANOS ? null : round;
    }

    /** Records that the peer's tree differs from this node's. */
    void differs(int partition, int peer, long nowNanos) {
        rounds.put(partition, new Round(peer, nowNanos));
    }

    /** Records another request from the peer. */
    void onRequest(int partition, int peer, long nowNanos) {
        rounds.computeIfPresent(partition, (same, round) -> round.peer == peer ? new Round(peer, nowNanos) : round);
    }

    /** Records that the peer's tree equals this node's. */
    void equal(int partition, int peer) {
        rounds.computeIfPresent(partition, (same, round) -> round.peer == peer ? null : round);
    }
}
