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

    private final Links links;
    private final Connection connection;
    private final OutputStream out;
    private final FrameWriter frames = new FrameWriter();
    private final Turn callerFlush = new Turn(false);
    private final Turn wireFlush = new Turn(true);
    /** Whether a write is running or scheduled. Stays true after a failure. */
    private boolean flushPending;
    /** The bytes written to the socket, and the number of those known to have arrived. */
    private long written;

    private long arrived;
    private volatile @Nullable Throwable fault;

    StreamWriter(Links links, Connection connection) throws IOException {
        this.links = links;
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
        return written + frames.length();
    }

    /** Records that the node responded to the frame that ends at the given position. */
    synchronized void onArrived(long position) {
        arrived = Math.max(arrived, position);
    }

    /** Whether the socket can buffer the whole queue, even if the node reads nothing. */
    synchronized boolean fitsSocketBuffer() {
        return written + frames.length() - arrived <= MIN_BUFFER_BYTES;
    }

    /** Flushes on this thread or on a {@linkplain WakingCallers waking} caller's. Never blocks. */
    void flushAsCaller() {
        if (claimFlush()) {
            links.callers().runAfterCallers(callerFlush);
        }
    }

    /** Flushes on one of the wire's threads. */
    void flush() {
        if (claimFlush()) {
            handOver();
        }
    }

    /** Closes the connection. The reader thread fails the requests, because this one may hold locks that they need. */
    void fail(Throwable reason) {
        fault = reason;
        connection.close();
    }

    /** Returns the failure that stopped writing, or {@code null}. */
    @Nullable
    Throwable fault() {
        return fault;
    }

    private synchronized boolean claimFlush() {
        return !flushPending && updateFlushPending();
    }

    private synchronized boolean updateFlushPending() {
        flushPending = frames.length() > 0;
        return flushPending;
    }

    private synchronized byte @Nullable [] take(boolean mayBlock) {
        if (!mayBlock && !fitsSocketBuffer()) {
            return null;
        }
        byte[] taken = frames.take();
        written += taken.length;
        return taken;
    }

    private void handOver() {
        if (!links.run(wireFlush)) {
            fail(links.noThread());
        }
    }

    /** Writes until nothing is queued, or hands over to a thread that may block. */
    private final class Turn implements Runnable {
        private final boolean mayBlock;

        Turn(boolean mayBlock) {
            this.mayBlock = mayBlock;
        }

        @Override
        public void run() {
            try {
                int count = 0;
                do {
                    byte[] bytes = mayBlock || count++ < MAX_WRITES ? take(mayBlock) : null;
                    if (bytes == null) {
                        handOver();
                        return;
                    }
                    out.write(bytes);
                } while (updateFlushPending());
            } catch (IOException | RuntimeException | Error broken) {
                // Any failure, even an OutOfMemoryError, stops all writing, so the stream must close.
                fail(broken);
            }
        }
    }
}
