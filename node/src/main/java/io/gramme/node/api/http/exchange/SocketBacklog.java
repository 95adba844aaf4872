package io.gramme.node.api.http.exchange;

/**
 * Bounds how long the next bytes of a connection have waited because the node did not read its socket. A stop delays
 * only the bytes that were in the buffers of the two operating systems, so it is forgotten once that many have been
 * read, if the connection has not caught up before. Confined to the connection's event loop.
 */
final class SocketBacklog {
    /** The default limit of a sender's buffer on Linux. The size of this node's own buffer is known. */
    private static final long SENDER_BYTES = 4 << 20;

    private long earlierNanos;
    private long recentNanos;
    private long recentBytes;
    private long bufferedBytes;
    private long stoppedSinceNanos;
    private boolean isStopped;

    void onStopped(long nowNanos) {
        isStopped = true;
        stoppedSinceNanos = nowNanos;
    }

    /** @param receiveBufferBytes how much the socket can hold */
    void onResumed(long nowNanos, long receiveBufferBytes) {
        isStopped = false;
        recentNanos += nowNanos - stoppedSinceNanos;
        bufferedBytes = receiveBufferBytes + SENDER_BYTES;
    }

    /**
     * Returns the longest time for which these bytes can have waited. They may come during a stop, because the transport
     * empties a socket whose client has closed its side.
     */
    long onBytes(int count, long nowNanos) {
        if (recentBytes > bufferedBytes) {
            earlierNanos = recentNanos;
            recentNanos = 0;
            recentBytes = 0;
        }
        recentBytes += count;
        return earlierNanos + recentNanos + (isStopped ? nowNanos - stoppedSinceNanos : 0);
    }

    /** Forgets all stops, because nothing waits any more. */
    void onCaughtUp() {
        earlierNanos = 0;
        recentNanos = 0;
        recentBytes = 0;
    }
}
