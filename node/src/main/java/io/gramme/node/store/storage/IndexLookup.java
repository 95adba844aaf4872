package io.gramme.node.store.storage;

/** The result of an index lookup. */
public sealed interface IndexLookup {
    /** The key exists at the entry's location. */
    record Hit(IndexEntry entry) implements IndexLookup {}

    /** The key was removed; the entry is its removal. */
    record Removed(IndexEntry entry) implements IndexLookup {}

    /** The index has no entry for the key. */
    record Missing() implements IndexLookup {
        public static final Missing MISSING = new Missing();
    }

    /** A part of the index that may hold the key's newest entry is unreadable. Must never be treated as a miss. */
    record Damaged(IndexDamage damage) implements IndexLookup {}

    /** {@link Hit} or {@link Removed}, depending on the entry. */
    static IndexLookup of(IndexEntry entry) {
        return entry.removed() ? new Removed(entry) : new Hit(entry);
    }
}
