package io.gramme.node.replication.coordinator.quorum;

import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import org.jspecify.annotations.Nullable;

/**
 * The result of a quorum.
 *
 * @param failure the reason that the quorum was missed, or {@code null} if it was reached
 * @param needed responses or acknowledgements required
 * @param received responses or acknowledgements counted
 * @param outcome whether a write may have taken effect; undefined on success
 */
public record QuorumResult(@Nullable Reason failure, int needed, int received, Outcome outcome) {
    public static QuorumResult reached(int needed, int received) {
        return new QuorumResult(null, needed, received, Outcome.NONE);
    }
}
