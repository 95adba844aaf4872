package io.gramme.node.store.causality;

import java.util.Locale;

/** The client's identifier for one write, which stays the same across retries: 128 bits, compared unsigned. */
public record RequestId(long high, long low) implements Comparable<RequestId> {
    /** The 60 seconds within which all attempts of a write must arrive, and a margin for clocks and delays. */
    public static final long RETENTION_MILLIS = 90_000;

    /** Returns the newest timestamp of the writes whose attempts have all ended by a wall-clock time. */
    public static long endedUpToHlc(long wallMillis) {
        return HybridClock.of(Math.max(0, wallMillis - RETENTION_MILLIS));
    }

    /** Whether another attempt of the write with this timestamp may still arrive. */
    public static boolean mayBeRetried(long hlc, long nowMillis) {
        return hlc > endedUpToHlc(nowMillis);
    }

    @Override
    public int compareTo(RequestId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    /** 32 hexadecimal digits. */
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x%016x", high, low);
    }
}
