package io.gramme.node.api.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.store.causality.LiveView;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Formats the pages of one change feed as JSON lines or as server-sent events. Both carry the same documents, which
 * never contain a line break. Confined to one event loop.
 */
final class ChangeFormat {
    private static final String EVENT_STREAM = "text/event-stream";

    private final ValueResponses values;
    private final FeedCursorTextCodec cursors;
    private final boolean eventStream;

    /** @param accept the request's {@code Accept} header; server-sent events are used only if it names them */
    ChangeFormat(ValueResponses values, FeedCursorTextCodec cursors, @Nullable String accept) {
        this.values = values;
        this.cursors = cursors;
        this.eventStream = accept != null
                && accept.toLowerCase(Locale.ROOT).contains(EVENT_STREAM)
                && EVENT_STREAM.equals(Negotiation.best(accept, List.of(EVENT_STREAM, JsonLines.TYPE)));
    }

    String contentType() {
        return eventStream ? EVENT_STREAM : JsonLines.TYPE;
    }

    /**
     * Returns a page's events, followed by its cursor.
     *
     * @param elapsedMillis the time since the request, from which a consumer computes how long the page was in transit
     */
    byte[] formatPage(FeedPage page, long elapsedMillis) {
        return Json.writeSequence(out -> {
            for (Change change : page.changes()) {
                writeChange(out, change);
            }
            if (page.endsInitialCopy()) {
                beginEvent(out, "synced");
                endEvent(out);
            }
            writeCursor(out, page, elapsedMillis);
        });
    }

    byte[] formatError(JsonNode problem) {
        return Json.writeSequence(out -> {
            beginEvent(out, "error");
            out.writeFieldName("problem");
            out.writeTree(problem);
            endEvent(out);
        });
    }

    private void writeChange(JsonGenerator out, Change change) throws IOException {
        LiveView view = change.view();
        boolean hasValue = change.kind() == Change.Kind.VALUE;
        beginEvent(out, hasValue ? "value" : "deleted");
        Json.writeKey(out, change.key());
        if (hasValue) {
            out.writeStringField("etag", Objects.requireNonNull(view).etag());
            values.writeSiblings(out, change.key(), view);
        } else {
            out.writeStringField("reason", change.kind().text());
        }
        endEvent(out);
    }

    private void writeCursor(JsonGenerator out, FeedPage page, long elapsedMillis) throws IOException {
        String cursor = cursors.encode(page.cursor());
        if (eventStream) {
            out.writeRaw("id: " + cursor + "\n");
        }
        beginEvent(out, "cursor");
        out.writeStringField("cursor", cursor);
        out.writeNumberField("behindMillis", page.behindMillis());
        out.writeNumberField("slowestBehindMillis", page.maxMemberLagMillis());
        out.writeNumberField("elapsedMillis", elapsedMillis);
        out.writeBooleanField("caughtUp", page.caughtUp());
        out.writeBooleanField("copying", page.cursor().isCopying());
        out.writeArrayFieldStart("silent");
        for (String member : page.unresponsive()) {
            out.writeString(member);
        }
        out.writeEndArray();
        endEvent(out);
    }

    private void beginEvent(JsonGenerator out, String type) throws IOException {
        if (eventStream) {
            out.writeRaw("event: " + type + "\ndata: ");
        }
        out.writeStartObject();
        out.writeStringField("type", type);
    }

    private void endEvent(JsonGenerator out) throws IOException {
        out.writeEndObject();
        out.writeRaw(eventStream ? "\n\n" : "\n");
    }
}
