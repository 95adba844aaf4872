package io.gramme.node.api.http;

import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.base.metrics.HttpMetrics;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the open connections of one port on one event loop, without letting idle connections lock out new ones.
 *
 * <p>At the limit, a new connection takes the place of the one that has been idle longest. If none has been idle long
 * enough, the new connection is excess: its first request receives a 503, unless it is a health probe, and it is closed
 * within a second. If there are too many excess connections, the oldest is closed without a response. Confined to its
 * event loop.
 */
final class ConnectionLimiter {
    private static final int MAX_EXCESS = 256;

    private final Vertx vertx;
    private final Limit limit;
    private final long excessTimeoutMillis;
    private final HttpMetrics metrics;
    private final Supplier<String> requestIds;
    /** The connections within the limit, each with the source of its idle time. */
    private final Map<HttpConnection, LongSupplier> admitted = new HashMap<>();
    /** Oldest first. */
    private final Set<HttpConnection> excess = new LinkedHashSet<>();
    /** Includes the connections that are still closing. */
    private int open;

    /**
     * @param maxConnections the maximum number of connections
     * @param minIdleMillis how long a connection must have been idle before it is closed to admit another
     * @param probePaths the paths that are served even on an excess connection
     */
    record Limit(int maxConnections, long minIdleMillis, Set<String> probePaths) {
        /** Operators' tools reconnect, so an idle connection may be closed early. */
        static Limit forAdminPort(int maxConnections) {
            return new Limit(maxConnections, 1_000, Set.of("/health/live", "/health/ready"));
        }

        /** Closing a pooled connection can fail a request that is just being sent, so it must be long idle. */
        static Limit forDataPort(int maxConnections, long idleTimeoutMillis) {
            return new Limit(maxConnections, idleTimeoutMillis / 4, Set.of());
        }

        /** The maximum number of excess connections, and also of those that are closing. */
        private int maxExcess() {
            return Math.min(MAX_EXCESS, 1 + maxConnections / 2);
        }
    }

    ConnectionLimiter(
            Vertx vertx, Limit limit, long excessTimeoutMillis, HttpMetrics metrics, Supplier<String> requestIds) {
        this.vertx = vertx;
        this.limit = limit;
        this.excessTimeoutMillis = excessTimeoutMillis;
        this.metrics = metrics;
        this.requestIds = requestIds;
    }

    /** @param idleMillis supplies how long the connection has been without a request in flight */
    void onConnection(HttpConnection connection, LongSupplier idleMillis) {
        open++;
        metrics.connectionOpened();
        connection.closeHandler(closed -> {
            open--;
            metrics.connectionClosed();
            admitted.remove(connection);
            excess.remove(connection);
        });
        if (open > limit.maxConnections + limit.maxExcess() + 1) {
            // Earlier connections are still closing, and file descriptors are limited.
            connection.close();
        } else if (admitted.size() < limit.maxConnections || closeLongestIdle()) {
            admitted.put(connection, idleMillis);
        } else {
            if (excess.size() >= limit.maxExcess()) {
                closeExcess(excess.iterator().next());
            }
            excess.add(connection);
            vertx.setTimer(excessTimeoutMillis, timerId -> closeExcess(connection));
        }
    }

    private void closeExcess(HttpConnection connection) {
        if (excess.remove(connection)) {
            connection.close();
        }
    }

    /** Closes the connection that has been idle longest. Returns {@code false} if none has been idle long enough. */
    private boolean closeLongestIdle() {
        HttpConnection longestIdle = null;
        long longestIdleMillis = limit.minIdleMillis - 1;
        for (Map.Entry<HttpConnection, LongSupplier> entry : admitted.entrySet()) {
            long idleMillis = entry.getValue().getAsLong();
            if (idleMillis > longestIdleMillis) {
                longestIdleMillis = idleMillis;
                longestIdle = entry.getKey();
            }
        }
        if (longestIdle != null) {
            admitted.remove(longestIdle);
            longestIdle.close();
        }
        return longestIdle != null;
    }

    /** Rejects the request and closes its connection if the connection is over the limit. Returns whether it did. */
    boolean rejectIfExcess(HttpServerRequest request) {
        if (excess.isEmpty() || !excess.contains(request.connection())) {
            return false;
        }
        String path = request.path();
        if (path != null && limit.probePaths.contains(path)) {
            request.response().putHeader(HttpHeaders.CONNECTION, "close");
            request.response().endHandler(sent -> request.connection().close());
            return false;
        }
        Problem problem = Problem.of(
                503,
                "overloaded",
                "this node has " + limit.maxConnections + " open connections on this event loop, which is the limit");
        HttpCall.reject(request, problem, requestIds.get());
        return true;
    }
}
