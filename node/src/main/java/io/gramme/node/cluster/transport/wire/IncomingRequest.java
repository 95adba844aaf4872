package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.ring.NodeId;
import org.jspecify.annotations.Nullable;

/** A request that one shard is serving. Its connection may belong to another shard. */
final class IncomingRequest implements Responder {
    private final ShardTransport shard;
    private final Connection connection;
    private final long id;
    private final NodeId from;
    private final long arrivalNanos;
    private final long deadlineNanos;
    private final @Nullable MemoryHold memory;
    private boolean replied;

    /** @param shard the serving shard */
    IncomingRequest(
            ShardTransport shard, Connection connection, long id, int budgetMillis, @Nullable MemoryHold memory) {
        this.shard = shard;
        this.connection = connection;
        this.id = id;
        this.from = connection.handshake().peer().process().node();
        this.arrivalNanos = shard.nowNanos();
        this.deadlineNanos = arrivalNanos + (id == 0 ? WireLimits.MAX_BUDGET_MILLIS : budgetMillis) * 1_000_000L;
        this.memory = memory;
    }

    /** What counts the request from its arrival until the reply. */
    @Nullable
    MemoryHold memory() {
        return memory;
    }

    @Override
    public NodeId from() {
        return from;
    }

    @Override
    public long arrivalNanos() {
        return arrivalNanos;
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public void reply(Reply reply) {
        sendReply(reply);
    }

    @Override
    public void refuse(Refusal refusal) {
        sendReply(refusal);
    }

    private void sendReply(Message message) {
        Invariants.check(
                !replied, "second reply %s to a request", message.getClass().getSimpleName());
        replied = true;
        shard.dispatcher().release(this);
        shard.sendReply(connection, id, message);
    }
}
