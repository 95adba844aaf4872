package io.gramme.node.api.http.exchange;

import io.gramme.node.base.runtime.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Allows a fixed number of events per minute and counts the rest. It throttles the logging of events that any client
 * can trigger. Confined to one event loop.
 */
public final class LogThrottle {
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Clock clock;
    private final int maxPerMinute;
    private long windowStartNanos;
    private int allowed;
    private long suppressed;

    public LogThrottle(Clock clock, int maxPerMinute) {
        this.clock = clock;
        this.maxPerMinute = maxPerMinute;
        this.windowStartNanos = clock.monotonicNanos();
    }

    /** Whether one more event is allowed. */
    public boolean tryAcquire() {
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - windowStartNanos >= MINUTE_NANOS) {
            windowStartNanos = nowNanos;
            allowed = 0;
        }
        if (allowed < maxPerMinute) {
            allowed++;
            return true;
        }
        suppressed++;
        return false;
    }

    /** Returns the number of events suppressed since the last call. */
    public long drainSuppressed() {
        long count = suppressed;
        suppressed = 0;
        return count;
    }
}
