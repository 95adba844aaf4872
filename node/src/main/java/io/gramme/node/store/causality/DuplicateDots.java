package io.gramme.node.store.causality;

import java.util.Comparator;

/** Keeps the merge deterministic if one dot identifies two writes, which can happen only if an actor was reused. */
final class DuplicateDots {
    /**
     * All releases must choose alike. The order depends on the names in these records, so {@code DuplicateDotsTest}
     * pins it.
     */
    private static final Comparator<Sibling> ORDER = Comparator.comparingLong(Sibling::hlc)
            .thenComparing(sibling -> sibling.content().tombstone())
            .thenComparing(sibling -> sibling.content().value(), ValueBytes::compare)
            .thenComparing(sibling -> String.valueOf(sibling.content()))
            .thenComparing(sibling -> String.valueOf(sibling.request()))
            .thenComparing(sibling -> String.valueOf(sibling.entry()));

    private DuplicateDots() {}

    /** Returns the greater of the two by timestamp, then by content. */
    static Sibling choose(Sibling first, Sibling second) {
        return ORDER.compare(first, second) >= 0 ? first : second;
    }
}
