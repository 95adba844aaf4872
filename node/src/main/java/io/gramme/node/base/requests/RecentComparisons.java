package io.gramme.node.base.requests;

import io.gramme.node.base.metrics.CoordinatorMetrics.Comparison;
import io.gramme.node.base.metrics.Staleness;
import java.util.Arrays;

/**
 * Counts how one shard's recent reads compared with their late replies, in a sliding window. Thread-safe: only the
 * shard's event loop counts, so the lock is contended only by a request for the status.
 */
public final class RecentComparisons {
    private static final int SLOTS = 20;
    private static final long SLOT_NANOS = Staleness.WINDOW_SECONDS * 1_000_000_000L / SLOTS;

    private final long[] slotNumbers = new long[SLOTS];
    private final Staleness.Reads[] slots = new Staleness.Reads[SLOTS];

    RecentComparisons() {
        Arrays.fill(slots, Staleness.Reads.NONE);
    }

    /** @param ageMillis the age of the oldest version that a superseded response lacked; otherwise 0 */
    public synchronized void count(Comparison result, long ageMillis, long nowNanos) {
        long number = Math.floorDiv(nowNanos, SLOT_NANOS);
        int slot = Math.floorMod(number, SLOTS);
        Staleness.Reads read = new Staleness.Reads(
                1, result == Comparison.SUPERSEDED ? 1 : 0, result == Comparison.INCOMPLETE ? 1 : 0, ageMillis);
        slots[slot] = slotNumbers[slot] == number ? slots[slot].plus(read) : read;
        slotNumbers[slot] = number;
    }

    synchronized Staleness.Reads total(long nowNanos) {
        Staleness.Reads total = Staleness.Reads.NONE;
        for (int slot = 0; slot < SLOTS; slot++) {
            if (Math.floorDiv(nowNanos, SLOT_NANOS) - slotNumbers[slot] < SLOTS) {
                total = total.plus(slots[slot]);
            }
        }
        return total;
    }
}
