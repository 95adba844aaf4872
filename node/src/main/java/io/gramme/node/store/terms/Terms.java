package io.gramme.node.store.terms;

import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.DocumentRenderer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The terms under which a replica indexes a record. They depend neither on the clock nor on the bucket's settings, and
 * cover every stored version, visible or not. A merge only selects among versions, so one of the replicas of a read has
 * each term of the result. The exceptions are values that only the merge creates: the sum of a counter, a position
 * in a patched array, and a combination of fields that no single replica holds.
 *
 * @param encoded the concatenated, truncated encodings of each term's scalars; must not be modified
 * @param expiryMillis the time at which the record's last value expires, or 0 for never
 */
public record Terms(NavigableSet<byte[]> encoded, long expiryMillis) {
    /** The most terms that one record may have in one index, not counting the elements that patches removed. */
    public static final int MAX_TERMS = 1_024;
    /** The most bytes of values that are parsed for one record. */
    public static final int MAX_VALUE_BYTES = 2 << 20;

    /** The terms of an absent record. */
    public static final Terms NONE = new Terms(newSet(), 0);

    /** Bounds the time for an array whose repeated elements give few terms. */
    static final int MAX_ELEMENTS = 32 * MAX_TERMS;

    /** Bounds how often a document is rendered. */
    private static final int MAX_EXPIRY_TIMES = 16;

    /**
     * Replaces the terms of a record that exceeds a limit or cannot be read. It precedes all other terms, and every
     * find reads the keys that have it.
     */
    public static byte[] overflowTerm() {
        return new byte[1];
    }

    public static Terms overflow(long expiryMillis) {
        NavigableSet<byte[]> terms = newSet();
        terms.add(overflowTerm());
        return new Terms(terms, expiryMillis);
    }

    public boolean isOverflow() {
        return !encoded.isEmpty() && encoded.first().length == 1;
    }

    /** Whether a value on its own stays within the limits of an index. */
    public static boolean fits(IndexSpec index, ValueBytes value) {
        return value.length() <= MAX_VALUE_BYTES && addProduct(JsonFields.read(value, index), newSet(), MAX_TERMS);
    }

    /** The terms of a value on its own. Beyond the limit, it returns only some. */
    public static Set<byte[]> ofValue(IndexSpec index, ValueBytes value) {
        Set<byte[]> terms = newSet();
        addProduct(JsonFields.read(value, index), terms, MAX_TERMS);
        return terms;
    }

    public static Terms of(IndexSpec index, KeyRecord record) {
        return extractor(record).apply(index);
    }

    /** Returns a record's terms for several indexes, and renders a document only once for all. Not thread-safe. */
    public static Function<IndexSpec, Terms> extractor(KeyRecord record) {
        Source source = new Source(record, new HashMap<>(0));
        return index -> of(index, source);
    }

    private record Source(KeyRecord record, Map<Long, LiveView> renderings) {
        /** The values that a merge bucket shows as the siblings expire; {@code null} if there are too many times. */
        @Nullable
        List<ValueBytes> renderedValues() {
            Set<Long> times = new TreeSet<>(Set.of(0L));
            record.siblings().forEach(sibling -> times.add(sibling.content().expiryMillis()));
            if (times.size() > 1 + MAX_EXPIRY_TIMES) {
                return null;
            }
            return times.stream()
                    .map(timeMillis ->
                            renderings.computeIfAbsent(timeMillis, time -> DocumentRenderer.view(record, time)))
                    .flatMap(view -> view.siblings().stream())
                    .map(sibling -> sibling.content().value())
                    .toList();
        }
    }

    private static Terms of(IndexSpec index, Source source) {
        List<ValueBytes> values = new ArrayList<>(1);
        long valueBytes = 0;
        long lastExpiryMillis = 0;
        for (Sibling sibling : source.record.siblings()) {
            if (sibling.content().isLiveAt(0)) {
                long expiryMillis = sibling.content().expiryMillis();
                lastExpiryMillis = expiryMillis == 0 ? Long.MAX_VALUE : Math.max(lastExpiryMillis, expiryMillis);
                if (sibling.entry() == null) {
                    values.add(sibling.content().value());
                    valueBytes += sibling.content().value().length();
                }
            }
        }
        long expiryMillis = lastExpiryMillis == Long.MAX_VALUE ? 0 : lastExpiryMillis;
        NavigableSet<byte[]> terms = newSet();
        return valueBytes <= MAX_VALUE_BYTES && addTerms(index, source, values, terms)
                ? new Terms(terms, expiryMillis)
                : overflow(expiryMillis);
    }

