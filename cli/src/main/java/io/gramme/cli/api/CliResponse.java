package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.client.RetryRules;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.StoredJson;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's HTTP response.
 *
 * @param baseUri the base address of the node
 * @param headers the headers, by case-insensitive name
 * @param body never {@code null}; empty if the response had no body
 */
public record CliResponse(URI baseUri, int status, Map<String, String> headers, byte[] body) {
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int RATE_LIMITED = 429;
    private static final String CERTIFICATE_REQUIRED = "client-certificate-required";
    private static final String NO_MAJORITY = "no-majority";
    private static final String NO_VOTER_MAJORITY = "no-voter-majority";

    /** Converts a response of the SDK's client. */
    public static CliResponse of(URI baseUri, RawAnswer response) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(response.headers());
        return new CliResponse(baseUri, response.status(), headers, response.body());
    }

    @Nullable
    public String header(String name) {
        return headers.get(name);
    }

    /** The node's clock, or this machine's if the node reports none. Must be called as soon as the response arrives. */
    public Clock nodeClock() {
        Long millis = clockMillis();
        Clock local = Clock.systemUTC();
        return millis == null ? local : Clock.offset(local, Duration.ofMillis(millis - local.millis()));
    }

    @Nullable
    Long clockMillis() {
        String clock = header("Gramme-Clock");
        return clock != null && clock.matches("[0-9]{1,18}") ? Long.valueOf(clock) : null;
    }

    public boolean isSuccess() {
        return status < 400;
    }

    /**
     * Parses the body as JSON.
     *
     * @throws CommandFailure if the body is not JSON, which suggests that another service listens at the address
     */
    public JsonNode json() {
        try {
            return Json.read(body);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCodes.ERROR, baseUri + " returned status " + status + " with a body that is not JSON");
        }
    }

    /** The body of a success as JSON, or an empty object if it is an error or something else. */
    JsonNode jsonOrEmpty() {
        try {
            return isSuccess() ? Json.read(body) : Json.object();
        } catch (IOException | IllegalArgumentException e) {
            return Json.object();
        }
    }

    /** Parses a body that contains stored values, which {@link StoredJson} preserves exactly. */
    public JsonNode storedJson() {
        try {
            return StoredJson.read(body);
        } catch (IOException e) {
            return json();
        }
    }

    /** The problem type of an error response, or an empty string. */
    public String problemType() {
        String typeUri = problemMember("type");
        return typeUri.substring(typeUri.lastIndexOf('/') + 1);
    }

    /** The code that distinguishes the causes of a problem type, or an empty string. */
    public String problemCode() {
        return problemMember("code");
    }

    private String problemMember(String name) {
        try {
            return isSuccess() ? "" : Json.read(body).path(name).asText();
        } catch (IOException | IllegalArgumentException e) {
            return "";
        }
    }

    /** Whether a retry, possibly on another node, may succeed. */
    public boolean isRetryable() {
        return RetryRules.isRetryable(raw());
    }

    /** Whether the node is overloaded, or the token has exceeded its rate limit. */
    public boolean isBusy() {
        return isRateLimited() || isOverloaded();
    }

    /** Whether a node responded that it was too slow, for example because it was paused. */
    boolean isLate() {
        return problemType().matches("attempt-expired|quorum-timeout");
    }

    public boolean isOverloaded() {
        return problemType().equals("overloaded");
    }

    public boolean isRateLimited() {
        return status == RATE_LIMITED;
    }

    /** Whether the change missed its start time, and had no effect. */
    boolean hasExpiredUnapplied() {
        return problemType().equals("attempt-expired")
                && json().path("outcome").asText().equals("none");
    }

    /** Whether the node rejected a request that another node can serve. */
    boolean isNotServing() {
        return !isSuccess() && RetryRules.isNotServing(problemType());
    }

    /** Whether the node did not serve the request because of its own state, such as a cut from its peers. */
    boolean cannotServe() {
        return isNotServing()
                || (problemType().equals("not-enough-replicas")
                        && json().path("outcome").asText().equals("none"));
    }

    /** The pause that the node requests before a retry, or the given default. */
    public Duration retryAfter(Duration fallback) {
        String seconds = header("Retry-After");
        return seconds != null && seconds.matches("[0-9]{1,3}")
                ? Duration.ofSeconds(Long.parseLong(seconds))
                : fallback;
    }

    RawAnswer raw() {
        return new RawAnswer(status, headers, body);
    }

    /** Returns this response if it is successful; otherwise throws its failure. */
    public CliResponse orFail() {
        if (!isSuccess()) {
            throw failure();
        }
        return this;
    }

    /** Converts the problem document into a command failure. */
    public CommandFailure failure() {
        return failure(true, false);
    }

    /** The failure of one attempt. The caller reports the outcome, which depends on all attempts. */
    CommandFailure attemptFailure(boolean strong) {
        return failure(false, strong);
    }

    private CommandFailure failure(boolean withOutcome, boolean strong) {
        String type = "";
        String code = "";
        StringBuilder message = new StringBuilder();
        try {
            JsonNode problem = Json.read(body);
            String typeUri = problem.path("type").asText();
            type = typeUri.substring(typeUri.lastIndexOf('/') + 1);
            code = problem.path("code").asText();
            message.append(problem.path("detail").asText(problem.path("title").asText()));
            if (message.isEmpty()) {
                message.append(defaultMessage(status));
            }
            for (JsonNode node : problem.path("failed")) {
                message.append("\n  ")
                        .append(node.path("node").asText())
                        .append(": ")
                        .append(node.path("reason").asText());
            }
            String outcome = problem.path("outcome").asText();
            if (withOutcome && (outcome.equals("unknown") || outcome.equals("partial"))) {
                message.append("\nthe write may have been applied: outcome ").append(outcome);
            }
        } catch (IOException | IllegalArgumentException e) {
            message.append(defaultMessage(status));
        }
        String typePrefix = type.isEmpty() ? "" : type + ": ";
        String kind = status == UNAUTHORIZED ? "unauthorized" : type;
        if (strong && kind.equals("quorum-timeout")) {
            kind = NO_MAJORITY;
        }
        return new CommandFailure(
                ExitCodes.ofProblem(status, type),
                typePrefix + message + " (" + status + ")",
                remedy(kind, code.isEmpty() ? codeOfLegacyNode(kind, message.toString()) : code));
    }

    /** Returns the regions that the request reached, as in {@code 1/2; local=eu}; {@code null} if there is only one. */
    public @Nullable String regions() {
        return header("Gramme-Regions");
    }

    /** Derives the code from the message, because nodes of release 0.3.0 and older send none. */
    private static String codeOfLegacyNode(String type, String message) {
        if (type.equals("unauthorized") && message.contains("tls.clientCa")) {
            return CERTIFICATE_REQUIRED;
        }
        return type.equals("quorum-timeout") && message.contains("deciders") ? NO_VOTER_MAJORITY : "";
    }

    /** The default message for an error response that has no detail. */
    private static String defaultMessage(int status) {
        return switch (status) {
            case UNAUTHORIZED ->
                "authentication failed: the access token is missing or unknown, or a client certificate is required";
            case FORBIDDEN -> "the access token does not permit this operation";
            default -> "the node returned status " + status + " without a reason";
        };
    }

    private static @Nullable String remedy(String type, String code) {
        if (code.equals(CERTIFICATE_REQUIRED)) {
            return TlsFailures.CERTIFICATE_REMEDY;
        } else if (code.equals(DocumentSupport.CONSENT_REQUIRED)) {
            return "choose an unused bucket, or confirm with --yes";
        } else if (code.equals(NO_VOTER_MAJORITY)) {
            return "gramme cluster status, then start the nodes that are down;"
                    + " if they are permanently lost: gramme cluster recover --help";
        }
        return switch (type) {
            case "context-required" ->
                "read the key first and pass --context, or use --force to delete all versions that a read returns";
            case "not-enough-replicas", "quorum-failed", "quorum-timeout", "primaries-unavailable" ->
                "gramme cluster status; if the command has --r or --w, a smaller value requires fewer replicas";
            case NO_MAJORITY -> "gramme cluster status";
            case "no-plan" ->
                "gramme plan join NODE, leave NODE, replace OLD NEW, weight NODE WEIGHT or zone NODE ZONE";
            case "unauthorized" ->
                "pass --token TOKEN, set GRAMME_TOKEN, or save it: gramme profile set NAME endpoints=URL"
                        + " token-file=FILE";
            case "https-required" ->
                "pass -e https://HOST:PORT, or save it: gramme profile set NAME endpoints=https://HOST:PORT";
            case "region-not-serving" ->
                "pass a node of another region with -e URL; gramme cluster regions shows their states";
            case "quota-exceeded" -> "gramme bucket usage; after deletes or a higher quota, run the same command again";
            case "bucket-dropped" -> "to recover its keys: gramme backup restore BUCKET --into NEW --at TIME";
            case "starting" -> "gramme cluster wait --for ready";
            case "no-such-route" ->
                "check that -e is a data port (such as 7070) and --admin an admin port (such as 7071)";
            default -> null;
        };
    }
}
