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
    private static final String ABSENT = new LiveView(List.of(), CausalContext.EMPTY).etag();

    private final DataServices services;

    ReadResponses(DataServices services) {
        this.services = services;
    }

    /** Responds with a 404 problem and the ETag of absence. */
    static void absent(HttpExchange exchange, Problem problem) {
        exchange.put(HttpHeaders.ETAG, '"' + ABSENT + '"');
        exchange.problem(problem);
    }

    /** Whether the client sent the ETag of a 404 response, so it already knows that the key is absent. */
    static boolean isKnownAbsent(HttpExchange exchange) {
        String known = exchange.header(HttpHeaders.IF_NONE_MATCH);
        return known != null && Etags.of(known).contains(ABSENT);
    }

    /** Responds with the one sibling that has this tag. */
    void sibling(HttpExchange exchange, Key key, LiveView view, Dot tag) {
        Sibling sibling = view.siblings().stream()
                .filter(one -> one.dot().equals(tag) || one.aliases().contains(tag))
                .findFirst()
                .orElse(null);
        if (sibling == null) {
            services.responses().context(exchange, key, view.context());
            exchange.problem(Problem.of(404, "key-not-found", "this sibling has been replaced"));
        } else if (Negotiation.ofValue(
                        exchange.header(HttpHeaders.ACCEPT), sibling.content().contentType())
                != ValueResponses.Accepted.ANY) {
            notAcceptable(exchange, sibling.content().contentType(), "");
        } else {
            putTtl(exchange, key, List.of(sibling));
            services.responses().sibling(exchange, key, view, sibling);
        }
    }

    /** Responds with a view that has at least one value. */
    void found(HttpExchange exchange, Key key, LiveView view) {
        ValueResponses.Accepted accepted = Negotiation.ofView(exchange.header(HttpHeaders.ACCEPT), view);
        if (accepted == ValueResponses.Accepted.NONE) {
            String valueType = view.siblings().get(0).content().contentType();
            notAcceptable(exchange, valueType, "; also offered: " + Headers.SIBLINGS_JSON);
            return;
        }
        String match = exchange.header(HttpHeaders.IF_MATCH);
        if (match != null && !Etags.match(match, view.etag())) {
            services.responses().context(exchange, key, view.context());
            exchange.put(HttpHeaders.ETAG, ValueResponses.etag(view, false));
            exchange.problem(Problem.of(412, "precondition-failed", "the key's ETag does not match"));
            return;
        }
        if (isUnchanged(exchange, view)) {
            services.responses().context(exchange, key, view.context());
            exchange.put(HttpHeaders.ETAG, etag(exchange, view));
            exchange.put(HttpHeaders.VARY, Headers.VARY_ACCEPT);
            exchange.empty(304);
            return;
        }
        putTtl(exchange, key, view.siblings());
        services.responses().view(exchange, key, view, accepted);
    }

    private void putTtl(HttpExchange exchange, Key key, List<Sibling> siblings) {
        long ttl = RemainingTtl.millis(siblings, services.buckets().settings(key.bucket()), services.clock());
        if (ttl > 0) {
            exchange.put(Headers.TTL, ttl + "ms");
        }
    }

    private static void notAcceptable(HttpExchange exchange, String valueType, String also) {
        exchange.put(HttpHeaders.VARY, Headers.VARY_ACCEPT);
        exchange.problem(Problem.of(
                406,
                "not-acceptable",
                "the value is " + (valueType.isEmpty() ? "application/octet-stream" : valueType) + also));
    }

    /** Whether the client sent the ETag of this view, so it already has the value. */
    static boolean isUnchanged(HttpExchange exchange, LiveView view) {
        String known = exchange.header(HttpHeaders.IF_NONE_MATCH);
        return known != null && Etags.isKnown(known, etag(exchange, view));
    }

    /** Returns the ETag of the representation for this client; the document and the raw value differ. */
    private static String etag(HttpExchange exchange, LiveView view) {
        ValueResponses.Accepted accepted = Negotiation.ofView(exchange.header(HttpHeaders.ACCEPT), view);
        return ValueResponses.etag(view, view.siblings().size() > 1 || accepted == ValueResponses.Accepted.DOCUMENT);
    }
}
