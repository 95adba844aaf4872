package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Access;
import io.gramme.node.api.http.exchange.Etags;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.requests.Phases;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingTag;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/kv/{bucket}/{key}} and {@code /v1/items/{bucket}/{key}/{sort}}: serves reads and watches, and delegates
 * writes to {@link KvWrites}.
 */
public final class KvRoutes {
    /** The ETag of every key without live versions. A client can send it to wait for a first value. */
    private static final String ABSENT = new LiveView(List.of(), CausalContext.EMPTY).etag();

    private static final Set<String> READ_PARAMETERS = Set.of("r", "pr", "timeout", "sibling", "consistent");

    private final DataServices services;
    private final KvWrites writes;
    private final ListRoutes lists;
    private final RangeRoutes ranges;
    private final Watches watches;

    KvRoutes(DataServices services, ListCursor cursors) {
        this.services = services;
        this.writes = new KvWrites(services);
        this.lists = new ListRoutes(services, cursors);
        this.ranges = new RangeRoutes(services, cursors);
        this.watches = new Watches(services.timers(), services.clock());
    }

    /** Serves a request whose path starts with {@link KvPath#VALUES}. */
    void handle(HttpExchange exchange) {
        KvPath path = KvPath.parse(exchange.path(), KvPath.VALUES);
        if (path instanceof KvPath.Bad bad) {
            exchange.named("/v1/kv", exchange.method().name().toLowerCase(Locale.ROOT));
            exchange.problem(bad.problem());
        } else if (path instanceof KvPath.OfBucket bucket) {
            onBucket(exchange, bucket);
        } else {
            onKey(exchange, ((KvPath.OfKey) path).key());
        }
    }

    /** Serves a request whose path starts with {@link KvPath#ITEMS}. */
    void handleItems(HttpExchange exchange) {
        KvPath path = KvPath.parseItem(exchange.path());
        exchange.named("/v1/items", exchange.method().name().toLowerCase(Locale.ROOT));
        if (path instanceof KvPath.Bad bad) {
            exchange.problem(bad.problem());
        } else if (!(path instanceof KvPath.OfKey named)) {
            exchange.problem(Problem.invalidParameter("the key of the collection is missing: /v1/items/{bucket}/{key};"
                    + " to list all items of a bucket, use /v1/kv/{bucket}?items=true"));
        } else if (named.key().isItem()) {
            onKey(exchange, named.key());
        } else {
            ranges.handle(exchange, named.key());
        }
    }

    /** The route's label in metrics. */
    static String routeOf(Key key) {
        return key.isItem() ? "/v1/items" : "/v1/kv";
    }

    private void onKey(HttpExchange exchange, Key key) {
        String method = exchange.method().name();
        boolean reads = method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
        if (!Access.permits(exchange, reads ? Permission.READ : Permission.WRITE, key.bucket())) {
            return;
        }
        switch (method) {
            case "GET", "HEAD" -> get(exchange, key);
            case "PUT" -> writes.put(exchange, key);
            case "DELETE" -> writes.delete(exchange, key);
            default -> exchange.methodNotAllowed("GET, HEAD, PUT, DELETE");
        }
    }

    private void onBucket(HttpExchange exchange, KvPath.OfBucket path) {
        byte[] bucket = path.bucket();
        exchange.named("/v1/kv/{bucket}", "list");
        switch (exchange.method().name()) {
            case "GET", "HEAD" -> {
                if (Access.permits(exchange, Permission.READ, bucket)) {
                    lists.list(exchange, bucket);
                }
            }
            case "POST" -> {
                if (Access.permits(exchange, Permission.WRITE, bucket)) {
                    writes.post(exchange, bucket);
                }
            }
            case "PUT", "DELETE" -> {
                if (path.emptyKey()) {
                    exchange.problem(Problem.invalidParameter(
                            "the key is empty; it must have 1 to 1024 bytes: /v1/kv/{bucket}/{key}"));
                } else {
                    exchange.methodNotAllowed(
                            "GET, HEAD, POST", "; to address a value, add its key: /v1/kv/{bucket}/{key}");
                }
            }
            default -> exchange.methodNotAllowed("GET, HEAD, POST");
        }
    }

    private void get(HttpExchange exchange, Key key) {
        exchange.named(routeOf(key), "get");
        Query query = new Query(exchange.query(), READ_PARAMETERS);
        Integer r = query.number("r", 1, DataServices.MAX_QUORUM);
        Integer pr = query.number("pr", 0, DataServices.MAX_QUORUM);
        int budget = services.budgetMillis(query);
        boolean consistent = query.flag("consistent");
        Dot sibling = siblingOf(query);
        if (query.has("sibling") && sibling == null) {
            exchange.problem(Problem.invalidParameter("sibling is not a valid sibling tag"));
            return;
        }
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        ContextHeader after = ContextHeader.of(services.shown().tokens(), key, exchange.header(Headers.READ_AFTER));
        if (after.problem() != null) {
            exchange.problem(after.problem());
            return;
        }
        ReadRequest request = new ReadRequest(
                key, r, pr, budget, consistent, after.context(), exchange.requestId(), phases(exchange, key));
        boolean knows = exchange.header(HttpHeaders.IF_NONE_MATCH) != null && sibling == null;
        int seconds = knows ? Watches.seconds(exchange.header("Prefer")) : 0;
        Watches.Watch watch = seconds > 0 ? watches.enter(exchange, seconds) : null;
        if (watch == null) {
            services.coordinator().execute(request, exchange.safely(result -> answer(exchange, key, sibling, result)));
        } else {
            watch(exchange, request, watch);
        }
    }

