package io.gramme.common.time;

/** A delay that doubles with each attempt, up to a maximum. The caller chooses the unit and adds any jitter. */
public record Backoff(long initial, long max) {
    /** Returns the delay after the given number of earlier delays, which is {@link #initial} for none. */
    public long delay(int previousDelays) {
        boolean overflows = previousDelays >= Long.numberOfLeadingZeros(initial);
        return overflows ? max : Math.min(max, initial << previousDelays);
    }
}
