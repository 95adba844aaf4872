package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads and validates the value of a put, for any kind of key: the body, its content type and its metadata. */
final class ValueBodies {
    private ValueBodies() {}

    /** @param oversize whether a document may exceed the bucket's limit */
    record Target(Key key, boolean oversize) {}

    /**
     * Reads the value, or responds with the first error.
     *
     * @param optionsProblem an error in the request's options, which is reported once the body has been received
     */
    static void read(
            DataServices services,
            HttpExchange exchange,
            Target target,
            @Nullable Problem optionsProblem,
            Consumer<Content> onValue) {
        String contentType = Objects.requireNonNullElse(exchange.header(HttpHeaders.CONTENT_TYPE), "");
        Map<String, String> metadata = metadata(exchange);
        Problem problem = optionsProblem != null ? optionsProblem : WriteHeaders.validate(exchange);
        if (problem == null && ValueBytes.of(contentType).length() > WriteOptions.MAX_CONTENT_TYPE_BYTES) {
            problem = Problem.of(431, "headers-too-large", "Content-Type has more than 255 bytes");
        }
        Problem rejection = problem != null ? problem : WriteOptions.checkMetadata(metadata);
        Key key = target.key();
        BucketSettings bucket = services.buckets().settings(key.bucket());
        int factor = target.oversize() && bucket.siblings() == BucketSettings.Siblings.MERGE
                ? WriteRequest.Options.OVERSIZE_FACTOR
                : 1;
        int maxBytes = Math.min(factor * services.maxValueBytes(bucket), HttpSettings.VALUE_LIMIT_BYTES);
        exchange.readBody(maxBytes, size -> services.valueTooLargeMessage(key, bucket, size), body -> {
            if (rejection != null) {
                exchange.problem(rejection);
            } else {
                onValue.accept(
                        content(body, contentType, metadata, services.clock().wallMillis()));
            }
        });
    }

    static Content content(byte[] value, String contentType, Map<String, String> metadata, long nowMillis) {
        return Content.value(ValueBytes.of(value), contentType, nowMillis).withMetadata(metadata);
    }

    static Map<String, String> metadata(HttpExchange exchange) {
        Map<String, String> metadata = new TreeMap<>();
        exchange.forEachHeader((name, value) -> {
            if (name.regionMatches(true, 0, Headers.META_PREFIX, 0, Headers.META_PREFIX.length())) {
                metadata.put(name.substring(Headers.META_PREFIX.length()).toLowerCase(Locale.ROOT), value);
            }
        });
        return metadata;
    }
}
