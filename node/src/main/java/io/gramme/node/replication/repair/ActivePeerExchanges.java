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
    static final long IDLE_TIMEOUT_NANOS = 5_000_000_000L;

    private final Map<Integer, ActiveExchange> exchanges = new HashMap<>();

    private record ActiveExchange(int peer, long lastRequestNanos) {}

    /** Whether a different peer is exchanging the partition. */
    boolean isActiveWithOtherPeer(int partition, int peer, long nowNanos) {
        ActiveExchange exchange = current(partition, nowNanos);
        return exchange != null && exchange.peer != peer;
    }

    /** Whether any peer is exchanging the partition. */
    boolean isActive(int partition, long nowNanos) {
        return current(partition, nowNanos) != null;
    }

    private @Nullable ActiveExchange current(int partition, long nowNanos) {
        ActiveExchange exchange = exchanges.get(partition);
        return exchange == null || nowNanos - exchange.lastRequestNanos >= IDLE_TIMEOUT_NANOS ? null : exchange;
    }

    /** Records that the peer's tree differs from this node's. */
    void onTreesDiffer(int partition, int peer, long nowNanos) {
        exchanges.put(partition, new ActiveExchange(peer, nowNanos));
    }

    /** Records another request from the peer. */
    void onRequest(int partition, int peer, long nowNanos) {
        exchanges.computeIfPresent(
                partition, (_, exchange) -> exchange.peer == peer ? new ActiveExchange(peer, nowNanos) : exchange);
    }

    /** Records that the peer's tree equals this node's. */
    void onTreesEqual(int partition, int peer) {
        exchanges.computeIfPresent(partition, (_, exchange) -> exchange.peer == peer ? null : exchange);
    }
}
