package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Durations;
import io.gramme.node.api.http.exchange.Etags;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code /v1/locks/{bucket}/{name}}: acquires, renews, releases, reads, watches, awaits and lists locks. */
final class LockRoutes {
    private static final String ROUTE = "/v1/locks";
    private static final long MIN_TTL_MILLIS = 1_000;
    private static final int MAX_IGNORED_BODY_BYTES = 65_536;
    private static final long DEFAULT_TTL_MILLIS = 10_000;
    private static final long MAX_TTL_MILLIS = 24 * 3_600_000;

    private static final Set<String> READ_PARAMETERS = Set.of("timeout");
    private static final Set<String> ACQUIRE_PARAMETERS = Set.of("timeout", "ttl", "owner");
    private static final Set<String> RENEW_PARAMETERS = Set.of("timeout", "ttl", "token");
    private static final Set<String> RELEASE_PARAMETERS = Set.of("timeout", "token");

    private final DataServices services;
    private final StrongCalls calls;
    private final ListRoutes lists;

    LockRoutes(DataServices services, ListCursorCodec cursors, Watches watches) {
        this.services = services;
        this.calls = new StrongCalls(services, watches);
        this.lists = new ListRoutes(services, cursors);
    }

    /** Serves a request whose path starts with {@link KvPath#LOCKS_PREFIX}. */
    void handle(HttpExchange exchange) {
        KvPath path = KvPath.parse(exchange.path(), KvPath.LOCKS_PREFIX);
        if (path instanceof KvPath.OfKey keyPath) {
            onLock(exchange, keyPath.key().strong());
        } else if (path instanceof KvPath.OfBucket bucket) {
            exchange.setRoute("/v1/locks/{bucket}", "list");
            if (ListRoutes.checkListRequest(exchange, bucket, "/v1/locks/{bucket}/{name}")) {
                lists.listLocks(exchange, bucket.bucket());
            }
        } else {
            exchange.setRoute(ROUTE, exchange.method().name().toLowerCase(Locale.ROOT));
            exchange.problem(((KvPath.Invalid) path).problem());
        }
    }

    private void onLock(HttpExchange exchange, Key key) {
        if (!StrongCalls.permits(exchange, key)) {
            return;
        }
        switch (exchange.method().name()) {
            case "GET", "HEAD" -> get(exchange, key);
            case "POST" -> withoutTtlInBody(exchange, () -> acquire(exchange, key));
            case "PUT" -> withoutTtlInBody(exchange, () -> renew(exchange, key));
            case "DELETE" -> release(exchange, key);
            default -> exchange.methodNotAllowed("GET, HEAD, PUT, POST, DELETE");
        }
    }

    /** Other bodies are ignored, but a client that sends its TTL there would count on a lease that it does not have. */
    private static void withoutTtlInBody(HttpExchange exchange, Runnable change) {
        String query = exchange.query();
        if (query != null && query.contains("ttl=")) {
            change.run();
            return;
        }
        exchange.readBody(MAX_IGNORED_BODY_BYTES, body -> {
            if (new String(body, StandardCharsets.UTF_8).contains("ttl")) {
                exchange.problem(Problem.invalidParameter(
                        "a lock takes its options in the query, not in the body; send ?ttl=5m, for example"));
            } else {
                change.run();
            }
        });
    }

    private void get(HttpExchange exchange, Key key) {
        exchange.setRoute(ROUTE, "get");
        Query query = exchange.parameters(READ_PARAMETERS);
        int budgetMillis = services.budgetMillis(query);
        String queue = Watches.preference(exchange.header("Prefer"), "queue");
        Long ticket = queue == null || queue.isEmpty() ? Long.valueOf(0) : StrongOptions.parseNumber(queue, 1);
        if (ticket == null) {
            query.recordError("Prefer: queue=" + queue + " is not a ticket; send the one from Preference-Applied, or"
                    + " queue without a value to join at the end");
        }
        if (StrongCalls.rejectIfInvalid(exchange, query.problem(), StrongOptions.checkNoContext(exchange))) {
            return;
        }
        StrongCalls.Reader reader =
                new StrongCalls.Reader(read -> isUnchanged(exchange, read), read -> respond(exchange, key, read));
        if (queue == null) {
            calls.read(exchange, key, StrongCommand.GET, budgetMillis, reader);
        } else if (AccessControl.permits(exchange, Permission.WRITE, key.bucket())) {
            calls.readInQueue(exchange, key, Objects.requireNonNull(ticket), budgetMillis, reader);
        }
    }

    static @Nullable Sibling leaseOf(StrongResult.Read read) {
        Sibling value = read.value();
        return value != null && Leases.isLease(value.content()) ? value : null;
    }

