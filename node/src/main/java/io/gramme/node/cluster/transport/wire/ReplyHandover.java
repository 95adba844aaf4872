package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Passes replies to the shards that own their connections, batched into one task per shard and event loop turn. Large
 * replies count in the memory budget on their way.
 */
final class ReplyHandover {
    private record Encoded(Connection connection, long id, byte[] message) {
        int countedBytes() {
            return message.length > MemoryBudget.SMALL_BYTES ? message.length : 0;
        }
    }

    private final ShardTransport from;
    private final MemoryHold memory;
    private Map<ShardTransport, List<Encoded>> byShard = new LinkedHashMap<>();

    ReplyHandover(ShardTransport from, MemoryBudget budget) {
        this.from = from;
        this.memory = budget.hold(MemoryPool.PEER_OUTPUT);
    }

    void add(Connection connection, long id, byte[] message) {
        if (byShard.isEmpty()) {
            from.ports().executor().execute(this::deliver);
        }
        Encoded reply = new Encoded(connection, id, message);
        memory.add(reply.countedBytes());
        byShard.computeIfAbsent(connection.shard(), shard -> new ArrayList<>()).add(reply);
    }

    private void deliver() {
        Map<ShardTransport, List<Encoded>> batches = byShard;
        byShard = new LinkedHashMap<>();
        batches.forEach((shard, replies) -> shard.ports().executor().execute(() -> send(replies)));
    }

    private void send(List<Encoded> replies) {
        for (Encoded reply : replies) {
            memory.add(-reply.countedBytes());
            reply.connection.sendReply(reply.id, reply.message, reply.message.length);
        }
    }
}
