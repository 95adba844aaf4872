package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Cause;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RetiredRequest;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.document.DocumentEditor;
import io.gramme.ring.FeatureLevel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a write's preconditions against a quorum read and again against the coordinator's own copy. One
 * coordinator evaluates them one at a time. If nodes disagree about which owner is available, two coordinators may
 * evaluate them concurrently, which results in siblings, or else needs a {@link FencedWrite}.
 */
final class WriteConditions {
    static final String CONTEXT_TO_OVERWRITE = "this bucket requires the current context to overwrite a key";

    /** Longer than the time within which a proxy's copy of a write is expected. */
    private static final long COPY_WINDOW_MILLIS = 60_000;

    private static final int PAUSED_RETRY_MILLIS = 1_000;

    private WriteConditions() {}

    /** Rejects a delete that has neither a context nor force. Returns {@code null} for any other write. */
    static @Nullable RequestFailure checkDeleteContext(WriteRequest request, Route route) {
        if (request.context() != null
                || !(request.mutation() instanceof Mutation.Delete delete)
                || delete.deleteWithoutContext()) {
            return null;
        }
        String detail = "a delete needs the Gramme-Context from a read of the key; use force=true to delete the"
                + " current versions";
        return Failures.refused(Reason.CONTEXT_REQUIRED, detail, 0, route);
    }

    /**
     * Refuses a write that is late, and returns {@code null} for any other. Call it in the task that creates the version.
     *
     * <p>A write with a request id may have been retried elsewhere during a pause of this node, even within its timeout.
     * This node could not tell, and the write would override later ones if its timestamp decides, or if it reads
     * its context now.
     */
    static @Nullable RequestFailure checkDeadline(
            WriteRequest request, BucketSettings bucket, Shard shard, Route route) {
        Deadline deadline = request.deadline();
        if (deadline.hasPassed()) {
            return RequestFailure.late(deadline);
        }
        boolean overridesLaterWrites = bucket.siblings() == BucketSettings.Siblings.LWW
                || request.changesDocument(bucket)
                || needsRead(request);
        if (request.id() != null
                && overridesLaterWrites
                && (deadline.spansPause() || deadline.spansPauseOf(shard.pauses))) {
            String detail = "this node was paused, and the write may have been retried through another node meanwhile";
            return Failures.refused(Reason.OVERLOADED, detail, PAUSED_RETRY_MILLIS, route);
        }
        return null;
    }

    /** Converts a document's refusal. Members of an older release cannot decode a cause. */
    static RequestFailure failureOf(DocumentEditor.Refused refused, Route route) {
        Reason reason = switch (refused.reason()) {
            case WRONG_TYPE -> Reason.WRONG_TYPE;
            case COUNTER_OVERFLOW -> Reason.COUNTER_OVERFLOW;
            case TOO_LARGE -> Reason.DOCUMENT_TOO_LARGE;
            case CONFLICT, OLD_SEQUENCE -> Reason.CONFLICT;
        };
        RequestFailure failure = Failures.refused(reason, refused.detail(), 0, route);
        if (reason != Reason.CONFLICT || !route.ring().level().allows(FeatureLevel.CONFLICT_CAUSES)) {
            return failure;
        }
        return failure.withCause(
                refused.reason() == DocumentEditor.Reason.OLD_SEQUENCE ? Cause.OLD_SEQUENCE : Cause.COUNTER_CHANGED);
    }

    /** Whether the write needs a quorum read first. */
    static boolean needsRead(WriteRequest request) {
        boolean forced = request.mutation() instanceof Mutation.Delete delete && delete.deleteWithoutContext();
        return !request.options().preconditions().isEmpty() || (forced && request.context() == null);
    }

    /** Returns the failure if a precondition does not hold for the view, otherwise {@code null}. */
    static @Nullable RequestFailure check(WriteRequest request, KeyRecord record, LiveView view, Route route) {
        RequestFailure failure = checkEtags(request, record, view, route);
        failure = failure != null ? failure : checkNotDeleted(request, record, view, route);
        if (failure == null && request.options().preconditions().rejectSiblings() && leavesSiblings(request, view)) {
            return conflict(
                    Reason.CONFLICT,
                    "the write would create a sibling, because its context does not cover all current versions",
                    view,
                    route);
        }
        return failure;
    }

