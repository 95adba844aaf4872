package io.gramme.node.api.http.stream;

import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameReader;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.admission.Progress;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.replication.coordinator.RequestFailure;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the frames of one client stream. A frame that spans several reads first reserves its memory, and the stream
 * is not read until then. Without room it is skipped, and its request is refused. Confined to the connection's event
 * loop.
 */
final class StreamInput {
    /** The frame's own timeout is not known yet, and the stream's other requests wait behind it. */
    private static final long MAX_WAIT_MILLIS = 1_000;

    private final FrameReader reader = new FrameReader(Streams.LIMITS.bytes());
    private final RequestGate.Ports ports;
    private final String caller;
    private final Runnable onWaitChanged;
    private final ObjIntConsumer<Problem> onRefused;
    private @Nullable MemoryHold memory;
    private final Progress progress;
    private boolean isPaused;

    /** @param onRefused receives the problem and the id of a skipped frame */
    StreamInput(RequestGate.Ports ports, String caller, Runnable onWaitChanged, ObjIntConsumer<Problem> onRefused) {
        this.ports = ports;
        this.caller = caller;
        this.onWaitChanged = onWaitChanged;
        this.onRefused = onRefused;
        this.progress = new Progress(ports.memory());
    }

    /**
     * Passes the frames that a chunk completes to a handler, for as long as that returns {@code true}.
     *
     * @param waitedMillis how long the chunk has waited
     */
    void onBytes(byte[] chunk, int length, long waitedMillis, Predicate<Frame> onFrame) {
        if (memory != null) {
            progress.onBytes(length, reader.incompleteLength());
        }
        reader.feed(chunk, length);
        for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
            boolean continues = onFrame.test(frame);
            release();
            if (!continues) {
                return;
            }
        }
        int incompleteBytes = reader.incompleteLength();
        if (memory == null && incompleteBytes > MemoryBudget.TINY_BYTES) {
            // An old backlog waits no further, so that the stream catches up.
            reserve(incompleteBytes, MAX_WAIT_MILLIS - waitedMillis);
        }
    }

    private void reserve(int bytes, long maxWaitMillis) {
        MemoryHold hold =
                ports.memory().hold(MemoryPool.UPLOADS).within(ports.shareOf(reader.incompleteTarget(), caller));
        memory = hold;
        hold.await(RequestGate.arrivingBytes(bytes), maxWaitMillis, ports.timers(), reserved -> {
            if (reserved) {
                progress.restart();
                hold.yieldIfStalled(
                        ports.timers(), () -> !isPaused && progress.isStalled(), () -> refuse(Problem.stalledUpload()));
            } else {
                refuse(Problem.of(RequestFailure.memoryFull()));
            }
            onWaitChanged.run();
        });
        onWaitChanged.run();
    }

    /** Records whether the stream is not read because of its output. The current frame has not stalled meanwhile. */
    void setPaused(boolean paused) {
        if (isPaused && !paused) {
            progress.restart();
        }
        isPaused = paused;
    }

    void refuseWaiting() {
        if (isWaiting()) {
            refuse(Problem.of(RequestFailure.memoryFull()));
        }
    }

    private void refuse(Problem problem) {
        release();
        onRefused.accept(problem, reader.skipIncomplete());
    }

    /** Whether the stream must not be read. */
    boolean isWaiting() {
        return memory != null && memory.isWaiting();
    }

    /** Whether the current frame has its memory. */
    boolean isReserved() {
        return memory != null && !memory.isWaiting();
    }

    /** Whether the input so far ends within a frame. */
    boolean isInFrame() {
        return reader.isInFrame();
    }

    void release() {
        if (memory != null) {
            memory.release();
            memory = null;
            onWaitChanged.run();
        }
    }
}
