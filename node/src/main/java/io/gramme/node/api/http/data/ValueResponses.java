package io.gramme.node.api.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpDate;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpText;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.api.http.exchange.ValueEncoding;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingTag;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.time.Instant;

/**
 * Renders values, siblings and quorum results as response headers and bodies. Confined to one event loop, because the
 * context codec is not thread-safe.
 */
public final class ValueResponses {
    private final EncodedContexts contexts;
    private final HttpDate dates = new HttpDate();
    private final SiblingsJson siblings = new SiblingsJson(true);

    public ValueResponses(EncodedContexts contexts) {
        this.contexts = contexts;
    }

    EncodedContexts contexts() {
        return contexts;
    }

    /** Sets the headers that report how many replicas a read or write reached. */
    void putQuorumHeaders(HttpExchange exchange, AchievedQuorum achieved, boolean isWrite) {
        exchange.setEpoch(achieved.epoch());
        exchange.setHeader(Headers.REPLIES, achieved.replies() + "/" + achieved.contacted());
        AchievedRegions regions = achieved.regions();
        if (regions != null) {
            exchange.setHeader(Headers.REGIONS, formatRegions(regions));
        }
        if (isWrite) {
            exchange.setHeader(
                    Headers.DURABLE,
                    achieved.durable() + "; owners=" + achieved.owners() + "; hinted=" + achieved.hinted());
        } else if (achieved.owners() < achieved.replies()) {
            exchange.setHeader(Headers.OWNERS, Integer.toString(achieved.owners()));
        }
    }

    /** Formats the regions that a request reached, as in {@code 1/2; local=eu}. */
    static String formatRegions(AchievedRegions regions) {
        return regions.reached().size() + "/" + regions.total() + "; local=" + regions.local();
    }

    /** Sets the context header, unless the key is strong: those have versions instead. */
    void putContext(HttpExchange exchange, Key key, CausalContext context) {
        if (!key.isStrong()) {
            exchange.setHeader(Headers.CONTEXT, contexts.encode(key, context));
        }
    }

    /**
     * Responds with a key's live versions. One value is sent raw or as a document (200). Several are sent as a document
     * (300, or 200 if the client accepts only the document).
     */
    void respondView(HttpExchange exchange, Key key, LiveView view, Representation accepted) {
        exchange.setHeader(HttpHeaders.VARY, Headers.VARY_ACCEPT);
        if (!key.isStrong()) {
            exchange.setHeader(
                    Headers.SIBLINGS, Integer.toString(view.siblings().size()));
        }
        putContext(exchange, key, view.context());
        boolean asDocument =
                accepted == Representation.DOCUMENT || view.siblings().size() > 1;
        exchange.setHeader(HttpHeaders.ETAG, etag(view, asDocument));
        exchange.setHeader(HttpHeaders.LAST_MODIFIED, lastModified(view));
        if (asDocument) {
            int status = accepted == Representation.DOCUMENT ? 200 : 300;
            exchange.json(status, Headers.SIBLINGS_JSON, document(key, view, exchange.encoding()));
        } else {
            Sibling only = view.siblings().get(0);
            respondRaw(exchange, only);
        }
    }

    /** Responds with a single sibling, whose context covers only its own dot, or else its whole document. */
    void respondSibling(HttpExchange exchange, Key key, LiveView view, Sibling sibling) {
        exchange.setHeader(Headers.SIBLINGS, Integer.toString(view.siblings().size()));
        // A document's dot is a hash of its JSON, which identifies no version.
        boolean isVersion = view.context().covers(sibling.dot());
        putContext(exchange, key, isVersion ? LiveView.contextOf(sibling) : view.context());
        exchange.setHeader(HttpHeaders.ETAG, '"' + SiblingTag.encode(sibling.dot()) + '"');
        exchange.setHeader(
                HttpHeaders.LAST_MODIFIED, dates.format(sibling.content().lastModifiedMillis()));
        respondRaw(exchange, sibling);
    }

    static void putExpires(HttpExchange exchange, Content content) {
        if (content.expiryMillis() > 0) {
            exchange.setHeader(Headers.EXPIRES, formatTime(content.expiryMillis()));
        }
    }

    private static void respondRaw(HttpExchange exchange, Sibling sibling) {
        Content content = sibling.content();
        putExpires(exchange, content);
        if (!content.contentType().isEmpty()) {
            exchange.setHeaderIfValid(HttpHeaders.CONTENT_TYPE, content.contentType());
        }
        content.metadata().forEach((name, value) -> {
            if (HttpText.isToken(name)) {
                exchange.setHeaderIfValid("Gramme-Meta-" + name, value);
            }
        });
        ValueBytes value = content.value();
        exchange.sendParts(200, ResponseBody.of(value.array(), value.offset(), value.length()));
    }

    private static String formatTime(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    /** Returns the quoted ETag. The document's ETag differs from the raw value's, as RFC 9110 requires. */
    static String etag(LiveView view, boolean asDocument) {
        return '"' + view.etag() + (asDocument ? ";j\"" : "\"");
    }

    private String lastModified(LiveView view) {
        long newestMillis = 0;
        for (Sibling sibling : view.siblings()) {
            newestMillis = Math.max(newestMillis, sibling.content().lastModifiedMillis());
        }
        return dates.format(newestMillis);
    }

    /** Builds the siblings document. */
    ObjectNode document(Key key, LiveView view, ValueEncoding encoding) {
        ObjectNode json = Json.object();
        Json.putBytes(json, "bucket", key.bucket());
        Json.putKey(json, key);
        if (!key.isStrong()) {
            json.put("context", contexts.encode(key, view.context()));
        }
        json.set("siblings", Json.streamed(out -> siblings.write(out, view, encoding)));
        return json;
    }

    /** Writes the members of an item in the page of a range, apart from its sort key. */
    void writeVersions(JsonGenerator out, Key key, LiveView view, ValueEncoding encoding) throws IOException {
        writeSiblings(out, key, view, encoding);
        out.writeStringField("etag", view.etag());
    }

    /** Writes the members {@code context}, which a strong key lacks, and {@code siblings}. */
    void writeSiblings(JsonGenerator out, Key key, LiveView view, ValueEncoding encoding) throws IOException {
        if (!key.isStrong()) {
            out.writeStringField("context", contexts.encode(key, view.context()));
        }
        out.writeFieldName("siblings");
        siblings.write(out, view, encoding);
    }

    /** The representation that the client accepts. */
    enum Representation {
        /** Any: a single value is sent raw, and several as a document with status 300. */
        ANY,
        /** Only the siblings document, even for a single value. */
        DOCUMENT,
        /** None of the available representations. */
        NONE
    }
}
