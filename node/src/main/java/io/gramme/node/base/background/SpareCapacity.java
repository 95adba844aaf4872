package io.gramme.node.base.background;

/**
 * The part of the limit that maintenance and copies may use beyond their shares, because clients do not need the time.
 * It only ever adds to a share (decision 60).
 *
 * <p>The cost of a task cannot be measured, so the part follows the effect of all work together. It rises until the
 * busiest event loop is busy for {@link #TARGET_BUSY} of the time, or until clients' requests begin to queue for
 * something else, such as the disk. It collapses if either is far exceeded.
 *
 * <p>Pure: time is an argument.
 */
final class SpareCapacity {
    private static final double TARGET_BUSY = 0.85;
    private static final double SATURATED_BUSY = 0.95;

    /** For the 90th percentile of the clients' latency. */
    private static final double TARGET_NANOS = 8e6;

    private static final double SATURATED_NANOS = 2 * TARGET_NANOS;

    /** Two steps lead from the whole limit to below the smallest share. */
    private static final double COLLAPSE_FACTOR = 1.0 / 6;

    private static final double MAX_GROWTH_FACTOR = 1.5;
    private static final double MIN_PART = 1.0 / 32;

    /** Slightly shorter than the interval between one loop's reports. */
    private static final long STEP_NANOS = 240_000_000;

    private double part = MIN_PART;
    private double busiest;
    private LatencyWindow latencies = new LatencyWindow();
    private long steppedNanos;
    private boolean isWanted;

    SpareCapacity(long nowNanos) {
        this.steppedNanos = nowNanos;
    }

    void onReport(LoadObserver.Report report, long nowNanos) {
        busiest = Math.max(busiest, report.busyFraction());
        latencies.add(report.latencies());
        if (nowNanos - steppedNanos >= STEP_NANOS) {
            part = Math.max(MIN_PART, Math.min(1, part * factor(latencies.percentileNanos(90))));
            isWanted = false;
            busiest = 0;
            latencies = new LatencyWindow();
            steppedNanos = nowNanos;
        }
    }

    /** Latency rises much faster than the work that causes it, so the root damps its effect. */
    private double factor(long latencyNanos) {
        if (busiest > SATURATED_BUSY || latencyNanos > SATURATED_NANOS) {
            return COLLAPSE_FACTOR;
        }
        double headroom = Math.min(TARGET_BUSY / busiest, Math.sqrt(TARGET_NANOS / latencyNanos));
        return Math.min(isWanted ? MAX_GROWTH_FACTOR : 1, headroom);
    }

    /** Reports work that had to wait. Without any, the part does not grow, because nothing would have tested it. */
    void onWanted() {
        isWanted = true;
    }

    /** From 0 to 1. */
    double part() {
        return part;
    }
}
