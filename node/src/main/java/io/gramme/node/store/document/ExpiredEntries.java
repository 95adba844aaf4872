package io.gramme.node.store.document;

import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The expired entries of a document. A patch starts a new document without them, but keeps them in the record while
 * another owner may have renewed them. The merge then makes them visible again.
 */
final class ExpiredEntries {
    /** A long cut can outlast many generations of a document. Only the first ones can be known on its other side. */
    static final int MAX_EXPIRY_TIMES = 4;

    private final List<Sibling> entries = new ArrayList<>(0);

    void add(Sibling entry) {
        entries.add(entry);
    }

    void removeIf(Predicate<Sibling> condition) {
        entries.removeIf(condition);
    }

    boolean anyMatch(Predicate<Sibling> condition) {
        return entries.stream().anyMatch(condition);
    }

    static boolean isAtOrBelow(Sibling entry, List<String> path) {
        List<String> entryPath = Objects.requireNonNull(Field.pathOf(entry.entry()));
        return entryPath.size() >= path.size()
                && entryPath.subList(0, path.size()).equals(path);
    }

    /** Adds the entries that expired after a time to a new record's siblings, with the exclusions of their arrays. */
    void addRetained(List<Sibling> siblings, KeyRecord base, long afterMillis) {
        List<Long> times = entries.stream()
                .map(entry -> entry.content().expiryMillis())
                .filter(millis -> millis > afterMillis)
                .distinct()
                .sorted()
                .limit(MAX_EXPIRY_TIMES)
                .toList();
        if (times.isEmpty()) {
            return;
        }
        Set<List<String>> registerPaths = new HashSet<>();
        for (Sibling entry : entries) {
            if (times.contains(entry.content().expiryMillis())) {
                siblings.add(entry);
                if (entry.entry() instanceof DocumentEntry.Register register) {
                    registerPaths.add(register.path());
                }
            }
        }
        Set<Dot> dots = new HashSet<>();
        siblings.forEach(sibling -> dots.add(sibling.dot()));
        for (Sibling sibling : base.siblings()) {
            if (sibling.entry() instanceof DocumentEntry.Exclusion exclusion
                    && registerPaths.contains(exclusion.path())
                    && dots.add(sibling.dot())) {
                siblings.add(sibling);
            }
        }
    }
}
