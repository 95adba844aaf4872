package io.gramme.client.transport;

import io.gramme.ring.stream.Frame;
import io.gramme.ring.stream.FrameWriter;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The sending half of a {@link ClientStream}: queues frames, and has one thread at a time write all that is queued. Thread-safe;
 * takes no other lock under its own.
 *
 * <p>A caller writes where it can, which saves a change of threads; but only what the connection has room for whatever the node
 * does, so that nobody ever waits for a slow one. The rest is written by a thread of the wire's.
 */
final class StreamWriter {
    /** A socket has room for this much that has not arrived. */
    private static final long SURE_BYTES = 32 << 10;

    /** So often a caller writes what others have queued meanwhile. */
    private static final int MOST_WRITES = 8;

    private final Links links;
    private final Connection connection;
    private final OutputStream out;
    private final FrameWriter frames = new FrameWriter();
    private final Turn ofCaller = new Turn(false);
    private final Turn ofWire = new Turn(true);
    /** Whether a turn runs or is about to. Stays so after a fault. */
    private boolean writes;
    /** Bytes given to the socket, and those of them that have certainly arrived. */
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
     * @return where it ends in the stream
     * @throws IllegalArgumentException for a request that no frame can carry
     */
    synchronized long add(Frame frame) {
        frames.write(frame);
        return written + frames.length();
    }

    /** The node has answered the frame that ends there. */
    synchronized void onArrived(long position) {
        arrived = Math.max(arrived, position);
    }

    /** Whether the socket takes all that is queued, even if the node reads nothing. */
    synchronized boolean hasRoom() {
        return written + frames.length() - arrived <= SURE_BYTES;
    }

    /** Has what is queued written by this caller, or by one that is {@linkplain WakingCallers waking}. Never blocks. */
    void flushAsCaller() {
        if (beginTurn()) {
            links.callers().afterThem(ofCaller);
        }
    }

    /** Has what is queued written by a thread of the wire's. */
    void flush() {
        if (beginTurn()) {
            handOver();
        }
    }

    /** Closes the connection. The thread that reads tells all who wait: this one may hold locks that they want. */
    void fail(Throwable why) {
        fault = why;
        connection.close();
    }

    /** Why nothing more can be written, if that is so. */
    @Nullable
    Throwable fault() {
        return fault;
    }

    private synchronized boolean beginTurn() {
        return !writes && hasMore();
    }

    private synchronized boolean hasMore() {
        writes = frames.length() > 0;
        return writes;
    }

    private synchronized byte @Nullable [] take(boolean mayBlock) {
        if (!mayBlock && !hasRoom()) {
            return null;
        }
        byte[] taken = frames.take();
        written += taken.length;
        return taken;
    }

    private void handOver() {
        if (!links.run(ofWire)) {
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
                    byte[] bytes = mayBlock || count++ < MOST_WRITES ? take(mayBlock) : null;
                    if (bytes == null) {
                        handOver();
                        return;
                    }
                    out.write(bytes);
                } while (hasMore());
            } catch (IOException | RuntimeException | Error broken) {
                // Whatever it is, also that there is no memory: nobody else writes any more.
                fail(broken);
            }
        }
    }
}
