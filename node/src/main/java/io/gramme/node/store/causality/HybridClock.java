package io.gramme.node.store.causality;

/**
 * A hybrid logical clock (Kulkarni et al. 2014). A timestamp is a non-negative long with 48 bits of wall-clock
 * milliseconds and 16 bits of counter. Each timestamp exceeds the floor that the caller passes, so timestamps increase
 * in causal order.
 *
 * <p>Confined to one event loop. The wall-clock time is an argument.
 */
public final class HybridClock {
    /** A timestamp further ahead of the wall clock than this raises an alarm and does not advance the clock. */
    public static final long FAR_AHEAD_MILLIS = 10_000;

    private static final long MAX_MILLIS = (1L << 47) - 1;

    private long lastIssued;

    /**
     * A newly issued timestamp.
     *
     * @param hlc the timestamp
     * @param farAhead whether its floor was more than 10 s ahead of the wall clock; the caller should raise an alarm
     */
    public record Stamp(long hlc, boolean farAhead) {}

    /** @param floor the highest timestamp known to have been used, or 0 for none */
    public HybridClock(long floor) {
        this.lastIssued = floor;
    }

    /** The timestamp for the given millisecond, with counter 0. */
    public static long of(long millis) {
        if (millis < 0 || millis > MAX_MILLIS) {
            throw new IllegalArgumentException("wall clock " + millis + " ms");
        }
        return millis << 16;
    }

    /** The wall-clock part, in ms since 1970. */
    public static long millis(long hlc) {
        return hlc >>> 16;
    }

    /**
     * Whether this node may issue timestamps. It may not while its clock is far ahead of its peers' clocks.
     *
     * @param nowMillis this node's wall clock
     * @param peerMedianMillis the median of the peers' wall clocks as known to this node; negative if unknown
     */
    public static boolean mayIssueTimestamps(long nowMillis, long peerMedianMillis) {
        return peerMedianMillis < 0 || nowMillis - peerMedianMillis <= FAR_AHEAD_MILLIS;
    }

    /**
     * Issues a timestamp above the floor and above all earlier ones from this clock, except those that were far ahead.
     *
     * @param nowMillis the wall clock, which may go backwards
     * @param floor see {@link WriteApplier#timestampFloor}
     */
    public Stamp nextTimestamp(long nowMillis, long floor) {
        long nextLocal = Math.max(lastIssued + 1, of(nowMillis));
        if (floor < nextLocal) {
            lastIssued = nextLocal;
            return new Stamp(nextLocal, false);
        }
        long aboveFloor = floor + 1;
        boolean farAhead = isFarAhead(aboveFloor, nowMillis);
        lastIssued = farAhead ? nextLocal : aboveFloor;
        return new Stamp(aboveFloor, farAhead);
    }

    /** Advances the clock to a timestamp from another source, unless that is far ahead of the wall clock. */
    public void observe(long nowMillis, long hlc) {
        if (hlc > lastIssued && !isFarAhead(hlc, nowMillis)) {
            lastIssued = hlc;
        }
    }

    private static boolean isFarAhead(long hlc, long nowMillis) {
        return millis(hlc) - nowMillis > FAR_AHEAD_MILLIS;
    }
}
