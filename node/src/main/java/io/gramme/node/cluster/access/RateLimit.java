package io.gramme.node.cluster.access;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A token bucket rate limiter with a burst of one second. Its only state is the time at which the bucket is full again
 * (GCRA, ITU-T I.371), so event loops can share it without a lock.
 *
 * <p>The byte cost of a request is known only when it ends. A request is therefore admitted while any capacity remains,
 * and later requests wait for the excess to be paid off.
 */
public final class RateLimit {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    /** Caps a single charge so that its duration in nanoseconds does not overflow. */
    private static final long MAX_CHARGE = 1L << 32;

    private final long perSecond;
    private final AtomicLong fullAtNanos = new AtomicLong(Long.MIN_VALUE);

    /** @param perSecond 1 or more */
    public RateLimit(long perSecond) {
        if (perSecond < 1) {
            throw new IllegalArgumentException(perSecond + " per second: the rate must be at least 1");
        }
        this.perSecond = perSecond;
    }

    /**
     * Takes one unit if it is available.
     *
     * @return 0 on success, otherwise the nanoseconds until a unit is available
     */
    public long tryAcquire(long nowNanos) {
        while (true) {
            long before = fullAtNanos.get();
            long after = fullAtAfter(before, nowNanos, 1);
            long waitNanos = after - nowNanos - NANOS_PER_SECOND;
            if (waitNanos > 0) {
                return waitNanos;
            }
            if (fullAtNanos.compareAndSet(before, after)) {
                return 0;
            }
        }
    }

    /** Returns the nanoseconds until one unit is available, or 0 if it is available now. Takes nothing. */
    public long nanosUntilAvailable(long nowNanos) {
        return Math.max(0, fullAtAfter(fullAtNanos.get(), nowNanos, 1) - nowNanos - NANOS_PER_SECOND);
    }

    /** Takes an amount even if that exceeds the limit. */
    public void charge(long nowNanos, long amount) {
        fullAtNanos.updateAndGet(before -> fullAtAfter(before, nowNanos, Math.min(amount, MAX_CHARGE)));
    }

    private long fullAtAfter(long before, long nowNanos, long amount) {
        return Math.max(before, nowNanos) + (amount * NANOS_PER_SECOND + perSecond - 1) / perSecond;
    }
}
