package io.gramme.client;

import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;

/** Encodes keys in request paths. Dots and all bytes that are not unreserved (RFC 3986 §2.3) are percent-encoded. */
final class Paths {
    static final String KV = "/v1/kv/";
    static final String ITEMS = "/v1/items/";
    static final String FIND = "/v1/find/";
    static final String BUCKETS = "/v1/buckets/";
    static final String INDEXES = "/v1/indexes/";
    static final String BATCH = "/v1/batch";
    static final String CLEAR = "/v1/clear/";
    static final String COUNT = "/v1/count/";
    static final String CHANGES = "/v1/changes/";
    static final String STRONG = "/v1/strong/";
    static final String LOCKS = "/v1/locks/";

    private static final String HEX = "0123456789ABCDEF";
    private static final String UNRESERVED_MARKS = "-_~";

    private Paths() {}

    /** Returns the path of a plain key or an item. */
    static String ofValue(Key key) {
        return key.isItem() ? of(ITEMS, key) + "/" + encodeBytes(key.sort()) : of(KV, key);
    }

    static String of(String prefix, Key key) {
        StringBuilder path = new StringBuilder(prefix);
        append(path, key.bucket());
        path.append('/');
        append(path, key.name());
        return path.toString();
    }

    static String encodeText(String value) {
        return encodeBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    static String encodeBytes(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        append(text, bytes);
        return text.toString();
    }

    /** Returns the UTF-8 bytes of a name. A lone surrogate would become {@code ?}, and so select another name. */
    static byte[] nameBytes(String name) {
        return Utf8Codec.exactBytes("the name", name);
    }

    private static void append(StringBuilder path, byte[] segment) {
        for (byte b : segment) {
            char c = (char) (b & 0xff);
            boolean isAlphanumeric = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (isAlphanumeric || UNRESERVED_MARKS.indexOf(c) >= 0) {
                path.append(c);
            } else {
                path.append('%').append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 15));
            }
        }
    }
}
