package io.gramme.node.base.background;

/**
 * Computes the rate of background work from client latency, in one-second windows. Without client traffic the rate
 * doubles in each window, up to the limit. With clients it rises step by step while it is being used and latency stays
 * low. Low latency proves nothing while the rate is unused, so after a few idle seconds new work starts slowly again.
 *
 * <p>Two rules lower the rate. The <em>base rate</em> separates them: it is small enough for any machine and does not
 * grow with the limit, so a high limit costs clients nothing when they are already suffering.
 *
 * <ul>
 *   <li>If the p99 is clearly above its baseline or requests were shed, the rate drops to the base rate, and then
 *       halves in each window down to a sixteenth of it. The baseline is the p99 measured with little background work.
 *       It falls immediately after a faster window and rises slowly, and only in quiet windows. The minimum rate counts
 *       as quiet, so if the client load itself has grown, the baseline catches up within a minute or two.
 *   <li>Above the base rate, the rate also halves if the p99 exceeds twice its usual value, which is a moving average
 *       of the windows with no more than the base rate.
 * </ul>
 *
 * <p>Pure: time is an argument.
 */
final class ForegroundPressure {
    static final long WINDOW_NANOS = 1_000_000_000L;

    private static final long BASE_BYTES_PER_SECOND = 4L << 20;
    /** The minimum rate, as a fraction of the base rate. */
    private static final double MIN_FRACTION = 1.0 / 16;
    /** The fraction of the base rate at which background work resumes after a pause, if there is client traffic. */
    private static final double RESUME_FRACTION = 1.0 / 8;

    /** The minimum number of requests in a window for a meaningful p99. */
    private static final int MIN_REQUESTS = 20;

    private static final double DECREASE_FACTOR = 0.5;
    /** The step by which the rate rises up to the base rate, as a fraction of it. */
    private static final double INCREASE_STEP = 1.0 / 16;
    /** The factor by which the rate rises above the base rate. */
    private static final double GROWTH_FACTOR = 1.125;

    private static final double TYPICAL_TOLERANCE = 2;
    private static final double TYPICAL_WEIGHT = 0.25;
    private static final double BASELINE_GROWTH = 1.03;
    private static final double BASELINE_TOLERANCE = 1.5;
    private static final long TOLERANCE_NANOS = 10_000_000L;
    /** The number of mostly unused windows after which the rate drops to {@link #RESUME_FRACTION}. */
    private static final int PAUSE_WINDOWS = 5;
    /** The maximum number of windows replayed after a long idle period; by then the rate is at the limit. */
    private static final int MAX_WINDOWS = 20;

    private LatencyWindow window = new LatencyWindow();
    private long windowEndNanos;
    private long limit;
    private double rate;
    private double typicalNanos;
    private boolean hasClientTraffic;
    private long baselineNanos;
    private long lastP99Nanos;
    private boolean shed;
    private boolean shedInLastWindow;
    private boolean busy;
    private boolean used;
    private int unusedWindows;

    ForegroundPressure(long limitBytesPerSecond, long nowNanos) {
        this.limit = limitBytesPerSecond;
        this.rate = limitBytesPerSecond;
        this.windowEndNanos = nowNanos + WINDOW_NANOS;
    }

    /** Changes the limit. A lower limit applies immediately; the rate rises to a higher one as usual. */
    void setLimit(long bytesPerSecond, long nowNanos) {
        advance(nowNanos);
        limit = bytesPerSecond;
        rate = Math.max(baseBytesPerSecond() * MIN_FRACTION, Math.min(rate, (double) limit));
    }

    /** Adds the latencies of recently finished requests. */
    void onLatencies(LatencyWindow latencies, long nowNanos) {
        advance(nowNanos);
        window.add(latencies);
        hasClientTraffic = true;
    }

    /** Records that a request was shed because of overload. */
    void onShed(long nowNanos) {
        advance(nowNanos);
        shed = true;
    }

