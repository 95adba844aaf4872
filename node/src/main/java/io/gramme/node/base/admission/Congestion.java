package io.gramme.node.base.admission;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a shard's queues short, which the limit on requests in flight cannot do, because it knows neither their sizes
 * nor the machine's speed. Confined to the shard's event loop.
 *
 * <p>By Little's law, a request takes the work in flight times the time per unit of work, which is measured on recent
 * successes. The estimate refuses a busy bucket's request in two cases, so a slow node that serves one bucket in time
 * refuses nothing:
 *
 * <ul>
 *   <li>A request has recently been too late, this one would be late too, and its bucket has at least the mean work.
 *   <li>The bucket has most of the work, and would delay a <em>neighbour</em>, another bucket with recent requests.
 * </ul>
 *
 * <p>After a stall, a quiet bucket can briefly have most of the work in flight, because the flooding one is being
 * refused. So the <em>busiest</em> bucket is the one that has recently offered the most work, including refused work
 * (a weighted Boyer-Moore majority vote), and any other bucket may have a burst.
 */
public final class Congestion {
    /** A bucket with less work is never refused, and the latency of so little shows nothing about the capacity. */
    private static final int MIN_WORK = 32;

    /** A shorter wait is never a reason to refuse, although a hedging client allows less for an attempt's start. */
    private static final long MIN_DELAY_NANOS = 100_000_000;

    /** The delay that a bucket with the default share may cause for its neighbours. */
    private static final long NEIGHBOUR_DELAY_NANOS = 200_000_000;

    /** The work that any bucket but the busiest may have, and that one before anything is measured. */
    private static final int BURST_WORK = 512;

    private static final int BYTES_PER_WORK = 16 << 10;
    private static final long EXPIRY_NANOS = 30_000_000_000L;
    /** The work after which a measurement has lost most of its weight. */
    private static final double WINDOW_WORK = 256;

    private final FairSlots inFlight = new FairSlots(Long.MAX_VALUE);
    private double meanNanos;
    private double meanWork;
    /** The latency with little work in flight, which a slow disk or link causes, and no refusal can lower. */
    private double unloadedNanos;

    private boolean congested;
    private long congestedNanos;
    private @Nullable BucketShare busiest;
    /** The work by which the busiest bucket's offers exceed all others, up to a burst. */
    private int lead;

    private boolean isShared;
    private long sharedNanos;

    /** The work of a request, of which a small one has 1. */
    public static int workOf(long valueBytes) {
        return 1 + (int) (valueBytes / BYTES_PER_WORK);
    }

    /** Whether a request would take over a quarter of its time. The rest is a margin for its slowest replica. */
    public boolean wouldBeLate(BucketShare share, int work, LongSupplier remainingMillis, long nowNanos) {
        congested &= nowNanos - congestedNanos < EXPIRY_NANOS;
        return congested
                && inFlight.held(share) >= Math.max(allowedWork(share), inFlight.meanHeld())
                && expectedNanos(work) > Math.max(MIN_DELAY_NANOS, remainingMillis.getAsLong() * 1e6 / 4);
    }

    /** Whether a request would make the other buckets wait too long. Must be called for every client request. */
    public boolean wouldDelayNeighbours(BucketShare share, int work, long nowNanos) {
        if (isBusiest(share)) {
            busiest = share;
            lead = Math.min(BURST_WORK, lead + work);
        } else {
            isShared = true;
            sharedNanos = nowNanos;
            busiest = work > lead ? share : busiest;
            lead = Math.abs(lead - work);
        }
        isShared &= nowNanos - sharedNanos < EXPIRY_NANOS;
        long held = isShared && inFlight.used() >= MIN_WORK ? inFlight.held(share) : 0;
        if (held < allowedWork(share) || held <= inFlight.used() / 2) {
            return false;
        }
        double allowedNanos = (double) NEIGHBOUR_DELAY_NANOS * share.weight() / BucketShare.DEFAULT_WEIGHT;
        return meanWork == 0 ? held >= BURST_WORK : expectedNanos(work) > allowedNanos + 2 * unloadedNanos;
    }

    private boolean isBusiest(BucketShare share) {
        return busiest == null || busiest.name().equals(share.name());
    }

    private int allowedWork(BucketShare share) {
        return isBusiest(share) ? MIN_WORK : BURST_WORK;
    }

    private double expectedNanos(int work) {
        return meanWork == 0 ? 0 : (inFlight.used() + work) * meanNanos / meanWork;
    }

    /** The number of buckets with work in flight. */
    public int holders() {
        return inFlight.holders();
    }

    /** Returns the work that is now in flight. */
    public long onStarted(BucketShare share, int work) {
        inFlight.add(share, work);
        return inFlight.used();
    }

    /** @param workAtStart the result of {@link #onStarted} */
    public void onEnded(BucketShare share, int work, long workAtStart, long elapsedNanos, boolean succeeded) {
        inFlight.add(share, -work);
        double weight = Math.min(1, work / WINDOW_WORK);
        if (succeeded && workAtStart >= MIN_WORK) {
            meanNanos += weight * (elapsedNanos - meanNanos);
            meanWork += weight * (workAtStart - meanWork);
        }
        if (succeeded && workAtStart <= 2 * MIN_WORK) {
            unloadedNanos += weight * (elapsedNanos - unloadedNanos);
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
