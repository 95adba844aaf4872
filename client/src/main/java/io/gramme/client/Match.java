package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.json.JsonObject;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects the rows of an {@link Index}: values for its leading fields, and optionally a prefix or bounds for the next
 * field. Immutable.
 *
 * <pre>{@code
 * Match.equalTo("open").from("2026-03").reversed().withLimit(20)
 * Match.all().from(18).to(65)
 * Match.all().prefix("Gh").keysOnly()
 * }</pre>
 *
 * <p>A value is a string, a number, a boolean or {@code null}; an enum constant stands for its name, and a UUID for
 * its text. Numbers are compared as decimals and never equal strings. A range contains only values of its bounds' type.
 */
public final class Match {
    private static final int MAX_LIMIT = 1000;
    private static final Match ALL = new Match(Map.of());

    /** The parameters of the request, not yet percent-encoded. */
    private final Map<String, String> parameters;

    private Match(Map<String, String> parameters) {
        this.parameters = parameters;
    }

    /** Selects all rows, in ascending order and in pages of up to 100. */
    public static Match all() {
        return ALL;
    }

    /**
     * Selects the rows whose leading fields have the given values. Pass the values of all such fields in one call.
     *
     * @throws IllegalArgumentException if there is no value, or one that is not a JSON scalar
     */
    public static Match equalTo(@Nullable Object @Nullable ... values) {
        if (values != null && values.length == 0) {
            throw new IllegalArgumentException("equalTo needs a value; use Match.all() to select every row");
        }
        // Java passes a single null literal as the array.
        String scalars = values == null
                ? "null"
                : Arrays.stream(values).map(Match::toJson).collect(Collectors.joining(","));
        return ALL.with("eq", "[" + scalars + "]");
    }

    /** Returns a copy in which the next field must be a string that starts with the given text. */
    public Match prefix(String text) {
        return with("prefix", requireNonNull(text, "the prefix is null: omit it instead"));
    }

    /** Returns a copy with an inclusive lower bound for the next field. */
    public Match from(Object lowest) {
        return with("from", toJson(requireNonNull(lowest, "the lower bound is null: omit it instead")));
    }

    /** Returns a copy with an exclusive upper bound for the next field. */
    public Match to(Object end) {
        return with("to", toJson(requireNonNull(end, "the upper bound is null: omit it instead")));
    }

    /** Returns a copy that selects the same rows in the opposite order. */
    public Match reversed() {
        return with("reverse", parameters.containsKey("reverse") ? null : "true");
    }

    /** Returns a copy whose rows have keys and terms, but no values. A quorum still confirms each row. */
    public Match keysOnly() {
        return with("values", "false");
    }

    /**
     * Returns a copy with the given maximum number of rows <em>per page</em>, from 1 to 1000. A stream continues with
     * the next page; use {@link java.util.stream.Stream#limit} to limit the total.
     */
    public Match withLimit(int rowsPerPage) {
        if (rowsPerPage < 1 || rowsPerPage > MAX_LIMIT) {
            throw new IllegalArgumentException("the limit is " + rowsPerPage + ", but a page holds 1 to " + MAX_LIMIT
                    + " rows; to read more, use a stream over all pages");
        }
        return with("limit", Integer.toString(rowsPerPage));
    }

    /**
     * Returns a copy that continues an earlier find with the same condition and direction.
     *
     * @param next the cursor of a {@link RowPage}; {@code null} or empty starts at the beginning
     */
    public Match withCursor(@Nullable String next) {
        return with("cursor", next == null || next.isEmpty() ? null : next);
    }

    /** Returns a copy that requires responses from the given number of owners (R) instead of the bucket's setting. */
    public Match withR(int owners) {
        return with("r", Integer.toString(owners));
    }

    private Match with(String name, @Nullable String value) {
        Map<String, String> changed = new TreeMap<>(parameters);
        changed.compute(name, (key, previous) -> value);
        return new Match(changed);
    }

    private static String toJson(@Nullable Object value) {
        if (value instanceof CharSequence || value instanceof Character || value instanceof UUID) {
            return JsonObject.literalOf(value.toString());
        } else if (value instanceof Enum<?> constant) {
            return JsonObject.literalOf(constant.name());
        }
        String literal = String.valueOf(value);
        if (value == null
                || value instanceof Boolean
                || (value instanceof Number && !literal.endsWith("Infinity") && !literal.equals("NaN"))) {
            return literal;
        }
        throw new IllegalArgumentException(
                "an index cannot hold the " + value.getClass().getSimpleName() + " " + literal
                        + "; pass the string, finite number or boolean that the stored JSON contains");
    }

    Match forCounting() {
        return keysOnly().withLimit(MAX_LIMIT);
    }

    boolean hasValues() {
        return !parameters.containsKey("values");
    }

    String queryString() {
        return parameters.entrySet().stream()
                .map(parameter -> parameter.getKey() + "=" + Paths.encodeText(parameter.getValue()))
                .collect(Collectors.joining("&"));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Match match && parameters.equals(match.parameters);
    }

    @Override
    public int hashCode() {
        return parameters.hashCode();
    }

    @Override
    public String toString() {
        return "Match" + parameters;
    }
}