    private static Phases phases(HttpExchange exchange, Key key) {
        return exchange.timed().given(key.bucket(), key);
    }

    /** Repeats the read until the client's ETag is no longer current or the wait expires. */
    private void watch(HttpExchange exchange, ReadRequest request, Watches.Watch watch) {
        services.coordinator().execute(request, exchange.safely(result -> {
            boolean same = (result instanceof ReadResult.Found found && unchanged(exchange, found.view()))
                    || (result instanceof ReadResult.NotFound && isKnownAbsent(exchange));
            if (!same
                    || !watch.again(again -> watch(exchange, request.again(phases(exchange, request.key())), again))) {
                watch.leave();
                answer(exchange, request.key(), null, result);
            }
        }));
    }

    /** Whether the client sent the ETag of a 404 response, so it already knows that the key is absent. */
    private static boolean isKnownAbsent(HttpExchange exchange) {
        String known = exchange.header(HttpHeaders.IF_NONE_MATCH);
        return known != null && Etags.of(known).contains(ABSENT);
    }

    private static @Nullable Dot siblingOf(Query query) {
        String tag = query.text("sibling", null);
        return tag == null ? null : SiblingTag.decode(tag);
    }

    private void answer(HttpExchange exchange, Key key, @Nullable Dot sibling, ReadResult result) {
        if (result instanceof RequestFailure failure) {
            services.fail(exchange, key, failure);
        } else if (result instanceof ReadResult.NotFound missing) {
            notFound(exchange, key, missing);
        } else {
            found(exchange, key, sibling, (ReadResult.Found) result);
        }
    }

    private void notFound(HttpExchange exchange, Key key, ReadResult.NotFound missing) {
        services.shown().achieved(exchange, missing.achieved(), false);
        CausalContext context = missing.context();
        if (context != null) {
            services.shown().context(exchange, key, context);
        }
        exchange.put(HttpHeaders.ETAG, '"' + ABSENT + '"');
        exchange.problem(Problem.of(404, "key-not-found", "nothing is stored under this key"));
    }

    private void found(HttpExchange exchange, Key key, @Nullable Dot tag, ReadResult.Found found) {
        LiveView view = found.view();
        services.shown().achieved(exchange, found.achieved(), false);
        if (tag != null) {
            Sibling sibling = view.siblings().stream()
                    .filter(one -> one.dot().equals(tag) || one.aliases().contains(tag))
                    .findFirst()
                    .orElse(null);
            if (sibling == null) {
                services.shown().context(exchange, key, view.context());
                exchange.problem(Problem.of(404, "key-not-found", "this sibling has been replaced"));
            } else if (Negotiation.ofValue(
                            exchange.header(HttpHeaders.ACCEPT),
                            sibling.content().contentType())
                    != ValueResponses.Accepted.ANY) {
                notAcceptable(exchange, sibling.content().contentType(), "");
            } else {
                putTtl(exchange, key, List.of(sibling));
                services.shown().sibling(exchange, key, view, sibling);
            }
            return;
        }
        ValueResponses.Accepted accepted = Negotiation.ofView(exchange.header(HttpHeaders.ACCEPT), view);
        if (accepted == ValueResponses.Accepted.NONE) {
            String valueType = view.siblings().get(0).content().contentType();
            notAcceptable(exchange, valueType, "; also offered: " + Headers.SIBLINGS_JSON);
            return;
        }
        String match = exchange.header(HttpHeaders.IF_MATCH);
        if (match != null && !Etags.match(match, view.etag())) {
            services.shown().context(exchange, key, view.context());
            exchange.put(HttpHeaders.ETAG, ValueResponses.etag(view, false));
            exchange.problem(Problem.of(412, "precondition-failed", "the key's ETag does not match"));
            return;
        }
        if (unchanged(exchange, view)) {
            services.shown().context(exchange, key, view.context());
            exchange.put(HttpHeaders.ETAG, etag(exchange, view));
            exchange.put(HttpHeaders.VARY, Headers.VARY_ACCEPT);
            exchange.empty(304);
            return;
        }
        putTtl(exchange, key, view.siblings());
        services.shown().view(exchange, key, view, accepted);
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

    private static boolean unchanged(HttpExchange exchange, LiveView view) {
        String known = exchange.header(HttpHeaders.IF_NONE_MATCH);
        return known != null && Etags.isKnown(known, etag(exchange, view));
    }

    /** Returns the ETag of the representation for this client; the document and the raw value differ. */
    private static String etag(HttpExchange exchange, LiveView view) {
        ValueResponses.Accepted accepted = Negotiation.ofView(exchange.header(HttpHeaders.ACCEPT), view);
        return ValueResponses.etag(view, view.siblings().size() > 1 || accepted == ValueResponses.Accepted.DOCUMENT);
    }
}
