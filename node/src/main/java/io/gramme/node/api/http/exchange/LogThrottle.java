package io.gramme.node.api.http.exchange;

import io.gramme.node.base.runtime.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Allows a fixed number of events per minute and counts the rest. It throttles the logging of events that any client
 * can trigger. Confined to one event loop.
 */
public final class LogThrottle {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private final Clock clock;
    private final int most;
    private long beganNanos;
    private int taken;
    private long left;

    public LogThrottle(Clock clock, int most) {
        this.clock = clock;
        this.most = most;
        this.beganNanos = clock.monotonicNanos();
    }

    /** Whether one more event is allowed. */
    public boolean takes() {
        long now = clock.monotonicNanos();
        if (now - beganNanos >= MINUTE) {
            beganNanos = now;
            taken = 0;
        }
        if (taken < most) {
            taken++;
            return true;
        }
        left++;
        return false;
    }

    /** Returns the number of events suppressed since the last call. */
    public long leftOut() {
        long count = left;
        left = 0;
        return count;
    }
}
