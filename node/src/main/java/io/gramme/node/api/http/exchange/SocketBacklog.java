package io.gramme.node.api.http.exchange;

/**
 * Bounds how long the next bytes of a connection have waited because the node did not read its socket. A stop delays
 * only the bytes that were in the buffers of the two operating systems, so it is forgotten once that many have been
 * read, if the connection has not caught up before. If this node's buffer never came near being full, the sender was not
 * held back, and the stop is forgotten as soon as that buffer is empty. Confined to the connection's event loop.
 */
final class SocketBacklog {
    /** The default limit of a sender's buffer on Linux. The size of this node's own buffer is known. */
    private static final long SENDER_BYTES = 4 << 20;

    /** With small packets, a quarter of a buffer's size can fill it, and that size may be overstated twice. */
    private static final int NEARLY_FULL_DIVISOR = 16;

    /** The stops since the socket was last empty, as long as they cannot have filled it. */
    private long localNanos;

    private long bytesSinceEmpty;
    private long receiveBufferBytes;
    private long earlierNanos;
    private long recentNanos;
    private long recentBytes;
    private long stoppedSinceNanos;
    private boolean isStopped;

    void onStopped(long nowNanos) {
        isStopped = true;
        stoppedSinceNanos = nowNanos;
    }

    /** @param receiveBufferBytes how much the socket can hold */
    void onResumed(long nowNanos, long receiveBufferBytes) {
        isStopped = false;
        localNanos += nowNanos - stoppedSinceNanos;
        this.receiveBufferBytes = receiveBufferBytes;
        keepStopsIfNearlyFull();
    }

    private void keepStopsIfNearlyFull() {
        if (bytesSinceEmpty >= receiveBufferBytes / NEARLY_FULL_DIVISOR) {
            recentNanos += localNanos;
            localNanos = 0;
        }
    }

    /**
     * Returns the longest time for which these bytes can have waited. They may come during a stop, because the transport
     * empties a socket whose client has closed its side.
     */
    long onBytes(int count, long nowNanos) {
        if (recentBytes > receiveBufferBytes + SENDER_BYTES) {
            earlierNanos = recentNanos;
            recentNanos = 0;
            recentBytes = 0;
        }
        recentBytes += count;
        bytesSinceEmpty += count;
        keepStopsIfNearlyFull();
        return earlierNanos + recentNanos + localNanos + (isStopped ? nowNanos - stoppedSinceNanos : 0);
    }

    /** Forgets the stops that have delayed only the bytes that are now read. */
    void onSocketEmpty() {
        localNanos = 0;
        bytesSinceEmpty = 0;
    }

    /** Forgets the other stops too, because nothing waits any more. */
    void onCaughtUp() {
        earlierNanos = 0;
        recentNanos = 0;
        recentBytes = 0;
    }
}
