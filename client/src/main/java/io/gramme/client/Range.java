package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Selects items of a collection by their sort keys, which are ordered as unsigned bytes. Immutable.
 *
 * <pre>{@code
 * Range.all().reversed().withLimit(50)                            // pages of 50, highest sort key first
 * Range.prefix("2026-03")
 * Range.all().from(noon, SortKeys.instants()).to(midnight, SortKeys.instants())
 * }</pre>
 *
 * <p>A prefix and bounds may be combined, and select the same items in both directions. Text is encoded as UTF-8. An
 * empty prefix or bound is the same as none, except that {@code clear} rejects it.
 */
public final class Range {
    private static final int MAX_LIMIT = 1000;
    private static final byte[] NO_BYTES = {};
    private static final Range ALL = new Range(new Bounds(null, null, NO_BYTES, null), false, null, null, null);

    private final Bounds bounds;
    private final boolean reverse;
    private final @Nullable Integer limit;
    private final @Nullable String cursor;
    private final @Nullable Integer r;

    /**
     * The prefix and bounds as the caller gave them; {@code null} if absent.
     *
     * @param start the lowest sort key that the lower bound admits, which is above {@code from} if that is exclusive
     */
    private record Bounds(byte @Nullable [] prefix, byte @Nullable [] from, byte[] start, byte @Nullable [] to) {
        Bounds {
            if (from != null && to != null && to.length > 0 && Arrays.compareUnsigned(from, to) > 0) {
                throw new IllegalArgumentException("the lower bound '" + Paths.encodeBytes(from)
                        + "' is above the upper bound '" + Paths.encodeBytes(to)
                        + "'; swap them, and use reversed() for descending order");
            }
        }

        /** The lower bound to send. {@code after(x).to(x)} is an empty range, but a node would reject it. */
        byte[] lowerBound() {
            return to != null && to.length > 0 && Arrays.compareUnsigned(start, to) > 0 ? to : start;
        }
    }

    private Range(
            Bounds bounds, boolean reverse, @Nullable Integer limit, @Nullable String cursor, @Nullable Integer r) {
        this.bounds = bounds;
        this.reverse = reverse;
        this.limit = limit;
        this.cursor = cursor;
        this.r = r;
    }

    /** Returns the range of all items, in ascending order and in pages of up to 100. */
    public static Range all() {
        return ALL;
    }

    /** Returns the range of the items whose sort key starts with the given text. */
    public static Range prefix(String prefix) {
        return prefix(utf8(prefix));
    }

    /** Returns the range of the items whose sort key starts with the given bytes. */
    public static Range prefix(byte[] prefix) {
        return ALL.with(new Bounds(prefix.clone(), null, NO_BYTES, null));
    }

    /** Returns the range of the items whose sort key starts with an encoded value; see {@link SortKeys#leading}. */
    public static <S> Range prefix(S prefix, Codec<S> codec) {
        return prefix(encode(prefix, codec));
    }

    /** Returns a copy with an inclusive lower bound. */
    public Range from(String lowest) {
        return from(utf8(lowest));
    }

    /**
     * Returns a copy with an inclusive lower bound.
     *
     * @throws IllegalArgumentException if it is above the upper bound
     */
    public Range from(byte[] lowest) {
        return with(new Bounds(bounds.prefix, lowest.clone(), lowest.clone(), bounds.to));
    }

    /** Returns a copy with an inclusive lower bound. */
    public <S> Range from(S lowest, Codec<S> codec) {
        return from(encode(lowest, codec));
    }

    /**
     * Returns a copy with an exclusive lower bound, such as the last sort key that a reader has processed. If the bound
     * is the {@linkplain SortKeys#leading first part} of a pair, all pairs with that first part are excluded.
     */
    public <S> Range after(S sort, Codec<S> codec) {
        byte[] bound = encode(sort, codec).clone();
        return with(new Bounds(bounds.prefix, bound, SortKeys.boundAbove(bound, codec), bounds.to));
    }

    /** Returns a copy with an exclusive upper bound. */
    public Range to(String end) {
        return to(utf8(end));
    }

    /**
     * Returns a copy with an exclusive upper bound.
     *
     * @throws IllegalArgumentException if it is below the lower bound
     */
    public Range to(byte[] end) {
        return with(new Bounds(bounds.prefix, bounds.from, bounds.start, end.clone()));
    }

