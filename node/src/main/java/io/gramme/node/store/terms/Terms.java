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

/**
 * The terms under which a replica indexes a record. They depend neither on the clock nor on the bucket's settings, and
 * cover every stored version, visible or not. A merge only selects among versions, so one of the replicas of a read has
 * each term of the result. The exceptions are values that only the merge creates: the sum of a counter, and a
 * combination of fields that no single replica holds.
 *
 * @param encoded the concatenated, truncated encodings of each term's scalars; must not be modified
 * @param expiryMillis the time at which the record's last value expires, or 0 for never
 */
public record Terms(NavigableSet<byte[]> encoded, long expiryMillis) {
    /** The most terms that one record may have in one index. */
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
        return value.length() <= MAX_VALUE_BYTES && addProduct(JsonFields.read(value, index.paths()), newSet());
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
        LiveView renderedAt(long timeMillis) {
            return renderings.computeIfAbsent(timeMillis, time -> DocumentRenderer.view(record, time));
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
            List<List<Scalar>> fields = JsonFields.read(value, index.paths());
            if (!addProduct(fields, terms)) {
                return false;
            }
            addToUnion(fields, union);
            anyLacksField |= fields.stream().anyMatch(field -> field.isEmpty() || field.contains(Scalar.NULL));
        }
        if (source.record.isDocument()) {
            return addDocumentFields(index, source, union) && addProduct(union, terms);
        }
        // If the bucket is or becomes a merge bucket, a read takes the missing fields of a value from its siblings.
        return values.size() < 2 || !anyLacksField || addProduct(union, terms);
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

    /** Adds the stored scalars of each field, and those that only rendering shows: sums and absent fields. */
    private static boolean addDocumentFields(IndexSpec index, Source source, List<List<Scalar>> union) {
        List<List<String>> paths = index.paths();
        boolean needsRendering = paths.size() > 1;
        Set<Long> times = new TreeSet<>(Set.of(0L));
        for (Sibling sibling : source.record.siblings()) {
            DocumentEntry entry = sibling.entry();
            if (entry instanceof DocumentEntry.Register register && paths.contains(register.path())) {
                JsonFields.addScalars(register.json(), union.get(paths.indexOf(register.path())));
            } else if (entry instanceof DocumentEntry.Element element && paths.contains(element.path())) {
                JsonFields.addScalars(element.json(), union.get(paths.indexOf(element.path())));
            }
            needsRendering |= entry instanceof DocumentEntry.Share share && paths.contains(share.path());
            times.add(sibling.content().expiryMillis());
        }
        if (!needsRendering || times.size() > 1 + MAX_EXPIRY_TIMES) {
            return !needsRendering;
        }
        for (long timeMillis : times) {
            for (Sibling rendered : source.renderedAt(timeMillis).siblings()) {
                addToUnion(JsonFields.read(rendered.content().value(), paths), union);
            }
        }
        return true;
    }

    /** Adds every combination of one scalar from each field. */
    private static boolean addProduct(List<List<Scalar>> fields, Set<byte[]> terms) {
        List<byte[]> prefixes = List.of(new byte[0]);
        for (int i = 0; i < fields.size() && !prefixes.isEmpty(); i++) {
            if (fields.get(i).size() > MAX_ELEMENTS) {
                return false;
            }
            Set<byte[]> scalars = newSet();
            for (Scalar scalar : i == 0 ? fields.get(i) : orNull(fields.get(i))) {
                if (scalars.add(scalar.truncated()) && scalars.size() * prefixes.size() > MAX_TERMS) {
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
        return terms.size() <= MAX_TERMS;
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
