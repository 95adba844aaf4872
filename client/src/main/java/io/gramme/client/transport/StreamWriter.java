package io.gramme.client.transport;

import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameWriter;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The sending half of a {@link ClientStream}. It queues frames, and one thread at a time writes the whole queue.
 * Thread-safe; takes no other lock while holding its own.
 *
 * <p>To save a thread switch, the caller writes directly if the data is certain to fit in the socket buffer, so it
 * never blocks on a slow node. Otherwise one of the wire's threads writes.
 */
final class StreamWriter {
    /** The number of unacknowledged bytes that a socket is certain to buffer. */
    private static final long MIN_BUFFER_BYTES = 32 << 10;

    /** The maximum number of writes that one caller performs, including those for other threads. */
    private static final int MAX_WRITES = 8;

    private final NodeConnectionPools pools;
    private final Connection connection;
    private final OutputStream out;
    private final FrameWriter frames = new FrameWriter();
    private final FlushTask callerFlush = new FlushTask(false);
    private final FlushTask wireFlush = new FlushTask(true);
    /** Whether a write is running or scheduled. Stays true after a failure. */
    private boolean flushPending;
    /** The bytes written to the socket, and the number of those known to have arrived. */
    private long writtenBytes;

    private long arrivedBytes;
    private volatile @Nullable Throwable writeFailure;

    StreamWriter(NodeConnectionPools pools, Connection connection) throws IOException {
        this.pools = pools;
        this.connection = connection;
        this.out = connection.out();
    }

    /**
     * Queues a frame until the next flush.
     *
     * @return the stream position at which the frame ends
     * @throws IllegalArgumentException if the request does not fit in a frame
     */
    synchronized long add(Frame frame) {
        frames.write(frame);
        return writtenBytes + frames.length();
    }

    /** Records that the node responded to the frame that ends at the given position. */
    synchronized void onFrameAcknowledged(long position) {
        arrivedBytes = Math.max(arrivedBytes, position);
    }

    /** Whether the socket can buffer the whole queue, even if the node reads nothing. */
    synchronized boolean fitsSocketBuffer() {
        return writtenBytes + frames.length() - arrivedBytes <= MIN_BUFFER_BYTES;
    }

    /** Flushes on this thread or on a {@linkplain WriteCoalescer waking} caller's. Never blocks. */
    void flushAsCaller() {
        if (claimFlush()) {
            pools.coalescer().runAfterCallers(callerFlush);
        }
    }

    /** Flushes on one of the wire's threads. */
    void flush() {
        if (claimFlush()) {
            flushOnWireThread();
        }
    }

    /** Closes the connection. The reader thread fails the requests, because this one may hold locks that they need. */
    void fail(Throwable reason) {
        writeFailure = reason;
        connection.close();
    }

    /** Returns the failure that stopped writing, or {@code null}. */
    @Nullable
    Throwable writeFailure() {
        return writeFailure;
    }

    private synchronized boolean claimFlush() {
        return !flushPending && updateFlushPending();
    }

    private synchronized boolean updateFlushPending() {
        flushPending = frames.length() > 0;
        return flushPending;
    }

    private synchronized byte @Nullable [] takeQueued(boolean mayBlock) {
        if (!mayBlock && !fitsSocketBuffer()) {
            return null;
        }
        byte[] bytes = frames.drain();
        writtenBytes += bytes.length;
        return bytes;
    }

    private void flushOnWireThread() {
        if (!pools.tryExecute(wireFlush)) {
            fail(pools.noThreadException());
        }
    }

    /** Writes until nothing is queued, or hands over to a thread that may block. */
    private final class FlushTask implements Runnable {
        private final boolean mayBlock;

        FlushTask(boolean mayBlock) {
            this.mayBlock = mayBlock;
        }

        @Override
        public void run() {
            try {
                int writes = 0;
                do {
                    byte[] bytes = mayBlock || writes++ < MAX_WRITES ? takeQueued(mayBlock) : null;
                    if (bytes == null) {
                        flushOnWireThread();
                        return;
                    }
                    out.write(bytes);
                } while (updateFlushPending());
            } catch (IOException | RuntimeException | Error e) {
                // Any failure, even an OutOfMemoryError, stops all writing, so the stream must close.
                fail(e);
            }
        }
    }
}
