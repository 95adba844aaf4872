package io.gramme.chaos.cluster;

import io.gramme.node.api.http.stream.StreamPort;
import io.gramme.node.api.http.stream.StreamSession;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.util.ArrayDeque;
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
    private static final int MAX_DELAY_NANOS = 1_000_000;
    private static final int MAX_SLOW_DELAY_NANOS = 40_000_000;
    private static final int SEND_BUFFER_BYTES = 64 << 10;

    private final SimLoop loop;
    private final SerialExecutor node;
    private final Randomness random;
    private final Client client;
    private final long delayNanos;
    private final ArrayDeque<Chunk> unread = new ArrayDeque<>();
    private @Nullable StreamSession session;
    private long lastToNodeNanos;
    private long lastToClientNanos;
    private long unsentBytes;
    /** The write that waits for room in the send buffer. */
    private @Nullable Consumer<Boolean> blockedWrite;

    private long waitedMillis;
    private boolean reading = true;
    /** Whether the node has seen the end of the connection. */
    private boolean closedAtNode;
    /** Whether the client has seen the end of the connection. */
    private boolean closedAtClient;

    private record Chunk(byte[] bytes, long arrivalNanos) {}

    /** The client's end of the connection. */
    interface Client {
        void onBytes(byte[] bytes);

        /** Called when the connection breaks or the node closes it. */
        void onEnd();
    }

    /** @param node the event loop that owns the session */
    StreamLink(SimLoop loop, SerialExecutor node, Randomness random, Client client) {
        this.loop = loop;
        this.node = node;
        this.random = random;
        this.client = client;
        this.delayNanos = random.nextInt(random.nextInt(4) == 0 ? MAX_SLOW_DELAY_NANOS : MAX_DELAY_NANOS);
    }

    void open(Function<StreamPort, StreamSession> opener) {
        scheduleAtNode(() -> session = opener.apply(this));
    }

    private void scheduleAtNode(Runnable event) {
        lastToNodeNanos = Math.max(lastToNodeNanos, loop.nowNanos() + delayNanos);
        loop.schedule(lastToNodeNanos - loop.nowNanos(), "stream", () -> node.execute(event));
    }

    private void scheduleAtClient(Runnable event) {
        lastToClientNanos = Math.max(lastToClientNanos, loop.nowNanos() + delayNanos);
        loop.schedule(lastToClientNanos - loop.nowNanos(), "stream", event);
    }

    /** Delivers bytes whole, or split into up to three chunks. */
    private void forEachChunk(byte[] bytes, Consumer<byte[]> action) {
        int firstEnd = random.nextInt(3) == 0 ? random.nextInt(bytes.length + 1) : bytes.length;
        int secondEnd = firstEnd + (firstEnd < bytes.length ? random.nextInt(bytes.length - firstEnd + 1) : 0);
        for (byte[] chunk : List.of(
                Arrays.copyOfRange(bytes, 0, firstEnd),
                Arrays.copyOfRange(bytes, firstEnd, secondEnd),
                Arrays.copyOfRange(bytes, secondEnd, bytes.length))) {
            if (chunk.length > 0) {
                action.accept(chunk);
            }
        }
    }

    /** Sends bytes from the client. */
    void sendFromClient(byte[] bytes) {
        forEachChunk(
                bytes,
                chunk -> scheduleAtNode(() -> {
                    unread.add(new Chunk(chunk, loop.nowNanos()));
                    deliver();
                }));
    }

    private void deliver() {
        while (reading && !closedAtNode && session != null && !unread.isEmpty()) {
            Chunk chunk = unread.remove();
            waitedMillis = (loop.nowNanos() - chunk.arrivalNanos) / 1_000_000;
            session.onBytes(chunk.bytes, chunk.bytes.length);
        }
    }

    /** Breaks the connection. The client notices immediately, the node later. */
    void cut() {
        if (!closedAtClient) {
            closedAtClient = true;
            client.onEnd();
            scheduleAtNode(this::closeSession);
        }
    }

    private void closeSession() {
        StreamSession current = session;
        if (!closedAtNode && current != null) {
            closedAtNode = true;
            current.onClosed();
        }
    }

    @Override
    public void write(byte[] part, Consumer<Boolean> onEnd) {
        unsentBytes += part.length;
        forEachChunk(
                part,
                chunk -> scheduleAtClient(() -> {
                    unsentBytes -= chunk.length;
                    if (!closedAtClient) {
                        client.onBytes(chunk);
                    }
                    node.execute(this::completeWrite);
                }));
        blockedWrite = onEnd;
        completeWrite();
    }

    private void completeWrite() {
        Consumer<Boolean> write = blockedWrite;
        if (write != null && unsentBytes <= SEND_BUFFER_BYTES) {
            blockedWrite = null;
            write.accept(!closedAtNode);
        }
    }

    @Override
    public long waitedMillis() {
        return waitedMillis;
    }

    @Override
    public void setReading(boolean enabled) {
        reading = enabled;
        if (enabled) {
            node.execute(this::deliver);
        }
    }

    @Override
    public void end() {
        scheduleAtClient(() -> {
            if (!closedAtClient) {
                closedAtClient = true;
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
