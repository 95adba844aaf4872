package io.gramme.node.base.background;

/**
 * Tracks whether the node serves or sheds requests, which decides the shares of background work. It also measures the
 * clients' p99, but only for operators: latency has many causes, so no share depends on it.
 *
 * <p>Pure: time is an argument.
 */
final class NodeLoad {
    /** How long a request or a rejection determines the level. */
    private static final long MEMORY_NANOS = 2_000_000_000L;

    private static final long WINDOW_NANOS = 1_000_000_000L;
    /** The minimum number of requests for a meaningful p99. */
    private static final int MIN_REQUESTS = 20;
    /** The most background work in a window that counts as quiet. */
    private static final long QUIET_BYTES = 512 << 10;

    private long servingUntilNanos;
    private long coordinatingUntilNanos;
    private long overloadedUntilNanos;
    private LatencyWindow window = new LatencyWindow();
    private long windowStartNanos;
    private long windowBackgroundBytes;
    private long p99Nanos;
    private long quietP99Nanos;

    enum Level {
        IDLE,
        /** The node serves clients, as their coordinator or as a replica. */
        SERVING,
        OVERLOADED
    }

    NodeLoad(long nowNanos) {
        this.servingUntilNanos = nowNanos;
        this.coordinatingUntilNanos = nowNanos;
        this.overloadedUntilNanos = nowNanos;
        this.windowStartNanos = nowNanos;
    }

    void onReport(LoadObserver.Report report, long nowNanos) {
        servingUntilNanos = nowNanos + MEMORY_NANOS;
        if (report.latencies().total() > 0) {
            coordinatingUntilNanos = nowNanos + MEMORY_NANOS;
        }
        if (report.overloaded()) {
            overloadedUntilNanos = nowNanos + MEMORY_NANOS;
        }
        window.add(report.latencies());
        if (nowNanos - windowStartNanos >= WINDOW_NANOS) {
            p99Nanos = window.total() < MIN_REQUESTS ? 0 : window.percentileNanos(99);
            if (p99Nanos > 0 && windowBackgroundBytes <= QUIET_BYTES) {
                quietP99Nanos = p99Nanos;
            }
            window = new LatencyWindow();
            windowStartNanos = nowNanos;
            windowBackgroundBytes = 0;
        }
    }

    void onBackgroundWork(long bytes) {
        windowBackgroundBytes += bytes;
    }

    Level level(long nowNanos) {
        if (overloadedUntilNanos - nowNanos > 0) {
            return Level.OVERLOADED;
        }
        return servingUntilNanos - nowNanos > 0 ? Level.SERVING : Level.IDLE;
    }

    /** Whether the node coordinates clients' requests. Unlike the level, this ignores the reads of feeds. */
    boolean hasClients(long nowNanos) {
        return coordinatingUntilNanos - nowNanos > 0;
    }

    /** The p99 of the last second, or 0 if it had too few requests. */
    long p99Nanos(long nowNanos) {
        return level(nowNanos) == Level.IDLE ? 0 : p99Nanos;
    }

    /** The p99 of the last second with little background work, or 0 if there was none. */
    long quietP99Nanos() {
        return quietP99Nanos;
    }
}