    /** Records that background work used more than a small part of the base rate in this window. */
    void onBackgroundActive(long nowNanos) {
        advance(nowNanos);
        busy = true;
    }

    /** Records that background work used a substantial part of its rate in this window. */
    void onBudgetUsed(long nowNanos) {
        advance(nowNanos);
        used = true;
    }

    /** Closes the windows that have ended. */
    void advance(long nowNanos) {
        int closed = 0;
        while (nowNanos - windowEndNanos >= 0) {
            if (closed++ == MAX_WINDOWS) {
                windowEndNanos = nowNanos + WINDOW_NANOS;
                return;
            }
            close();
            windowEndNanos += WINDOW_NANOS;
        }
    }

    private void close() {
        long p99 = window.total() < MIN_REQUESTS ? 0 : window.p99Nanos();
        boolean withinBaseRate = !busy || rate <= baseBytesPerSecond();
        unusedWindows = used ? 0 : Math.min(PAUSE_WINDOWS, unusedWindows + 1);
        rate = Math.min((double) limit, nextRate(p99));
        if (p99 > 0) {
            updateBaselines(p99, withinBaseRate);
            // Otherwise the latencies carry over, so that a few requests per second are protected too.
            window = new LatencyWindow();
        }
        hasClientTraffic = false;
        lastP99Nanos = p99;
        shedInLastWindow = shed;
        shed = false;
        busy = false;
        used = false;
    }

    private double nextRate(long p99) {
        double base = baseBytesPerSecond();
        if (shed || (baselineNanos > 0 && p99 > p99ThresholdNanos())) {
            return Math.max(base * MIN_FRACTION, Math.min(base, rate * DECREASE_FACTOR));
        }
        if (!hasClientTraffic) {
            return rate / DECREASE_FACTOR;
        }
        if (unusedWindows == PAUSE_WINDOWS) {
            return Math.min(rate, base * RESUME_FRACTION);
        }
        if (rate > base && p99 > typicalNanos * TYPICAL_TOLERANCE) {
            // The usual p99 is unknown if the first clients arrive during the work; it is measured at the base rate.
            return typicalNanos == 0 ? base : Math.max(base, rate * DECREASE_FACTOR);
        }
        if (!used) {
            return rate;
        }
        return rate < base ? Math.min(base, rate + base * INCREASE_STEP) : rate * GROWTH_FACTOR;
    }

    private void updateBaselines(long p99, boolean withinBaseRate) {
        if (withinBaseRate) {
            double sample = Math.min((double) p99, typicalNanos * TYPICAL_TOLERANCE);
            typicalNanos = typicalNanos == 0 ? p99 : typicalNanos + (sample - typicalNanos) * TYPICAL_WEIGHT;
        }
        if (baselineNanos == 0 || p99 < baselineNanos) {
            baselineNanos = p99;
        } else if (!busy) {
            baselineNanos = Math.min(p99, (long) (baselineNanos * BASELINE_GROWTH) + 1);
        }
    }

    private long p99ThresholdNanos() {
        return Math.max((long) (baselineNanos * BASELINE_TOLERANCE), baselineNanos + TOLERANCE_NANOS);
    }

    /** The rate that background work may use now. */
    long bytesPerSecond() {
        return Math.max(1, (long) rate);
    }

    long limitBytesPerSecond() {
        return limit;
    }

    long baseBytesPerSecond() {
        return Math.min(limit, BASE_BYTES_PER_SECOND);
    }

    /** Whether requests were shed in this window or the previous one. */
    boolean isShedding() {
        return shed || shedInLastWindow;
    }

    /** The p99 with little background work, or 0 if not yet known. */
    long baselineNanos() {
        return baselineNanos;
    }

    /** The p99 of the last complete window, or 0 if it had too few requests. */
    long p99Nanos() {
        return lastP99Nanos;
    }
}
