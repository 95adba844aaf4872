package io.gramme.node.api.http.exchange;

import io.gramme.ring.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A parsed request path under {@code /v1/kv/} or a similar prefix. Segments are percent-decoded to bytes exactly
 * once, so {@code .}, {@code ..}, {@code %2F} and invalid UTF-8 are ordinary keys.
 */
public sealed interface KvPath {
    /** The prefix of {@code /v1/kv/{bucket}/{key}}. */
    String KV_PREFIX = "/v1/kv/";

    /** The prefix of {@code /v1/items/{bucket}/{key}/{sort}}. */
    String ITEMS_PREFIX = "/v1/items/";

    /** The prefix of {@code /v1/strong/{bucket}/{key}}. */
    String STRONG_PREFIX = "/v1/strong/";

    /** The prefix of {@code /v1/locks/{bucket}/{name}}. */
    String LOCKS_PREFIX = "/v1/locks/";

    /** A bucket and a key, or an item. */
    record OfKey(Key key) implements KvPath {}

    /**
     * A bucket without a key: {@code /v1/kv/cart} or {@code /v1/kv/cart/}.
     *
     * @param emptyKey whether the path ends with a slash, which suggests a missing key
     */
    record OfBucket(byte[] bucket, boolean emptyKey) implements KvPath {}

    /** An invalid path: a malformed escape, an empty or overlong segment, or an extra slash. */
    record Invalid(int status, String type, String detail) implements KvPath {
        public Problem problem() {
            return Problem.of(status, type, detail);
        }
    }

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
            return new Invalid(400, "invalid-parameter", "the bucket has a malformed percent-escape");
        }
        if (bucket.length == 0) {
            return new Invalid(400, "invalid-parameter", "the bucket is empty; it must have 1 to 128 bytes");
        }
        if (bucket.length > Key.MAX_BUCKET_BYTES) {
            return new Invalid(
                    414, "bucket-too-long", "the bucket has " + bucket.length + " bytes; it must have 1 to 128");
        }
        if (slash < 0 || slash == path.length() - 1) {
            return new OfBucket(bucket, slash >= 0);
        }
        if (path.indexOf('/', slash + 1) >= 0) {
            return new Invalid(400, "invalid-parameter", "a slash inside a key must be written as %2F");
        }
        byte[] name = decode(path, slash + 1, path.length());
        if (name == null) {
            return new Invalid(400, "invalid-parameter", "the key has a malformed percent-escape");
        }
        if (name.length > Key.MAX_KEY_BYTES) {
            return new Invalid(414, "key-too-long", "the key has " + name.length + " bytes; it must have 1 to 1024");
        }
        return new OfKey(Key.of(bucket, name));
    }

    /** Parses a path under {@link #ITEMS_PREFIX}. A path without a sort key yields the plain key of the collection. */
    static KvPath parseItem(String path) {
        int afterBucket = path.indexOf('/', ITEMS_PREFIX.length());
        int afterKey = afterBucket < 0 ? -1 : path.indexOf('/', afterBucket + 1);
        KvPath collection = parse(afterKey < 0 ? path : path.substring(0, afterKey), ITEMS_PREFIX);
        if (afterKey < 0 || !(collection instanceof OfKey keyPath)) {
            return collection;
        }
        if (path.indexOf('/', afterKey + 1) >= 0) {
            return new Invalid(400, "invalid-parameter", "a slash inside a key or sort key must be written as %2F");
        }
        byte[] sort = decode(path, afterKey + 1, path.length());
        return sort == null
                ? new Invalid(400, "invalid-parameter", "the sort key has a malformed percent-escape")
                : item(keyPath.key(), sort);
    }

    /** Returns an item of a collection, or the reason why the sort key is invalid. */
    static KvPath item(Key collection, byte[] sort) {
        if (sort.length == 0) {
            return new Invalid(400, "invalid-parameter", "the sort key is empty; it must have at least 1 byte");
        }
        Invalid tooLong = checkSortLength(collection, "the sort key", sort);
        return tooLong == null ? new OfKey(collection.item(sort)) : tooLong;
    }

    /** Checks the length of a sort key or of a bound on sort keys. Returns {@code null} if it is within the limit. */
    static @Nullable Invalid checkSortLength(Key collection, String subject, byte[] sort) {
        int keyBytes = collection.name().length;
        return keyBytes + sort.length <= Key.MAX_KEY_BYTES
                ? null
                : new Invalid(
                        414,
                        "key-too-long",
                        "the key has " + keyBytes + " bytes and " + subject + " has " + sort.length
                                + "; together they may have at most " + Key.MAX_KEY_BYTES);
    }

    /** Applies the parameter {@code sort}, if the query has it, to a path that names a key. */
    static KvPath withSort(KvPath path, Query query) {
        return path instanceof OfKey keyPath && query.has("sort") ? item(keyPath.key(), query.bytes("sort")) : path;
    }

    /** Applies the parameter {@code strong}, if the query sets it, to a path that names a key. */
    static KvPath withStrong(KvPath path, Query query) {
        if (!query.flag("strong") || !(path instanceof OfKey keyPath)) {
            return path;
        }
        return keyPath.key().isItem()
                ? new Invalid(400, "invalid-parameter", "a strong key has no sort key; omit either strong or sort")
                : new OfKey(keyPath.key().strong());
    }

    /** Decodes a segment; returns {@code null} for a malformed escape. A non-ASCII character is one raw byte. */
    static byte @Nullable [] decode(String text, int from, int to) {
        byte[] bytes = new byte[to - from];
        int length = 0;
        for (int i = from; i < to; i++) {
            char c = text.charAt(i);
            if (c == '%') {
                int high = hexDigit(text, i + 1, to);
                int low = hexDigit(text, i + 2, to);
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

    private static int hexDigit(String text, int index, int to) {
        return index < to ? Character.digit(text.charAt(index), 16) : -1;
    }
}
