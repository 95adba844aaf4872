package io.gramme.node.api.http;

import io.gramme.node.api.http.exchange.HttpText;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides which origins may call this node from a browser (Fetch standard, "CORS protocol"). Access tokens travel in
 * {@code Authorization}, never in cookies, so credentials that a browser adds automatically are not allowed: a page
 * must supply its own token.
 */
final class CrossOrigin {
    private static final String WILDCARD = "*";
    private static final String METHODS = "GET, HEAD, PUT, POST, DELETE, PATCH";
    private static final String PREFLIGHT_MAX_AGE_SECONDS = "600";

    private final List<String> allowedOrigins;
    private final boolean anyOrigin;

    /** @param origins the allowed origins as browsers send them, or {@code *}; an empty list allows none */
    CrossOrigin(List<String> origins) {
        allowedOrigins = List.copyOf(origins);
        anyOrigin = allowedOrigins.contains(WILDCARD);
    }

    /** Whether this is a preflight request, whose response needs only the headers set by {@link #addCorsHeaders}. */
    boolean isPreflight(HttpServerRequest request) {
        return !allowedOrigins.isEmpty()
                && request.method().name().equals("OPTIONS")
                && request.headers().contains(HttpHeaders.ORIGIN)
                && request.headers().contains(HttpHeaders.ACCESS_CONTROL_REQUEST_METHOD);
    }

    /** Adds the CORS headers if the request's origin is allowed. */
    void addCorsHeaders(HttpServerRequest request) {
        if (allowedOrigins.isEmpty()) {
            return;
        }
        HttpServerResponse response = request.response();
        if (!anyOrigin) {
            // Added last, because routes set their own Vary header.
            response.headersEndHandler(ignored -> response.headers().add(HttpHeaders.VARY, HttpHeaders.ORIGIN));
        }
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (origin == null || !(anyOrigin || allowedOrigins.contains(origin.toLowerCase(Locale.ROOT)))) {
            return;
        }
        response.putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, anyOrigin ? WILDCARD : origin);
        if (!isPreflight(request)) {
            response.putHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, WILDCARD);
            return;
        }
        response.putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, METHODS);
        response.putHeader(HttpHeaders.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_MAX_AGE_SECONDS);
        String headers = validHeaderNames(request.getHeader(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS));
        if (headers != null) {
            response.putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, headers);
        }
    }

    /** Returns the requested header names if all are valid. Any name is allowed; the routes validate requests. */
    private static @Nullable String validHeaderNames(@Nullable String requested) {
        if (requested == null) {
            return null;
        }
        for (String name : requested.split(",", -1)) {
            if (!HttpText.isToken(name.strip())) {
                return null;
            }
        }
        return requested;
    }
}
