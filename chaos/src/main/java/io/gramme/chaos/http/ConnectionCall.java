package io.gramme.chaos.http;

import io.gramme.node.api.http.exchange.Call;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.base.admission.BucketShare;
import io.vertx.core.http.HttpMethod;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The node's end of a connection with one complete request. Confined to the node's first event loop. */
final class ConnectionCall implements Call {
    private final HttpRequest request;
    private final byte[] body;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final HttpRequest.Listener listener;
    private Runnable onDisconnect = () -> {};
    private boolean finished;

    ConnectionCall(HttpRequest request, HttpRequest.Listener listener) {
        this.request = request;
        this.body = request.body().getBytes(StandardCharsets.UTF_8);
        this.listener = listener;
        headers.put("Host", "localhost");
        headers.put("Content-Type", "application/json");
        headers.putAll(request.headers());
    }

    /** The node reads the end of the connection. */
    void close() {
        if (!finished) {
            finished = true;
            onDisconnect.run();
        }
    }

    @Override
    public HttpMethod method() {
        return HttpMethod.valueOf(request.method());
    }

    @Override
    public String path() {
        return request.path();
    }

    @Override
    public @Nullable String query() {
        return request.query().isEmpty() ? null : request.query();
    }

    @Override
    public @Nullable String header(CharSequence name) {
        return headers.get(name.toString());
    }

    @Override
    public void forEachHeader(BiConsumer<String, String> action) {
        headers.forEach(action);
    }

    @Override
    public long bodyBytes() {
        return body.length;
    }

    @Override
    public void readBody(BodyReader reader) {
        reader.onFullBody(body);
    }

    @Override
    public void closeAfterLinger() {}

    @Override
    public void onDisconnect(Runnable task) {
        onDisconnect = task;
    }

    @Override
    public boolean isFinished() {
        return finished;
    }

    @Override
    public void setHeader(CharSequence name, CharSequence value) {}

    @Override
    public void respond(int status, @Nullable ResponseBody body, Supplier<BucketShare> share) {
        if (!finished) {
            finished = true;
            listener.onResponse(status, body == null ? "" : new String(body.takeAll(), StandardCharsets.UTF_8));
        }
    }

    @Override
    public void onInternalError(RuntimeException fault) {
        throw fault;
    }
}
