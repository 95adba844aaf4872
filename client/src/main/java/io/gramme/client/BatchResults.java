package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.json.JsonObject;
import io.gramme.client.transport.RawAnswer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts the results of a batch to values and exceptions. */
final class BatchResults {
    private BatchResults() {}

    /** Returns the results, or an empty list if the body is not a batch response. */
    static List<Json> parse(RawAnswer response) {
        try {
            return Json.of(response.body()).at("results").items();
        } catch (IOException notJson) {
            return List.of();
        }
    }

    /** Returns the response, or an expiry of the whole request if one of its operations has expired. */
    static RawAnswer asOneExpiry(RawAnswer response) {
        boolean mayHaveExpired = new String(response.body(), StandardCharsets.ISO_8859_1).contains("attempt-expired");
        List<Json> results = mayHaveExpired ? parse(response) : List.of();
        if (results.stream().noneMatch(result -> status(result) == ErrorMapper.ATTEMPT_EXPIRED)) {
            return response;
        }
        boolean hasNoEffect = results.stream()
                .allMatch(result -> result.at("problem").at("outcome").text("").equals("none"));
        JsonObject problem = new JsonObject()
                .put("detail", "the batch did not start in time")
                .put("outcome", hasNoEffect ? "none" : "unknown");
        byte[] body = problem.toString().getBytes(StandardCharsets.UTF_8);
        return new RawAnswer(ErrorMapper.ATTEMPT_EXPIRED, response.headers(), body);
    }

    /** Returns the response, or the failure of its first operation if the node could serve none of them. */
    static RawAnswer asOneOutage(RawAnswer response) {
        boolean mayHaveFailed = new String(response.body(), StandardCharsets.ISO_8859_1).contains("\"status\":50");
        List<Json> results = mayHaveFailed ? parse(response) : List.of();
        return results.isEmpty()
                        || !results.stream().map(BatchResults::toResponse).allMatch(ErrorMapper::cannotServe)
                ? response
                : new RawAnswer(
                        status(results.get(0)),
                        response.headers(),
                        results.get(0).at("problem").raw());
    }

    /** Returns the response, or one failure in its place if the whole batch should be repeated. */
    static RawAnswer asOneRefusal(RawAnswer response) {
        RawAnswer outage = asOneOutage(response);
        return ErrorMapper.isUnavailable(outage) ? outage : asOneExpiry(response);
    }

    /** Whether the token may do none of the operations. */
    static boolean areAllForbidden(RawAnswer response) {
        List<Json> results = parse(response);
        return !results.isEmpty() && results.stream().allMatch(result -> status(result) == 403);
    }

    /** Returns the error of the first operation that has failed, or {@code null}. */
    static @Nullable GrammeException firstError(FinalResponse response) {
        for (Json result : parse(response.raw())) {
            if (status(result) >= 400 && !isNotFound(result)) {
                return exception(response.node(), result, response.earlierOutcome());
            }
        }
        return null;
    }

    static int status(Json result) {
        return result.at("status").number(500);
    }

    static <V> Siblings<V> siblings(Json result, Codec<V> codec) {
        Context context = new Context(result.at("context").text(""));
        return new Siblings<>(
                ValueDecoder.siblings(result, codec), context, result.at("etag").text(""), regionExtras(result));
    }

    private static Extras regionExtras(Json result) {
        Json regions = result.at("regions");
        return RegionsReached.extras(regions.isMissing() ? null : regions.text(""));
    }

    static WriteResult writeResult(Json result) {
        return new WriteResult(
                new Context(result.at("context").text("")),
                result.at("etag").text(""),
                result.at("durable").number(0),
                result.at("owners").number(0),
                result.at("hinted").number(0),
                "",
                regionExtras(result));
    }

    static long version(Json result) {
        return ValueDecoder.parseVersion(result.at("version").text(""));
    }

    /** Returns the ETag in quotes, as the response to a single request has it. */
    static String quotedEtag(Json result) {
        return '"' + result.at("etag").text("") + '"';
    }

    static <V> Optional<StrongValue<V>> strongValue(Json result, Codec<V> codec) {
        return ValueDecoder.siblings(result, codec).stream()
                .findFirst()
                .map(sibling ->
                        new StrongValue<>(sibling.value(), version(result), quotedEtag(result), sibling.extras()));
    }

    static long sum(Json result) {
        return Long.parseLong(result.at("sum").text(""));
    }

    /** Whether the node shed the operation without any effect. */
    static boolean isOverloaded(Json result) {
        Json problem = result.at("problem");
        return problem.at("type").text("").endsWith("/overloaded")
                && problem.at("outcome").text("").equals("none");
    }

    /** Whether the result reports a missing key. */
    static boolean isNotFound(Json result) {
        return status(result) == 404 && result.at("problem").at("type").text("").endsWith("/key-not-found");
    }

    /**
     * Maps a failed operation to the same exception as the equivalent single request.
     *
     * @param earlierOutcome the possible effect of the batch's other attempts on this operation
     */
    static GrammeException exception(URI node, Json result, Outcome earlierOutcome) {
        return ErrorMapper.exception(node, toResponse(result), earlierOutcome);
    }

    /** Returns the status, problem, context and version of a result as the response to a single request. */
    static RawAnswer toResponse(Json result) {
        Map<String, String> headers = new HashMap<>();
        if (!result.at("context").isMissing()) {
            headers.put("gramme-context", result.at("context").text(""));
        }
        headers.put("gramme-version", result.at("version").text(""));
        return new RawAnswer(status(result), headers, result.at("problem").raw());
    }
}
