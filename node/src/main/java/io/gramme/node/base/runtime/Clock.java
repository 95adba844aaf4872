package io.gramme.node.base.runtime;

/** The node's wall clock and monotonic clock. Cheap to read and thread-safe. */
public interface Clock {
    /** Milliseconds since the Unix epoch. May jump either way; use it only for expiry, timestamps and display. */
    long wallMillis();

    /**
     * This machine's uncorrected wall clock, used only for comparison with other nodes. It differs from
     * {@link #wallMillis()} if the clock corrects itself by its peers.
     */
    default long localWallMillis() {
        return wallMillis();
    }

    /** {@link #wallMillis()} in microseconds, at the machine's precision, for times that operators compare. */
    default long wallMicros() {
        return wallMillis() * 1_000;
    }

    /** Monotonic nanoseconds from an arbitrary origin; every deadline and every measured duration uses it. */
    long monotonicNanos();

    /** {@link #monotonicNanos()} in milliseconds. */
    default long monotonicMillis() {
        return monotonicNanos() / 1_000_000;
    }

    /** How long the calling thread has run or waited for a processor, or -1 if that is unknown. Not cheap. */
    default long threadBusyNanos() {
        return -1;
    }
}
