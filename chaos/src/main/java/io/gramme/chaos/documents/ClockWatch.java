package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.store.document.PatchReceipts;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * Marks the changes during whose retry window the nodes' wall clocks jumped or disagreed by more than the margin in a
 * receipt's lifetime. The age of a receipt is a difference of two wall clocks, so it may then be dropped too early.
 */
final class ClockWatch {
    private static final long WINDOW_MILLIS = 60_000;
    private static final long MARGIN_MILLIS = PatchReceipts.KEEP_MILLIS - WINDOW_MILLIS;

    private final Cluster cluster;
    private final List<Change> unmarked = new ArrayList<>();

    /** The differences between the nodes' clocks and the true time, at the last look. */
    private LongSummaryStatistics offsets = new LongSummaryStatistics();

    /** The differences of all clocks so far, before and after the nodes' corrections. */
    private final LongSummaryStatistics allOffsets = new LongSummaryStatistics();

    ClockWatch(Cluster cluster) {
        this.cluster = cluster;
    }

    void watch(Change change) {
        sample();
        unmarked.add(change);
    }

    /** Compares the clocks at a moment at which a receipt may be created or dropped. */
    void sample() {
        long nowMillis = cluster.simulation().loop().nowNanos() / 1_000_000;
        LongSummaryStatistics both = offsets;
        offsets = cluster.running().stream()
                .mapToLong(node -> node.wallMillis() - nowMillis)
                .summaryStatistics();
        both.combine(offsets);
        allOffsets.combine(offsets);
        cluster.machines().forEach(machine -> allOffsets.accept(machine.clock().wallMillis() - nowMillis));
        if (both.getCount() > 0 && both.getMax() - both.getMin() > MARGIN_MILLIS) {
            unmarked.forEach(
                    change -> change.clocksWereOff = nowMillis - change.startNanos / 1_000_000 <= WINDOW_MILLIS);
            unmarked.clear();
        }
    }

    /** Returns a time that no clock has exceeded. */
    long latestMillis() {
        return cluster.simulation().loop().nowNanos() / 1_000_000 + allOffsets.getMax();
    }

    /** Returns a time that no clock has been below since a moment. */
    long earliestMillis(long sinceNanos) {
        return sinceNanos / 1_000_000 + allOffsets.getMin();
    }
}
