package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an identified write of a document may be applied although its receipt is missing. Another attempt may
 * have been applied if the write is marked as a repeat.
 */
final class PatchRetries {

    private PatchRetries() {}

    static boolean mayBeDuplicate(WriteRequest request) {
        return request.id() != null && request.options().retryStatus().isRepeat();
    }

    /**
     * Returns the failure for a write whose receipt is missing, or {@code null} if the write is new.
     *
     * @param evicted whether the document has evicted receipts of writes that may still be retried
     */
    static @Nullable RequestFailure refusalWithoutReceipt(WriteRequest request, boolean evicted, Route route) {
        if (!mayBeDuplicate(request)) {
            return null;
        }
        RetryStatus attempt = request.options().retryStatus();
        if (attempt == RetryStatus.LATE || (attempt == RetryStatus.REPEAT && evicted)) {
            String detail = "the document cannot determine whether an earlier attempt was applied, because "
                    + (attempt == RetryStatus.LATE ? "the retry window has ended" : "it has evicted recent receipts")
                    + "; read the document, and send a new request if the change is missing";
            return Failures.refused(Reason.TOO_LATE, detail, 0, route).withOutcome(Outcome.UNKNOWN);
        }
        return null;
    }
}
