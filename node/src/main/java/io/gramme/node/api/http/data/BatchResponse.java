package io.gramme.node.api.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Renders the results of a batch in order, while the batch runs. Rendering 32 MiB in one task at the end would stall the
 * event loop, and the changes that arrive meanwhile would be late. Confined to the connection's event loop.
 */
final class BatchResponse {
    private final HttpExchange exchange;
    private final String type;
    private final boolean isJsonLines;
    private final @Nullable ObjectNode[] results;
    private final ResponseBody body = new ResponseBody();
    private int rendered;
    private long highestVersion;

    BatchResponse(HttpExchange exchange, String type, int operations) {
        this.exchange = exchange;
        this.type = type;
        this.isJsonLines = type.equals(JsonLines.TYPE);
        this.results = new ObjectNode[operations];
        Json.append(body, out -> out.writeRaw(isJsonLines ? "" : "{\"results\":["));
    }

    void add(int index, ObjectNode result) {
        results[index] = result;
        highestVersion = Math.max(highestVersion, result.path("version").asLong());
        if (index == rendered && !exchange.isFinished()) {
            Json.append(body, this::render);
        }
    }

    /** Drops each result once it is written, so that the values and their text are not all held at once. */
    private void render(JsonGenerator out) throws IOException {
        for (; rendered < results.length && results[rendered] != null; rendered++) {
            out.writeRaw(isJsonLines || rendered == 0 ? "" : ",");
            out.writeTree(results[rendered]);
            out.writeRaw(isJsonLines ? "\n" : "");
            results[rendered] = null;
        }
    }

    /** Call once every result has been added. */
    void send() {
        exchange.suggestSince(highestVersion);
        exchange.setHeader(HttpHeaders.CONTENT_TYPE, type);
        exchange.sendParts(200, Json.append(body, out -> out.writeRaw(isJsonLines ? "" : "]}")));
    }
}
