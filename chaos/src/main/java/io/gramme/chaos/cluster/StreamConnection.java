package io.gramme.chaos.cluster;

import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameReader;
import io.gramme.common.stream.FrameWriter;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The client's end of a client stream to one process. It matches responses to requests. */
public final class StreamConnection implements StreamLink.Client {
    private final RunningNode node;
    private final StreamLink link;
    private final Runnable onFragment;
    private final FrameReader in = new FrameReader(1 << 30);
    private final TreeMap<Integer, Pending> pending = new TreeMap<>();
    private int lastId;
    private boolean ended;

    /**
     * A request that awaits its response.
     *
     * @param frameForId builds the request from its id
     * @param onLost called if the connection ends first
     */
    public record Pending(
            IntFunction<Frame.Request> frameForId, Consumer<Frame.Response> onResponse, Runnable onLost) {}

    /**
     * @param node must have a ring
     * @param onFragment called for each received chunk that completes no frame
     */
    public StreamConnection(SimLoop loop, RunningNode node, Randomness random, Runnable onFragment) {
        this.node = node;
        this.onFragment = onFragment;
        this.link = new StreamLink(loop, node.loops().get(0), random, this);
        link.open(port -> node.streams().open(port));
    }

    public boolean isOpenTo(RunningNode process) {
        return node == process && !ended;
    }

    /** Sends a request and returns its id. */
    public int send(Pending request) {
        int id = ++lastId;
        pending.put(id, request);
        write(request.frameForId.apply(id));
        return id;
    }

    /** Cancels a request on the node. Returns {@code false} if it has already ended. */
    public boolean cancel(int id) {
        boolean wasPending = pending.remove(id) != null;
        if (wasPending) {
            write(new Frame.Cancel(id));
        }
        return wasPending;
    }

    /** Breaks the connection. */
    public void cut() {
        link.cut();
    }

    private void write(Frame frame) {
        FrameWriter out = new FrameWriter();
        out.write(frame);
        link.sendFromClient(out.drain());
    }

    @Override
    public void onBytes(byte[] bytes) {
        in.feed(bytes, bytes.length);
        Frame frame = in.next();
        if (frame == null) {
            onFragment.run();
        }
        for (; frame != null; frame = in.next()) {
            if (frame instanceof Frame.Response response) {
                Pending request = pending.remove(response.id());
                if (request != null) {
                    request.onResponse.accept(response);
                }
            } else if (frame instanceof Frame.Ping ping) {
                write(new Frame.Pong(ping.id()));
            } else {
                Invariants.check(!(frame instanceof Frame.Malformed), "a node sent a malformed frame: %s", frame);
            }
        }
    }

    @Override
    public void onEnd() {
        ended = true;
        while (!pending.isEmpty()) {
            pending.pollFirstEntry().getValue().onLost.run();
        }
    }
}
