package io.gramme.node.api.http;

import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpDate;
import io.gramme.node.api.http.exchange.SinceHeader;
import io.gramme.node.base.runtime.Clock;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Handles the route-independent parts of every request on one port and event loop: common response headers, CORS and
 * {@code OPTIONS *}.
 *
 * <p>Caches may store values but must revalidate them on every use. Without {@code Cache-Control} they would derive a
 * freshness lifetime from {@code Last-Modified}. Admin responses are never cached.
 */
final class RequestPreprocessor {
    static final String NO_CACHE = "no-cache";
    static final String NO_STORE = "no-store";

    private final HttpDate dates = new HttpDate();
    private final SinceHeader since = new SinceHeader();
    private final Clock clock;
    private final CrossOrigin crossOrigin;
    private final Supplier<String> requestIds;
    private final String cacheControl;

    /** @param cacheControl the {@code Cache-Control} of reads */
    RequestPreprocessor(HttpServers.HttpParts parts, String listener, String cacheControl) {
        this.clock = parts.clock();
        this.crossOrigin = new CrossOrigin(parts.allowedOrigins());
        this.requestIds = parts.requestIds(listener);
        this.cacheControl = cacheControl;
    }

    /** Returns an id for a request that reaches no route. */
    String requestId() {
        return requestIds.get();
    }

    long monotonicMillis() {
        return clock.monotonicMillis();
    }

    /** Sets the headers that do not depend on the request. */
    void addNodeHeaders(BiConsumer<CharSequence, CharSequence> headers) {
        long nowMillis = clock.wallMillis();
        headers.accept(HttpHeaders.DATE, dates.format(nowMillis));
        headers.accept(Headers.API, Headers.API_LEVEL);
        headers.accept(Headers.SINCE, since.format(nowMillis));
    }

    /** Sets the headers that every response has. */
    void addCommonHeaders(HttpServerRequest request) {
        addNodeHeaders(request.response()::putHeader);
        String method = request.method().name();
        if (method.equals("GET") || method.equals("HEAD")) {
            request.response().putHeader(HttpHeaders.CACHE_CONTROL, cacheControl);
        }
        crossOrigin.addCorsHeaders(request);
    }

    /** Responds to a preflight or {@code OPTIONS *} request. Returns {@code false} for any other request. */
    boolean handleOptions(HttpServerRequest request) {
        boolean serverWide = request.method().name().equals("OPTIONS") && "*".equals(request.uri());
        if (!serverWide && !crossOrigin.isPreflight(request)) {
            return false;
        }
        request.response().putHeader(Headers.REQUEST_ID, requestId());
        if (serverWide) {
            request.response().putHeader(HttpHeaders.ALLOW, "GET, HEAD, PUT, POST, DELETE, PATCH, OPTIONS");
        }
        request.response().setStatusCode(204).end();
        return true;
    }
}
