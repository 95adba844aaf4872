package io.gramme.node.store.storage.log;

/**
 * The disk space that the storage index needs beyond its present files. Writes to the log must leave it free.
 *
 * @param unflushedBytes an upper bound of the bytes that the flushes of all entries in memory will write
 * @param mergingBytes the space that the running merges have reserved
 * @param mergedBytes the part of {@code mergingBytes} that they have written
 * @param largestMergeBytes the size of the largest group, whose merge needs a second copy of it
 */
public record SpaceClaims(long unflushedBytes, long mergingBytes, long mergedBytes, long largestMergeBytes) {
    public static final SpaceClaims NONE = new SpaceClaims(0, 0, 0, 0);

    /** The space that lets the running merges finish, and any single one after them. */
    long forMerges() {
        return Math.max(mergingBytes, largestMergeBytes);
    }
}
