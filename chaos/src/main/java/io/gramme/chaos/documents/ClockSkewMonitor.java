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
final class ClockSkewMonitor {
    private static final long WINDOW_MILLIS = 60_000;
    private static final long MARGIN_MILLIS = PatchReceipts.RETENTION_MILLIS - WINDOW_MILLIS;

    private final Cluster cluster;
    private final List<DocumentChange> unmarked = new ArrayList<>();

    /** The differences between the nodes' clocks and the true time, in the last sample. */
    private LongSummaryStatistics lastOffsetsMillis = new LongSummaryStatistics();

    /** The differences of all clocks so far, before and after the nodes' corrections. */
    private final LongSummaryStatistics allOffsetsMillis = new LongSummaryStatistics();

    ClockSkewMonitor(Cluster cluster) {
        this.cluster = cluster;
    }

    void track(DocumentChange change) {
        sample();
        unmarked.add(change);
    }

    /** Compares the clocks at a moment at which a receipt may be created or dropped. */
    void sample() {
        long nowMillis = cluster.simulation().loop().nowNanos() / 1_000_000;
        LongSummaryStatistics combined = lastOffsetsMillis;
        lastOffsetsMillis = cluster.running().stream()
                .mapToLong(node -> node.wallMillis() - nowMillis)
                .summaryStatistics();
        combined.combine(lastOffsetsMillis);
        allOffsetsMillis.combine(lastOffsetsMillis);
        cluster.machines()
                .forEach(machine -> allOffsetsMillis.accept(machine.clock().wallMillis() - nowMillis));
        if (combined.getCount() > 0 && combined.getMax() - combined.getMin() > MARGIN_MILLIS) {
            unmarked.forEach(
                    change -> change.hadClockSkew = nowMillis - change.startNanos / 1_000_000 <= WINDOW_MILLIS);
            unmarked.clear();
        }
    }

    /** Returns a time that no clock has exceeded. */
    long latestMillis() {
        return cluster.simulation().loop().nowNanos() / 1_000_000 + allOffsetsMillis.getMax();
    }

    /** Returns a time that no clock has been below since a moment. */
    long earliestMillis(long sinceNanos) {
        return sinceNanos / 1_000_000 + allOffsetsMillis.getMin();
    }
}
