package io.gramme.node.api.http;

import io.gramme.common.stream.Frame;
import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.stream.StreamClient;
import io.gramme.node.api.http.stream.Streams;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.internal.ContextInternal;

/**
 * Upgrades HTTP connections to client streams (RFC 9110 §7.8). There is one instance per event loop; the loop's routes
 * have already authenticated the request.
 */
final class StreamUpgrader {
    private final Streams streams;
    private final ContextInternal loop;
    private final byte[] readBuffer = new byte[StreamSocket.CHUNK_BYTES];

    /** @param loop the event loop of the connections */
    StreamUpgrader(Streams streams, ContextInternal loop) {
        this.streams = streams;
        this.loop = loop;
    }

    /** Handles a request for {@link Frame#PATH}. */
    void open(HttpExchange exchange) {
        exchange.setRoute(Frame.PATH, "stream");
        if (!exchange.method().name().equals("GET")) {
            exchange.methodNotAllowed("GET");
        } else if (!exchange.canStream()) {
            exchange.problem(Problem.of(400, "malformed-request", "this connection is already a client stream"));
        } else if (!isUpgradeRequest(exchange.request())) {
            exchange.setHeader(HttpHeaders.UPGRADE, Frame.PROTOCOL);
            exchange.setHeader(HttpHeaders.CONNECTION, "Upgrade");
            exchange.problem(Problem.of(
                    426,
                    "upgrade-required",
                    "a client stream requires the headers Connection: Upgrade and Upgrade: " + Frame.PROTOCOL));
        } else if (hasBody(exchange)) {
            exchange.problem(
                    Problem.of(400, "malformed-request", "a request for a client stream must not have a body"));
        } else {
            upgrade(exchange);
        }
    }

    private static boolean isUpgradeRequest(HttpServerRequest request) {
        String offered = request.getHeader(HttpHeaders.UPGRADE);
        if (offered == null || request.version() != HttpVersion.HTTP_1_1) {
            return false;
        }
        for (String protocol : offered.split(",", -1)) {
            if (protocol.strip().equalsIgnoreCase(Frame.PROTOCOL)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasBody(HttpExchange exchange) {
        String length = exchange.header(HttpHeaders.CONTENT_LENGTH);
        return exchange.header(HttpHeaders.TRANSFER_ENCODING) != null || !(length == null || length.equals("0"));
    }

    private void upgrade(HttpExchange exchange) {
        HttpServerRequest request = exchange.request();
        StreamClient client = new StreamClient(
                request.getHeader(HttpHeaders.AUTHORIZATION), HttpCall.certificate(request), exchange.remoteAddress());
        StreamSocket socket = new StreamSocket(
                ((HttpServerConnection) request.connection()).channelHandlerContext(), loop, readBuffer);
        exchange.onUpgraded();
        socket.upgrade(exchange.requestId(), port -> streams.open(client, port));
        request.connection().shutdownHandler(ignored -> socket.onServerShutdown());
    }
}
