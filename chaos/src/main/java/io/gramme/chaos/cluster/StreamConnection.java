package io.gramme.chaos.cluster;

import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameReader;
import io.gramme.common.stream.FrameWriter;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The client's end of a client stream to one process. It matches responses to requests. */
final class StreamConnection implements StreamLink.Client {
    private final RunningNode node;
    private final StreamLink link;
    private final FrameReader in = new FrameReader(1 << 30);
    private final TreeMap<Integer, Pending> pending = new TreeMap<>();
    private int lastId;
    private boolean ended;

    /**
     * A request that awaits its response.
     *
     * @param frameForId builds the request from its id
     * @param onLost called if the request is cancelled or the connection ends first
     */
    record Pending(
            IntFunction<Frame.Request> frameForId,
            BiConsumer<Frame.Response, StreamService.@Nullable ObservedRequest> onResponse,
            Runnable onLost) {}

    /** @param node must have a ring */
    StreamConnection(SimLoop loop, RunningNode node, Randomness random) {
        this.node = node;
        this.link = new StreamLink(loop, node.loops().get(0), random, this);
        link.open(port -> node.streams().open(port));
    }

    boolean isOpenTo(RunningNode process) {
        return node == process && !ended;
    }

    /** @param cancelled whether the request's cancellation follows in the same write */
    void send(Pending request, boolean cancelled) {
        int id = ++lastId;
        pending.put(id, request);
        FrameWriter out = new FrameWriter();
        out.write(request.frameForId.apply(id));
        if (cancelled) {
            out.write(new Frame.Cancel(id));
            markLost(id);
        }
        link.sendFromClient(out.drain());
    }

    /** Breaks the connection. */
    void cut() {
        link.cut();
    }

    private void markLost(int id) {
        Pending lost = pending.remove(id);
        if (lost != null) {
            lost.onLost.run();
        }
    }

    @Override
    public void onBytes(byte[] bytes) {
        in.feed(bytes, bytes.length);
        for (Frame frame = in.next(); frame != null; frame = in.next()) {
            if (frame instanceof Frame.Response response) {
                onResponse(response);
            } else if (frame instanceof Frame.Ping ping) {
                FrameWriter out = new FrameWriter();
                out.write(new Frame.Pong(ping.id()));
                link.sendFromClient(out.drain());
            } else {
                Invariants.check(!(frame instanceof Frame.Malformed), "a node sent a malformed frame: %s", frame);
            }
        }
    }

    private void onResponse(Frame.Response response) {
        Pending request = pending.remove(response.id());
        StreamService.ObservedRequest observed =
                node.streams().removeObserved(String.valueOf(response.fields().get("gramme-request-id")));
        if (request != null) {
            request.onResponse.accept(response, observed);
        }
    }

    @Override
    public void onEnd() {
        ended = true;
        List.copyOf(pending.keySet()).forEach(this::markLost);
    }
}
