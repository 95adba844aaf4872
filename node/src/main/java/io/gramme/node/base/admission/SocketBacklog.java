package io.gramme.node.base.admission;

/**
 * Estimates how long bytes have waited in a socket that the node does not always read. As after a stall, whatever is
 * read shortly after a long stop counts as having arrived when the stop began. Confined to the connection's event loop.
 */
public final class SocketBacklog {
    private static final long LONG_STOP_NANOS = PauseDetector.MIN_STALL_MILLIS * 1_000_000;

    private boolean reading = true;
    private long stoppedNanos;
    private long unreadSinceNanos;
    private long backlogSinceNanos;
    private long backlogUntilNanos;

    public SocketBacklog(long nowNanos) {
        backlogUntilNanos = nowNanos;
    }

    public void setReading(boolean isReading, long nowNanos) {
        if (reading && !isReading) {
            stoppedNanos = nowNanos;
            unreadSinceNanos = arrivalNanos(nowNanos);
        } else if (!reading && isReading && nowNanos - stoppedNanos > LONG_STOP_NANOS) {
            backlogSinceNanos = unreadSinceNanos;
            backlogUntilNanos = nowNanos + 2 * LONG_STOP_NANOS;
        }
        reading = isReading;
    }

    /** The earliest time at which the bytes that are read now can have arrived. */
    public long arrivalNanos(long nowNanos) {
        return nowNanos - backlogUntilNanos < 0 ? backlogSinceNanos : nowNanos;
    }
}
