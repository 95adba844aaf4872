package io.gramme.node.replication.coordinator;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Epoch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An expected failure of a read or a write.
 *
 * @param reason the kind of failure
 * @param needed responses or acknowledgements required, 0 if not applicable
 * @param received responses or acknowledgements counted, 0 if not applicable
 * @param failed the nodes that failed, with reasons, in the order in which they were contacted
 * @param outcome whether a write may have taken effect
 * @param detail a human-readable sentence
 * @param context the context that the client needs to retry (conflict, too many siblings), or {@code null}
 * @param etag the current ETag after a failed precondition, or {@code null}
 * @param retryAfterMillis the suggested retry delay, 0 for none
 * @param epoch the ring version that the request used, or {@link Epoch#NONE} if none was known
 * @param cause distinguishes failures with one reason, or {@code null}
 */
public record RequestFailure(
        Reason reason,
        int needed,
        int received,
        List<FailedNode> failed,
        Outcome outcome,
        String detail,
        @Nullable CausalContext context,
        @Nullable String etag,
        int retryAfterMillis,
        Epoch epoch,
        @Nullable Cause cause)
        implements ReadResult, WriteResult, ListResult, SweepResult, StrongResult, FindResult {
    public RequestFailure {
        failed = List.copyOf(failed);
    }

    /** Creates a failure without a cause. */
    public RequestFailure(
            Reason reason,
            int needed,
            int received,
            List<FailedNode> failed,
            Outcome outcome,
            String detail,
            @Nullable CausalContext context,
            @Nullable String etag,
            int retryAfterMillis,
            Epoch epoch) {
        this(reason, needed, received, failed, outcome, detail, context, etag, retryAfterMillis, epoch, null);
    }

    /** Creates a failure without counts, context or ETag. */
    public static RequestFailure of(Reason reason, Outcome outcome, String detail) {
        return new RequestFailure(reason, 0, 0, List.of(), outcome, detail, null, null, 0, Epoch.NONE);
    }

    /** The refusal of a read whose value the node has no room to keep. */
    public static RequestFailure readMemoryFull(MemoryBudget memory) {
        memory.countRefusal(AdmissionMetrics.ShedReason.READ_MEMORY);
        String detail = "this node's memory for reads of large values is full; retry, or read fewer of them at once";
        return of(Reason.OVERLOADED, Outcome.NONE, detail);
    }

    /** The refusal of a change whose deadline has passed. It is not a 503, which proxies may send to another node. */
    public static RequestFailure late(Deadline deadline) {
        Reason reason = deadline.hasMissedStartTime() ? Reason.ATTEMPT_EXPIRED : Reason.QUORUM_TIMEOUT;
        return of(reason, Outcome.NONE, deadline.describeExpiry());
    }

    /** The refusal of a request that has waited in vain for memory. */
    public static RequestFailure memoryFull() {
        return of(
                Reason.OVERLOADED,
                Outcome.NONE,
                "this node's memory for requests is full; retry, or send fewer at once");
    }

    public boolean isOverload() {
        return reason == Reason.OVERLOADED;
    }

    public RequestFailure withOutcome(Outcome newOutcome) {
        return new RequestFailure(
                reason, needed, received, failed, newOutcome, detail, context, etag, retryAfterMillis, epoch, cause);
    }

    public RequestFailure withCause(Cause newCause) {
        return new RequestFailure(
                reason, needed, received, failed, outcome, detail, context, etag, retryAfterMillis, epoch, newCause);
    }

    /** Whether a write's context does not cover the current versions. Its {@link #context} for a retry does. */
    public boolean reportsStaleContext() {
        return reason == Reason.CONFLICT && context != null;
    }

    /** Whether a read requires versions that no node has any more. Its {@link #context} for a retry is then empty. */
    public boolean reportsLostVersions() {
        return reason == Reason.STALE && context != null;
    }

    /** Whether nodes in other regions are among those that failed. */
    public boolean concernsOtherRegions() {
        return failed.stream().anyMatch(node -> node.region() != null);
    }

    /**
     * The name of a node that failed, with a short reason.
     *
     * @param region the name of its region, or {@code null} if that is the coordinator's
     */
    public record FailedNode(
            String node, String reason, @Nullable String region) {
        public FailedNode(String node, String reason) {
            this(node, reason, null);
        }
    }

    /** The cause of a {@link Reason#CONFLICT}, a {@link Reason#CURSOR_TOO_OLD} or an overload. */
    public enum Cause {
        COUNTER_CHANGED("counter-changed"),
        OLD_SEQUENCE("old-sequence"),
        CHANGES_LOST("changes-lost"),
        OTHER_REGION("other-region"),
        BUCKET_SHARE("bucket-share");

        private final String text;

        Cause(String text) {
            this.text = text;
        }

        /** The problem code in the API; must not change. */
        public String text() {
            return text;
        }
    }

    /** The kind of failure. The API uses these names in lower case with dashes. */
    public enum Reason {
        NOT_ENOUGH_REPLICAS("not-enough-replicas"),
        QUORUM_FAILED("quorum-failed"),
        QUORUM_TIMEOUT("quorum-timeout"),
        PRIMARIES_UNAVAILABLE("primaries-unavailable"),
        OVERLOADED("overloaded"),
        STARTING("starting"),
        DRAINING("draining"),
        DISK_FULL("disk-full"),
        PRECONDITION_FAILED("precondition-failed"),
        CONTEXT_REQUIRED("context-required"),
        CONFLICT("conflict"),
        TOO_MANY_SIBLINGS("too-many-siblings"),
        STALE("stale"),
        INVALID_CONTEXT("invalid-context"),
        INVALID_PARAMETER("invalid-parameter"),
        VALUE_TOO_LARGE("value-too-large"),
        OLDER_MEMBERS("older-members"),
        STRONG_DISABLED("strong-disabled"),
        NO_MAJORITY("no-majority"),
        INVALID_PATCH("invalid-patch"),
        WRONG_TYPE("wrong-type"),
        COUNTER_OVERFLOW("counter-overflow"),
        DOCUMENT_TOO_LARGE("document-too-large"),
        TOO_LATE("too-late"),
        CURSOR_TOO_OLD("cursor-too-old"),
        INDEX_BUILDING("index-building"),
        INDEX_OVERFLOW("index-overflow"),
        TOO_LARGE_TO_INDEX("too-large-to-index"),
        REGION_NOT_SERVING("region-not-serving"),
        ATTEMPT_EXPIRED("attempt-expired"),
        QUOTA_EXCEEDED("quota-exceeded"),
        BUCKET_CLOSED("bucket-closed"),
        BUCKET_DROPPED("bucket-dropped");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** The problem type in the API; must not change. */
        public String text() {
            return text;
        }
    }
}
