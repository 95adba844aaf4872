package io.gramme.node.cluster.clocks;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.clocks.PeerClocks.Bounds;

/**
 * This node's estimate of the cluster's time: the median of its own wall clock and its peers'. All expiry uses this
 * clock, so that a TTL of five minutes lasts five minutes on every node, even on one whose clock is wrong or has just
 * jumped. Differences of less than a second are ignored. A node without peer readings uses its own clock.
 *
 * <p>May be read on any thread; updated on the control loop.
 */
public final class AgreedClock implements Clock {
    private static final long TOLERANCE_MILLIS = 1_000;

    private final Clock machine;
    private volatile Bounds bounds = Bounds.NONE;
    private volatile long earliestOffsetMillis = Long.MIN_VALUE;

    public AgreedClock(Clock machine) {
        this.machine = machine;
    }

    public void learn(Bounds peerBounds) {
        bounds = peerBounds;
    }

    /** @param offsetMillis see {@link PeerClocks#earliestOffsetMillis} */
    public void learnEarliest(long offsetMillis) {
        earliestOffsetMillis = offsetMillis;
    }

    /**
     * The earliest of the members' wall clocks, including this node's, for decisions that cannot be undone.
     *
     * @return {@link PeerClocks#UNKNOWN} unless the clocks of a majority are known
     */
    public long earliestWallMillis() {
        long offset = earliestOffsetMillis;
        if (offset == Long.MIN_VALUE) {
            return PeerClocks.UNKNOWN;
        }
        long monotonic = machine.monotonicMillis();
        return monotonic + Math.min(offset, machine.wallMillis() - monotonic);
    }

    @Override
    public long wallMillis() {
        long own = machine.wallMillis();
        return own + behindMillis(own);
    }

    @Override
    public long wallMicros() {
        long own = machine.wallMicros();
        return own + behindMillis(own / 1_000) * 1_000;
    }

    private long behindMillis(long own) {
        long agreed = bounds.median(own, machine.monotonicMillis());
        return Math.abs(agreed - own) <= TOLERANCE_MILLIS ? 0 : agreed - own;
    }

    @Override
    public long localWallMillis() {
        return machine.localWallMillis();
    }

    @Override
    public long monotonicNanos() {
        return machine.monotonicNanos();
    }
}
