package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.admission.Progress;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.WireLimits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chunks and reassembles a connection's messages that are too large for one frame. Outgoing messages are queued and
 * sent a few chunks per event loop turn, between small frames. Both directions count in the node's
 * memory budget.
 */
final class LargeMessages {
    /** Limits the chunk bytes per turn, so that small frames are not delayed for long. */
    static final int MAX_BYTES_PER_FLUSH = 256 * 1024;

    private static final int CHUNK_BYTES = FrameKind.MAX_BODY_BYTES - FrameKind.CHUNK_PREFIX_BYTES;
    private static final int MAX_STREAMS = 64;

    /** Shorter than for a client, because a paused peer's queue keeps large messages from all other peers. */
    private static final long STALL_MILLIS = 1_000;

    /** A partly received body. {@code bytes} is null if it exceeded the budget and its chunks are being skipped. */
    private static final class Assembly {
        final int totalBytes;
        final byte @Nullable [] bytes;
        final MemoryHold memory;
        int receivedBytes;

        Assembly(int totalBytes, MemoryHold memory) {
            this.totalBytes = totalBytes;
            this.memory = memory;
            this.bytes = memory.tryAdd(totalBytes) ? new byte[totalBytes] : null;
        }
    }

    private final MemoryBudget budget;
    private final Timers timers;
    private final Runnable onSlowPeer;
    private final MemoryHold queued;
    private final Progress progress;
    private final Deque<byte[]> outgoing = new ArrayDeque<>();
    private final Map<Integer, Assembly> incoming = new HashMap<>();
    private int headSentBytes;
    private int stream;

    /** @param onSlowPeer must close the connection, whose queue holds memory that others need */
    LargeMessages(MemoryBudget budget, Timers timers, Runnable onSlowPeer) {
        this.budget = budget;
        this.timers = timers;
        this.onSlowPeer = onSlowPeer;
        this.queued = budget.hold(MemoryPool.PEER_OUTPUT);
        this.progress = new Progress(budget);
    }

    /** Queues a whole body, which starts with its kind. The caller must have checked {@link #hasCapacity}. */
    void offer(byte[] body) {
        if (outgoing.isEmpty()) {
            progress.restart();
        }
        queued.add(body.length);
        queued.yieldIfStalled(timers, () -> progress.idleMillis() >= STALL_MILLIS, onSlowPeer);
        outgoing.add(body);
    }

    boolean hasOutgoing() {
        return !outgoing.isEmpty();
    }

    /** Whether the queue has space for a body of this length. */
    boolean hasCapacity(int length) {
        return budget.hasRoom(MemoryPool.PEER_OUTPUT, length);
    }

    /** Appends the next chunks, at most {@link #MAX_BYTES_PER_FLUSH}. */
    void appendTo(FrameBatch batch) {
        int sent = 0;
        while (sent < MAX_BYTES_PER_FLUSH && !outgoing.isEmpty()) {
            byte[] body = outgoing.getFirst();
            int count = Math.min(CHUNK_BYTES, body.length - headSentBytes);
            batch.begin(FrameKind.CHUNK, FrameKind.CHUNK_PREFIX_BYTES + count)
                    .putInt(stream)
                    .putInt(body.length)
                    .put(body, headSentBytes, count)
                    .end();
            sent += count;
            progress.restart();
            headSentBytes += count;
            if (headSentBytes == body.length) {
                outgoing.removeFirst();
                queued.add(-body.length);
                headSentBytes = 0;
                stream++;
            }
        }
        if (outgoing.isEmpty()) {
            queued.stopYielding();
        }
    }

    /**
     * Handles the body of a CHUNK frame.
     *
     * @param onOverBudget receives the first chunk of a body that exceeds the budget
     * @return the body that this chunk completes, or {@code null}
     */
    byte @Nullable [] onChunk(byte[] bytes, int offset, int length, OverBudgetListener onOverBudget)
            throws FrameReader.PeerProtocolException {
        if (length <= FrameKind.CHUNK_PREFIX_BYTES) {
            throw new FrameReader.PeerProtocolException("empty chunk");
        }
        int id = FrameBatch.readInt(bytes, offset + 1);
        int totalBytes = FrameBatch.readInt(bytes, offset + 5);
        int from = offset + FrameKind.CHUNK_PREFIX_BYTES;
        int count = length - FrameKind.CHUNK_PREFIX_BYTES;
        Assembly assembly = incoming.get(id);
        if (assembly == null) {
            assembly = beginAssembly(id, totalBytes);
            if (assembly.bytes == null) {
                budget.countRefusal(AdmissionMetrics.ShedReason.MEMORY);
                onOverBudget.onOverBudget(bytes, from, count);
            }
        }
        if (assembly.totalBytes != totalBytes || count > totalBytes - assembly.receivedBytes) {
            throw new FrameReader.PeerProtocolException("chunk does not fit its message");
        }
        if (assembly.bytes != null) {
            System.arraycopy(bytes, from, assembly.bytes, assembly.receivedBytes, count);
        }
        assembly.receivedBytes += count;
        if (assembly.receivedBytes < totalBytes) {
            return null;
        }
        incoming.remove(id);
        assembly.memory.release();
        return assembly.bytes;
    }

    private Assembly beginAssembly(int id, int totalBytes) throws FrameReader.PeerProtocolException {
        int limit = WireLimits.MAX_MESSAGE_BYTES + FrameKind.REQUEST_PREFIX_BYTES;
        if (totalBytes <= FrameKind.MAX_BODY_BYTES || totalBytes > limit || incoming.size() == MAX_STREAMS) {
            throw new FrameReader.PeerProtocolException(
                    "chunked message of " + totalBytes + " bytes, allowed up to " + limit);
        }
        Assembly assembly = new Assembly(totalBytes, budget.hold(MemoryPool.PEER_INPUT));
        incoming.put(id, assembly);
        return assembly;
    }

    /** Releases the memory of unfinished bodies when the connection closes. */
    void discardAll() {
        incoming.values().forEach(assembly -> assembly.memory.release());
        incoming.clear();
        outgoing.clear();
        queued.release();
    }

    /** Notified of a body that will not be reassembled. The range holds its first bytes. */
    @FunctionalInterface
    interface OverBudgetListener {
        void onOverBudget(byte[] bytes, int offset, int length);
    }
}
