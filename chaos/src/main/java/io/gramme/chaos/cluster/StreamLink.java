package io.gramme.chaos.cluster;

import io.gramme.node.api.http.stream.StreamPort;
import io.gramme.node.api.http.stream.StreamSession;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A simulated connection between a client and a node. Data is delayed, arrives in different chunks than it was sent in,
 * and is lost once the connection breaks.
 */
final class StreamLink implements StreamPort {
    private static final int NORMAL_NANOS = 1_000_000;
    private static final int SLOW_NANOS = 40_000_000;

    private final SimLoop time;
    private final SerialExecutor node;
    private final Randomness random;
    private final Client client;
    private final long delayNanos;
    private final List<byte[]> unread = new ArrayList<>();
    private @Nullable StreamSession session;
    private long lastToNode;
    private long lastToClient;
    private long unsent;
    private boolean reads = true;
    /** Whether the node has seen the end of the connection. */
    private boolean closed;
    /** Whether the client has seen the end of the connection. */
    private boolean broken;

    /** The client's end of the connection. */
    interface Client {
        void onBytes(byte[] bytes);

        /** Called when the connection breaks or the node closes it. */
        void onEnd();
    }

    /** @param node the event loop that owns the session */
    StreamLink(SimLoop time, SerialExecutor node, Randomness random, Client client) {
        this.time = time;
        this.node = node;
        this.random = random;
        this.client = client;
        this.delayNanos = random.nextInt(random.nextInt(4) == 0 ? SLOW_NANOS : NORMAL_NANOS);
    }

    void open(Function<StreamPort, StreamSession> opener) {
        toNode(() -> session = opener.apply(this));
    }

    private void toNode(Runnable event) {
        lastToNode = Math.max(lastToNode, time.nowNanos() + delayNanos);
        time.schedule(lastToNode - time.nowNanos(), "stream", () -> node.execute(event));
    }

    private void toClient(Runnable event) {
        lastToClient = Math.max(lastToClient, time.nowNanos() + delayNanos);
        time.schedule(lastToClient - time.nowNanos(), "stream", event);
    }

    /** Delivers bytes whole, or split into up to three chunks. */
    private void inPieces(byte[] bytes, Consumer<byte[]> each) {
        int first = random.nextInt(3) == 0 ? random.nextInt(bytes.length + 1) : bytes.length;
        int second = first + (first < bytes.length ? random.nextInt(bytes.length - first + 1) : 0);
        for (byte[] piece : List.of(
                Arrays.copyOfRange(bytes, 0, first),
                Arrays.copyOfRange(bytes, first, second),
                Arrays.copyOfRange(bytes, second, bytes.length))) {
            if (piece.length > 0) {
                each.accept(piece);
            }
        }
    }

    /** Sends bytes from the client. */
    void sendFromClient(byte[] bytes) {
        inPieces(bytes, piece -> toNode(() -> deliver(piece)));
    }

    private void deliver(byte[] piece) {
        StreamSession current = session;
        if (closed || current == null) {
            return;
        }
        if (reads) {
            current.onBytes(piece, piece.length);
        } else {
            unread.add(piece);
        }
    }

    /** Breaks the connection. The client notices immediately, the node later. */
    void cut() {
        if (!broken) {
            broken = true;
            client.onEnd();
            toNode(this::closeSession);
        }
    }

    private void closeSession() {
        StreamSession current = session;
        if (!closed && current != null) {
            closed = true;
            current.onClosed();
        }
    }

    @Override
    public void send(byte[] bytes, int length) {
        unsent += length;
        inPieces(
                Arrays.copyOf(bytes, length),
                piece -> toClient(() -> {
                    unsent -= piece.length;
                    if (!broken) {
                        client.onBytes(piece);
                    }
                    node.execute(this::notifyWritable);
                }));
    }

    private void notifyWritable() {
        StreamSession current = session;
        if (!closed && current != null && unsent < StreamSession.RESUME_BYTES) {
            current.onWritable();
        }
    }

    @Override
    public long unsent() {
        return unsent;
    }

    @Override
    public void reads(boolean on) {
        reads = on;
        if (on) {
            List<byte[]> waiting = List.copyOf(unread);
            unread.clear();
            // Deliver in order, before any later data.
            waiting.forEach(this::deliver);
        }
    }

    @Override
    public void end() {
        toClient(() -> {
            if (!broken) {
                broken = true;
                client.onEnd();
            }
        });
        node.execute(this::closeSession);
    }

    @Override
    public void close() {
        end();
    }
}
