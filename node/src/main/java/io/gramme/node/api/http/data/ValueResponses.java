package io.gramme.node.api.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpDate;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpText;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingTag;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.time.Instant;

/**
 * Renders values, siblings and quorum results as response headers and bodies. Confined to one event loop, because the
 * context codec is not thread-safe.
 */
public final class ValueResponses {
    private final EncodedContexts tokens;
    private final HttpDate dates = new HttpDate();
    private final SiblingsJson siblings = new SiblingsJson(true);

    public ValueResponses(EncodedContexts tokens) {
        this.tokens = tokens;
    }

    EncodedContexts tokens() {
        return tokens;
    }

    /** Sets the headers that report how many replicas a read or write reached. */
    void achieved(HttpExchange exchange, AchievedQuorum achieved, boolean write) {
        exchange.epoch(achieved.epoch());
        exchange.put(Headers.REPLIES, achieved.replies() + "/" + achieved.asked());
        AchievedRegions regions = achieved.regions();
        if (regions != null) {
            exchange.put(Headers.REGIONS, text(regions));
        }
        if (write) {
            exchange.put(
                    Headers.DURABLE,
                    achieved.durable() + "; owners=" + achieved.owners() + "; hinted=" + achieved.hinted());
        }
    }

    /** Formats the regions that a request reached, as in {@code 1/2; local=eu}. */
    static String text(AchievedRegions regions) {
        return regions.reached().size() + "/" + regions.total() + "; local=" + regions.local();
    }

    /** Sets the context header, unless the key is strong: those have versions instead. */
    void context(HttpExchange exchange, Key key, CausalContext context) {
        if (!key.isStrong()) {
            exchange.put(Headers.CONTEXT, tokens.encode(key, context));
        }
    }

    /**
     * Responds with a key's live versions. One value is sent raw or as a document (200). Several are sent as a document
     * (300, or 200 if the client accepts only the document).
     */
    void view(HttpExchange exchange, Key key, LiveView view, Accepted accepted) {
        exchange.put(HttpHeaders.VARY, Headers.VARY_ACCEPT);
        if (!key.isStrong()) {
            exchange.put(Headers.SIBLINGS, Integer.toString(view.siblings().size()));
        }
        context(exchange, key, view.context());
        boolean document = accepted == Accepted.DOCUMENT || view.siblings().size() > 1;
        exchange.put(HttpHeaders.ETAG, etag(view, document));
        exchange.put(HttpHeaders.LAST_MODIFIED, lastModified(view));
        if (document) {
            int status = accepted == Accepted.DOCUMENT ? 200 : 300;
            exchange.json(status, Headers.SIBLINGS_JSON, document(key, view));
        } else {
            Sibling only = view.siblings().get(0);
            raw(exchange, only);
        }
    }

    /** Responds with a single sibling, whose context covers only its own dot, or else its whole document. */
    void sibling(HttpExchange exchange, Key key, LiveView view, Sibling sibling) {
        exchange.put(Headers.SIBLINGS, Integer.toString(view.siblings().size()));
        // A document's dot is a hash of its JSON, which identifies no version.
        boolean isVersion = view.context().covers(sibling.dot());
        context(exchange, key, isVersion ? LiveView.contextOf(sibling) : view.context());
        exchange.put(HttpHeaders.ETAG, '"' + SiblingTag.encode(sibling.dot()) + '"');
        exchange.put(HttpHeaders.LAST_MODIFIED, dates.text(sibling.content().lastModifiedMillis()));
        raw(exchange, sibling);
    }

    private static void raw(HttpExchange exchange, Sibling sibling) {
        Content content = sibling.content();
        if (content.expiryMillis() > 0) {
            exchange.put(Headers.EXPIRES, instant(content.expiryMillis()));
        }
        if (!content.contentType().isEmpty()) {
            exchange.putStored(HttpHeaders.CONTENT_TYPE, content.contentType());
        }
        content.metadata().forEach((name, value) -> {
            if (HttpText.isToken(name)) {
                exchange.putStored("Gramme-Meta-" + name, value);
            }
        });
        exchange.send(200, content.value().toByteArray());
    }

    private static String instant(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    /** Returns the quoted ETag. The document's ETag differs from the raw value's, as RFC 9110 requires. */
    static String etag(LiveView view, boolean document) {
        return '"' + view.etag() + (document ? ";j\"" : "\"");
    }

    private String lastModified(LiveView view) {
        long newest = 0;
        for (Sibling sibling : view.siblings()) {
            newest = Math.max(newest, sibling.content().lastModifiedMillis());
        }
        return dates.text(newest);
    }

    /** Builds the siblings document. */
    ObjectNode document(Key key, LiveView view) {
        ObjectNode json = Json.object();
        Json.putBytes(json, "bucket", key.bucket());
        Json.putKey(json, key);
        if (!key.isStrong()) {
            json.put("context", tokens.encode(key, view.context()));
        }
        json.set("siblings", Json.streamed(out -> siblings.write(out, view)));
        return json;
    }

    /** Writes the members of an item in the page of a range, apart from its sort key. */
    void writeVersions(JsonGenerator out, Key key, LiveView view) throws IOException {
        writeSiblings(out, key, view);
        out.writeStringField("etag", view.etag());
    }

    /** Writes the members {@code context} and {@code siblings}. */
    void writeSiblings(JsonGenerator out, Key key, LiveView view) throws IOException {
        out.writeStringField("context", tokens.encode(key, view.context()));
        out.writeFieldName("siblings");
        siblings.write(out, view);
    }

    /** The representation that the client accepts. */
    enum Accepted {
        /** Any: a single value is sent raw, and several as a document with status 300. */
        ANY,
        /** Only the siblings document, even for a single value. */
        DOCUMENT,
        /** None of the available representations. */
        NONE
    }
}
