package io.gramme.client;

import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the HTTP request for an operation on one key, item or lock. Not thread-safe. */
final class KvCall {
    static final String SETTLE = "settle=true";

    private static final byte[] NOTHING = new byte[0];

    private final Key key;
    private final Map<String, String> headers;
    private final StringBuilder query = new StringBuilder();

    /** @param common the headers sent with every request */
    KvCall(Map<String, String> common, Key key) {
        this.key = key;
        this.headers = new HashMap<>(common);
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

    /** @param newId the request id to use if the options have none; {@code null} for a patch, which needs none */
    KvCall options(WriteOptions options, @Nullable String newId) {
        String id = options.requestId();
        return header("Idempotency-Key", id == null ? newId : id)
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
        return call("GET", NOTHING);
    }

    Call delete() {
        return call("DELETE", NOTHING);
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
    Call to(String route, String method) {
        return to(route, method, NOTHING);
    }

    Call to(String route, String method, byte[] body) {
        return new Call(method, Paths.of(route, key), query.toString(), headers, body, key);
    }

    private Call call(String method, byte[] body) {
        return new Call(method, Paths.value(key), query.toString(), headers, body, key);
    }
}
