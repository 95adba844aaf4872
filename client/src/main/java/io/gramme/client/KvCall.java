package io.gramme.client;

import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the HTTP request for an operation on one key, item or lock. Not thread-safe. */
final class KvCall {
    static final String SETTLE_QUERY = "settle=true";

    private static final byte[] NO_BODY = new byte[0];

    private final Key key;
    private final Map<String, String> headers;
    private final StringBuilder query = new StringBuilder();

    /** @param commonHeaders the headers sent with every request */
    KvCall(Map<String, String> commonHeaders, Key key) {
        this.key = key;
        this.headers = new HashMap<>(commonHeaders);
    }

    /** Adds a header unless the value is {@code null}. */
    KvCall header(String name, @Nullable String value) {
        if (value != null) {
            headers.put(name, value);
        }
        return this;
    }

    /** Adds a context header unless the context is empty. */
    KvCall context(String name, Context context) {
        return header(name, context.isNone() ? null : context.token());
    }

    KvCall options(ReadOptions options) {
        return parameter("r", options.r())
                .parameter("pr", options.pr())
                .parameter("regions", RegionQuorum.textOf(options.regions()))
                .parameter("consistent", options.consistent() ? true : null);
    }

    /**
     * @param defaultRequestId the request id to use if the options have none; {@code null} for a patch, which needs
     *     none
     */
    KvCall options(WriteOptions options, @Nullable String defaultRequestId) {
        String requestId = options.requestId();
        return header("Idempotency-Key", requestId == null ? defaultRequestId : requestId)
                .header(Call.SHARED_ID_HEADER, requestId == null ? null : "true")
                .header("If-Match", options.etag())
                .parameter("w", options.w())
                .parameter("pw", options.pw())
                .parameter("regions", RegionQuorum.textOf(options.regions()));
    }

    /** Adds the condition and the fencing token of a change of a strong key. */
    KvCall conditions(StrongOptions options) {
        return header("If-Match", options.etag()).header("Gramme-Fence", options.fenceText());
    }

    /** Adds a parameter, whose text must need no encoding, unless the value is {@code null}. */
    KvCall parameter(String name, @Nullable Object value) {
        if (value != null) {
            query.append(query.isEmpty() ? "" : "&").append(name).append('=').append(value);
        }
        return this;
    }

    KvCall ttl(@Nullable Duration ttl) {
        return parameter("ttl", ttl == null ? null : ttl.toMillis() + "ms");
    }

    Call get() {
        return call("GET", NO_BODY);
    }

    Call delete() {
        return call("DELETE", NO_BODY);
    }

    /** @param options supplies the TTL and the sibling policy */
    Call put(byte[] value, String contentType, WriteOptions options) {
        ttl(options.ttl());
        parameter("siblings", options.rejectSiblings() ? "reject" : null);
        header("Content-Type", contentType);
        return call("PUT", value);
    }

    /** @param options supplies the TTL */
    Call patch(EncodedPatch patch, WriteOptions options) {
        ttl(options.ttl());
        header("Content-Type", EncodedPatch.CONTENT_TYPE);
        return call("PATCH", patch.json().getBytes(StandardCharsets.UTF_8));
    }

    /** @param route {@link Paths#STRONG} or {@link Paths#LOCKS} */
    Call build(String route, String method) {
        return build(route, method, NO_BODY);
    }

    Call build(String route, String method, byte[] body) {
        return new Call(method, Paths.of(route, key), query.toString(), headers, body, key);
    }

    private Call call(String method, byte[] body) {
        return new Call(method, Paths.ofValue(key), query.toString(), headers, body, key);
    }
}
