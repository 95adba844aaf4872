package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the keys of a bucket to count or clear: all of them, or those with a prefix. Unlike a {@link KeyQuery}, it
 * has no limit and no empty prefix, so that only {@link #all()} can clear a whole bucket. Immutable.
 */
public final class KeySelection {
    private static final KeySelection ALL = new KeySelection("", null);

    private final String query;
    private final @Nullable String cursor;

    private KeySelection(String query, @Nullable String cursor) {
        this.query = query;
        this.cursor = cursor;
    }

    /** Selects every plain key and every item of the bucket. */
    public static KeySelection all() {
        return ALL;
    }

    /** Calls {@link #prefix(byte[])} with the text encoded as UTF-8. */
    public static KeySelection prefix(String prefix) {
        return prefix(Paths.nameBytes(requireNonNull(prefix, "the prefix is null")));
    }

    /**
     * Selects the plain keys that start with the given bytes, and the items of the collections whose key does.
     *
     * @throws IllegalArgumentException if the prefix is empty
     */
    public static KeySelection prefix(byte[] prefix) {
        if (requireNonNull(prefix, "the prefix is null").length == 0) {
            throw new IllegalArgumentException(
                    "the prefix is empty, so it would select the whole bucket; if that is intended, use KeySelection.all()");
        }
        return new KeySelection("prefix=" + Paths.encodeBytes(prefix), null);
    }

    /**
     * Returns a copy that resumes an earlier clear or count of the same selection.
     *
     * @param next the cursor from its progress; {@code null} or empty starts at the beginning
     */
    public KeySelection withCursor(@Nullable String next) {
        return new KeySelection(query, next == null || next.isEmpty() ? null : next);
    }

    /** Returns the query string that selects the keys, without the cursor. */
    String queryString() {
        return query;
    }

    @Nullable
    String cursor() {
        return cursor;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeySelection keys && query.equals(keys.query) && Objects.equals(cursor, keys.cursor);
    }

    @Override
    public int hashCode() {
        return Objects.hash(query, cursor);
    }

    @Override
    public String toString() {
        return "KeySelection[" + (query.isEmpty() ? "all" : query) + (cursor == null ? "" : ", cursor=" + cursor) + "]";
    }
}
