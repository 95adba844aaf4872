package io.gramme.client;

import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The details of a failed request.
 *
 * @param status the HTTP status, or 0 if there was no response
 * @param type the problem type, such as {@code quorum-failed}; {@code no-answer} if there was no response
 * @param detail a one-sentence description
 * @param outcome the possible effect of all attempts together
 * @param retryable whether the same request may succeed if it is sent again
 * @param requestId the server's identifier for the request, or {@code -} if it returned none
 * @param required the number of replicas required, or 0 if the failure does not concern a quorum
 * @param received the number of replicas that responded
 * @param retryAfter the delay that the server requested before a retry, or {@code null}
 * @param context the causal context returned with a conflict, or {@code null}
 * @param extras internal to the SDK; holds {@link #node()}
 */
public record Failure(
        int status,
        String type,
        String detail,
        Outcome outcome,
        boolean retryable,
        String requestId,
        int required,
        int received,
        @Nullable Duration retryAfter,
        @Nullable Context context,
        Extras extras) {
    private static final String NODE = "node";
    private static final String ONLY_FOR_COPIES = "onlyForCopies";

    /** Creates a failure without a node. */
    public Failure(
            int status,
            String type,
            String detail,
            Outcome outcome,
            boolean retryable,
            String requestId,
            int required,
            int received,
            @Nullable Duration retryAfter,
            @Nullable Context context) {
        this(status, type, detail, outcome, retryable, requestId, required, received, retryAfter, context, Extras.NONE);
    }

    /** Creates a failure that originates in the client rather than in a response. */
    static Failure local(String type, String detail, Outcome outcome, boolean retryable) {
        return new Failure(0, type, detail, outcome, retryable, "-", 0, 0, null, null);
    }

    Failure withOutcome(Outcome newOutcome) {
        return with(newOutcome, extras);
    }

    Failure withDetail(String newDetail) {
        return new Failure(
                status,
                type,
                newDetail,
                outcome,
                retryable,
                requestId,
                required,
                received,
                retryAfter,
                context,
                extras);
    }

    Failure withNode(@Nullable URI node) {
        return with(outcome, extras.with(NODE, node));
    }

    /** Records that the client sent no other attempt that may have had an effect. */
    Failure asUncertainOnlyForCopies() {
        return with(outcome, extras.with(ONLY_FOR_COPIES, true));
    }

    /** Whether the node reported an unknown outcome only because a proxy may have sent a copy of the request. */
    boolean isUncertainOnlyForCopies() {
        return extras.get(ONLY_FOR_COPIES, Boolean.class) != null;
    }

    private Failure with(Outcome newOutcome, Extras newExtras) {
        return new Failure(
                status,
                type,
                detail,
                newOutcome,
                retryable,
                requestId,
                required,
                received,
                retryAfter,
                context,
                newExtras);
    }

    /** Returns the node of the last attempt, or {@code null} if the request was never sent. */
    public @Nullable URI node() {
        return extras.get(NODE, URI.class);
    }

    /** Formats the failure as one line for logs. */
    String message() {
        StringBuilder text = new StringBuilder(type).append(": ").append(detail.replaceAll("\\s+", " "));
        if (required > 0) {
            text.append(" (needed ")
                    .append(required)
                    .append(", got ")
                    .append(received)
                    .append(')');
        }
        text.append(" [");
        URI node = node();
        if (node != null) {
            text.append(status == 0 ? "" : status + " from ").append(node).append(", ");
        }
        text.append("outcome ").append(outcome);
        return text.append(requestId.equals("-") ? "" : ", request " + requestId)
                .append(']')
                .toString();
    }
}
