package io.gramme.node.api.http.exchange;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Names and describes the span of a client request, following OpenTelemetry's conventions for HTTP servers. It records
 * the route instead of the path, because the path may contain a key.
 */
final class RequestSpan {
    private static final String VALUES = "/v1/kv";
    /** Client errors (4xx) do not mark the span as failed. */
    private static final int MIN_ERROR_STATUS = 500;

    private RequestSpan() {}

    static String name(HttpExchange exchange) {
        return exchange.methodName() + " " + route(exchange);
    }

    private static String route(HttpExchange exchange) {
        return switch (exchange.route()) {
            case "/v1/kv" -> "/v1/kv/{bucket}/{key}";
            case "/v1/items" -> "/v1/items/{bucket}/{key}/{sort}";
            default -> exchange.route();
        };
    }

    static Map<String, Object> attributes(HttpExchange exchange, int status, @Nullable Problem problem) {
        Map<String, Object> attributes = new LinkedHashMap<>();
        attributes.put("http.request.method", exchange.methodName());
        attributes.put("http.route", route(exchange));
        attributes.put("http.response.status_code", (long) status);
        if (problem != null && status >= MIN_ERROR_STATUS) {
            attributes.put("error.type", problem.type());
        }
        attributes.put("network.protocol.name", exchange.isHttp() ? "http" : "gramme");
        attributes.put("gramme.request.id", exchange.requestId());
        return attributes;
    }
}
