package io.gramme.node.replication.coordinator.quorum;

import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import org.jspecify.annotations.Nullable;

/**
 * The result of a quorum.
 *
 * @param failure the reason that the quorum was missed, or {@code null} if it was reached
 * @param needed responses or acknowledgements required
 * @param got responses or acknowledgements counted
 * @param outcome whether a write may have taken effect; undefined on success
 */
public record QuorumResult(@Nullable Reason failure, int needed, int got, Outcome outcome) {
    public static QuorumResult reached(int needed, int got) {
        return new QuorumResult(null, needed, got, Outcome.NONE);
    }
}
