package io.gramme.node.store.terms;

import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The condition and direction of a find: values for the leading fields, and optionally a range of the next. It gives
 * the bounds of the entries that may match, and decides exactly whether a value does. Immutable.
 */
public final class Match {
    private static final byte[] ABOVE_ALL_TYPES = {(byte) 0xff};

    private final IndexSpec index;
    private final boolean reverse;
    /** The bounds of each field's exact encoding. */
    private final List<Bounds> fieldBounds = new ArrayList<>();

    private final Bounds entryBounds;

    /**
     * The restrictions of the field after those with a value. Each is optional, and all must hold.
     *
     * @param from the inclusive lower bound
     * @param to the exclusive upper bound
     */
    public record Range(
            @Nullable String prefix,
            @Nullable Scalar from,
            @Nullable Scalar to) {
        public static final Range ANY = new Range(null, null, null);
    }

    /** A matching term, with its encoding in an index entry. */
    @SuppressWarnings("ArrayRecordComponent") // terms are compared by their encodings
    public record Term(List<Scalar> scalars, byte[] encoded) {}

    /** Inclusive and exclusive. */
    @SuppressWarnings("ArrayRecordComponent") // bounds are never compared
    private record Bounds(byte[] lower, byte[] upper) {
        static final Bounds ANY = new Bounds(new byte[] {1}, ABOVE_ALL_TYPES);

        /** No encoding ends with the byte 255. */
        static Bounds ofPrefix(byte[] prefix) {
            byte[] upper = prefix.clone();
            upper[upper.length - 1]++;
            return new Bounds(prefix, upper);
        }

        Bounds intersect(byte[] otherLower, byte[] otherUpper) {
            return new Bounds(
                    Arrays.compareUnsigned(lower, otherLower) >= 0 ? lower : otherLower,
                    Arrays.compareUnsigned(upper, otherUpper) <= 0 ? upper : otherUpper);
        }

        boolean contains(byte[] bytes) {
            return Arrays.compareUnsigned(lower, bytes) <= 0 && Arrays.compareUnsigned(bytes, upper) < 0;
        }
    }

    /** @throws IllegalArgumentException with a message for the user, if the condition does not suit the index */
    public Match(IndexSpec index, List<Scalar> equalTo, Range range, boolean reverse) {
        boolean hasRange = !range.equals(Range.ANY);
        if (equalTo.size() + (hasRange ? 1 : 0) > index.fields().size()) {
            throw new IllegalArgumentException("the index has the fields " + String.join(" ", index.fields())
                    + ", but the find has " + equalTo.size() + (equalTo.size() == 1 ? " value" : " values")
                    + (hasRange ? " and then a prefix or range; remove one of them" : ""));
        }
        this.index = index;
        this.reverse = reverse;
        byte[] prefix = {};
        for (Scalar given : equalTo) {
            Scalar value = index.normalize(given);
            fieldBounds.add(Bounds.ofPrefix(value.exact()));
            prefix = Terms.concat(prefix, value.truncated());
        }
        fieldBounds.add(boundsOf(range, true));
        Bounds next = boundsOf(range, false);
        this.entryBounds = hasRange || equalTo.isEmpty()
                ? new Bounds(Terms.concat(prefix, next.lower), Terms.concat(prefix, next.upper))
                : Bounds.ofPrefix(prefix);
    }

    /** @param exact whether the bounds apply to exact encodings; for truncated ones they are widened */
    private Bounds boundsOf(Range range, boolean exact) {
        Scalar prefix = range.prefix == null ? null : index.normalize(Scalar.string(range.prefix));
        List<Scalar.Type> types = Stream.of(prefix, range.from, range.to)
                .flatMap(bound -> bound == null ? Stream.empty() : Stream.of(bound.type()))
                .distinct()
                .toList();
        if (types.size() > 1) {
            throw new IllegalArgumentException("the prefix and the bounds of a range must have the same type,"
                    + " for example both numbers or both strings");
        }
        Bounds bounds = types.isEmpty() ? Bounds.ANY : Bounds.ofPrefix(new byte[] {types.get(0).code});
        if (prefix != null) {
            byte[] terminated = exact ? prefix.exact() : prefix.truncated();
            bounds = Bounds.ofPrefix(Arrays.copyOf(terminated, terminated.length - 1));
        }
        if (range.from != null) {
            Scalar from = index.normalize(range.from);
            bounds = bounds.intersect(exact ? from.exact() : from.truncated(), bounds.upper);
        }
        if (range.to != null) {
            Scalar to = index.normalize(range.to);
            byte[] upper = exact || !to.fillsAnEntry() ? to.exact() : Bounds.ofPrefix(to.truncated()).upper;
            bounds = bounds.intersect(bounds.lower, upper);
        }
        return bounds;
    }

    public IndexSpec index() {
        return index;
    }

    public boolean reverse() {
        return reverse;
    }

    /** The inclusive lower bound of the entries that may match. The array must not be modified. */
    public byte[] lowerBound() {
        return entryBounds.lower;
    }

    /** The exclusive upper bound, which may be below the lower one. The array must not be modified. */
    public byte[] upperBound() {
        return entryBounds.upper;
    }

    /** Returns the first matching term of any sibling in the find's direction, or {@code null} if none matches. */
    public @Nullable Term firstTerm(LiveView view) {
        Term first = null;
        for (Sibling sibling : view.siblings()) {
            Term term = firstTerm(JsonFields.read(sibling.content().value(), index, Integer.MAX_VALUE));
            first = term != null && (first == null || precedes(term.encoded, first.encoded)) ? term : first;
        }
        return first;
    }

    /** The fields' conditions are independent, so this needs no combinations, however many a value has. */
    private @Nullable Term firstTerm(List<List<Scalar>> fields) {
        List<Scalar> scalars = new ArrayList<>(fields.size());
        byte[] encoded = {};
        for (int i = 0; i < fields.size(); i++) {
            Scalar first = null;
            byte[] firstEncoded = {};
            for (Scalar scalar : i == 0 ? fields.get(i) : Terms.orNull(fields.get(i))) {
                if (i >= fieldBounds.size() || fieldBounds.get(i).contains(scalar.exact())) {
                    byte[] truncated = scalar.truncated();
                    if (first == null || precedes(truncated, firstEncoded)) {
                        first = scalar;
                        firstEncoded = truncated;
                    }
                }
            }
            if (first == null) {
                return null;
            }
            scalars.add(first);
            encoded = Terms.concat(encoded, firstEncoded);
        }
        return new Term(scalars, encoded);
    }

    private boolean precedes(byte[] first, byte[] second) {
        int order = Arrays.compareUnsigned(first, second);
        return reverse ? order > 0 : order < 0;
    }
}
