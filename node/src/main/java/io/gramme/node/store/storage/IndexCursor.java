package io.gramme.node.store.storage;

/** Iterates over index entries in key order. Not thread-safe; must be closed. */
public interface IndexCursor extends AutoCloseable {
    /** The result of {@link #next()}. */
    enum Step {
        /** An entry; {@link #key()} and {@link #entry()} are valid until the next call. */
        ENTRY,
        /** There are no more entries. */
        END,
        /** The next entries are unreadable; {@link #damage()} has the reason. The cursor does not advance. */
        DAMAGED
    }

    /** Moves to the next entry. After {@code END} or {@code DAMAGED}, it keeps returning the same result. */
    Step next();

    /** The current key, which must not be modified. */
    byte[] key();

    IndexEntry entry();

    /** The damage that stopped the cursor. Valid only after {@code DAMAGED}. */
    IndexDamage damage();

    @Override
    void close();
}