    /** Returns a copy with an exclusive upper bound. */
    public <S> Range to(S end, Codec<S> codec) {
        return to(encode(end, codec));
    }

    /** Returns a copy that selects the same items in the opposite order. */
    public Range reversed() {
        return new Range(bounds, !reverse, limit, cursor, r);
    }

    /**
     * Returns a copy with the given maximum number of items <em>per page</em>, from 1 to 1000. A stream continues with
     * the next page; use {@link java.util.stream.Stream#limit} to limit the total.
     */
    public Range withLimit(int itemsPerPage) {
        if (itemsPerPage < 1 || itemsPerPage > MAX_LIMIT) {
            throw new IllegalArgumentException("the limit is " + itemsPerPage + ", but a page holds 1 to " + MAX_LIMIT
                    + " items; to read more, use a stream over all pages");
        }
        return new Range(bounds, reverse, itemsPerPage, cursor, r);
    }

    /**
     * Returns a copy that continues an earlier request with the same prefix, bounds and direction.
     *
     * @param next the cursor of an {@link ItemPage}, or from the progress of a clear or count; {@code null} or empty
     *     starts at the beginning
     */
    public Range withCursor(@Nullable String next) {
        return new Range(bounds, reverse, limit, next == null || next.isEmpty() ? null : next, r);
    }

    /** Returns a copy that requires responses from the given number of owners (R) instead of the bucket's setting. */
    public Range withR(int owners) {
        return new Range(bounds, reverse, limit, cursor, owners);
    }

    private Range with(Bounds other) {
        return new Range(other, reverse, limit, cursor, r);
    }

    private static byte[] utf8(String text) {
        return Paths.nameBytes(text);
    }

    private static <S> byte[] encode(S value, Codec<S> codec) {
        return AsyncBucket.encodeKey(requireNonNull(value, "the prefix or bound is null: omit it instead"), codec);
    }

    /** Returns this range, unless a clear would delete more of it than the caller is likely to expect. */
    Range requireClearable() {
        if (limit != null) {
            throw new IllegalArgumentException("clear takes no limit, because it deletes everything that the prefix "
                    + "and bounds select; remove withLimit, or read the keys and delete them in a batch");
        }
        rejectEmpty("prefix", bounds.prefix);
        rejectEmpty("lower bound", bounds.from);
        rejectEmpty("upper bound", bounds.to);
        return this;
    }

    private static void rejectEmpty(String name, byte @Nullable [] bytes) {
        if (bytes != null && bytes.length == 0) {
            throw new IllegalArgumentException(
                    "the " + name + " is empty, so it would not restrict what clear deletes; "
                            + "if that is intended, omit it, as in Range.all()");
        }
    }

    @Nullable
    String cursor() {
        return cursor;
    }

    /** Returns the query string that selects the items, without the direction, limit and cursor. */
    String selectionQuery() {
        return selectionParameters().toString();
    }

    /** Returns the query string of a request for one page. */
    String queryString(boolean withValues) {
        StringJoiner query = selectionParameters();
        add(query, "reverse", reverse ? true : null);
        add(query, "limit", limit);
        add(query, "values", withValues ? null : false);
        add(query, "cursor", cursor == null ? null : Paths.encodeText(cursor));
        return query.toString();
    }

    private StringJoiner selectionParameters() {
        StringJoiner query = new StringJoiner("&");
        add(query, "prefix", percentEncode(bounds.prefix));
        add(query, "from", percentEncode(bounds.lowerBound()));
        add(query, "to", percentEncode(bounds.to));
        add(query, "r", r);
        return query;
    }

    private static @Nullable String percentEncode(byte @Nullable [] bytes) {
        return bytes == null || bytes.length == 0 ? null : Paths.encodeBytes(bytes);
    }

    private static void add(StringJoiner query, String name, @Nullable Object value) {
        if (value != null) {
            query.add(name + "=" + value);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Range range && queryString(true).equals(range.queryString(true));
    }

    @Override
    public int hashCode() {
        return queryString(true).hashCode();
    }

    @Override
    public String toString() {
        return "Range[" + queryString(true) + "]";
    }
}
