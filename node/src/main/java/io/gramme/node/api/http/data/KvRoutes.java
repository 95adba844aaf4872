package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.SiblingTag;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/kv/{bucket}/{key}} and {@code /v1/items/{bucket}/{key}/{sort}}: serves reads and watches, and delegates
 * writes to {@link KvWrites}.
 */
public final class KvRoutes {
    private static final Set<String> READ_PARAMETERS =
            Set.of("r", "pr", "regions", "timeout", "sibling", "consistent", "encoding");

    private final DataServices services;
    private final KvWrites writes;
    private final ListRoutes lists;
    private final RangeRoutes ranges;
    private final Watches watches;
    private final ReadResponses reads;

    KvRoutes(DataServices services, ListCursorCodec cursors, Watches watches) {
        this.services = services;
        this.writes = new KvWrites(services);
        this.lists = new ListRoutes(services, cursors);
        this.ranges = new RangeRoutes(services, cursors);
        this.watches = watches;
        this.reads = new ReadResponses(services);
    }

    /** Serves a request whose path starts with {@link KvPath#KV_PREFIX}. */
    void handle(HttpExchange exchange) {
        KvPath path = KvPath.parse(exchange.path(), KvPath.KV_PREFIX);
        if (path instanceof KvPath.Invalid invalid) {
            exchange.setRoute("/v1/kv", exchange.method().name().toLowerCase(Locale.ROOT));
            exchange.problem(invalid.problem());
        } else if (path instanceof KvPath.OfBucket bucket) {
            onBucket(exchange, bucket);
        } else {
            onKey(exchange, ((KvPath.OfKey) path).key());
        }
    }

    /** Serves a request whose path starts with {@link KvPath#ITEMS_PREFIX}. */
    void handleItems(HttpExchange exchange) {
        KvPath path = KvPath.parseItem(exchange.path());
        exchange.setRoute("/v1/items", exchange.method().name().toLowerCase(Locale.ROOT));
        if (path instanceof KvPath.Invalid invalid) {
            exchange.problem(invalid.problem());
        } else if (!(path instanceof KvPath.OfKey keyPath)) {
            exchange.problem(Problem.invalidParameter("the key of the collection is missing: /v1/items/{bucket}/{key};"
                    + " to list all items of a bucket, use /v1/kv/{bucket}?items=true"));
        } else if (keyPath.key().isItem()) {
            onKey(exchange, keyPath.key());
        } else {
            ranges.handle(exchange, keyPath.key());
        }
    }

    /** The route's label in metrics. */
    static String routeOf(Key key) {
        return key.isItem() ? "/v1/items" : "/v1/kv";
    }

    private void onKey(HttpExchange exchange, Key key) {
        String method = exchange.method().name();
        boolean isRead = method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
        if (!AccessControl.permits(exchange, isRead ? Permission.READ : Permission.WRITE, key.bucket())) {
            return;
        }
        switch (method) {
            case "GET", "HEAD" -> get(exchange, key);
            case "PUT" -> writes.put(exchange, key);
            case "DELETE" -> writes.delete(exchange, key);
            case "PATCH" -> writes.patch(exchange, key);
            default -> {
                PatchHeaders.setAcceptPatch(exchange);
                exchange.methodNotAllowed("GET, HEAD, PUT, PATCH, DELETE");
            }
        }
    }

