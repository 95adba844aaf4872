package io.gramme.node.replication.feed;

import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.FairSlots;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.RequestFailure;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Limits the number of a node's feeds, and divides memory and concurrent reads among them. Thread-safe. */
final class FeedLimits {
    private static final long MAX_STATE_BYTES = 32L << 20;
    private static final long TOTAL_READ_BYTES = 8L << 20;
    private static final int TOTAL_READS = 128;
    /** Feeds of the whole cluster, which backups use, have these slots to themselves. */
    private static final int BACKUP_SLOTS = 32;

    private final AtomicInteger open = new AtomicInteger();
    private final int limit;
    private final FairSlots bucketSlots;
    private final FairSlots backupSlots = new FairSlots(BACKUP_SLOTS);
    private final long totalStateBytes;

    /** @param spareBytes the most that the memory budget leaves for the recent states of all feeds */
    FeedLimits(int limit, long spareBytes) {
        this.totalStateBytes = Math.min(MAX_STATE_BYTES, spareBytes);
        this.limit = limit;
        this.bucketSlots = new FairSlots(limit);
    }

    /** Takes a slot, or returns the refusal. */
    synchronized @Nullable RequestFailure open(
            FeedSelection selection, BucketShare share, String caller, AdmissionGate gate) {
        FairSlots slots = selection.isCluster() ? backupSlots : bucketSlots;
        if (slots.tryAcquire(share, caller)) {
            open.incrementAndGet();
            return null;
        }
        return BucketRefusals.noSlot(
                slots, selection.isCluster() ? "feeds of backups" : "feeds (limits.feeds is " + limit + ")", gate);
    }

    synchronized void onClosed(FeedSelection selection, BucketShare share, String caller) {
        (selection.isCluster() ? backupSlots : bucketSlots).release(share, caller);
        open.decrementAndGet();
    }

    synchronized int holders() {
        return bucketSlots.holders() + backupSlots.holders();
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
