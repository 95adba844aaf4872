package io.gramme.node.cluster.register;

/** Exponential backoff with full jitter between attempts. The ceiling doubles from 10 ms to 500 ms. */
final class Backoff {
    private static final long FIRST_MILLIS = 10;
    private static final long LAST_MILLIS = 500;

    private long ceilingMillis = FIRST_MILLIS;

    /**
     * Returns the next delay in milliseconds, between 0 and the ceiling, and doubles the ceiling.
     *
     * @param draw a random number, 0 (inclusive) to 1 (exclusive)
     */
    long next(double draw) {
        long wait = (long) (draw * (ceilingMillis + 1));
        ceilingMillis = Math.min(LAST_MILLIS, ceilingMillis * 2);
        return wait;
    }
}
