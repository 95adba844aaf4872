package io.gramme.node.api.http.exchange;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An error response in RFC 9457 format, extended with quorum details.
 *
 * @param status the HTTP status
 * @param type the suffix of the problem's URI; each type has a page in the documentation
 * @param code distinguishes causes of one type that need different remedies, or {@code null}
 * @param detail a human-readable sentence
 * @param failure the coordinator's failure, or {@code null} if the request never reached the coordinator
 * @param outcome the outcome of the change over all of its attempts, or {@code null} if the problem concerns only this
 *     attempt
 * @param holder the owner of the lease that caused {@code lock-held}, or {@code null}
 */
public record Problem(
        int status,
        String type,
        @Nullable String code,
        String detail,
        @Nullable RequestFailure failure,
        @Nullable Outcome outcome,
        @Nullable String holder) {
    /** The prefix of every problem type's URI. */
    public static final String TYPE_BASE = "https://gramme.io/problems/";

    private static final String VERSIONS_LOST = "versions-lost";
    private static final int MAX_DETAIL_LENGTH = 1_000;
    private static final Set<String> REFUSALS =
            Set.of("overloaded", "quota-exceeded", "bucket-closed", "bucket-dropped");

    public static Problem of(int status, String type, String detail) {
        return new Problem(status, type, null, detail, null, null, null);
    }

    /** Returns the error for requests that arrive before the node has a ring. */
    public static Problem noRing() {
        return noRing("it is still bootstrapping or joining the cluster");
    }

    public static Problem noRing(String reason) {
        return of(503, "starting", "this node has no ring yet: " + reason);
    }

    public static Problem invalidParameter(String detail) {
        return of(400, "invalid-parameter", detail);
    }

    /** Returns the refusal of a request whose body arrived too slowly while the memory was short. */
    public static Problem stalledUpload() {
        return of(503, "overloaded", "the request body stopped arriving, and other requests needed its memory; retry");
    }

    /** Returns the refusal of a change whose deadline has passed. */
    public static Problem late(Deadline deadline) {
        return of(RequestFailure.late(deadline));
    }

    /** Returns the response to a change of metadata that cannot be saved now. The node may still hold the change. */
    public static Problem metadataNotSaved() {
        String detail = "this node's disk is full, and the change may take effect once space is available;"
                + " free some space or use another node, and retry";
        return of(507, "disk-full", detail).withUnknownOutcome();
    }

    /** Converts a coordinator's failure. */
    public static Problem of(RequestFailure failure) {
        String type = failure.reason().text();
        return new Problem(status(failure.reason()), type, codeOf(failure), failure.detail(), failure, null, null);
    }

    private static @Nullable String codeOf(RequestFailure failure) {
        RequestFailure.Cause cause = failure.cause();
        if (cause != null) {
            return cause.text();
        }
        return failure.reportsLostVersions() ? VERSIONS_LOST : failure.reportsStaleContext() ? "stale-context" : null;
    }

    /** Limits the length of a detail that may quote a client's input. */
    public Problem shortened() {
        return detail.length() <= MAX_DETAIL_LENGTH
                ? this
                : new Problem(
                        status, type, code, detail.substring(0, MAX_DETAIL_LENGTH) + "...", failure, outcome, holder);
    }

    public Problem withHolder(String owner) {
        return new Problem(status, type, code, detail, failure, outcome, owner);
    }

    /** Returns this problem with a code, which the page of its type must document. */
    public Problem withCode(String newCode) {
        return new Problem(status, type, newCode, detail, failure, outcome, holder);
    }

    /** Returns this problem with the outcome {@code unknown}, for a change that may have taken effect. */
    public Problem withUnknownOutcome() {
        return withOutcome(Outcome.UNKNOWN);
    }

    /** Returns this problem with an outcome that covers all attempts of the change. */
    public Problem withOutcome(Outcome overallOutcome) {
        return new Problem(status, type, code, detail, failure, overallOutcome, holder);
    }

    /**
     * Returns this problem as the response to a repeated change. An earlier attempt may have been applied, so the
     * outcome is unknown unless the problem already covers all attempts.
     */
    public Problem forRepeat() {
        return outcome == null ? withUnknownOutcome() : this;
    }

    /** Returns this problem as the response to one of several copies of a change. A partial effect stays certain. */
    Problem forCopy() {
        return failure != null && failure.outcome() == Outcome.PARTIAL ? this : withUnknownOutcome();
    }

    private static int status(RequestFailure.Reason reason) {
        return switch (reason) {
            case NOT_ENOUGH_REPLICAS,
                    QUORUM_FAILED,
                    PRIMARIES_UNAVAILABLE,
                    OVERLOADED,
                    STARTING,
                    DRAINING,
                    STALE,
                    REGION_NOT_SERVING,
                    INDEX_BUILDING,
                    NO_MAJORITY -> 503;
            case QUORUM_TIMEOUT -> 504;
            // Not a 5xx, because the client has moved on, and the node has not failed a request.
            case ATTEMPT_EXPIRED -> 408;
            case DISK_FULL -> 507;
            case PRECONDITION_FAILED -> 412;
            case CONTEXT_REQUIRED -> 428;
            case CONFLICT,
                    TOO_MANY_SIBLINGS,
                    OLDER_MEMBERS,
                    STRONG_DISABLED,
                    WRONG_TYPE,
                    COUNTER_OVERFLOW,
                    TOO_LATE,
                    INDEX_OVERFLOW,
                    QUOTA_EXCEEDED,
                    DOCUMENT_TOO_LARGE -> 409;
            case BUCKET_CLOSED -> 403;
            case INVALID_CONTEXT, INVALID_PARAMETER, INVALID_PATCH -> 400;
            case CURSOR_TOO_OLD, BUCKET_DROPPED -> 410;
            case VALUE_TOO_LARGE, TOO_LARGE_TO_INDEX -> 413;
        };
    }

    /** Whether the request was refused for its bucket's policy or for load, and not for a fault or its content. */
    public boolean isRefusal() {
        return REFUSALS.contains(type);
    }

    /** Whether the request can be retried unchanged. */
    boolean retryable() {
        return switch (status) {
            case 408, 421, 429, 504, 507 -> true;
            default -> status == 503 && !VERSIONS_LOST.equals(code);
        };
    }

    /**
     * Builds the JSON document.
     *
     * @param operation the requested operation, such as get, put or delete
     * @param instance the raw request path
     */
    public ObjectNode document(String operation, String instance, String requestId) {
        ObjectNode json = Json.object();
        json.put("type", TYPE_BASE + type);
        if (code != null) {
            json.put("code", code);
        }
        json.put("title", title());
        json.put("status", status);
        json.put("detail", detail);
        json.put("instance", instance);
        json.put("op", operation);
        if (holder != null) {
            json.put("holder", holder);
        }
        RequestFailure requestFailure = failure;
        if (requestFailure != null && requestFailure.needed() > 0) {
            json.put("required", requestFailure.needed());
            json.put("received", requestFailure.received());
        }
        List<FailedNode> failed = requestFailure == null ? List.of() : requestFailure.failed();
        if (!failed.isEmpty()) {
            var array = json.putArray("failed");
            for (FailedNode node : failed) {
                ObjectNode entry = array.addObject().put("node", node.node()).put("reason", node.reason());
                if (node.region() != null) {
                    entry.put("region", node.region());
                }
            }
        }
        Outcome attemptOutcome = requestFailure == null ? Outcome.NONE : requestFailure.outcome();
        json.put("outcome", (outcome == null ? attemptOutcome : outcome).text());
        json.put("retryable", retryable());
        json.put("requestId", requestId);
        return json;
    }

    private String title() {
        String text = type.replace('-', ' ');
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }
}
