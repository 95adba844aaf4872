package io.gramme.node.api.http;

import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.base.metrics.HttpMetrics;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits the open connections of one event loop. A connection slightly over the limit is accepted, receives a 503 for
 * its first request, and is closed within a second. Far over the limit, connections are closed immediately. Confined to
 * its event loop.
 */
final class ConnectionLimiter {
    private static final int ANSWERED_ABOVE = 256;
    private static final long PATIENCE_SECONDS = 1;

    private final Vertx vertx;
    private final int most;
    private final Set<HttpConnection> above = Collections.newSetFromMap(new IdentityHashMap<>());
    private final HttpMetrics metrics;
    private final Supplier<String> requestIds;
    private int open;

    ConnectionLimiter(Vertx vertx, int most, HttpMetrics metrics, Supplier<String> requestIds) {
        this.vertx = vertx;
        this.most = most;
        this.metrics = metrics;
        this.requestIds = requestIds;
    }

    void onConnection(HttpConnection connection) {
        open++;
        metrics.connectionOpened();
        connection.closeHandler(closed -> {
            open--;
            metrics.connectionClosed();
            above.remove(connection);
        });
        if (open > most + Math.min(ANSWERED_ABOVE, 1 + most / 2)) {
            connection.close();
        } else if (open > most) {
            above.add(connection);
            vertx.setTimer(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS), late -> {
                if (above.contains(connection)) {
                    connection.close();
                }
            });
        }
    }

    /** Rejects the request and closes its connection if the connection is over the limit. Returns whether it did. */
    boolean refuses(HttpServerRequest request) {
        if (above.isEmpty() || !above.contains(request.connection())) {
            return false;
        }
        Problem problem = Problem.of(
                503,
                "overloaded",
                "this node has " + most + " open connections on this event loop, which is the limit");
        HttpExchange.bare(request, problem, requestIds.get());
        return true;
    }
}
