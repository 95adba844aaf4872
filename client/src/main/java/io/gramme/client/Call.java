package io.gramme.client;

import io.gramme.client.transport.RawRequest;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A logical request, before an attempt binds it to a node and a timeout.
 *
 * @param path the percent-encoded path
 * @param query the query string without the question mark and the timeout; may be empty
 * @param key the key to route by, or {@code null}
 */
public record Call(
        String method,
        String path,
        String query,
        Map<String, String> headers,
        byte[] body,
        @Nullable Key key) {
    static final String REPEAT_HEADER = "Gramme-Repeat";
    /** Makes a node look for an earlier call with a request id that the application chose. */
    static final String SHARED_ID_HEADER = "Gramme-Shared-Id";

    /** The longest timeout that a node accepts. */
    private static final long MAX_TIMEOUT_MILLIS = 60_000;

    private static final int MAX_SMALL_BODY_BYTES = 64 << 10;

    boolean isRead() {
        return method.equals("GET") || method.equals("HEAD");
    }

    /** Whether the body may need longer to arrive than a stalled node needs to be noticed. */
    boolean isLarge() {
        return body.length > MAX_SMALL_BODY_BYTES;
    }

    boolean isPatch() {
        return method.equals("PATCH");
    }

    /** Whether this is a patch that nothing identifies yet, so that it needs the next number of a sender. */
    boolean needsSequenceNumber() {
        return isPatch() && !headers.containsKey("Idempotency-Key") && !headers.containsKey(SenderPool.HEADER);
    }

    /** Whether nodes can recognise a repeat of this call. */
    boolean isIdentifiedWrite() {
        return isPatch() || headers.containsKey("Idempotency-Key");
    }

    /** Returns a copy with a {@code Gramme-Repeat} header. */
    Call asRepeat(String repeatHeader) {
        return withHeader(REPEAT_HEADER, repeatHeader);
    }

    Call withHeader(String name, String value) {
        Map<String, String> newHeaders = new HashMap<>(headers);
        newHeaders.put(name, value);
        return new Call(method, path, query, newHeaders, body, key);
    }

    /** Whether this is a step of a clear or a count, which a healthy node may work on for much of the timeout. */
    boolean isClearOrCount() {
        return path.startsWith(Paths.CLEAR) || path.startsWith(Paths.COUNT);
    }

    /** Whether this is a find or concerns an index, and therefore involves every node. */
    boolean usesIndex() {
        return path.startsWith(Paths.FIND) || path.startsWith(Paths.INDEXES);
    }

    /** Whether this concerns strong keys or locks. */
    boolean isStrong() {
        return path.startsWith(Paths.STRONG) || path.startsWith(Paths.LOCKS);
    }

    /** Whether this is a read that rewrites a strong key. */
    boolean isSettlingRead() {
        return query.equals(KvCall.SETTLE_QUERY);
    }

    /** Whether this is a write with a precondition, which the key's first owner evaluates. */
    boolean isConditionalWrite() {
        return !isRead()
                && (headers.containsKey("If-Match")
                        || headers.containsKey("If-None-Match")
                        || query.contains("siblings=reject"));
    }

    /**
     * Builds the request for one attempt, passing the remaining time (at most a minute) to the node.
     *
     * @param extraHeaders additional headers for this attempt
     */
    RawRequest toRequest(long timeoutMillis, Map<String, String> extraHeaders) {
        // The routes of index definitions and bucket settings take no parameters.
        String target = path.startsWith(Paths.INDEXES) || path.startsWith(Paths.BUCKETS)
                ? path
                : path + "?" + (query.isEmpty() ? "" : query + "&") + "timeout="
                        + Math.min(MAX_TIMEOUT_MILLIS, timeoutMillis);
        Map<String, String> allHeaders = headers;
        if (!extraHeaders.isEmpty()) {
            allHeaders = new HashMap<>(headers);
            allHeaders.putAll(extraHeaders);
        }
        return new RawRequest(method, target, allHeaders, body);
    }

    /** Omits the headers, which contain the access token. */
    @Override
    public String toString() {
        return method + " " + path + (query.isEmpty() ? "" : "?" + query);
    }
}
