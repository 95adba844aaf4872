package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;

/** {@code /v1/strong/{bucket}/{key}}: reads, watches, puts, deletes and adds of strong keys, and their list. */
final class StrongRoutes {
    private static final String ROUTE = "/v1/strong";
    private static final CharSequence TEXT_PLAIN = HttpHeaders.createOptimized("text/plain");

    private static final Set<String> READ_PARAMETERS = Set.of("timeout", "settle", "encoding");
    private static final Set<String> PUT_PARAMETERS = Set.of("timeout", "ttl");
    private static final Set<String> DELETE_PARAMETERS = Set.of("timeout");
    private static final Set<String> ADD_PARAMETERS = Set.of("timeout", "ttl", "add");

    private final DataServices services;
    private final StrongCalls calls;
    private final ReadResponses reads;
    private final ListRoutes lists;

    StrongRoutes(DataServices services, ListCursorCodec cursors, Watches watches) {
        this.services = services;
        this.calls = new StrongCalls(services, watches);
        this.reads = new ReadResponses(services);
        this.lists = new ListRoutes(services, cursors);
    }

    /** Serves a request whose path starts with {@link KvPath#STRONG_PREFIX}. */
    void handle(HttpExchange exchange) {
        KvPath path = KvPath.parse(exchange.path(), KvPath.STRONG_PREFIX);
        if (path instanceof KvPath.OfKey keyPath) {
            onKey(exchange, keyPath.key().strong());
        } else if (path instanceof KvPath.OfBucket bucket) {
            exchange.setRoute("/v1/strong/{bucket}", "list");
            if (ListRoutes.checkListRequest(exchange, bucket, "/v1/strong/{bucket}/{key}")) {
                lists.listStrong(exchange, bucket.bucket());
            }
        } else {
            exchange.setRoute(ROUTE, exchange.method().name().toLowerCase(Locale.ROOT));
            exchange.problem(((KvPath.Invalid) path).problem());
        }
    }

    private void onKey(HttpExchange exchange, Key key) {
        if (!StrongCalls.permits(exchange, key)) {
            return;
        }
        switch (exchange.method().name()) {
            case "GET", "HEAD" -> get(exchange, key);
            case "PUT" -> put(exchange, key);
            case "DELETE" -> delete(exchange, key);
            case "POST" -> add(exchange, key);
            default -> exchange.methodNotAllowed("GET, HEAD, PUT, POST, DELETE");
        }
    }

    private void get(HttpExchange exchange, Key key) {
        exchange.setRoute(ROUTE, "get");
        Query query = exchange.parameters(READ_PARAMETERS);
        int budgetMillis = services.budgetMillis(query);
        boolean settle = query.flag("settle");
        exchange.selectEncoding(query);
        if (StrongCalls.rejectIfInvalid(exchange, query.problem(), StrongOptions.checkNoContext(exchange))
                || (settle && !AccessControl.permits(exchange, Permission.WRITE, key.bucket()))) {
            return;
        }
        StrongCalls.Reader reader =
                new StrongCalls.Reader(read -> isUnchanged(exchange, read), read -> respond(exchange, key, read));
        calls.read(exchange, key, settle ? StrongCommand.SETTLE : StrongCommand.GET, budgetMillis, reader);
    }

    private static boolean isUnchanged(HttpExchange exchange, StrongResult.Read read) {
        return read.value() == null
                ? ReadResponses.hasAbsentEtag(exchange)
                : ReadResponses.isUnchanged(exchange, read.view());
    }

    private void respond(HttpExchange exchange, Key key, StrongResult.Read read) {
        Sibling value = read.value();
        if (value == null) {
            ReadResponses.respondAbsent(exchange, ReadResponses.NOT_FOUND);
        } else {
            StrongCalls.putVersion(exchange, value.dot().counter());
            reads.respondFound(exchange, key, read.view());
        }
    }

    private void put(HttpExchange exchange, Key key) {
        exchange.setRoute(ROUTE, "put");
        Query query = exchange.parameters(PUT_PARAMETERS);
        long ttlMillis = StrongOptions.ttlMillis(query);
        StrongOptions options = StrongOptions.of(exchange);
        Problem problem = query.problem() != null ? query.problem() : options.problem();
        ValueBodies.read(services, exchange, new ValueBodies.Target(key, false), problem, value -> {
            if (!StrongCalls.rejectIfInvalid(exchange, StrongOptions.checkNotALock(value), null)) {
                change(exchange, key, StrongCommand.put(value, ttlMillis), options);
            }
        });
    }

    private void delete(HttpExchange exchange, Key key) {
        exchange.setRoute(ROUTE, "delete");
        Query query = exchange.parameters(DELETE_PARAMETERS);
        StrongOptions options = StrongOptions.of(exchange);
        if (!StrongCalls.rejectIfInvalid(exchange, query.problem(), options.problem())) {
            change(exchange, key, StrongCommand.DELETE, options);
        }
    }

    private void add(HttpExchange exchange, Key key) {
        exchange.setRoute(ROUTE, "add");
        Query query = exchange.parameters(ADD_PARAMETERS);
        long ttlMillis = StrongOptions.ttlMillis(query);
        if (!query.has("add")) {
            query.recordError(
                    "POST adds to a number and requires the parameter add, such as add=1; to store a value, use PUT");
        }
        long amount = StrongOptions.amount(query, "add");
        StrongOptions options = StrongOptions.of(exchange);
        if (!StrongCalls.rejectIfInvalid(exchange, query.problem(), options.problem())) {
            change(exchange, key, StrongCommand.add(amount, ttlMillis), options);
        }
    }

    private void change(HttpExchange exchange, Key key, StrongCommand command, StrongOptions options) {
        StrongRequest request = StrongCalls.request(
                exchange, key, options.applyGuards(command), options.attempt(), exchange.deadline());
        calls.change(exchange, request, applied -> {
            if (command.kind() == StrongCommand.Kind.ADD) {
                exchange.setHeader(HttpHeaders.CONTENT_TYPE, TEXT_PLAIN);
                exchange.send(200, Long.toString(applied.sumOrToken()).getBytes(StandardCharsets.US_ASCII));
            } else {
                exchange.empty(204);
            }
        });
    }
}
