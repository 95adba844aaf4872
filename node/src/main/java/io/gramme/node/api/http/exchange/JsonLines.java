package io.gramme.node.api.http.exchange;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.buffer.BufferInternal;

/** A streamed response with one JSON document per line, paced by the client's reads. */
public final class JsonLines {
    public static final String TYPE = "application/x-ndjson";

    private final HttpExchange exchange;
    private final HttpServerResponse response;
    private final UnsentOutput unsent;
    /** HTTP/1.0 has no chunked encoding, so closing the connection ends the response, even with keep-alive. */
    private final boolean endsWithConnection;

    public JsonLines(HttpExchange exchange) {
        this(exchange, TYPE);
    }

    /** @param type the content type, for a caller that frames the lines itself */
    public JsonLines(HttpExchange exchange, String type) {
        this.exchange = exchange;
        this.unsent = new UnsentOutput(exchange.httpCall());
        this.response = exchange.stream(200);
        response.putHeader(HttpHeaders.CONTENT_TYPE, type);
        endsWithConnection = exchange.request().version() == HttpVersion.HTTP_1_0;
        if (endsWithConnection) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        response.setChunked(true);
    }

    public static Buffer line(JsonNode document) {
        return Buffer.buffer(Json.bytes(document)).appendString("\n");
    }

    public void write(JsonNode document) {
        if (!exchange.isFinished()) {
            Buffer line = line(document);
            exchange.caller().charge(line.length());
            unsent.count(response.write(line), line.length());
        }
    }

    /**
     * Sends complete lines in one write, without charging them to the rate limit. The future completes when the
     * operating system has accepted all of them.
     *
     * @param lines must not be modified afterwards
     */
    public Future<Void> write(byte[] lines) {
        return unsent.count(response.write(BufferInternal.buffer(Unpooled.wrappedBuffer(lines))), lines.length);
    }

    /** Runs a task once the client has consumed the output so far. It never runs if the client has gone. */
    public void whenDrained(Runnable task) {
        if (exchange.isFinished()) {
            return;
        }
        if (response.writeQueueFull()) {
            response.drainHandler(drained -> {
                response.drainHandler(null);
                task.run();
            });
        } else {
            task.run();
        }
    }

    public void end(CharSequence trailer, String value) {
        response.putTrailer(trailer, value);
        end();
    }

    public void end() {
        exchange.endStream();
        if (endsWithConnection) {
            exchange.request().connection().close();
        }
    }
}
