package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;

/**
 * A machine's clocks on virtual time. They may run too fast or too slow, and the wall clock may be stepped. They belong
 * to the machine: a restarted process finds them as they were.
 */
public final class SimClock implements Clock {
    /** The wall clock's reading at the start of every simulation: 2026-01-01T00:00:00Z. */
    public static final long START_MILLIS = 1_767_225_600_000L;

    private static final long MILLION = 1_000_000;

    private final SimLoop loop;
    private long driftPpm;
    private long baseLoopNanos;
    private long baseNanos;
    private long wallOffsetMillis;
    private double busyFraction = 1;
    private long busySinceNanos;
    private long earlierBusyNanos;

    public SimClock(SimLoop loop) {
        this.loop = loop;
        this.baseLoopNanos = loop.nowNanos();
        this.baseNanos = baseLoopNanos;
    }

    /**
     * From now on the clocks run at another rate.
     *
     * @param partsPerMillion too fast if positive, too slow if negative, above -1 000 000
     */
    public void drift(long partsPerMillion) {
        Invariants.check(partsPerMillion > -MILLION, "drift of %d ppm", partsPerMillion);
        baseNanos = monotonicNanos();
        baseLoopNanos = loop.nowNanos();
        driftPpm = partsPerMillion;
    }

    /** Steps the wall clock in either direction. The monotonic clock is unaffected. */
    public void stepWall(long millis) {
        wallOffsetMillis += millis;
    }

    /** Sets the wall clock to the correct time. */
    public void correctWall() {
        wallOffsetMillis = loop.nowNanos() / MILLION - monotonicNanos() / MILLION;
    }

    /** Tasks take no virtual time, so this sets the part of the time for which threads report having been busy. */
    public void setBusy(double fraction) {
        earlierBusyNanos = threadBusyNanos();
        busySinceNanos = monotonicNanos();
        busyFraction = fraction;
    }

    @Override
    public long threadBusyNanos() {
        return earlierBusyNanos + (long) (busyFraction * (monotonicNanos() - busySinceNanos));
    }

    @Override
    public long wallMillis() {
        return START_MILLIS + monotonicNanos() / MILLION + wallOffsetMillis;
    }

    @Override
    public long monotonicNanos() {
        long elapsedNanos = loop.nowNanos() - baseLoopNanos;
        return baseNanos + elapsedNanos + scaled(elapsedNanos, driftPpm, MILLION);
    }

    /** Returns the loop time in which these clocks advance by the given amount, rounded up. */
    long loopNanos(long clockNanos) {
        return clockNanos - scaled(clockNanos, driftPpm, MILLION + driftPpm) + (driftPpm == 0 ? 0 : 1);
    }

    /** value * numerator / denominator without overflow for spans of years. */
    private static long scaled(long value, long numerator, long denominator) {
        return value / denominator * numerator + value % denominator * numerator / denominator;
    }
}
