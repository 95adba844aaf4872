package io.gramme.client;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.ResponseStream;
import io.gramme.client.transport.Wire;
import io.gramme.client.transport.WireException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A client of three nodes on virtual time, whose feed connections a test responds to by hand. Single-threaded. */
final class FeedCluster implements Wire {
    private static final Map<String, String> HEADERS = Map.of("gramme-request-id", "q1");
    private static final String RING = """
            {"epoch":"1","partitions":16,"rows":[%s[0,1,2]],"members":[
             {"index":0,"state":"alive","data":"127.0.0.1:7070"},
             {"index":1,"state":"alive","data":"127.0.0.1:7071"},
             {"index":2,"state":"alive","data":"127.0.0.1:7072"}]}""".formatted("[0,1,2],".repeat(15));

    /** Responds to the requests for anything but a feed or the ring. */
    Function<RawRequest, ScriptedResult> onRequest = request -> ScriptedResult.refused();

    /** Responds to all requests but those for a feed. */
    Function<VirtualWire.SentRequest, ScriptedResult> script =
            sent -> sent.request().target().startsWith(RegionNodes.RING_PATH)
                    ? ScriptedResult.response(1, 200, Map.of(), RING)
                    : onRequest.apply(sent.request());

    final VirtualWire wire = new VirtualWire(sent -> script.apply(sent));
    final List<Response> responses = new ArrayList<>();
    final GrammeClient client;
    final Bucket<String, String> bucket;
    /** Runs one virtual millisecond after each connection is opened. */
    Consumer<Response> onConnect = response -> {};

    FeedCluster() {
        this(builder -> builder);
    }

    FeedCluster(UnaryOperator<GrammeClient.Builder> settings) {
        client = settings.apply(GrammeClient.builder().endpoint("127.0.0.1:7070"))
                .build(this);
        bucket = client.bucket("orders", Codec.utf8(), Codec.utf8());
    }

    static String valueLine(String key, String text) {
        return "{\"type\":\"value\",\"key\":\"" + key
                + "\",\"etag\":\"e1\",\"context\":\"x1\",\"siblings\":[{\"text\":\"" + text + "\"}]}\n";
    }

    static String cursorLine(String cursor) {
        return cursorLine(cursor, "\"behindMillis\":0");
    }

    static String cursorLine(String cursor, String members) {
        return "{\"type\":\"cursor\",\"cursor\":\"" + cursor + "\"," + members + "}\n";
    }

    static String problem(int status, String type) {
        return "{\"type\":\"https://gramme.io/problems/" + type + "\",\"status\":" + status + "}";
    }

    Response lastResponse() {
        return responses.get(responses.size() - 1);
    }

    void advance(Duration duration) {
        CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
        wire.after(duration, () -> elapsed.complete(true));
        wire.run(elapsed);
    }

    /** The node's side of one connection. */
    static final class Response implements ResponseStream {
        final URI node;
        final RawRequest request;
        final Listener listener;
        boolean paused;
        boolean closed;
        private boolean headSent;

        Response(URI node, RawRequest request, Listener listener) {
            this.node = node;
            this.request = request;
            this.listener = listener;
        }

        void send(String lines) {
            if (!headSent) {
                headSent = true;
                listener.onHead(new RawAnswer(200, HEADERS, new byte[0]));
            }
            byte[] bytes = lines.getBytes(StandardCharsets.UTF_8);
            listener.onBytes(bytes, 0, bytes.length);
        }

        void reject(int status, String type) {
            listener.onHead(new RawAnswer(status, HEADERS, problem(status, type).getBytes(StandardCharsets.UTF_8)));
            listener.onEnd(null);
        }

        void reset() {
            listener.onEnd(new WireException("connection reset", true, false));
        }

        @Override
        public void pause() {
            paused = true;
        }

        @Override
        public void resume() {
            paused = false;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    @Override
    public ResponseStream stream(URI node, RawRequest request, ResponseStream.Listener listener) {
        Response response = new Response(node, request, listener);
        responses.add(response);
        wire.after(Duration.ofMillis(1), () -> onConnect.accept(response));
        return response;
    }

    @Override
    public CompletableFuture<RawAnswer> send(URI node, RawRequest request, Duration timeout) {
        return wire.send(node, request, timeout);
    }

    @Override
    public Runnable after(Duration delay, Runnable task) {
        return wire.after(delay, task);
    }

    @Override
    public long nanos() {
        return wire.nanos();
    }

    @Override
    public long wallMillis() {
        return wire.wallMillis();
    }

    @Override
    public double random() {
        return wire.random();
    }

    @Override
    public String newId() {
        return wire.newId();
    }

    @Override
    public void close() {
        wire.close();
    }
}
