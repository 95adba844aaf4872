package io.gramme.node.api.http.stream;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameWriter;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.Output;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.MemoryPool;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client stream: decodes request frames and writes response frames to its port. Confined to the connection's event
 * loop.
 *
 * <p>The memory used by a client that does not read its responses is bounded. Once {@link #FULL_BYTES} are buffered,
 * the session stops reading requests. The output counts in the node's memory budget. While that is full, a backlog's
 * further bodies are replaced by errors, and a client that has stopped reading is disconnected.
 */
public final class StreamSession {
    /** Reading pauses when the buffered output exceeds this size. */
    public static final int FULL_BYTES = 1 << 20;
    /** Reading resumes when the buffered output falls below this size. */
    private static final int RESUME_BYTES = 1 << 18;
    /** Output is passed to the connection at this size, without waiting for the end of the event loop iteration. */
    private static final int FLUSH_BYTES = ResponseBody.PART_BYTES - MemoryBudget.TINY_BYTES;

    /** A client that reads none of its output for this long is disconnected. */
    private static final long STALL_TIMEOUT_MILLIS = 60_000;

    /** The grace period on shutdown, so that requests already sent get an error instead of a closed connection. */
    private static final long GRACE_MILLIS = 500;

    private final Streams streams;
    private final StreamClient client;
    private final StreamPort port;
    private final StreamInput in;
    private final RequestGate.Ports entry;
    private final Output output;
    private final List<StreamCall> inFlight = new ArrayList<>(0);
    /** The output of the current event loop iteration, or {@code null} if there is none. */
    private @Nullable FrameWriter out;

    /** The {@link Streams} tick of the last input. */
    private int lastInputTick;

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
        this.output = new Output(port, entry);
    }

    StreamClient client() {
        return client;
    }

    /** Whether too much output is buffered to add another body. */
    boolean isFull(Supplier<BucketShare> share) {
        long unreadBytes = output.unsentBytes() + (out == null ? 0 : out.length());
        return unreadBytes > MemoryBudget.SMALL_BYTES
                && !entry.memory().hold(MemoryPool.READS).within(share.get()).hasRoom();
    }

    long waitedMillis() {
        return port.waitedMillis();
    }

    /** Whether the input so far ends within a frame. */
    public boolean isInFrame() {
        return in.isInFrame();
    }

    StreamInput input() {
        return in;
    }

    /** Refuses a frame that waits for memory, because the connection cannot hold its bytes any longer. */
    public void onNoRoom() {
        in.refuseWaiting();
    }

    private void updateReading() {
        in.setPaused(paused);
        boolean wanted = !paused && !in.isWaiting();
        if (reading != wanted && !closed) {
            reading = wanted;
            port.setReading(wanted);
        }
    }

    /** Processes received bytes. The caller may reuse the array after the call. */
    public void onBytes(byte[] chunk, int length) {
        if (closeAfterFlush || closed) {
            return;
        }
        lastInputTick = streams.ticks();
        try {
            in.onBytes(chunk, length, port.waitedMillis(), frame -> {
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
        if (RepeatHeader.isMutating(call.method()) && call.header(Headers.START_BY) == null) {
            port.onChangeWithoutStartTime();
        }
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
        }
    }

    /** Sends a response at once, followed by the parts of its large body. */
    void respond(StreamCall call, Frame.Response head, ResponseBody body, Supplier<BucketShare> share) {
        writer().write(head, body.length());
        write(writer());
        if (!closed) {
            output.add(body, share, this::onSent);
        }
        remove(call);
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
        ResponseBody frames = new ResponseBody();
        writer.drainTo((bytes, length) -> frames.write(bytes, 0, length));
        if (!closed) {
            output.add(frames, this::callerShare, this::onSent);
        }
    }

    /** Small responses are sent together, so they count in the share of the stream's caller. */
    private BucketShare callerShare() {
        return BucketShare.ofCaller(String.valueOf(client.authorization()));
    }

    /** Writes the buffered frames. */
    void flush() {
        FrameWriter writer = out;
        out = null;
        if (writer != null) {
            write(writer);
            streams.recycle(writer);
        }
        if (closeAfterFlush && !closed) {
            closed = true;
            output.add(new ResponseBody(), this::callerShare, port::end);
        } else if (output.unsentBytes() > FULL_BYTES) {
            paused = true;
            updateReading();
        }
    }

    private void onSent() {
        if (paused && output.unsentBytes() < RESUME_BYTES) {
            paused = false;
            lastInputTick = streams.ticks();
            updateReading();
        }
    }

    /** Periodic check: pings an idle client, and disconnects one that is unresponsive or does not read. */
    void onTick() {
        // While reading is paused, the client's input cannot show that it is alive.
        int idleTicks = paused ? 0 : streams.ticks() - lastInputTick;
        if (idleTicks >= Streams.IDLE_TIMEOUT_TICKS || output.idleMillis() >= STALL_TIMEOUT_MILLIS) {
            port.close();
        } else if (idleTicks == Streams.PING_TICKS) {
            send(new Frame.Ping(streams.ticks()));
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
        output.discard();
        streams.remove(this);
        List<StreamCall> abandoned = List.copyOf(inFlight);
        inFlight.clear();
        abandoned.forEach(StreamCall::abandon);
    }
}
