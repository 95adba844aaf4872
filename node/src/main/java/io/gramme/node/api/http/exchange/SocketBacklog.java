package io.gramme.node.api.http.exchange;

/**
 * Bounds how long the next bytes of a connection have waited because the node did not read its socket. Confined to the
 * connection's event loop.
 *
 * <p>A stop delays the bytes in the node's own buffer, so it counts until that buffer is empty. A long stop that may
 * have filled the buffer also delays the bytes in the sender's buffer, which the node cannot see. It counts until the
 * sender has caught up, or until as many bytes have been read as both buffers hold.
 */
final class SocketBacklog {
    /** The default limit of a sender's buffer on Linux. The size of this node's own buffer is known. */
    private static final long SENDER_BYTES = 4 << 20;

    /** With small packets, a quarter of a buffer's size can fill it, and that size may be overstated twice. */
    private static final int NEARLY_FULL_DIVISOR = 16;

    /** A steady pipeline empties its socket more often than this, and a sender with a backlog never pauses as long. */
    private static final long LONG_NANOS = 1_000_000_000;

    /** The stops since the socket was last empty, until they count for the sender's buffer too. */
    private long localNanos;

    /** How many further bytes can have been sent during a single long stop. */
    private long blockedBytes;

    private long bytesSinceEmpty;
    private long receiveBufferBytes;
    private long earlierNanos;
    private long recentNanos;
    private long recentBytes;
    private long stoppedSinceNanos;
    private long emptySinceNanos;
    private boolean isStopped;
    private boolean isEmpty;

    void onStopped(long nowNanos) {
        isStopped = true;
        isEmpty = false;
        stoppedSinceNanos = nowNanos;
    }

    /** @param receiveBufferBytes how much the socket can hold */
    void onResumed(long nowNanos, long receiveBufferBytes) {
        isStopped = false;
        localNanos += nowNanos - stoppedSinceNanos;
        this.receiveBufferBytes = receiveBufferBytes;
        if (nowNanos - stoppedSinceNanos >= LONG_NANOS) {
            blockedBytes = receiveBufferBytes + SENDER_BYTES;
        }
        keepLongStops();
    }

    private void keepLongStops() {
        if (localNanos >= LONG_NANOS && bytesSinceEmpty >= receiveBufferBytes / NEARLY_FULL_DIVISOR) {
            recentNanos += localNanos;
            localNanos = 0;
        }
    }

    /**
     * Returns the longest time for which these bytes can have waited. They may come during a stop, because the transport
     * empties a socket whose client has closed its side.
     */
    long onBytes(int count, long nowNanos) {
        if (isEmpty && nowNanos - emptySinceNanos >= LONG_NANOS) {
            onCaughtUp();
        } else if (recentBytes > receiveBufferBytes + SENDER_BYTES) {
            earlierNanos = recentNanos;
            recentNanos = 0;
            recentBytes = 0;
        }
        isEmpty = false;
        recentBytes += count;
        blockedBytes -= count;
        bytesSinceEmpty += count;
        keepLongStops();
        return earlierNanos + recentNanos + localNanos + (isStopped ? nowNanos - stoppedSinceNanos : 0);
    }

    /** Forgets the stops that have delayed only the bytes that are now read. */
    void onSocketEmpty(long nowNanos) {
        localNanos = 0;
        bytesSinceEmpty = 0;
        if (!isEmpty && !isStopped) {
            isEmpty = true;
            emptySinceNanos = nowNanos;
        }
    }

    /** Whether the sender may have a backlog from a single long stop, as opposed to the short ones of a steady pipeline. */
    boolean mayHaveBlockedSender() {
        return blockedBytes > 0;
    }

    /** Forgets the other stops too, because nothing waits any more. */
    void onCaughtUp() {
        blockedBytes = 0;
        earlierNanos = 0;
        recentNanos = 0;
        recentBytes = 0;
    }
}
