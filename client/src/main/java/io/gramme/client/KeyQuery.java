package io.gramme.client;

import org.jspecify.annotations.Nullable;

/**
 * Selects the keys of a bucket to list.
 *
 * @param prefix the bytes that keys must start with; empty for all keys
 * @param limit the maximum number of keys per page, from 1 to 1000
 * @param cursor {@link KeyPage#next()} of the previous page, or {@code null} for the first page
 */
public record KeyQuery(byte[] prefix, int limit, @Nullable String cursor) {
    private static final int MAX_LIMIT = 1000;

    public KeyQuery {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("limit must be 1.." + MAX_LIMIT);
        }
    }

    /** Returns a query for all keys, starting at the first page. */
    public static KeyQuery all() {
        return new KeyQuery(new byte[0], MAX_LIMIT, null);
    }

    /** Returns a copy that selects only keys with the given prefix, encoded as UTF-8. */
    public KeyQuery withPrefix(String text) {
        return new KeyQuery(Paths.nameBytes(text), limit, cursor);
    }

    /** Returns a copy with the given maximum number of keys per page, from 1 to 1000. */
    public KeyQuery withLimit(int maxKeys) {
        return new KeyQuery(prefix, maxKeys, cursor);
    }

    /** Returns a copy that continues at a cursor from {@link KeyPage#next()}. */
    public KeyQuery from(String next) {
        return new KeyQuery(prefix, limit, next);
    }

    String queryString() {
        return "limit=" + limit
                + (prefix.length == 0 ? "" : "&prefix=" + Paths.encodeBytes(prefix))
                + (cursor == null ? "" : "&cursor=" + Paths.encodeText(cursor));
    }
}
