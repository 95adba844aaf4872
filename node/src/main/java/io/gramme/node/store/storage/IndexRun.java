package io.gramme.node.store.storage;

import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted run of index entries on disk. It remains readable while open, even if its files are deleted. Each
 * instance is confined to one thread.
 */
public interface IndexRun extends AutoCloseable {
    /** The run's name, without its directory. */
    String name();

    /** The number of entries including removals, or 0 if the run is unreadable. */
    long entryCount();

    /** The size of the run's files in bytes. */
    long bytes();

    /** The size of the pages that hold only keys from {@code from} (inclusive) to {@code to} (exclusive). */
    default long bytesWithin(byte[] from, byte[] to) {
        return 0;
    }

    /** The run's removal counts. Empty if the run is unreadable or its format predates these counts. */
    RunRemovals removals();

    /** Looks up a key. Returns {@link IndexLookup.Damaged} if a page that may hold it is damaged. */
    IndexLookup get(byte[] key);

    /** Makes this instance consult the ranges before it accesses a page. */
    default void readThrough(LoadedRanges ranges) {}

    /** Scans entries and removals from {@code from} (inclusive) to {@code to} (exclusive; {@code null} for the end). */
    IndexCursor scan(byte[] from, byte @Nullable [] to);

    /** Like {@link #scan}, in descending order. */
    IndexCursor scanDescending(byte[] from, byte[] to);

    /** The number of pages that {@link #verify} accepts. */
    int pageCount();

    /** Reads one page from disk and verifies its checksum. Returns {@code null} if the page is intact. */
    @Nullable
    IndexDamage verify(int page);

    /** Unmaps the files immediately. A later read is a broken invariant. */
    @Override
    void close();
}
