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

    private final Clock localClock;
    private volatile Bounds bounds = Bounds.NONE;
    private volatile long earliestOffsetMillis = Long.MIN_VALUE;

    public AgreedClock(Clock localClock) {
        this.localClock = localClock;
    }

    public void setBounds(Bounds peerBounds) {
        bounds = peerBounds;
    }

    /** @param offsetMillis see {@link PeerClocks#earliestOffsetMillis} */
    public void setEarliestOffset(long offsetMillis) {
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
        long monotonic = localClock.monotonicMillis();
        return monotonic + Math.min(offset, localClock.wallMillis() - monotonic);
    }

    @Override
    public long wallMillis() {
        long localMillis = localClock.wallMillis();
        return localMillis + correctionMillis(localMillis);
    }

    @Override
    public long wallMicros() {
        long localMicros = localClock.wallMicros();
        return localMicros + correctionMillis(localMicros / 1_000) * 1_000;
    }

    private long correctionMillis(long localMillis) {
        return corrected(localMillis, bounds.median(localMillis, localClock.monotonicMillis())) - localMillis;
    }

    /** Returns the time that a node uses whose own clock shows {@code localMillis}. */
    static long corrected(long localMillis, long medianMillis) {
        return Math.abs(medianMillis - localMillis) <= TOLERANCE_MILLIS ? localMillis : medianMillis;
    }

    @Override
    public long localWallMillis() {
        return localClock.localWallMillis();
    }

    @Override
    public long monotonicNanos() {
        return localClock.monotonicNanos();
    }

    @Override
    public long threadBusyNanos() {
        return localClock.threadBusyNanos();
    }
}
