package io.gramme.node.base.requests;

import java.util.concurrent.TimeUnit;

/** Tracks the most requested recent items in two time windows. When the newer one ends, the older is discarded. */
final class TopList<T> {
    /** The length of one window. The counts cover between one and two windows. */
    static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final int capacity;
    private SpaceSaving<T> newer;
    private SpaceSaving<T> older;
    private long newerStartNanos = Long.MIN_VALUE;
    private long olderStartNanos;

    /** @param capacity the number of counters; any item with a share above 1/capacity is in the list */
    TopList(int capacity) {
        this.capacity = capacity;
        this.newer = new SpaceSaving<>(capacity);
        this.older = new SpaceSaving<>(capacity);
    }

    void count(T item, boolean write, long bytes, long nowNanos) {
        rotate(nowNanos);
        newer.count(item, write, bytes);
    }

    /** Counts the last request for a second item, such as the group of the first. */
    void countOutsideTotal(T item, boolean write, long bytes) {
        newer.countOutsideTotal(item, write, bytes);
    }

    private void rotate(long nowNanos) {
        if (newerStartNanos == Long.MIN_VALUE) {
            newerStartNanos = nowNanos;
            olderStartNanos = nowNanos;
        }
        long ageNanos = nowNanos - newerStartNanos;
        if (ageNanos < WINDOW_NANOS) {
            return;
        }
        boolean idle = ageNanos >= 2 * WINDOW_NANOS;
        older = idle ? new SpaceSaving<>(capacity) : newer;
        olderStartNanos = idle ? nowNanos : newerStartNanos;
        newer = new SpaceSaving<>(capacity);
        newerStartNanos = nowNanos;
    }

    Counts<T> counts(long nowNanos) {
        rotate(nowNanos);
        return newer.counts().plus(older.counts());
    }

    /** Returns the period that the counts cover. */
    long periodNanos(long nowNanos) {
        rotate(nowNanos);
        return nowNanos - olderStartNanos;
    }
}