    private static boolean isUnchanged(HttpExchange exchange, StrongResult.Read read) {
        if (leaseOf(read) == null) {
            return ReadResponses.hasAbsentEtag(exchange);
        }
        String ifNoneMatch = exchange.header(HttpHeaders.IF_NONE_MATCH);
        return ifNoneMatch != null && Etags.matchesWeakly(ifNoneMatch, ValueResponses.etag(read.view(), false));
    }

    private static void respond(HttpExchange exchange, Key key, StrongResult.Read read) {
        Sibling lease = leaseOf(read);
        if (lease == null) {
            String detail = read.value() == null
                    ? "this lock is not held"
                    : "this is not a lock: a strong key of this name holds an ordinary value";
            ReadResponses.respondAbsent(exchange, Problem.of(404, "key-not-found", detail));
            return;
        }
        exchange.setHeader(HttpHeaders.ETAG, ValueResponses.etag(read.view(), false));
        StrongCalls.putVersion(exchange, lease.dot().counter());
        if (isUnchanged(exchange, read)) {
            exchange.empty(304);
        } else {
            exchange.json(200, leaseJson(key, lease.content()));
        }
    }

    /** Describes a held lock in a read or list. */
    static ObjectNode leaseJson(Key key, Content lease) {
        return document(key, Leases.owner(lease), Leases.token(lease))
                .put("expires", Instant.ofEpochMilli(lease.expiryMillis()).toString());
    }

    private static ObjectNode document(Key key, String owner, long token) {
        ObjectNode json = Json.object();
        Json.putBytes(json, "bucket", key.bucket());
        Json.putBytes(json, "name", key.name());
        return json.put("owner", owner).put("token", Long.toString(token));
    }

    private void acquire(HttpExchange exchange, Key key) {
        exchange.setRoute(ROUTE, "acquire");
        Query query = exchange.parameters(ACQUIRE_PARAMETERS);
        String owner = Objects.requireNonNullElse(query.text("owner", null), "");
        int ownerBytes = owner.getBytes(StandardCharsets.UTF_8).length;
        if (ownerBytes > Leases.MAX_OWNER_BYTES) {
            query.recordError("owner has " + ownerBytes + " bytes; it may have at most " + Leases.MAX_OWNER_BYTES);
        }
        long ttlMillis = ttlMillis(query);
        change(exchange, key, query, StrongCommand.acquire(owner, ttlMillis), applied -> {
            exchange.json(201, document(key, owner, applied.sumOrToken()).put("ttlMillis", ttlMillis));
        });
    }

    private void renew(HttpExchange exchange, Key key) {
        exchange.setRoute(ROUTE, "renew");
        Query query = exchange.parameters(RENEW_PARAMETERS);
        long token = parseFencingToken(query, "");
        long ttlMillis = ttlMillis(query);
        change(exchange, key, query, StrongCommand.renew(token, ttlMillis), applied -> {
            exchange.json(200, document(key, applied.owner(), token).put("ttlMillis", ttlMillis));
        });
    }

    private void release(HttpExchange exchange, Key key) {
        exchange.setRoute(ROUTE, "release");
        Query query = exchange.parameters(RELEASE_PARAMETERS);
        long token =
                parseFencingToken(query, "; to break a lock without its token, use DELETE /v1/strong/{bucket}/{name}");
        change(exchange, key, query, StrongCommand.release(token), applied -> exchange.empty(204));
    }

    /** Returns the lease's lifetime. An invalid one is recorded in the query. */
    private static long ttlMillis(Query query) {
        String text = query.text("ttl", null);
        Long millis = text == null ? Long.valueOf(DEFAULT_TTL_MILLIS) : Durations.parseTtlMillis(text);
        if (millis == null || millis < MIN_TTL_MILLIS || millis > MAX_TTL_MILLIS) {
            query.recordError("ttl=" + text + " is not a duration with a unit from 1s to 24h, such as 10s or 5m");
            return DEFAULT_TTL_MILLIS;
        }
        return millis;
    }

    /** Returns the holder's token. A missing or invalid one is recorded in the query. */
    private static long parseFencingToken(Query query, String alternative) {
        String text = query.text("token", null);
        Long token = StrongOptions.parseNumber(text, 1);
        if (token == null) {
            query.recordError(
                    text == null
                            ? "the parameter token is missing; send the token that the acquire returned" + alternative
                            : StrongOptions.invalidFencingToken("token", text).detail());
            return 0;
        }
        return token;
    }

    private void change(
            HttpExchange exchange,
            Key key,
            Query query,
            StrongCommand command,
            Consumer<StrongResult.Applied> onApplied) {
        StrongOptions options = StrongOptions.of(exchange);
        if (options.hasGuards()) {
            query.recordError("If-Match, If-None-Match and Gramme-Fence do not apply to a change of a lock; omit them");
        }
        if (!StrongCalls.rejectIfInvalid(exchange, query.problem(), options.problem())) {
            calls.change(
                    exchange,
                    StrongCalls.request(exchange, key, command, options.attempt(), exchange.deadline()),
                    onApplied);
        }
    }
}
