package io.gramme.node.api.http.data;

import io.gramme.node.api.http.data.BatchOperation.Write;
import io.gramme.node.api.http.data.ValueResponses.Representation;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.ConditionalHeaders;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.document.Patch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Serves PUT, PATCH, DELETE and POST of values. */
final class KvWrites {
    private static final Set<String> PUT_PARAMETERS =
            Set.of("w", "pw", "regions", "timeout", "ttl", "returnbody", "siblings", "oversize", "encoding");
    private static final Set<String> PATCH_PARAMETERS =
            Set.of("w", "pw", "regions", "timeout", "ttl", "returnbody", "siblings", "encoding");
    private static final Set<String> POST_PARAMETERS = Set.of("w", "pw", "regions", "timeout", "ttl");
    private static final Set<String> DELETE_PARAMETERS = Set.of("w", "pw", "regions", "timeout", "force");

    private final DataServices services;

    KvWrites(DataServices services) {
        this.services = services;
    }

    /** Stores a value under a generated key. */
    void post(HttpExchange exchange, byte[] bucket) {
        exchange.setRoute("/v1/kv/{bucket}", "post");
        write(exchange, Key.of(bucket, newKey(exchange)), POST_PARAMETERS, true);
    }

    void put(HttpExchange exchange, Key key) {
        exchange.setRoute(KvRoutes.routeOf(key), "put");
        write(exchange, key, PUT_PARAMETERS, false);
    }

    private void write(HttpExchange exchange, Key key, Set<String> parameters, boolean keyGenerated) {
        Query query = exchange.parameters(parameters);

        WriteOptions writeOptions = parseOptions(exchange, key, query);
        ValueBodies.read(
                services,
                exchange,
                new ValueBodies.Target(key, writeOptions.options().mode() == WriteRequest.Mode.OVERSIZE),
                writeOptions.problem(),
                value -> send(
                        exchange,
                        key,
                        new Write(writeOptions.put(value), writeOptions, requestId(exchange)),
                        keyGenerated));
    }

    void delete(HttpExchange exchange, Key key) {
        exchange.setRoute(KvRoutes.routeOf(key), "delete");
        Query query = exchange.parameters(DELETE_PARAMETERS);

        WriteOptions writeOptions = parseOptions(exchange, key, query);
        Problem problem =
                writeOptions.problem() != null ? writeOptions.problem() : WriteHeaders.validateSemantics(exchange);
        if (problem != null) {
            exchange.problem(problem);
            return;
        }
        Mutation delete = writeOptions.delete(services.clock().wallMillis());
        send(exchange, key, new Write(delete, writeOptions, requestId(exchange)), false);
    }

    void patch(HttpExchange exchange, Key key) {
        exchange.setRoute(KvRoutes.routeOf(key), "patch");
        exchange.readBody(services.maxPatchBytes(key), size -> services.patchTooLargeMessage(key, size), body -> {
            Query query = exchange.parameters(PATCH_PARAMETERS);

            WriteOptions writeOptions = parseOptions(exchange, key, query);
            Problem problem = writeOptions.problem() != null ? writeOptions.problem() : PatchHeaders.validate(exchange);
            if (problem != null) {
                exchange.problem(problem);
            } else if (PatchHeaders.prefersDocument(exchange)) {
                patch(exchange, key, body, writeOptions.returningBody());
            } else {
                patch(exchange, key, body, writeOptions);
            }
        });
    }

    private void patch(HttpExchange exchange, Key key, byte[] body, WriteOptions writeOptions) {
        Patch.Format format = PatchHeaders.format(exchange);
        if (format == null) {
            PatchHeaders.rejectFormat(exchange);
            return;
        }
        BatchOperation.Action action = new PatchParameters(
                        format, body, exchange.header(Headers.SEQUENCE), requestId(exchange))
                .parse(writeOptions, services.clock().wallMillis());
        if (action instanceof Write write) {
            send(exchange, key, write, false);
        } else {
            exchange.problem(((BatchOperation.Invalid) action).problem());
        }
    }

