package io.gramme.node.replication.feed;

import java.util.concurrent.atomic.AtomicInteger;

/** Limits the number of a node's feeds, and divides memory and concurrent reads among them. Thread-safe. */
final class FeedLimits {
    private static final long MAX_STATE_BYTES = 32L << 20;
    private static final long TOTAL_READ_BYTES = 8L << 20;
    private static final int TOTAL_READS = 128;

    private final AtomicInteger open = new AtomicInteger();
    private final int limit;
    private final long totalStateBytes;

    /** @param spareBytes the most that the memory budget leaves for the recent states of all feeds */
    FeedLimits(int limit, long spareBytes) {
        this.totalStateBytes = Math.min(MAX_STATE_BYTES, spareBytes);
        this.limit = limit;
    }

    int limit() {
        return limit;
    }

    boolean tryOpen() {
        return open.getAndUpdate(count -> Math.min(limit, count + 1)) < limit;
    }

    void onClosed() {
        open.decrementAndGet();
    }

    /** The memory for one feed's {@link RecentStates}. */
    long stateBytes() {
        return totalStateBytes / feedCount();
    }

    /** Whether a feed with these reads in flight may start another. */
    boolean allowsRead(int reads, long bytes) {
        return reads == 0 || (reads < Math.max(2, TOTAL_READS / feedCount()) && bytes < TOTAL_READ_BYTES / feedCount());
    }

    private int feedCount() {
        return Math.max(1, open.get());
    }
}