    private void onBucket(HttpExchange exchange, KvPath.OfBucket path) {
        byte[] bucket = path.bucket();
        exchange.setRoute("/v1/kv/{bucket}", "list");
        switch (exchange.method().name()) {
            case "GET", "HEAD" -> {
                if (AccessControl.permits(exchange, Permission.READ, bucket)) {
                    lists.list(exchange, bucket);
                }
            }
            case "POST" -> {
                if (AccessControl.permits(exchange, Permission.WRITE, bucket)) {
                    writes.post(exchange, bucket);
                }
            }
            case "PUT", "PATCH", "DELETE" -> {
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
        exchange.setRoute(routeOf(key), "get");
        Query query = exchange.parameters(READ_PARAMETERS);
        Integer r = query.number("r", 1, DataServices.MAX_QUORUM);
        Integer pr = query.number("pr", 0, DataServices.MAX_QUORUM);
        int budgetMillis = services.budgetMillis(query);
        boolean consistent = query.flag("consistent");
        RegionQuorum regions = regionsOf(exchange, query);
        Dot sibling = siblingOf(query);
        exchange.selectEncoding(query);
        if (query.has("sibling") && sibling == null) {
            exchange.problem(Problem.invalidParameter("sibling is not a valid sibling tag"));
            return;
        }
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        ContextHeader readAfter =
                ContextHeader.ofList(services.responses().contexts(), key, exchange.header(Headers.READ_AFTER));
        if (readAfter.problem() != null) {
            exchange.problem(readAfter.problem());
            return;
        }
        Watches.Watch watch = sibling == null ? watches.register(exchange, key) : null;
        ReadRequest request = new ReadRequest(
                key,
                r,
                pr,
                Deadline.after(budgetMillis),
                consistent,
                readAfter.context(),
                exchange.requestId(),
                watch == null ? phases(exchange, key) : new RequestTimeline(),
                regions);
        if (watch == null) {
            services.coordinator()
                    .execute(request, exchange.withErrorResponse(result -> respond(exchange, key, sibling, result)));
        } else {
            watch.startReading(() -> read(exchange, request.withTimeline(phases(exchange, key)), watch));
        }
    }

    /** A watch reads its key repeatedly, so it reads only the local region, whatever the bucket's default is. */
    private static @Nullable RegionQuorum regionsOf(HttpExchange exchange, Query query) {
        RegionQuorum regions = query.regions();
        if (query.has("sibling") || Watches.waitSeconds(exchange) == 0) {
            return regions;
        }
        if (regions != null && regions != RegionQuorum.LOCAL) {
            query.recordError(
                    "regions=" + regions.text() + " does not apply to a watch, which reads only the local region;"
                            + " omit the parameter or Prefer: wait");
        }
        return RegionQuorum.LOCAL;
    }

    private static RequestTimeline phases(HttpExchange exchange, Key key) {
        return exchange.timing().markDispatched(key.bucket(), key);
    }

    /** Executes one read of a watch, and responds if the client's ETag is no longer current or the wait is over. */
    private void read(HttpExchange exchange, ReadRequest request, Watches.Watch watch) {
        services.coordinator().execute(request, exchange.withErrorResponse(result -> {
            boolean keepsWaiting = result instanceof ReadResult.Found found
                    ? ReadResponses.isUnchanged(exchange, found.view())
                            && watch.awaitChange(found.view().siblings())
                    : result instanceof ReadResult.NotFound
                            && ReadResponses.hasAbsentEtag(exchange)
                            && watch.awaitChange(List.of());
            if (!keepsWaiting) {
                watch.close();
                respond(exchange, request.key(), null, result);
            }
        }));
    }

    private static @Nullable Dot siblingOf(Query query) {
        String tag = query.text("sibling", null);
        return tag == null ? null : SiblingTag.decode(tag);
    }

    private void respond(HttpExchange exchange, Key key, @Nullable Dot sibling, ReadResult result) {
        if (services.buckets().settings(key.bucket()).siblings() == BucketSettings.Siblings.MERGE) {
            exchange.setHeader(Headers.DOCUMENT, "true");
        }
        if (result instanceof RequestFailure failure) {
            services.respondFailure(exchange, key, failure);
        } else if (result instanceof ReadResult.NotFound notFound) {
            respondNotFound(exchange, key, notFound);
        } else {
            respondFound(exchange, key, sibling, (ReadResult.Found) result);
        }
    }

    private void respondNotFound(HttpExchange exchange, Key key, ReadResult.NotFound notFound) {
        services.responses().putQuorumHeaders(exchange, notFound.achievedQuorum(), false);
        CausalContext context = notFound.context();
        if (context != null) {
            services.responses().putContext(exchange, key, context);
        }
        ReadResponses.respondAbsent(exchange, ReadResponses.NOT_FOUND);
    }

    private void respondFound(HttpExchange exchange, Key key, @Nullable Dot tag, ReadResult.Found found) {
        LiveView view = found.view();
        services.responses().putQuorumHeaders(exchange, found.achievedQuorum(), false);
        if (tag == null) {
            reads.respondFound(exchange, key, view);
        } else {
            reads.respondSibling(exchange, key, view, tag);
        }
    }
}
