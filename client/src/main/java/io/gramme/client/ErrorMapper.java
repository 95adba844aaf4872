package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.WireException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Maps error responses and transport failures to exceptions. */
final class ErrorMapper {
    /** The status for a full disk. */
    static final int INSUFFICIENT_STORAGE = 507;
    /** The status for an access token that exceeded its rate limit on a node. */
    static final int RATE_LIMITED = 429;

    /** The status for an attempt that the node could not start by its {@code Gramme-Start-By}. */
    static final int ATTEMPT_EXPIRED = 408;

    /** The status of a node in another cluster than the request names. */
    static final int WRONG_CLUSTER = 421;

    private static final String REGION_NOT_SERVING = "region-not-serving";

    private ErrorMapper() {}

    /** Whether a retry, possibly on another node, may succeed. */
    static boolean isRetryable(int status) {
        return status == RATE_LIMITED
                || status == ATTEMPT_EXPIRED
                || status == WRONG_CLUSTER
                || status == 502
                || status == 503
                || status == 504
                || status == INSUFFICIENT_STORAGE;
    }

    /** Whether the status may mean that the node's region has no quorum. */
    static boolean mayLackQuorum(int status) {
        return status == 503 || status == 504;
    }

    /** Whether the response reports that the node or its region is not serving, or is in another cluster. */
    static boolean isUnavailable(RawAnswer response) {
        return response.status() == WRONG_CLUSTER
                || (response.status() == 503 && isUnavailable(parseFailure(response)));
    }

    /** Like {@link #isUnavailable(RawAnswer)}, for a parsed failure. */
    static boolean isUnavailable(Failure failure) {
        return failure.outcome() == Outcome.NONE && isNotServing(failure.type());
    }

    /** Whether the node has responded but could not serve the request, as when it is cut off from its peers. */
    static boolean cannotServe(RawAnswer response) {
        return mayLackQuorum(response.status()) && !isOverloaded(response);
    }

    /** Whether the node shed the request. */
    static boolean isOverloaded(RawAnswer response) {
        return response.status() == 503 && problemType(response).equals("overloaded");
    }

    static boolean isNotServing(String type) {
        return type.equals("draining")
                || type.equals("starting")
                || type.equals(REGION_NOT_SERVING)
                || type.equals("wrong-cluster");
    }

    /**
     * Returns an exception if the response came from a proxy or another server rather than a Gramme node, and
     * {@code null} otherwise. The content of such a response is ignored.
     */
    static @Nullable WireException detectForeignResponse(RawAnswer response) {
        if (response.header("gramme-request-id") != null || response.header("gramme-context") != null) {
            return null;
        }
        StringBuilder description =
                new StringBuilder("the response did not come from a Gramme node: status ").append(response.status());
        for (String name : List.of("server", "content-type", "location")) {
            String value = response.header(name);
            description.append(
                    value == null ? "" : ", " + name + " " + (name.equals("location") ? stripPath(value) : value));
        }
        // A 3xx or 4xx was not forwarded; a 2xx or 5xx may derive from a node's response.
        boolean refused = response.status() >= 300 && response.status() < 500;
        return new WireException(description.toString(), !refused, false);
    }

    /** Strips the path and query from an address, because they may repeat the request's key. */
    private static String stripPath(String address) {
        return address.replaceFirst("(^|[^:/])[/?].*", "$1/");
    }

    /** Returns the last segment of the problem type. */
    static String problemType(RawAnswer response) {
        return parseFailure(response).type();
    }

