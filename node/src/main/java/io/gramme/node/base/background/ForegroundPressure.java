package io.gramme.node.base.background;

/**
 * Computes the share of the full background rate from client latency, in one-second windows. The share is halved if the
 * p99 is clearly above its baseline or requests were shed. It rises step by step while it is being used and latency
 * stays low.
 *
 * <p>Low latency proves nothing while the share is unused, so after a few idle seconds the share drops to an eighth and
 * new work starts slowly. Without client traffic it rises to the full rate.
 *
 * <p>The baseline is the p99 measured with little background work. It falls immediately after a faster window and rises
 * slowly, and only in quiet windows. The minimum share counts as quiet, so if the client load itself has grown, the
 * baseline catches up within a minute or two and background work resumes.
 *
 * <p>Pure: time is an argument.
 */
final class ForegroundPressure {
    static final long WINDOW_NANOS = 1_000_000_000L;
    static final double LEAST = 1.0 / 16;
    /** The share at which background work resumes after a pause, if there is client traffic. */
    static final double START = 1.0 / 8;

    /** The minimum number of requests in a window for a meaningful p99. */
    private static final int LEAST_REQUESTS = 20;

    private static final double FALL = 0.5;
    private static final double RISE = 1.0 / 16;
    private static final double BASELINE_RISE = 1.03;
    private static final double TOLERANCE = 1.5;
    private static final long TOLERANCE_NANOS = 10_000_000L;
    /** The number of mostly unused windows after which the share drops to {@link #START}. */
    private static final int PAUSE_WINDOWS = 5;
    /** The maximum number of windows replayed after a long idle period; by then the share is 1. */
    private static final int MOST_WINDOWS = 20;

    private LatencyWindow window = new LatencyWindow();
    private long windowEnds;
    private double share = 1;
    private long baselineNanos;
    private long lastP99Nanos;
    private boolean shed;
    private boolean shedBefore;
    private boolean busy;
    private boolean used;
    private int unusedWindows;

    ForegroundPressure(long nowNanos) {
        this.windowEnds = nowNanos + WINDOW_NANOS;
    }

    /** Adds the latencies of recently finished requests. */
    void onLatencies(LatencyWindow latencies, long nowNanos) {
        advance(nowNanos);
        window.add(latencies);
    }

    /** Records that a request was shed because of overload. */
    void onShed(long nowNanos) {
        advance(nowNanos);
        shed = true;
    }

    /** Records that background work used more than a small part of the full rate in this window. */
    void onBusy(long nowNanos) {
        advance(nowNanos);
        busy = true;
    }

    /** Records that background work used a substantial part of its share in this window. */
    void onUsed(long nowNanos) {
        advance(nowNanos);
        used = true;
    }

    /** Closes the windows that have ended. */
    void advance(long nowNanos) {
        int closed = 0;
        while (nowNanos - windowEnds >= 0) {
            if (closed++ == MOST_WINDOWS) {
                windowEnds = nowNanos + WINDOW_NANOS;
                return;
            }
            close();
            windowEnds += WINDOW_NANOS;
        }
    }

    private void close() {
        long p99 = window.total() < LEAST_REQUESTS ? 0 : window.p99Nanos();
        boolean high = p99 > limitNanos() && baselineNanos > 0;
        unusedWindows = used ? 0 : Math.min(PAUSE_WINDOWS, unusedWindows + 1);
        if (high || shed) {
            share = Math.max(LEAST, share * FALL);
        } else if (window.total() == 0 || used) {
            share = Math.min(1, share + RISE);
        } else if (unusedWindows == PAUSE_WINDOWS) {
            share = Math.min(share, START);
        }
        if (p99 > 0) {
            learn(p99);
            window = new LatencyWindow();
        } else if (window.total() > 0) {
            window = new LatencyWindow();
        }
        lastP99Nanos = p99;
        shedBefore = shed;
        shed = false;
        busy = false;
        used = false;
    }

    private void learn(long p99) {
        if (baselineNanos == 0 || p99 < baselineNanos) {
            baselineNanos = p99;
        } else if (!busy) {
            baselineNanos = Math.min(p99, (long) (baselineNanos * BASELINE_RISE) + 1);
        }
    }

    private long limitNanos() {
        return Math.max((long) (baselineNanos * TOLERANCE), baselineNanos + TOLERANCE_NANOS);
    }

    /** The fraction of the full rate that background work may use now, {@link #LEAST}..1. */
    double share() {
        return share;
    }

    /** Whether requests were shed in this window or the previous one. */
    boolean isShedding() {
        return shed || shedBefore;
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
