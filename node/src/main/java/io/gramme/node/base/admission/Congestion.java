package io.gramme.node.base.admission;

import java.util.function.LongSupplier;

/**
 * Keeps an overloaded shard from starting work that it cannot finish in time. The limit on requests in flight cannot do
 * that, because it knows neither their sizes nor the machine's speed. Confined to the shard's event loop.
 *
 * <p>By Little's law, a request takes the work in flight times the time per unit of work, which is measured on recent
 * successes. The estimate counts only for a while after a request was too late, so a slow node that keeps its deadlines
 * refuses nothing.
 */
public final class Congestion {
    /** A bucket with less work is never refused, and the latency of so little shows nothing about the capacity. */
    private static final int MIN_WORK = 32;

    /** A shorter wait is never a reason to refuse, although a hedging client allows less for an attempt's start. */
    private static final long MIN_DELAY_NANOS = 100_000_000;

    private static final int BYTES_PER_WORK = 16 << 10;
    private static final long EXPIRY_NANOS = 30_000_000_000L;
    /** The work after which a measurement has lost most of its weight. */
    private static final double WINDOW_WORK = 256;

    private final FairSlots inFlight = new FairSlots(Long.MAX_VALUE);
    private double meanNanos;
    private double meanWork;
    private boolean congested;
    private long congestedNanos;

    /** The work of a request, of which a small one has 1. */
    public static int workOf(long valueBytes) {
        return 1 + (int) (valueBytes / BYTES_PER_WORK);
    }

    /** Whether a request would take over a quarter of its time. The rest is a margin for its slowest replica. */
    public boolean refuses(BucketShare share, int work, LongSupplier remainingMillis, long nowNanos) {
        congested &= nowNanos - congestedNanos < EXPIRY_NANOS;
        if (!congested || inFlight.held(share) < MIN_WORK || meanWork == 0) {
            return false;
        }
        double expectedNanos = (inFlight.used() + work) * meanNanos / meanWork;
        return expectedNanos > Math.max(MIN_DELAY_NANOS, remainingMillis.getAsLong() * 1e6 / 4);
    }

    /** Returns the work that is now in flight. */
    public long onStarted(BucketShare share, int work) {
        inFlight.add(share, work);
        return inFlight.used();
    }

    /** @param workAtStart the result of {@link #onStarted} */
    public void onEnded(BucketShare share, int work, long workAtStart, long elapsedNanos, boolean succeeded) {
        inFlight.add(share, -work);
        if (succeeded && workAtStart >= MIN_WORK) {
            double weight = Math.min(1, work / WINDOW_WORK);
            meanNanos += weight * (elapsedNanos - meanNanos);
            meanWork += weight * (workAtStart - meanWork);
        }
    }

    /** Records that a request timed out, or that its client had stopped waiting. */
    public void onLate(long elapsedNanos, long nowNanos) {
        if (elapsedNanos > 2 * MIN_DELAY_NANOS) {
            congested = true;
            congestedNanos = nowNanos;
        }
    }
}
