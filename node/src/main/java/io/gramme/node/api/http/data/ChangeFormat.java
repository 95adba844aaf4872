package io.gramme.node.api.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.api.http.exchange.ValueEncoding;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Formats the pages of one change feed as JSON lines or as server-sent events. Both carry the same documents, which
 * never contain a line break. Confined to one event loop.
 */
public final class ChangeFormat {
    private static final String EVENT_STREAM = "text/event-stream";

    private final Scope scope;
    private final Function<FeedCursor, String> cursors;
    private final boolean eventStream;

    /** The differences between the feed of a bucket and that of the cluster. */
    private sealed interface Scope {}

    private record OfBucket(ValueResponses values, ValueEncoding encoding) implements Scope {}

    private record OfCluster(ClusterId cluster, LongSupplier wallMillis, SiblingsJson siblings) implements Scope {}

    /** @param accept the request's {@code Accept} header; server-sent events are used only if it names them */
    static ChangeFormat ofBucket(
            ValueResponses values,
            ValueEncoding encoding,
            Function<FeedCursor, String> cursors,
            @Nullable String accept) {
        return new ChangeFormat(new OfBucket(values, encoding), cursors, accept);
    }

    /** The format of the cluster's feed. Backups store its events, which therefore have no context, ETag or tag. */
    public static ChangeFormat ofCluster(
            ClusterId cluster, LongSupplier wallMillis, Function<FeedCursor, String> cursors, @Nullable String accept) {
        return new ChangeFormat(new OfCluster(cluster, wallMillis, new SiblingsJson(false, true)), cursors, accept);
    }

    private ChangeFormat(Scope scope, Function<FeedCursor, String> cursors, @Nullable String accept) {
        this.scope = scope;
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
    public ResponseBody formatPage(FeedPage page, long elapsedMillis) {
        return Json.writeSequence(out -> {
            for (Change change : page.changes()) {
                if (scope instanceof OfCluster cluster) {
                    writeChange(out, change, cluster);
                } else {
                    writeChange(out, change, (OfBucket) scope);
                }
            }
            if (page.endsInitialCopy()) {
                beginEvent(out, "synced");
                endEvent(out);
            }
            writeCursor(out, page, elapsedMillis);
        });
    }

    ResponseBody formatError(JsonNode problem) {
        return Json.writeSequence(out -> {
            beginEvent(out, "error");
            out.writeFieldName("problem");
            out.writeTree(problem);
            endEvent(out);
        });
    }

    private void writeChange(JsonGenerator out, Change change, OfBucket bucket) throws IOException {
        LiveView view = change.view();
        boolean hasValue = change.kind() == Change.Kind.VALUE;
        beginEvent(out, hasValue ? "value" : "deleted");
        writeKey(out, change.key());
        if (hasValue) {
            out.writeStringField("etag", Objects.requireNonNull(view).etag());
            bucket.values().writeSiblings(out, change.key(), view, bucket.encoding());
        } else {
            out.writeStringField("reason", change.kind().text());
        }
        endEvent(out);
    }

    /** The token of a lease that has ended precedes the key's state, because the last event of a key is its state. */
    private void writeChange(JsonGenerator out, Change change, OfCluster cluster) throws IOException {
        LiveView view = change.view();
        Content first = view == null ? null : view.siblings().get(0).content();
        if (first != null && change.key().isStrong() && Leases.isLease(first)) {
            writeLock(out, change, first.expiryMillis());
            return;
        } else if (change.lockToken() != 0) {
            writeLock(out, change, cluster.wallMillis().getAsLong());
        }
        beginEvent(out, view == null ? "deleted" : "value");
        Json.writeBytes(out, "bucket", change.key().bucket());
        writeKey(out, change.key());
        if (change.document()) {
            out.writeBooleanField("document", true);
        }
        if (change.fence() != 0) {
            out.writeNumberField("fence", change.fence());
        }
        if (change.lastWriteMillis() != 0) {
            out.writeStringField(
                    "lastModified",
                    Instant.ofEpochMilli(change.lastWriteMillis()).toString());
        }
        if (view == null) {
            out.writeStringField("reason", change.kind().text());
        } else {
            out.writeFieldName("siblings");
            cluster.siblings().write(out, view);
        }
        endEvent(out);
    }

    private void writeLock(JsonGenerator out, Change change, long expiryMillis) throws IOException {
        beginEvent(out, "lock");
        Json.writeBytes(out, "bucket", change.key().bucket());
        Json.writeKey(out, change.key());
        out.writeNumberField("token", change.lockToken());
        out.writeStringField("expires", Instant.ofEpochMilli(expiryMillis).toString());
        endEvent(out);
    }

    private static void writeKey(JsonGenerator out, Key key) throws IOException {
        Json.writeKey(out, key);
        if (key.isStrong()) {
            out.writeBooleanField("strong", true);
        }
    }

    private void writeCursor(JsonGenerator out, FeedPage page, long elapsedMillis) throws IOException {
        String cursor = cursors.apply(page.cursor());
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
        if (scope instanceof OfCluster cluster) {
            out.writeStringField("cluster", cluster.cluster().toString());
            out.writeNumberField("term", page.cursor().epoch().term());
            out.writeNumberField("at", cluster.wallMillis().getAsLong());
            out.writeNumberField("complete", page.cursor().completeUntilMillis());
            out.writeNumberField("copied", page.copied());
            out.writeNumberField("ring", page.cursor().epoch().number());
            out.writeNumberField("home", page.cursor().region());
        }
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