    /**
     * Like {@link #check}, in a merge bucket. A removed field leaves no version, so {@code siblings=reject} requires a
     * context that covers the document's whole history.
     */
    static @Nullable RequestFailure checkDocument(
            WriteRequest request, KeyRecord record, LiveView view, long nowMillis, Route route) {
        RequestFailure failure = checkEtags(request, record, view, route);
        failure = failure != null ? failure : checkNotDeleted(request, record, view, route);
        if (failure != null || !request.options().preconditions().rejectSiblings() || view.isNotFound()) {
            return failure;
        }
        CausalContext context = request.context();
        boolean isStale = record.isDocument()
                ? context == null || !context.covers(record.context())
                : leavesSiblings(request, record.liveAt(nowMillis));
        return isStale
                ? conflict(
                        Reason.CONFLICT, "the write's context does not cover all changes of the document", view, route)
                : null;
    }

    /** Whether the write has a condition that a delete of the key can make false. */
    static boolean needsValue(WriteRequest request) {
        return !request.options().preconditions().ifMatch().isEmpty() || needsCurrentContext(request);
    }

    private static boolean needsCurrentContext(WriteRequest request) {
        CausalContext context = request.context();
        return request.options().preconditions().rejectSiblings() && context != null && !context.isEmpty();
    }

    /** A write that rejects siblings must not revive a key that was deleted after its client had read it. */
    private static @Nullable RequestFailure checkNotDeleted(
            WriteRequest request, KeyRecord record, LiveView view, Route route) {
        CausalContext context = request.context();
        boolean missesDelete = context != null
                && needsCurrentContext(request)
                && view.isNotFound()
                && record.siblings().stream()
                        .anyMatch(version -> version.content().tombstone() && !version.isCoveredBy(context));
        return missesDelete
                ? conflict(Reason.CONFLICT, "the key was deleted after the write's context was read", view, route)
                : null;
    }

    private static @Nullable RequestFailure checkEtags(
            WriteRequest request, KeyRecord record, LiveView view, Route route) {
        Preconditions preconditions = request.options().preconditions();
        if (preconditions.ifNoneMatchAny() && !view.isNotFound()) {
            return conflict(Reason.PRECONDITION_FAILED, "the key exists", view, route);
        }
        if (!preconditions.ifMatch().isEmpty() && !matches(preconditions.ifMatch(), view)) {
            String detail = view.isNotFound() ? "the key does not exist" : "the key has a different ETag";
            return conflict(Reason.PRECONDITION_FAILED, detail, view, route);
        }
        return isStaleRestore(request, record)
                ? conflict(Reason.PRECONDITION_FAILED, "the document has changed since it was read", view, route)
                : null;
    }

    /** A document's ETag recurs with its JSON, but entries that the context misses would mix with the saved value. */
    private static boolean isStaleRestore(WriteRequest request, KeyRecord record) {
        CausalContext context = request.context();
        return request.options().mode().isRestore()
                && !request.options().preconditions().ifMatch().isEmpty()
                && context != null
                && record.isDocument()
                && !context.covers(record.context());
    }

    /**
     * Makes the outcome of a refusal unknown if an earlier copy of the write may have caused it.
     *
     * @param mayHaveForgotten whether the record may have dropped the id of such a copy
     */
    static RequestFailure allowForCopy(WriteRequest request, RequestFailure refusal, boolean mayHaveForgotten) {
        boolean mayBeCopy = request.options().retryStatus() == WriteRequest.RetryStatus.POSSIBLE_COPY;
        return mayBeCopy && mayHaveForgotten ? refusal.withOutcome(Outcome.UNKNOWN) : refusal;
    }

    /** Whether a plain record without marks may have dropped the id of a recent write that had seen the context. */
    static boolean mayHaveForgottenId(KeyRecord record, CausalContext context, long nowMillis) {
        List<RetiredRequest> retired = record.retiredRequests();
        long earliest = Math.max(context.hlc(), HybridClock.of(nowMillis - COPY_WINDOW_MILLIS));
        return record.marks() == null
                && retired.size() == KeyRecord.MAX_RETIRED_WITHOUT_MARKS
                && retired.get(retired.size() - 1).hlc() > earliest;
    }

    private static boolean matches(List<String> tags, LiveView view) {
        return !view.isNotFound() && (tags.contains("*") || tags.contains(view.etag()));
    }

    private static boolean leavesSiblings(WriteRequest request, LiveView view) {
        CausalContext context = request.context() == null ? CausalContext.EMPTY : request.context();
        for (Sibling sibling : view.siblings()) {
            boolean covered =
                    context.covers(sibling.dot()) || sibling.aliases().stream().anyMatch(context::covers);
            if (!covered) {
                return true;
            }
        }
        return false;
    }

    private static RequestFailure conflict(Reason reason, String detail, LiveView view, Route route) {
        return Failures.conflict(reason, detail, view.context(), view.isNotFound() ? null : view.etag(), route);
    }
}
