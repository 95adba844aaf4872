package io.gramme.node.api.http.exchange;

/**
 * Bounds how long the next bytes of a connection have waited because the node did not read its socket. A stop delays
 * only the bytes that were in the buffers of the two operating systems, so it is forgotten once that many have been
 * read, if the connection has not caught up before. Confined to the connection's event loop.
 */
final class SocketBacklog {
    /** More than Linux lets a send buffer and a receive buffer grow to by default. */
    static final long BUFFERED_BYTES = 12 << 20;

    private long earlierNanos;
    private long recentNanos;
    private long recentBytes;

    void onStopEnded(long stoppedNanos) {
        recentNanos += stoppedNanos;
    }

    /** Returns the longest time for which these bytes can have waited. */
    long onBytes(int count) {
        if (recentBytes > BUFFERED_BYTES) {
            earlierNanos = recentNanos;
            recentNanos = 0;
            recentBytes = 0;
        }
        recentBytes += count;
        return earlierNanos + recentNanos;
    }

    /** Forgets all stops, because nothing waits any more. */
    void onCaughtUp() {
        earlierNanos = 0;
        recentNanos = 0;
        recentBytes = 0;
    }
}
