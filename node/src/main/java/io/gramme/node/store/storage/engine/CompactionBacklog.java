package io.gramme.node.store.storage.engine;

/**
 * The space that compaction has yet to free, and the measures that its size calls for. Each measure starts later than
 * the one before: an early index flush, compaction outside the background budget, and a limit on writers.
 *
 * <p>The limits are multiples of {@code unitBytes} plus a share of the live data. Segments outside the backlog are at
 * least half live, so the log stays within 2.25 times the live data plus two units.
 *
 * @param bytes the dead bytes of all mostly dead segments, and all bytes of segments that wait for deletion
 * @param unflushedBytes the part of {@code bytes} in segments that a recovery would still replay
 * @param liveBytes the live bytes of the whole log
 * @param headroomBytes the free disk space below the high watermark
 * @param unitBytes the log growth between two regular index flushes; at least four segments
 */
record CompactionBacklog(long bytes, long unflushedBytes, long liveBytes, long headroomBytes, long unitBytes) {
    /** Whether the index should be flushed early, so that the newest dead segments can be compacted. */
    boolean needsFlush() {
        return unflushedBytes >= unitBytes / 2;
    }

    /** Whether compaction should run at the speed of the disk. */
    boolean isUrgent() {
        return bytes > Math.min(unitBytes + liveBytes / 8, headroomBytes / 2);
    }

    /**
     * Whether writers must wait for compaction. The limit is never below one unit, so either {@link #needsFlush} holds
     * or there are segments to compact, and writers cannot wait forever.
     */
    boolean limitsWriters() {
        return bytes > Math.min(unitBytes + unitBytes / 2 + liveBytes / 4, Math.max(unitBytes, headroomBytes));
    }
}
