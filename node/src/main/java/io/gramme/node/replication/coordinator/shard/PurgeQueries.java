package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Executes a read-only request of the purge protocol on this node. Confined to the shard's event loop. */
@FunctionalInterface
public interface PurgeQueries {
    /** Never has a response. */
    PurgeQueries NONE = (request, onReply) -> onReply.accept(null);

    /** @param onReply called once, possibly within this call; receives {@code null} if the request cannot be served */
    void execute(Request request, Consumer<@Nullable Reply> onReply);
}
