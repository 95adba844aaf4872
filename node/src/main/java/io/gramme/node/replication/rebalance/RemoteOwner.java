package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Refusal.StaleRing;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests about one partition to one of its owners, under the given ring version. Confined to the shard's event
 * loop.
 */
record RemoteOwner(ShardRebalancePorts ports, int partition, Epoch epoch, int node, NodeId id) {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int LONG_TIMEOUT_MILLIS = 30_000;

    /** Sends a request. {@code onReply} runs once on this loop, with {@code null} if no reply of that type arrived. */
    <R extends Reply> void send(Request request, Class<R> type, Consumer<@Nullable R> onReply) {
        send(request, TIMEOUT_MILLIS, type, onReply);
    }

    /** Like {@code send}, with a longer timeout for large records and for waits for the peer's budget. */
    <R extends Reply> void sendWithLongTimeout(Request request, Class<R> type, Consumer<@Nullable R> onReply) {
        send(request, LONG_TIMEOUT_MILLIS, type, onReply);
    }

    private <R extends Reply> void send(
            Request request, int timeoutMillis, Class<R> type, Consumer<@Nullable R> onReply) {
        ports.transport().request(id, request, timeoutMillis, outcome -> {
            if (outcome instanceof Failure.Refused refused && refused.refusal() instanceof StaleRing stale) {
                ports.views().offerRing(stale.epoch(), stale.delta(), id);
            }
            onReply.accept(type.isInstance(outcome) ? type.cast(outcome) : null);
        });
    }
}
