package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import org.jspecify.annotations.Nullable;

/** Executes a read-only request of the purge protocol on this node. Confined to the shard's event loop. */
@FunctionalInterface
public interface PurgeQueries {
    /** Never has a response. */
    PurgeQueries NONE = request -> null;

    /** Returns the reply, or {@code null} if the store is not open. */
    @Nullable
    Reply execute(Request request);
}
