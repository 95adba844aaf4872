package io.gramme.node.api.http;

import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameReader;
import io.gramme.node.api.http.stream.StreamPort;
import io.gramme.node.api.http.stream.StreamSession;
import io.gramme.node.base.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** A client stream to a node of a {@link SimHttpCluster} cluster. The client reads all output immediately. */
final class SimStream {
    private static final int CALL_ID = 77;

    private final SimHttpCluster cluster;
    private final SerialExecutor loop;
    private final FrameReader reader = new FrameReader(1 << 30);
    private final Map<Integer, Frame.Response> responses = new HashMap<>();
    private final StreamSession session;

    SimStream(SimHttpCluster cluster, SerialExecutor loop, Function<StreamPort, StreamSession> open) {
        this.cluster = cluster;
        this.loop = loop;
        this.session = open.apply(new Connection());
    }

    void send(Frame frame) {
        byte[] bytes = RawStream.encode(frame);
        loop.execute(() -> session.onBytes(bytes, bytes.length));
    }

    /** Advances virtual time until the response to a request has arrived. */
    Frame.Response awaitResponse(int id) {
        cluster.runUntil("response " + id + " arrives", () -> responses.containsKey(id));
        return responses.remove(id);
    }

    /** Sends a request and returns its response. */
    Frame.Response call(String method, String target, String body) {
        send(RawStream.request(CALL_ID, method, target, body));
        return awaitResponse(CALL_ID);
    }

    private final class Connection implements StreamPort {
        @Override
        public void write(byte[] part, Consumer<Boolean> onEnd) {
            reader.feed(part, part.length);
            for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                if (frame instanceof Frame.Response response) {
                    responses.put(response.id(), response);
                }
            }
            onEnd.accept(true);
        }

        @Override
        public long waitedMillis() {
            return 0;
        }

        @Override
        public void setReading(boolean on) {
            // The tests send too little to need backpressure.
        }

        @Override
        public void end() {
            throw new AssertionError("the node ended the stream");
        }

        @Override
        public void close() {
            throw new AssertionError("the node closed the stream");
        }
    }
}
