package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Etags;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.util.List;

/** Responds to the read of any kind of key: negotiates the representation and evaluates the request's conditions. */
final class ReadResponses {
    static final Problem NOT_FOUND = Problem.of(404, "key-not-found", "nothing is stored under this key");

    /** The ETag of every key without live versions. A client can send it to wait for a first value. */
    private static final String ABSENT_ETAG = new LiveView(List.of(), CausalContext.EMPTY).etag();

    private final DataServices services;

    ReadResponses(DataServices services) {
        this.services = services;
    }

    /** Responds with a 404 problem and the ETag of absence. */
    static void respondAbsent(HttpExchange exchange, Problem problem) {
        exchange.setHeader(HttpHeaders.ETAG, '"' + ABSENT_ETAG + '"');
        exchange.problem(problem);
    }

    /** Whether the client sent the ETag of a 404 response, so it has already seen that the key is absent. */
    static boolean hasAbsentEtag(HttpExchange exchange) {
        String ifNoneMatch = exchange.header(HttpHeaders.IF_NONE_MATCH);
        return ifNoneMatch != null && Etags.versions(ifNoneMatch).contains(ABSENT_ETAG);
    }

    /** Responds with the one sibling that has this tag. */
    void respondSibling(HttpExchange exchange, Key key, LiveView view, Dot tag) {
        Sibling sibling = view.siblings().stream()
                .filter(candidate ->
                        candidate.dot().equals(tag) || candidate.aliases().contains(tag))
                .findFirst()
                .orElse(null);
        if (sibling == null) {
            services.responses().putContext(exchange, key, view.context());
            exchange.problem(Problem.of(404, "key-not-found", "this sibling has been replaced"));
        } else if (Negotiation.ofValue(
                        exchange.header(HttpHeaders.ACCEPT), sibling.content().contentType())
                != ValueResponses.Representation.ANY) {
            respondNotAcceptable(exchange, sibling.content().contentType(), "");
        } else {
            putTtl(exchange, key, List.of(sibling));
            services.responses().respondSibling(exchange, key, view, sibling);
        }
    }

    /** Responds with a view that has at least one value. */
    void respondFound(HttpExchange exchange, Key key, LiveView view) {
        ValueResponses.Representation accepted = Negotiation.ofView(exchange.header(HttpHeaders.ACCEPT), view);
        if (accepted == ValueResponses.Representation.NONE) {
            String valueType = view.siblings().get(0).content().contentType();
            respondNotAcceptable(exchange, valueType, "; also offered: " + Headers.SIBLINGS_JSON);
            return;
        }
        String ifMatch = exchange.header(HttpHeaders.IF_MATCH);
        if (ifMatch != null && !Etags.matchesVersion(ifMatch, view.etag())) {
            services.responses().putContext(exchange, key, view.context());
            exchange.setHeader(HttpHeaders.ETAG, ValueResponses.etag(view, false));
            exchange.problem(Problem.of(412, "precondition-failed", "the key's ETag does not match"));
            return;
        }
        putTtl(exchange, key, view.siblings());
        if (isUnchanged(exchange, view)) {
            if (!isDocument(view, accepted)) {
                ValueResponses.putExpires(exchange, view.siblings().get(0).content());
            }
            services.responses().putContext(exchange, key, view.context());
            exchange.setHeader(HttpHeaders.ETAG, etag(exchange, view));
            exchange.setHeader(HttpHeaders.VARY, Headers.VARY_ACCEPT);
            exchange.empty(304);
            return;
        }
        services.responses().respondView(exchange, key, view, accepted);
    }

    private void putTtl(HttpExchange exchange, Key key, List<Sibling> siblings) {
        long ttlMillis = RemainingTtl.millis(siblings, services.buckets().settings(key.bucket()), services.clock());
        if (ttlMillis > 0) {
            exchange.setHeader(Headers.TTL, ttlMillis + "ms");
        }
        // A 304 cannot remove a cached header, and a document keeps its ETag when it loses its TTL. No cache sees the
        // responses of a client stream.
        if (exchange.canStream()
                && siblings.stream().anyMatch(sibling -> sibling.content().expiryMillis() > 0)) {
            exchange.setHeader(HttpHeaders.CACHE_CONTROL, "no-store");
        }
    }

    private static void respondNotAcceptable(HttpExchange exchange, String valueType, String detailSuffix) {
        exchange.setHeader(HttpHeaders.VARY, Headers.VARY_ACCEPT);
        exchange.problem(Problem.of(
                406,
                "not-acceptable",
                "the value is " + (valueType.isEmpty() ? "application/octet-stream" : valueType) + detailSuffix));
    }

    /** Whether the client sent the ETag of this view, so it already has the value. */
    static boolean isUnchanged(HttpExchange exchange, LiveView view) {
        String ifNoneMatch = exchange.header(HttpHeaders.IF_NONE_MATCH);
        return ifNoneMatch != null && Etags.matchesWeakly(ifNoneMatch, etag(exchange, view));
    }

    /** Returns the ETag of the representation for this client; the document and the raw value differ. */
    private static String etag(HttpExchange exchange, LiveView view) {
        ValueResponses.Representation accepted = Negotiation.ofView(exchange.header(HttpHeaders.ACCEPT), view);
        return ValueResponses.etag(view, isDocument(view, accepted));
    }

    private static boolean isDocument(LiveView view, ValueResponses.Representation accepted) {
        return view.siblings().size() > 1 || accepted == ValueResponses.Representation.DOCUMENT;
    }
}
