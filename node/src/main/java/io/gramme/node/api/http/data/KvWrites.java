package io.gramme.node.api.http.data;

import io.gramme.node.api.http.data.BatchOperation.Write;
import io.gramme.node.api.http.data.ValueResponses.Accepted;
import io.gramme.node.api.http.exchange.Access;
import io.gramme.node.api.http.exchange.Conditions;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.Repeats;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.document.Patch;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Serves PUT, PATCH, DELETE and POST of values. */
final class KvWrites {
    private static final Set<String> PUT_PARAMETERS =
            Set.of("w", "pw", "regions", "timeout", "ttl", "returnbody", "siblings");
    private static final Set<String> POST_PARAMETERS = Set.of("w", "pw", "regions", "timeout", "ttl");
    private static final Set<String> DELETE_PARAMETERS = Set.of("w", "pw", "regions", "timeout", "force");

    private final DataServices services;

    KvWrites(DataServices services) {
        this.services = services;
    }

    /** Stores a value under a generated key. */
    void post(HttpExchange exchange, byte[] bucket) {
        exchange.named("/v1/kv/{bucket}", "post");
        write(exchange, Key.of(bucket, newKey(exchange)), POST_PARAMETERS, true);
    }

    void put(HttpExchange exchange, Key key) {
        exchange.named(KvRoutes.routeOf(key), "put");
        write(exchange, key, PUT_PARAMETERS, false);
    }

    private void write(HttpExchange exchange, Key key, Set<String> parameters, boolean created) {
        Query query = new Query(exchange.query(), parameters);
        int budget = services.budgetMillis(query);
        WriteOptions parsed = options(exchange, key, query);
        ValueBodies.read(
                services,
                exchange,
                key,
                parsed.problem(),
                value -> send(
                        exchange, key, new Write(parsed.put(value), parsed, requestId(exchange)), budget, created));
    }

    void delete(HttpExchange exchange, Key key) {
        exchange.named(KvRoutes.routeOf(key), "delete");
        Query query = new Query(exchange.query(), DELETE_PARAMETERS);
        int budget = services.budgetMillis(query);
        WriteOptions parsed = options(exchange, key, query);
        Problem problem = parsed.problem() != null ? parsed.problem() : WriteHeaders.validateSemantics(exchange);
        if (problem != null) {
            exchange.problem(problem);
            return;
        }
        Mutation delete = parsed.delete(services.clock().wallMillis());
        send(exchange, key, new Write(delete, parsed, requestId(exchange)), budget, false);
    }

    void patch(HttpExchange exchange, Key key) {
        exchange.named(KvRoutes.routeOf(key), "patch");
        exchange.body(services.maxPatchBytes(key), size -> services.patchTooLarge(key, size), body -> {
            Query query = new Query(exchange.query(), PUT_PARAMETERS);
            int budget = services.budgetMillis(query);
            WriteOptions parsed = options(exchange, key, query);
            Problem problem = parsed.problem() != null ? parsed.problem() : PatchHeaders.validate(exchange);
            if (problem != null) {
                exchange.problem(problem);
            } else if (PatchHeaders.prefersDocument(exchange)) {
                patch(exchange, key, body, parsed.returningBody(), budget);
            } else {
                patch(exchange, key, body, parsed, budget);
            }
        });
    }

    private void patch(HttpExchange exchange, Key key, byte[] body, WriteOptions parsed, int budget) {
        Patch.Format format = PatchHeaders.format(exchange);
        if (format == null) {
            PatchHeaders.rejectFormat(exchange);
            return;
        }
        BatchOperation.Work work = new PatchParameters(
                        format, body, exchange.header(Headers.SEQUENCE), requestId(exchange))
                .parse(parsed, services.clock().wallMillis());
        if (work instanceof Write write) {
            send(exchange, key, write, budget, false);
        } else {
            exchange.problem(((BatchOperation.Invalid) work).problem());
        }
    }

    private void send(HttpExchange exchange, Key key, Write write, int budget, boolean created) {
        // The response would show siblings or fields that the client did not write.
        if (write.parsed().options().returnBody() && !Access.permits(exchange, Permission.READ, key.bucket())) {
            return;
        }
        WriteRequest request = write.request(
                key, budget, exchange.requestId(), exchange.timed().dispatched(key.bucket(), key));
        services.coordinator().execute(request, exchange.safely(result -> {
            if (result instanceof RequestFailure failure) {
                services.fail(exchange, request.key(), failure);
            } else {
                written(exchange, request, (WriteResult.Written) result, created);
            }
        }));
    }

    private void written(HttpExchange exchange, WriteRequest request, WriteResult.Written written, boolean created) {
        Key key = request.key();
        services.responses().achieved(exchange, written.achieved(), true);
        if (created) {
            exchange.put(
                    HttpHeaders.LOCATION,
                    KvPath.VALUES + PercentEncoding.segment(key.bucket()) + "/" + PercentEncoding.segment(key.name()));
        }
        if (written.view() != null && !created && !written.view().isNotFound()) {
            // The write has already happened, so it can no longer be rejected with 406.
            Accepted accepted = Negotiation.ofView(exchange.header(HttpHeaders.ACCEPT), written.view());
            services.responses()
                    .view(exchange, key, written.view(), accepted == Accepted.NONE ? Accepted.ANY : accepted);
            return;
        }
        services.responses().context(exchange, key, written.context());
        exchange.put(HttpHeaders.ETAG, '"' + written.etag() + '"');
        exchange.empty(created ? 201 : 204);
    }

    private WriteOptions options(HttpExchange exchange, Key key, Query query) {
        ContextHeader context = ContextHeader.of(services.responses().tokens(), key, exchange.header(Headers.CONTEXT));
        Conditions conditions =
                Conditions.ofWrite(exchange.header(HttpHeaders.IF_MATCH), exchange.header(HttpHeaders.IF_NONE_MATCH));
        WriteRequest.Attempt attempt = Repeats.attempt(exchange.header(Headers.REPEAT));
        return WriteOptions.parse(
                query, context, conditions, attempt, services.clock().wallMillis());
    }

    static @Nullable RequestId requestId(HttpExchange exchange) {
        String name = exchange.header(Headers.IDEMPOTENCY_KEY);
        if (name == null || name.isBlank()) {
            return null;
        }
        return RequestIds.ofName(name.strip());
    }

    /**
     * Generates a 26-character key that sorts by time. With an Idempotency-Key, the key is derived from it instead, so
     * that a retry does not create a duplicate.
     */
    private byte[] newKey(HttpExchange exchange) {
        RequestId id = requestId(exchange);
        long time = id == null ? services.clock().wallMillis() : 0;
        long high = id == null ? services.randomness().nextLong() : id.high();
        long low = id == null ? services.randomness().nextLong() : id.low();
        return GeneratedKey.of(time, high, low).getBytes(StandardCharsets.US_ASCII);
    }
}
