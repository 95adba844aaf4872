package io.gramme.node.coordinator.read;

import io.gramme.node.causality.KeyRecord;
import io.gramme.node.coordinator.AchievedQuorum;
import io.gramme.node.coordinator.RequestFailure;
import org.jspecify.annotations.Nullable;

/** The merged record of R replicas, or the reason that R was not reached. */
public sealed interface QuorumRead {
    /** @param merged {@code null} if no replica has a record */
    record Merged(@Nullable KeyRecord merged, AchievedQuorum achieved) implements QuorumRead {}

    record Missed(RequestFailure failure) implements QuorumRead {}
}