    /** Returns whether the terms stay within the limits, like the methods below. */
    private static boolean addTerms(IndexSpec index, Source source, List<ValueBytes> values, Set<byte[]> terms) {
        List<List<Scalar>> union = JsonFields.emptyFields(index.fields().size());
        boolean anyLacksField = false;
        for (ValueBytes value : values) {
            List<List<Scalar>> fields = JsonFields.read(value, index);
            if (!addProduct(fields, terms, MAX_TERMS)) {
                return false;
            }
            addToUnion(fields, union);
            anyLacksField |= fields.stream().anyMatch(field -> field.isEmpty() || field.contains(Scalar.NULL));
        }
        if (source.record.isDocument()) {
            int removed = index.entersArrays() ? Math.min(MAX_TERMS, removedElements(index, source.record)) : 0;
            return addDocumentFields(index, source, union) && addProduct(union, terms, MAX_TERMS + removed);
        } else if (values.size() < 2 || !anyLacksField || (union.size() == 1 && index.entersArrays())) {
            return true;
        }
        // If the bucket is or becomes a merge bucket, a read takes the missing fields of a value from its siblings.
        List<ValueBytes> merged = index.entersArrays() ? source.renderedValues() : null;
        return merged == null
                ? addProduct(union, terms, MAX_TERMS)
                : merged.stream().allMatch(value -> addProduct(JsonFields.read(value, index), terms, MAX_TERMS));
    }

    /**
     * Counts the elements that patches have removed from the indexed arrays of a document. They keep their terms,
     * because a merge can drop the removal and keep the array.
     */
    public static int removedElements(IndexSpec index, KeyRecord record) {
        return (int) record.siblings().stream()
                .filter(sibling -> sibling.entry() instanceof DocumentEntry.Exclusion exclusion
                        && index.paths().contains(exclusion.path()))
                .count();
    }

    private static void addToUnion(List<List<Scalar>> fields, List<List<Scalar>> union) {
        for (int i = 0; i < fields.size(); i++) {
            union.get(i).addAll(i == 0 ? fields.get(i) : orNull(fields.get(i)));
        }
    }

    /** A field after the first counts as null if it has no scalar. */
    static List<Scalar> orNull(List<Scalar> laterField) {
        return laterField.isEmpty() ? List.of(Scalar.NULL) : laterField;
    }

    /** Adds the stored scalars of each field, and those that only rendering shows: sums, positions and absent fields. */
    private static boolean addDocumentFields(IndexSpec index, Source source, List<List<Scalar>> union) {
        boolean needsRendering = union.size() > 1;
        for (Sibling sibling : source.record.siblings()) {
            DocumentEntry entry = sibling.entry();
            if (entry instanceof DocumentEntry.Register register) {
                JsonFields.addScalars(register.json(), register.path(), index, union);
            } else if (entry instanceof DocumentEntry.Element element) {
                JsonFields.addScalars(element.json(), element.path(), index, union);
                needsRendering |= selectsPositionIn(element.path(), index);
            } else if (entry instanceof DocumentEntry.Exclusion exclusion) {
                needsRendering |= selectsPositionIn(exclusion.path(), index);
            }
            needsRendering |=
                    entry instanceof DocumentEntry.Share share && index.paths().contains(share.path());
        }
        List<ValueBytes> rendered = needsRendering ? source.renderedValues() : List.of();
        if (rendered != null) {
            rendered.forEach(value -> addToUnion(JsonFields.read(value, index), union));
        }
        return rendered != null;
    }

    private static boolean selectsPositionIn(List<String> array, IndexSpec index) {
        return index.entersArrays()
                && index.paths().stream()
                        .anyMatch(path -> path.size() > array.size()
                                && PointerWalk.leadsTo(array, path)
                                && PointerWalk.positionOf(path.get(array.size())) >= 0);
    }

    /** Adds every combination of one scalar from each field. */
    private static boolean addProduct(List<List<Scalar>> fields, Set<byte[]> terms, int maxTerms) {
        List<byte[]> prefixes = List.of(new byte[0]);
        for (int i = 0; i < fields.size() && !prefixes.isEmpty(); i++) {
            if (fields.get(i).size() > MAX_ELEMENTS) {
                return false;
            }
            Set<byte[]> scalars = newSet();
            for (Scalar scalar : i == 0 ? fields.get(i) : orNull(fields.get(i))) {
                if (scalars.add(scalar.truncated()) && scalars.size() * prefixes.size() > maxTerms) {
                    return false;
                }
            }
            List<byte[]> longer = new ArrayList<>(scalars.size() * prefixes.size());
            for (byte[] prefix : prefixes) {
                scalars.forEach(scalar -> longer.add(concat(prefix, scalar)));
            }
            prefixes = longer;
        }
        terms.addAll(prefixes);
        return terms.size() <= maxTerms;
    }

    static byte[] concat(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    private static NavigableSet<byte[]> newSet() {
        return new TreeSet<>(Arrays::compareUnsigned);
    }
}
