package io.gramme.chaos.everyday;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Tracks when the faults of a run begin and end. They do not overlap. */
public final class FaultTimeline {
    /** The time that the nodes get to notice that a fault has begun or ended. */
    private static final long DETECTION_NANOS = 3_000_000_000L;

    private final LongSupplier nowNanos;
    private final List<Runnable> awaitingEnd = new ArrayList<>();
    private long lastChangeNanos;
    private long splitUntilNanos = Long.MIN_VALUE;

    FaultTimeline(LongSupplier nowNanos) {
        this.nowNanos = nowNanos;
    }

    /** @param isSplit whether it is a cut that may leave several nodes on each side */
    public void onFaultBegan(boolean isSplit) {
        lastChangeNanos = nowNanos.getAsLong();
        splitUntilNanos = isSplit ? Long.MAX_VALUE : splitUntilNanos;
    }

    public void onFaultEnded() {
        lastChangeNanos = nowNanos.getAsLong();
        splitUntilNanos = Math.min(splitUntilNanos, lastChangeNanos + DETECTION_NANOS);
        List<Runnable> tasks = List.copyOf(awaitingEnd);
        awaitingEnd.clear();
        tasks.forEach(Runnable::run);
    }

    /** Runs a task when the current or next fault ends. */
    void afterFault(Runnable task) {
        awaitingEnd.add(task);
    }

    /** Whether no fault has begun or ended since a time, or so shortly before it that a node may not have noticed. */
    boolean isUnchangedSince(long sinceNanos) {
        return lastChangeNanos + DETECTION_NANOS < sinceNanos;
    }

    /** Whether an owner and a fallback may have formed a quorum without the other owners, so that reads were stale. */
    boolean wasSplitSince(long sinceNanos) {
        return splitUntilNanos >= sinceNanos;
    }
}
