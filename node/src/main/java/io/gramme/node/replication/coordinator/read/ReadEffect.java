package io.gramme.node.replication.coordinator.read;

import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.store.causality.KeyRecord;
import org.jspecify.annotations.Nullable;

/** An action that a {@link ReadCore} requests. Effects are applied in list order. */
sealed interface ReadEffect {
    /** Query an owner or fallback, possibly this node. {@code fullRecord} requests the record regardless of size. */
    record QueryReplica(int node, boolean fullRecord) implements ReadEffect {}

    /** Send the merged record to a stale owner and report the result. */
    record Repair(int node, KeyRecord merged) implements ReadEffect {}

    /** Respond to the client with the merged record, which is {@code null} if no replica has one or R was missed. */
    record Respond(QuorumResult result, @Nullable KeyRecord merged) implements ReadEffect {}
}
