package io.gramme.node.store.storage;

/**
 * The summary of a record that the index stores, so that Merkle trees, digests and sweeps need not read values.
 *
 * @param versionHash the 64-bit keyed hash of the record's causal state; equal on all replicas that hold the same
 *     versions
 * @param flags a bit set of the constants in this class, and above them the {@link #bookkeepingBytes}
 * @param hlc the highest timestamp among the record's versions
 * @param expiryMillis the earliest wall-clock expiry among the live versions, or 0 for none
 */
public record Header(long versionHash, int flags, long hlc, long expiryMillis) {
    /** No version holds a value: only tombstones are left. */
    public static final int TOMBSTONE = 1;
    /** The record keeps only its newest version (last writer wins). */
    public static final int LWW = 2;
    /** A target owner missed this write during a ring change. */
    public static final int TARGET_MISSED = 4;
    /**
     * The record's version vector has more than {@link #MAX_UNTRIMMED_ENTRIES} entries, or its document may need
     * folding.
     */
    public static final int LARGE_METADATA = 8;
    /**
     * The record has tombstones beside values, emptied values or a document. Only a read can determine what is visible.
     */
    public static final int PARTLY_DELETED = 16;
    /** The record has no value left to empty: all with a TTL have been emptied, or it is a document. */
    public static final int EMPTIED = 32;
    /** This node has voted for the strong key's record. */
    public static final int VOTE = 64;

    /** Version vectors with at most this many entries are not trimmed. */
    public static final int MAX_UNTRIMMED_ENTRIES = 200;

    /** The bits of the flags that the constants above may use. */
    static final int FLAG_BITS = 0x7f;

    static final int BOOKKEEPING_SHIFT = 8;
    /** As the size of the bookkeeping, it marks a record whose values have all been emptied. Real sizes are smaller. */
    static final int ONLY_BOOKKEEPING = (1 << 13) - 1;

    /**
     * The bytes of the record that stem from its history instead of its content, such as request ids and the actors of
     * its version vector. It is 0 for large records, and for those that were stored below feature level 8.
     */
    public int bookkeepingBytes() {
        return flags >>> BOOKKEEPING_SHIFT;
    }

    /** Whether the record has only tombstones or, from feature level 8, emptied values. No quota counts it. */
    public boolean holdsNoValue() {
        return (flags & TOMBSTONE) != 0 || bookkeepingBytes() == ONLY_BOOKKEEPING;
    }

    /** Whether the record is a document of which only tombstones are left. */
    public boolean isDeletedDocument() {
        return (flags & (TOMBSTONE | PARTLY_DELETED)) == (TOMBSTONE | PARTLY_DELETED);
    }

    /** Whether the header alone shows that a read at this time returns a value, whatever the bucket's settings. */
    public boolean isVisibleAt(long nowMillis) {
        return (flags & (TOMBSTONE | PARTLY_DELETED)) == 0 && (expiryMillis == 0 || nowMillis < expiryMillis);
    }
}
