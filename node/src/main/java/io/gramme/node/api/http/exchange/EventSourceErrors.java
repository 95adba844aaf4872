package io.gramme.node.api.http.exchange;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Delivers problems to a browser's {@code EventSource} as events. It hides the status from its page, and never
 * reconnects after one other than 200 (HTML standard, "Server-sent events").
 *
 * <p>An {@code EventSource} is recognised by {@code Pragma: no-cache}, which the Fetch standard adds to its requests.
 * Other consumers of server-sent events can read a status, so they keep receiving it.
 */
final class EventSourceErrors {
    private static final String EVENT_STREAM = "text/event-stream";
    private static final int GONE = 410;

    /** Not a valid cursor, so the reconnect is rejected with 400, which closes the {@code EventSource}. */
    private static final String FINAL_ID = "gone";

    private EventSourceErrors() {}

    /**
     * Converts a temporary failure or an outdated cursor to an {@code error} event, if an {@code EventSource} sent the
     * request. Changes the response's status and headers, which must be complete, and returns the body to send.
     */
    static ResponseBody convert(HttpServerRequest request, ResponseBody body) {
        HttpServerResponse response = request.response();
        int status = response.getStatusCode();
        if (!(status == GONE || status == 429 || status == 503 || status == 504)
                || !isFromEventSource(request)
                || !response.headers().contains(HttpHeaders.CONTENT_TYPE, Headers.PROBLEM_JSON, false)) {
            return body;
        }
        // Repeats the id, because the standard lets an event without one reset it.
        String id = status == GONE ? FINAL_ID : Objects.requireNonNullElse(request.getHeader("Last-Event-ID"), "");
        String retrySeconds = Objects.requireNonNullElse(response.headers().get(HttpHeaders.RETRY_AFTER), "1");
        response.setStatusCode(200)
                .putHeader(HttpHeaders.CONTENT_TYPE, EVENT_STREAM)
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
        String event =
                "retry: " + retrySeconds + "000\nid: " + id + "\nevent: error\ndata: {\"type\":\"error\",\"problem\":"
                        + new String(body.takeAll(), StandardCharsets.UTF_8) + "}\n\n";
        return ResponseBody.of(event.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean isFromEventSource(HttpServerRequest request) {
        return request.method().equals(HttpMethod.GET)
                && EVENT_STREAM.equals(request.getHeader(HttpHeaders.ACCEPT))
                && "no-cache".equals(request.getHeader("Pragma"));
    }
}
