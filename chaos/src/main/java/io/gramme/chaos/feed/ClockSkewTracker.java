package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.RunningNode;
import java.util.LongSummaryStatistics;
import java.util.function.LongSupplier;

/** Tracks how far the nodes' wall clocks have been from each other and from the true time. */
final class ClockSkewTracker {
    private final LongSupplier nowNanos;
    private final LongSummaryStatistics offsetsMillis = new LongSummaryStatistics();
    private long latestMillis;

    ClockSkewTracker(LongSupplier nowNanos) {
        this.nowNanos = nowNanos;
    }

    void sample(RunningNode node) {
        long wallMillis = node.wallMillis();
        offsetsMillis.accept(wallMillis - nowNanos.getAsLong() / 1_000_000);
        latestMillis = Math.max(latestMillis, wallMillis);
    }

    /** The largest error so far in a duration that was measured between any two clocks. */
    long maxSkewMillis() {
        return offsetsMillis.getCount() == 0 ? 0 : offsetsMillis.getMax() - offsetsMillis.getMin();
    }

    /** The latest time that any clock has shown. */
    long latestMillis() {
        return latestMillis;
    }
}
