package io.gramme.client;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/** The point at which a change feed begins. Immutable. */
public final class From {
    private static final From NOW = new From("from=now");
    private static final From START = new From("from=start");

    private final String query;

    private From(String query) {
        this.query = query;
    }

    /** Delivers the changes that are made after the feed has started. */
    public static From now() {
        return NOW;
    }

    /**
     * Delivers an initial copy of the existing keys, interleaved with changes. The page that completes the copy is
     * {@linkplain ChangePage#synced() synced}.
     */
    public static From start() {
        return START;
    }

    /**
     * Continues after a page of an earlier feed with the same bucket, prefix and part.
     *
     * @param cursor the {@link ChangePage#cursor()}; surrounding whitespace and a byte-order mark are ignored
     * @throws IllegalArgumentException if the cursor is empty
     */
    public static From cursor(String cursor) {
        requireNonNull(cursor, "the cursor is null: use From.start() or From.now() if none has been saved");
        String text = cursor.replace("\uFEFF", "").strip();
        if (text.isEmpty()) {
            throw new IllegalArgumentException(
                    "the cursor is empty: use From.start() or From.now() if none has been saved");
        }
        return new From("cursor=" + Paths.encodeText(text));
    }

    String toQueryString() {
        return query;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof From from && query.equals(from.query);
    }

    @Override
    public int hashCode() {
        return query.hashCode();
    }

    @Override
    public String toString() {
        return "From[" + query + "]";
    }
}