    /** Maps an error response to an exception; {@code earlierOutcome} is the possible effect of earlier attempts. */
    static GrammeException exception(URI node, RawAnswer response, Outcome earlierOutcome) {
        Failure failure = parseFailure(response).withNode(node);
        if (response.status() == 412 && failure.outcome() == Outcome.UNKNOWN && earlierOutcome == Outcome.NONE) {
            failure = failure.asUncertainOnlyForCopies();
        }
        // The node allows for copies of the request, which this client rules out.
        Outcome outcome = response.status() == WRONG_CLUSTER ? Outcome.NONE : failure.outcome();
        failure = failure.withOutcome(outcome.leastCertain(earlierOutcome));
        return switch (response.status()) {
            case 401, 403 ->
                switch (failure.type()) {
                    // No other token would help.
                    case "bucket-closed", "bucket-protected" -> new InvalidRequestException(failure);
                    default -> new AuthException(failure);
                };
            case 409 ->
                switch (failure.type()) {
                    // Applications respond to a conflict by merging and writing again, which cannot resolve these.
                    case "older-members", "strong-disabled", "not-a-number", "index-overflow", "quota-exceeded" ->
                        new InvalidRequestException(failure);
                    case "wrong-type" -> new WrongTypeException(failure);
                    case "counter-overflow" -> new CounterOverflowException(failure);
                    case "document-too-large" -> new DocumentTooLargeException(failure);
                    case "too-late" -> new UnavailableException(failure);
                    case "lock-held" -> new LockHeldException(failure);
                    default -> new ConflictException(failure);
                };
            case 410 ->
                failure.type().equals("cursor-too-old")
                        ? new CursorTooOldException(failure)
                        : new InvalidRequestException(failure);
            case 412 ->
                failure.type().equals("fenced")
                        ? new FencedException(failure)
                        : new PreconditionFailedException(failure);
            case 428 -> new ContextRequiredException(failure);
            case RATE_LIMITED -> new OverloadedException(failure);
            case WRONG_CLUSTER -> new UnavailableException(failure);
            case 504, ATTEMPT_EXPIRED -> new QuorumTimeoutException(failure);
            case 503 ->
                switch (failure.type()) {
                    case "overloaded" -> new OverloadedException(failure);
                    case REGION_NOT_SERVING -> new RegionNotServingException(failure);
                    case "stale" -> new StaleReadException(failure);
                    default -> new UnavailableException(failure);
                };
            default ->
                response.status() >= 500 ? new UnavailableException(failure) : new InvalidRequestException(failure);
        };
    }

    static Failure parseFailure(RawAnswer response) {
        Json json = document(response);
        String type = json.at("type").text("status-" + response.status());
        String requestId = response.header("gramme-request-id");
        String contextToken = response.header("gramme-context");
        Outcome defaultOutcome = response.status() >= 500 ? Outcome.UNKNOWN : Outcome.NONE;
        // Start times are the client's own concern. To a program, an expiry is a timeout.
        boolean hasExpired = response.status() == ATTEMPT_EXPIRED;
        return new Failure(
                hasExpired ? 504 : response.status(),
                hasExpired ? "quorum-timeout" : type.substring(type.lastIndexOf('/') + 1),
                json.at("detail").text("status " + response.status()),
                Outcome.parse(json.at("outcome").text(""), defaultOutcome),
                json.at("retryable").truth(isRetryable(response.status())),
                json.at("requestId").text(requestId == null ? "-" : requestId),
                json.at("required").number(0),
                json.at("received").number(0),
                retryAfter(response.header("retry-after")),
                contextToken == null ? null : new Context(contextToken));
    }

    static Json document(RawAnswer response) {
        try {
            return Json.of(response.body());
        } catch (IOException e) {
            // Fall back to the status and headers.
            return Json.missing();
        }
    }

    private static @Nullable Duration retryAfter(@Nullable String seconds) {
        if (seconds == null || seconds.isEmpty() || seconds.length() > 6) {
            return null;
        }
        return seconds.chars().allMatch(Character::isDigit) ? Duration.ofSeconds(Long.parseLong(seconds)) : null;
    }

    /** Maps an attempt without a response to an exception. */
    static GrammeException noResponse(URI node, @Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof GrammeException grammeFailure) {
            return grammeFailure;
        }
        boolean sent = !(cause instanceof WireException wire) || wire.sent();
        String detail = String.valueOf(cause == null ? "no response" : cause.getMessage());
        Failure local = Failure.local("no-answer", detail, sent ? Outcome.UNKNOWN : Outcome.NONE, true)
                .withNode(node);
        boolean timeout = cause instanceof WireException wire && wire.timeout();
        GrammeException exception = timeout ? new QuorumTimeoutException(local) : new TransportException(local);
        if (cause instanceof WireException) {
            exception.initCause(cause.getCause());
        }
        return exception;
    }
}
