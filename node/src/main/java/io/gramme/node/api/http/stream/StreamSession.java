package io.gramme.node.api.http.stream;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameWriter;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client stream: decodes request frames and writes response frames to its port. Confined to the connection's event
 * loop.
 *
 * <p>The memory used by a client that does not read its responses is bounded. Once {@link #FULL_BYTES} are buffered,
 * the session stops reading requests. The output counts in the node's memory budget. While that is full, a backlog's
 * further bodies are replaced by errors, and a slow client is disconnected.
 */
public final class StreamSession {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.http");
    /** Reading pauses when the buffered output exceeds this size. */
    public static final int FULL_BYTES = 1 << 20;
    /** Reading resumes when the buffered output falls below this size. */
    public static final int RESUME_BYTES = 1 << 18;
    /** Output is passed to the connection at this size, without waiting for the end of the event loop iteration. */
    private static final int FLUSH_BYTES = 128 << 10;

    /**
     * The interval at which unsent output is measured again, because no event reports when a small backlog has been
     * sent.
     */
    private static final long RECHECK_MILLIS = 50;

    /** The grace period on shutdown, so that requests already sent get an error instead of a closed connection. */
    private static final long GRACE_MILLIS = 500;

    private final Streams streams;
    private final StreamClient client;
    private final StreamPort port;
    private final StreamInput in;
    private final RequestGate.Ports entry;
    private final MemoryHold output;
    private final List<StreamCall> inFlight = new ArrayList<>(0);
    /** The output of the current event loop iteration, or {@code null} if there is none. */
    private @Nullable FrameWriter out;

    /** The {@link Streams} ticks of the last input and of the last progress of the output. */
    private int lastInputTick;

    private int lastOutputTick;
    private long unsentBytes;
    private long writtenBytes;
    private boolean recheckScheduled;
    private boolean reading = true;
    private boolean paused;

    /** Whether the node is stopping and new requests are rejected. */
    private boolean draining;
    /** Whether the grace period has ended; the stream then closes once no request is in flight. */
    private boolean graceExpired;
    /** Whether the stream closes after the next flush. */
    private boolean closeAfterFlush;

    private boolean closed;

    StreamSession(Streams streams, StreamClient client, StreamPort port) {
        this.streams = streams;
        this.client = client;
        this.port = port;
        this.lastInputTick = streams.ticks();
        this.entry = streams.api().gate().ports();
        this.in = new StreamInput(entry, String.valueOf(client.authorization()), this::updateReading, this::refuse);
        this.output = entry.memory().hold(MemoryPool.READS);
    }

    StreamClient client() {
        return client;
    }

    /** Whether too much output is buffered to add another body. */
    boolean isFull() {
        long unreadBytes = port.unsentBytes() + (out == null ? 0 : out.length());
        return unreadBytes > MemoryBudget.SMALL_BYTES && !entry.memory().hasRoom(MemoryPool.READS, null, 0);
    }

    StreamInput input() {
        return in;
    }

    private void updateReading() {
        boolean wanted = !paused && !in.isWaiting();
        if (reading != wanted && !closed) {
            reading = wanted;
            in.setReading(wanted);
            port.setReading(wanted);
        }
    }

    /** Updates the amount of buffered output, and records progress if it has changed. */
    private void updateUnsentBytes(long bytes) {
        if (bytes != unsentBytes) {
            output.set(bytes);
            unsentBytes = bytes;
            lastOutputTick = streams.ticks();
        }
        if (bytes == 0) {
            output.stopYielding();
            return;
        }
        output.yieldIfSlow(entry.timers(), () -> writtenBytes - port.unsentBytes(), port::close);
        if (!recheckScheduled && !output.isReleased()) {
            recheckScheduled = true;
            streams.schedule(RECHECK_MILLIS, () -> {
                recheckScheduled = false;
                updateUnsentBytes(port.unsentBytes());
            });
        }
    }

    /** Processes received bytes. The caller may reuse the array after the call. */
    public void onBytes(byte[] chunk, int length) {
        if (closeAfterFlush || closed) {
            return;
        }
        lastInputTick = streams.ticks();
        try {
            in.onBytes(chunk, length, frame -> {
                onFrame(frame);
                return !closeAfterFlush;
            });
        } catch (RuntimeException e) {
            // The rest of the chunk is lost, because the buffer is shared with other connections.
            closed = true;
            port.close();
            throw e;
        }
    }

    private void onFrame(Frame frame) {
        if (frame instanceof Frame.Request request) {
            onRequest(request);
        } else if (frame instanceof Frame.Cancel cancel) {
            onCancel(cancel.id());
        } else if (frame instanceof Frame.Ping ping) {
            send(new Frame.Pong(ping.id()));
        } else if (frame instanceof Frame.Malformed malformed) {
            onMalformed(malformed.reason());
        } else if (!(frame instanceof Frame.Pong || frame instanceof Frame.Unknown)) {
            onMalformed("only nodes may send this type of frame");
        }
    }

    private void onRequest(Frame.Request request) {
        String authorization = client.authorization();
        if (authorization != null && request.fields().get("authorization") == null) {
            request.fields().add("authorization", authorization);
        }
        StreamCall call = new StreamCall(this, request);
        call.index = inFlight.size();
        inFlight.add(call);
        try {
            Problem problem = inFlight.size() > Streams.LIMITS.maxRequests()
                    ? Problem.of(
                            503,
                            "overloaded",
                            Streams.LIMITS.maxRequests()
                                    + " requests are already in flight on this stream, which is the limit")
                    : draining
                            ? Problem.of(503, "draining", "this node is stopping; use another node")
                            : RequestFrame.validate(request);
            if (problem == null) {
                streams.api().handle(call);
            } else {
                streams.api().reject(call, problem);
            }
        } catch (RuntimeException fault) {
            call.onInternalError(fault);
        }
    }

    private void onCancel(int id) {
        for (StreamCall call : inFlight) {
            if (call.id() == id) {
                remove(call);
                call.abandon();
                return;
            }
        }
    }

    private void onMalformed(String reason) {
        refuse(Problem.of(400, "malformed-request", reason), 0);
        closeAfterFlush = true;
    }

    /** Responds to a frame that was not decoded. */
    private void refuse(Problem problem, int id) {
        Frame.Request placeholder = new Frame.Request(id, "GET", "", new Fields(), new byte[0]);
        streams.api().reject(new StreamCall(this, placeholder), problem);
    }

    /** @throws IllegalArgumentException if the response does not fit in a frame */
    void respond(StreamCall call, Frame.Response response) {
        send(response);
        remove(call);
        if (out != null && out.length() > FLUSH_BYTES) {
            write(out);
            updateUnsentBytes(port.unsentBytes());
        }
    }

    /** Sends a response at once, followed by the parts of its large body. */
    void respond(StreamCall call, Frame.Response head, ResponseBody body) {
        writer().write(head, body.length());
        List<byte[]> parts = new ArrayList<>(body.parts());
        parts.add(0, writer().drain());
        remove(call);
        if (!closed) {
            writtenBytes += (long) parts.get(0).length + body.length();
            try {
                port.send(parts);
                updateUnsentBytes(port.unsentBytes());
            } catch (RuntimeException | OutOfMemoryError fault) {
                onWriteFailure(fault);
            }
        }
    }

    /** Removes a call by moving the last one into its position. */
    private void remove(StreamCall call) {
        if (call.index < inFlight.size() && inFlight.get(call.index) == call) {
            StreamCall last = inFlight.remove(inFlight.size() - 1);
            if (last != call) {
                inFlight.set(call.index, last);
                last.index = call.index;
            }
        }
        endWhenIdle();
    }

    private void endWhenIdle() {
        if (graceExpired && inFlight.isEmpty()) {
            closeAfterFlush = true;
            writer();
        }
    }

    /** Buffers a frame until the end of this event loop iteration. */
    void send(Frame frame) {
        writer().write(frame);
    }

    /** Returns the output buffer. Acquiring one schedules a flush. */
    private FrameWriter writer() {
        FrameWriter writer = out;
        if (writer == null) {
            writer = streams.acquireWriter(this);
            out = writer;
        }
        return writer;
    }

    private void write(FrameWriter writer) {
        writer.drainTo((frames, length) -> {
            if (!closed && length > 0) {
                writtenBytes += length;
                port.send(frames, length);
            }
        });
    }

    /** Writes the buffered frames. */
    void flush() {
        FrameWriter writer = out;
        out = null;
        if (writer != null) {
            write(writer);
            streams.recycle(writer);
        }
        if (closed) {
            return;
        }
        updateUnsentBytes(port.unsentBytes());
        if (closeAfterFlush) {
            closed = true;
            lastOutputTick = streams.ticks();
            port.end();
        } else if (!paused && unsentBytes > FULL_BYTES) {
            paused = true;

            lastOutputTick = streams.ticks();
            updateReading();
        }
    }

    /** Closes the stream after a failed or partial write, because later frames could not be decoded. */
    void onWriteFailure(Throwable fault) {
        LOG.warn(
                "closing the client stream from {} because a write failed: {}",
                client.remoteAddress(),
                fault.toString());
        closed = true;
        port.close();
    }

    /** Resumes reading, because the client has consumed enough output. */
    public void onWritable() {
        updateUnsentBytes(port.unsentBytes());
        if (paused && !closed) {
            paused = false;

            lastInputTick = streams.ticks();
            updateReading();
        }
    }

    /** Periodic check: pings an idle client, and disconnects one that is unresponsive or does not read. */
    void onTick() {
        int now = streams.ticks();
        updateUnsentBytes(port.unsentBytes());
        // While reading is paused or the stream has ended, only output progress counts as activity.
        boolean notReading = paused || closed;
        int idleTicks = now - (notReading ? lastOutputTick : lastInputTick);
        if (idleTicks >= (notReading ? Streams.STALL_TIMEOUT_TICKS : Streams.IDLE_TIMEOUT_TICKS)) {
            port.close();
        } else if (!notReading && idleTicks == Streams.PING_TICKS) {
            send(new Frame.Ping(now));
        }
    }

    /** Begins a graceful shutdown: requests in flight complete, and then the stream closes. */
    public void drain() {
        if (!draining) {
            draining = true;
            send(new Frame.Draining());
            streams.schedule(GRACE_MILLIS, () -> {
                graceExpired = true;
                endWhenIdle();
            });
        }
    }

    /** Cleans up after either side has closed the connection. */
    public void onClosed() {
        closed = true;
        in.release();
        output.release();
        streams.remove(this);
        List<StreamCall> abandoned = List.copyOf(inFlight);
        inFlight.clear();
        abandoned.forEach(StreamCall::abandon);
    }
}
