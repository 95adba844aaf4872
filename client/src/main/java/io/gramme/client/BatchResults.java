package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.transport.RawAnswer;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts the results of a batch to values and exceptions. */
final class BatchResults {
    private BatchResults() {}

    /** Returns the results, or an empty list if the body is not a batch response. */
    static List<Json> of(RawAnswer answer) {
        try {
            return Json.of(answer.body()).at("results").items();
        } catch (IOException notJson) {
            return List.of();
        }
    }

    static int status(Json result) {
        return result.at("status").number(500);
    }

    static <V> Siblings<V> siblings(Json result, Codec<V> codec) {
        Context context = new Context(result.at("context").text(""));
        return new Siblings<>(
                Values.siblings(result, codec), context, result.at("etag").text(""));
    }

    static WriteResult written(Json result) {
        return new WriteResult(
                new Context(result.at("context").text("")),
                result.at("etag").text(""),
                result.at("durable").number(0),
                result.at("owners").number(0),
                result.at("hinted").number(0),
                "");
    }

    /** Whether the result reports a missing key. */
    static boolean isNotFound(Json result) {
        return status(result) == 404 && result.at("problem").at("type").text("").endsWith("/key-not-found");
    }

    /** Maps a failed operation to the same exception as the equivalent single request. */
    static GrammeException exception(URI node, Json result) {
        Map<String, String> headers = new HashMap<>();
        if (!result.at("context").isMissing()) {
            headers.put("gramme-context", result.at("context").text(""));
        }
        byte[] problem = result.at("problem").raw();
        return Problems.exception(node, new RawAnswer(status(result), headers, problem), Outcome.NONE);
    }
}
