package io.gramme.node.api.http;

import io.gramme.node.base.admission.PauseDetector;

/**
 * Estimates when the pipelined requests of one connection reached the node. Vert.x holds such a request back until the
 * earlier ones have their responses, and soon stops reading, so that further ones wait in the socket.
 */
final class PipelineArrivals {
    private static final long LONG_STOP_NANOS = PauseDetector.MIN_STALL_MILLIS * 1_000_000;

    private boolean reading = true;
    private long stoppedNanos;
    private long unreadSinceNanos;
    private long backlogSinceNanos;
    private long backlogUntilNanos;

    PipelineArrivals(long nowNanos) {
        backlogUntilNanos = nowNanos;
    }

    void setReading(boolean isReading, long nowNanos) {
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
    long arrivalNanos(long nowNanos) {
        return nowNanos - backlogUntilNanos < 0 ? backlogSinceNanos : nowNanos;
    }
}
