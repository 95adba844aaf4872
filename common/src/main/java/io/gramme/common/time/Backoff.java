package io.gramme.common.time;

/** A delay that doubles with each attempt, up to a maximum. The caller chooses the unit and adds any jitter. */
public record Backoff(long first, long max) {
    /** Returns the delay after the given number of earlier delays, which is {@link #first} for none. */
    public long delay(int earlier) {
        boolean overflows = earlier >= Long.numberOfLeadingZeros(first);
        return overflows ? max : Math.min(max, first << earlier);
    }
}