    private void send(HttpExchange exchange, Key key, Write write, boolean keyGenerated) {
        // The response would show siblings or fields that the client did not write.
        if (write.writeOptions().options().returnBody()
                && !AccessControl.permits(exchange, Permission.READ, key.bucket())) {
            return;
        }
        WriteRequest request = write.request(
                key, exchange.requestId(), exchange.timing().markDispatched(key.bucket(), key), exchange.deadline());

        services.coordinator().execute(request, exchange.withErrorResponse(result -> {
            if (mayBeHedged(request)) {
                exchange.setHeader(Headers.TIME, Long.toString(services.clock().wallMillis()));
            }
            if (result instanceof RequestFailure failure) {
                services.respondFailure(exchange, request.key(), failure);
            } else {
                respondWritten(exchange, request, (WriteResult.Written) result, keyGenerated);
            }
        }));
    }

    /** Each hedge leaves a receipt that a document cannot evict, so only senders may hedge, and they do so seldom. */
    private boolean mayBeHedged(WriteRequest request) {
        Ring ring = services.views().current().ring();
        if (ring == null || !ring.level().allows(FeatureLevel.START_TIMES)) {
            return false;
        }
        return request.mutation() instanceof Mutation.Patch patch
                ? patch.sequenced()
                : !request.changesDocument(
                        services.buckets().settings(request.key().bucket()));
    }

    private void respondWritten(
            HttpExchange exchange, WriteRequest request, WriteResult.Written written, boolean keyGenerated) {
        Key key = request.key();
        exchange.caller().chargeWork(0, written.rewrittenBytes());
        services.responses().putQuorumHeaders(exchange, written.achievedQuorum(), true);
        if (keyGenerated) {
            exchange.setHeader(
                    HttpHeaders.LOCATION,
                    KvPath.KV_PREFIX + PercentEncoding.segment(key.bucket()) + "/"
                            + PercentEncoding.segment(key.name()));
        }
        if (written.view() != null && !keyGenerated && !written.view().isNotFound()) {
            // The write has already happened, so it can no longer be rejected with 406.
            Representation accepted = Negotiation.ofView(exchange.header(HttpHeaders.ACCEPT), written.view());
            services.responses()
                    .respondView(
                            exchange,
                            key,
                            written.view(),
                            accepted == Representation.NONE ? Representation.ANY : accepted);
            return;
        }
        services.responses().putContext(exchange, key, written.context());
        exchange.setHeader(HttpHeaders.ETAG, '"' + written.etag() + '"');
        exchange.empty(keyGenerated ? 201 : 204);
    }

    private WriteOptions parseOptions(HttpExchange exchange, Key key, Query query) {
        exchange.selectEncoding(query);
        ContextHeader context =
                ContextHeader.of(services.responses().contexts(), key, exchange.header(Headers.CONTEXT));
        ConditionalHeaders conditions = ConditionalHeaders.ofWrite(
                exchange.header(HttpHeaders.IF_MATCH), exchange.header(HttpHeaders.IF_NONE_MATCH));
        WriteRequest.RetryStatus attempt =
                RepeatHeader.retryStatus(exchange.header(Headers.REPEAT), exchange.retryRisk());
        return WriteOptions.parse(
                        query, context, conditions, attempt, services.clock().wallMillis())
                .orProblem(WriteHeaders.rejectStrongHeaders(exchange));
    }

    static @Nullable RequestId requestId(HttpExchange exchange) {
        String name = exchange.header(Headers.IDEMPOTENCY_KEY);
        if (name == null || name.isBlank()) {
            return null;
        }
        return RequestIds.ofIdempotencyKey(name.strip());
    }

    /**
     * Generates a 26-character key that sorts by time. With an Idempotency-Key, the key is derived from it instead, so
     * that a retry does not create a duplicate.
     */
    private byte[] newKey(HttpExchange exchange) {
        RequestId id = requestId(exchange);
        long timeMillis = id == null ? services.clock().wallMillis() : 0;
        long high = id == null ? services.randomness().nextLong() : id.high();
        long low = id == null ? services.randomness().nextLong() : id.low();
        return GeneratedKey.of(timeMillis, high, low).getBytes(StandardCharsets.US_ASCII);
    }
}
