package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Conditions;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Serves PUT, DELETE and POST of values. */
final class KvWrites {
    private static final Set<String> PUT_PARAMETERS = Set.of("w", "pw", "timeout", "ttl", "returnbody", "siblings");
    private static final Set<String> POST_PARAMETERS = Set.of("w", "pw", "timeout", "ttl");
    private static final Set<String> DELETE_PARAMETERS = Set.of("w", "pw", "timeout", "force");
    static final int MAX_CONTENT_TYPE = 255;
    static final int MAX_METADATA_BYTES = 8 << 10;
    static final long MAX_TTL_MILLIS = 20L * 366 * 86_400_000;

    private final DataServices services;

    KvWrites(DataServices services) {
        this.services = services;
    }

    /** The options parsed from a write's headers and query. */
    private record Head(
            WriteRequest.Options options,
            boolean force,
            ContextHeader context,
            @Nullable RequestId id,
            long expiryMillis,
            int budgetMillis) {}

    /** Stores a value under a generated key. */
    void post(HttpExchange exchange, byte[] bucket) {
        exchange.named("/v1/kv/{bucket}", "post");
        write(exchange, Key.of(bucket, newKey(exchange)), POST_PARAMETERS, true);
    }

    void put(HttpExchange exchange, Key key) {
        exchange.named("/v1/kv", "put");
        write(exchange, key, PUT_PARAMETERS, false);
    }

    private void write(HttpExchange exchange, Key key, Set<String> parameters, boolean created) {
        Query query = new Query(exchange.query(), parameters);
        Head head = head(exchange, key, query);
        String contentType = exchange.header(HttpHeaders.CONTENT_TYPE);
        Map<String, String> metadata = metadata(exchange);
        Problem problem = query.problem() != null ? query.problem() : head.context.problem();
        if (problem == null) {
            problem = WriteHeaders.judge(exchange);
        }
        if (problem != null && problem.status() == 415) {
            exchange.put(HttpHeaders.ACCEPT_ENCODING, "identity");
        }
        if (problem == null && contentType != null && ValueBytes.of(contentType).length() > MAX_CONTENT_TYPE) {
            problem = Problem.of(431, "headers-too-large", "Content-Type has more than 255 bytes");
        }
        if (problem == null && bytes(metadata) > MAX_METADATA_BYTES) {
            problem = Problem.of(431, "headers-too-large", "the Gramme-Meta-* headers exceed 8 KiB");
        }
        Problem refused = problem;
        BucketSettings bucket = services.buckets().settings(key.bucket());
        exchange.body(services.maxValueBytes(bucket), body -> {
            if (refused != null) {
                exchange.problem(refused);
                return;
            }
            long now = services.clock().wallMillis();
            Content content = Content.value(ValueBytes.of(body), contentType == null ? "" : contentType, now)
                    .withMetadata(metadata)
                    .expiringAt(head.expiryMillis);
            send(exchange, request(exchange, key, content, head), created);
        });
    }

    void delete(HttpExchange exchange, Key key) {
        exchange.named("/v1/kv", "delete");
        Query query = new Query(exchange.query(), DELETE_PARAMETERS);
        Head head = head(exchange, key, query);
        Problem problem = query.problem() != null ? query.problem() : head.context.problem();
        if (problem == null) {
            problem = WriteHeaders.judgeMeaning(exchange);
        }
        if (problem != null) {
            exchange.problem(problem);
            return;
        }
        Content content = Content.deletion(services.clock().wallMillis());
        send(exchange, request(exchange, key, content, head), false);
    }

    private static WriteRequest request(HttpExchange exchange, Key key, Content content, Head head) {
        return new WriteRequest(
                key,
                Mutation.of(content, head.force),
                head.context.context(),
                head.id,
                head.options,
                head.budgetMillis,
                exchange.requestId(),
                exchange.timed().given(key.bucket(), key.name()));
    }

    private void send(HttpExchange exchange, WriteRequest request, boolean created) {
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
        services.shown().achieved(exchange, written.achieved(), true);
        if (created) {
            exchange.put(
                    HttpHeaders.LOCATION,
                    KvPath.VALUES + PercentEncoding.segment(key.bucket()) + "/" + PercentEncoding.segment(key.name()));
        }
        if (written.view() != null && !created && !written.view().isNotFound()) {
            // The write has already happened, so it can no longer be rejected with 406.
            boolean document = Negotiation.ofView(exchange.header(HttpHeaders.ACCEPT), written.view())
                    == ValueResponses.Accepted.DOCUMENT;
            services.shown()
                    .view(
                            exchange,
                            key,
                            written.view(),
                            document ? ValueResponses.Accepted.DOCUMENT : ValueResponses.Accepted.ANY);
            return;
        }
        services.shown().context(exchange, key, written.context());
        exchange.put(HttpHeaders.ETAG, '"' + written.etag() + '"');
        exchange.empty(created ? 201 : 204);
    }

    private Head head(HttpExchange exchange, Key key, Query query) {
        Integer w = query.number("w", 1, 16);
        Integer pw = query.number("pw", 0, 16);
        Long timeout = query.millis("timeout", 1, HttpSettings.MAX_TIMEOUT_MILLIS);
        Long ttl = query.lifetime("ttl", MAX_TTL_MILLIS);
        String siblings = query.text("siblings", "keep");
        boolean reject = "reject".equals(siblings);
        Conditions conditions =
                Conditions.ofWrite(exchange.header(HttpHeaders.IF_MATCH), exchange.header(HttpHeaders.IF_NONE_MATCH));
        WriteRequest.Options options = new WriteRequest.Options(
                w,
                pw,
                new Preconditions(conditions.ifMatch(), conditions.ifNoneMatchAny(), reject),
                query.flag("returnbody"));
        ContextHeader context = ContextHeader.of(services.shown().tokens(), key, exchange.header(Headers.CONTEXT));
        if (context.problem() == null && conditions.problem() != null) {
            context = new ContextHeader(null, conditions.problem());
        }
        if (context.problem() == null && !reject && !"keep".equals(siblings)) {
            context = new ContextHeader(
                    null, Problem.invalidParameter("siblings=" + siblings + " is neither keep nor reject"));
        }
        long expiry = ttl == null ? 0 : services.clock().wallMillis() + ttl;
        int budget = timeout == null ? services.settings().requestTimeoutMillis() : timeout.intValue();
        return new Head(options, query.flag("force"), context, requestId(exchange), expiry, budget);
    }

    private static @Nullable RequestId requestId(HttpExchange exchange) {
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

    private static Map<String, String> metadata(HttpExchange exchange) {
        Map<String, String> metadata = new TreeMap<>();
        exchange.eachHeader((name, value) -> {
            if (name.regionMatches(true, 0, Headers.META_PREFIX, 0, Headers.META_PREFIX.length())) {
                metadata.put(name.substring(Headers.META_PREFIX.length()).toLowerCase(Locale.ROOT), value);
            }
        });
        return metadata;
    }

    static int bytes(Map<String, String> metadata) {
        int bytes = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            bytes += entry.getKey().length() + entry.getValue().length();
        }
        return bytes;
    }
}
