package io.gramme.node.replication.coordinator.read;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.KeyRecord;
import org.jspecify.annotations.Nullable;

/** The merged record of R replicas, or the reason that R was not reached. */
public sealed interface QuorumRead {
    /** @param merged {@code null} if no replica has a record */
    record Merged(@Nullable KeyRecord merged, AchievedQuorum achievedQuorum) implements QuorumRead {}

    /** @param staleResult the merged record, if the read failed only because it lacks the required versions */
    record Failed(RequestFailure failure, @Nullable Merged staleResult) implements QuorumRead {
        public Failed(RequestFailure failure) {
            this(failure, null);
        }
    }
}
