package io.gramme.node.replication.coordinator.replica;

import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadUnreadable;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.ring.NodeId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A responder that ends the replica's span of a traced request when the response is sent. */
final class TracedResponder implements Responder {
    private final Shard shard;
    private final OpenSpan span;
    private final String name;
    private final Responder responder;
    private final long startNanos;

    /** @param name the span name */
    TracedResponder(Shard shard, OpenSpan span, String name, Responder responder) {
        this.shard = shard;
        this.span = span;
        this.name = name;
        this.responder = responder;
        this.startNanos = shard.nowNanos();
    }

    @Override
    public NodeId from() {
        return responder.from();
    }

    @Override
    public long arrivalNanos() {
        return responder.arrivalNanos();
    }

    @Override
    public long deadlineNanos() {
        return responder.deadlineNanos();
    }

    @Override
    public void reply(Reply reply) {
        ShardStore store = shard.store();
        if (store != null && reply instanceof WriteAck ack && ack.status() == WriteStatus.STORED) {
            store.traceFsync(span);
        }
        end(failureOf(reply));
        responder.reply(reply);
    }

    private static @Nullable String failureOf(Reply reply) {
        if (reply instanceof WriteAck ack && !ack.status().isStored()) {
            return ack.status().text();
        }
        return reply instanceof ReadUnreadable ? "cannot read its copy" : null;
    }

    @Override
    public void refuse(Refusal refusal) {
        end(PeerFailure.of(refusal).reason());
        responder.refuse(refusal);
    }

    private void end(@Nullable String failure) {
        long queuedMicros = (startNanos - responder.arrivalNanos()) / 1_000;
        span.end(
                name, responder.arrivalNanos(), shard.nowNanos(), Map.of("gramme.queue.micros", queuedMicros), failure);
    }
}
