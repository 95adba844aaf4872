package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.ReadMemory;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.SocketAddress;
import java.util.Map;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A request that arrived on one of this node's HTTP connections.
 *
 * @param memory counts the unsent response, or {@code null} if it is not a response of the data routes
 */
public record HttpCall(HttpServerRequest request, @Nullable ReadMemory memory) implements Call {
    /** How long an oversized body is still read after the response has been sent. */
    private static final long LINGER_MILLIS = 2_000;

    private HttpServerResponse response() {
        return request.response();
    }

    @Override
    public HttpMethod method() {
        return request.method();
    }

    @Override
    public String path() {
        String path = request.path();
        return path == null ? "" : path;
    }

    @Override
    public @Nullable String query() {
        return request.query();
    }

    @Override
    public @Nullable String header(CharSequence name) {
        return request.getHeader(name);
    }

    @Override
    public void forEachHeader(BiConsumer<String, String> reader) {
        for (Map.Entry<String, String> header : request.headers()) {
            reader.accept(header.getKey(), header.getValue());
        }
    }

    @Override
    public @Nullable String remoteAddress() {
        SocketAddress remote = request.remoteAddress();
        return remote == null ? null : remote.hostAddress();
    }

    @Override
    public boolean canStream() {
        return true;
    }

    @Override
    public @Nullable String certificate() {
        return certificate(request);
    }

    /** Returns the subject of the connection's client certificate, or {@code null} if there is none. */
    public static @Nullable String certificate(HttpServerRequest request) {
        SSLSession session = request.sslSession();
        try {
            return session == null ? null : session.getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    private boolean expectsContinue() {
        return request.headers().contains(HttpHeaders.EXPECT);
    }

    @Override
    public boolean expectsContinueAbove(long bytes) {
        String length = expectsContinue() ? request.getHeader(HttpHeaders.CONTENT_LENGTH) : null;
        return length != null && Long.parseLong(length) > bytes;
    }

    @Override
    public void readBody(BodyReader reader) {
        if (expectsContinue()) {
            response().writeContinue();
        }
        request.handler(reader::onChunk);
        request.endHandler(end -> reader.onEnd());
        request.exceptionHandler(failure -> reader.onFailure());
    }

    @Override
    public void closeAfterLinger() {
        Vertx.currentContext()
                .owner()
                .setTimer(LINGER_MILLIS, timerId -> request.connection().close());
    }

    @Override
    public void onDisconnect(Runnable callback) {
        response().exceptionHandler(fault -> callback.run());
        response().closeHandler(closed -> callback.run());
    }

    @Override
    public boolean isFinished() {
        return response().ended() || response().closed();
    }

    @Override
    public void setHeader(CharSequence name, CharSequence value) {
        response().putHeader(name, value);
    }

    @Override
    public void respond(int status, byte @Nullable [] body) {
        response().setStatusCode(status);
        if (body == null) {
            response().end();
        } else {
            Future<Void> write = response()
                    .end(BufferInternal.buffer(Unpooled.wrappedBuffer(EventSourceErrors.convert(request, body))));
            if (body.length > ReadMemory.SMALL_BYTES) {
                countUntilSent(write, body.length);
            }
        }
    }

    /** Counts a write in the node's memory for reads until the operating system has accepted it, or it has failed. */
    void countUntilSent(Future<Void> write, int bytes) {
        if (memory != null && !write.isComplete()) {
            memory.addUnsent(bytes);
            write.onComplete(done -> memory.addUnsent(-bytes));
        }
    }

    @Override
    public void onInternalError(RuntimeException fault) {
        HttpExchange.onInternalError(request, fault);
    }
}
