package io.gramme.node.api.http.exchange;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;

/** A streamed response with one JSON document per line, paced by the client's reads. */
public final class JsonLines {
    public static final String TYPE = "application/x-ndjson";

    private final HttpExchange exchange;
    private final HttpServerResponse response;
    private final Output output;
    /** HTTP/1.0 has no chunked encoding, so closing the connection ends the response, even with keep-alive. */
    private final boolean endsWithConnection;

    public JsonLines(HttpExchange exchange) {
        this(exchange, TYPE);
    }

    /** @param type the content type, for a caller that frames the lines itself */
    public JsonLines(HttpExchange exchange, String type) {
        this.exchange = exchange;
        this.output = exchange.httpCall().output(() -> false);
        this.response = exchange.stream(200);
        response.putHeader(HttpHeaders.CONTENT_TYPE, type);
        endsWithConnection = exchange.request().version() == HttpVersion.HTTP_1_0;
        if (endsWithConnection) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        response.setChunked(true);
    }

    /** Renders documents, each with its line terminator. */
    public static ResponseBody lines(Iterable<? extends JsonNode> documents) {
        return Json.writeSequence(out -> {
            for (JsonNode document : documents) {
                out.writeTree(document);
                out.writeRaw('\n');
            }
        });
    }

    /**
     * Sends complete lines, without charging them to the rate limit.
     *
     * @param onSent runs when the socket has taken them; never if the client has gone
     */
    public void write(ResponseBody lines, Runnable onSent) {
        if (!exchange.isFinished()) {
            output.add(lines, exchange::share, onSent);
        }
    }

    public long unsentBytes() {
        return output.unsentBytes();
    }

    public void end(CharSequence trailer, String value) {
        response.putTrailer(trailer, value);
        end();
    }

    /** Ends the response after the lines written so far. */
    public void end() {
        output.add(new ResponseBody(), exchange::share, () -> {
            exchange.endStream();
            if (endsWithConnection) {
                exchange.request().connection().close();
            }
        });
    }
}
