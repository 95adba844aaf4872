package io.gramme.node.api.http.exchange;

import io.gramme.ring.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A parsed request path under {@code /v1/kv/} or {@code /v1/locate/}. Segments are percent-decoded to bytes exactly
 * once, so {@code .}, {@code ..}, {@code %2F} and invalid UTF-8 are ordinary keys.
 */
public sealed interface KvPath {
    /** The prefix of {@code /v1/kv/{bucket}/{key}}. */
    String VALUES = "/v1/kv/";

    /** A bucket and a key. */
    record OfKey(Key key) implements KvPath {}

    /**
     * A bucket without a key: {@code /v1/kv/cart} or {@code /v1/kv/cart/}.
     *
     * @param emptyKey whether the path ends with a slash, which suggests a missing key
     */
    record OfBucket(byte[] bucket, boolean emptyKey) implements KvPath {}

    /** An invalid path: a malformed escape, an empty or overlong segment, or an extra slash. */
    record Bad(int status, String type, String detail) implements KvPath {}

    /**
     * Parses a path.
     *
     * @param path the raw path, without the query
     * @param prefix the path's prefix, including its trailing slash
     */
    static KvPath parse(String path, String prefix) {
        int slash = path.indexOf('/', prefix.length());
        byte[] bucket = decode(path, prefix.length(), slash < 0 ? path.length() : slash);
        if (bucket == null) {
            return new Bad(400, "invalid-parameter", "the bucket has a malformed percent-escape");
        }
        if (bucket.length == 0) {
            return new Bad(400, "invalid-parameter", "the bucket is empty; it must have 1 to 128 bytes");
        }
        if (bucket.length > Key.MAX_BUCKET_BYTES) {
            return new Bad(414, "bucket-too-long", "the bucket has " + bucket.length + " bytes; it must have 1 to 128");
        }
        if (slash < 0 || slash == path.length() - 1) {
            return new OfBucket(bucket, slash >= 0);
        }
        if (path.indexOf('/', slash + 1) >= 0) {
            return new Bad(400, "invalid-parameter", "a slash inside a key must be written as %2F");
        }
        byte[] name = decode(path, slash + 1, path.length());
        if (name == null) {
            return new Bad(400, "invalid-parameter", "the key has a malformed percent-escape");
        }
        if (name.length > Key.MAX_KEY_BYTES) {
            return new Bad(414, "key-too-long", "the key has " + name.length + " bytes; it must have 1 to 1024");
        }
        return new OfKey(Key.of(bucket, name));
    }

    /** Decodes a segment; returns {@code null} for a malformed escape. A non-ASCII character is one raw byte. */
    static byte @Nullable [] decode(String text, int from, int to) {
        byte[] bytes = new byte[to - from];
        int length = 0;
        for (int i = from; i < to; i++) {
            char c = text.charAt(i);
            if (c == '%') {
                int high = hex(text, i + 1, to);
                int low = hex(text, i + 2, to);
                if (high < 0 || low < 0) {
                    return null;
                }
                bytes[length++] = (byte) ((high << 4) | low);
                i += 2;
            } else {
                bytes[length++] = (byte) c;
            }
        }
        return Arrays.copyOf(bytes, length);
    }

    private static int hex(String text, int at, int to) {
        return at < to ? Character.digit(text.charAt(at), 16) : -1;
    }
}
