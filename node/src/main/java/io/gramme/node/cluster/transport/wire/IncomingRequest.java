package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.ring.NodeId;

/** A request that one shard is serving. Its connection may belong to another shard. */
final class IncomingRequest implements Responder {
    private final ShardTransport shard;
    private final Connection connection;
    private final long id;
    private final NodeId from;
    private final long arrivalNanos;
    private final long deadlineNanos;
    private final int bytes;
    private boolean replied;

    /** @param shard the serving shard */
    IncomingRequest(ShardTransport shard, Connection connection, long id, int budgetMillis, int bytes) {
        this.shard = shard;
        this.connection = connection;
        this.id = id;
        this.from = connection.handshake().peer().process().node();
        this.arrivalNanos = shard.nowNanos();
        this.deadlineNanos = arrivalNanos + (id == 0 ? WireLimits.MAX_BUDGET_MILLIS : budgetMillis) * 1_000_000L;
        this.bytes = id == 0 ? 0 : bytes;
    }

    /** The size that counts until the reply. A one-way message gets none, and is handled at once. */
    int bytes() {
        return bytes;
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
