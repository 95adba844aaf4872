package io.gramme.client;

import java.time.Duration;

/**
 * Computes when the pages of one response were sent, on the client's monotonic clock. Not thread-safe.
 *
 * <p>The time of arrival is too late: a page may wait in socket buffers for as long as the process is paused or the
 * network is cut. Each page therefore carries the time since the node received the request, which cannot have been
 * before the client began to send it. The sum is too early by the time that it took to connect, which is safe.
 *
 * <p>The two clocks run at slightly different rates. The node's intervals are stretched by more than that difference,
 * and the result is capped at the time of arrival, so the error does not accumulate on a long connection.
 */
final class SendTimes {
    /** Allows for one part in a thousand, far more than working clocks differ. */
    private static final long DRIFT_DIVISOR = 1_000;

    private long sentNanos;
    private Duration elapsed = Duration.ZERO;

    /** @param requestNanos a time before the request was sent */
    SendTimes(long requestNanos) {
        this.sentNanos = requestNanos;
    }

    /** Returns the time at which the next page was sent. */
    long nextSentNanos(Duration elapsedAtNode, long receivedNanos) {
        long intervalNanos = elapsedAtNode.minus(elapsed).toNanos();
        elapsed = elapsedAtNode;
        sentNanos += Math.min(intervalNanos + intervalNanos / DRIFT_DIVISOR, receivedNanos - sentNanos);
        return sentNanos;
    }
}
