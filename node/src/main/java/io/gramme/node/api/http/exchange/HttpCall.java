package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.BucketShare;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.SocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request that arrived on one of this node's HTTP connections.
 *
 * @param ports count the unsent response, or {@code null} for a small response from a node that is starting
 */
public record HttpCall(HttpServerRequest request, RequestGate.@Nullable Ports ports) implements Call {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.http");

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

    @Override
    public boolean expectsContinue() {
        return request.headers().contains(HttpHeaders.EXPECT);
    }

    @Override
    public long bodyBytes() {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
                ? -1
                : length == null ? 0 : Long.parseLong(length);
    }

    /** Returns {@code null} in the simulator. */
    private @Nullable Channel channel() {
        return request.connection() instanceof HttpServerConnection connection
                ? connection.channelHandlerContext().channel()
                : null;
    }

    @Override
    public void setReading(boolean enabled, Runnable onNoRoom) {
        Channel channel = channel();
        if (channel != null) {
            ConnectionInput.of(channel).setPaused(!enabled, onNoRoom);
        }
    }

    @Override
    public long waitedMillis() {
        Channel channel = channel();
        return channel == null ? 0 : ConnectionInput.of(channel).waitedMillis();
    }

    @Override
    public void onInputEnd(Runnable task) {
        Channel channel = channel();
        if (channel != null) {
            ConnectionInput.of(channel).onEnd(task);
        }
    }

    /** Closes the connection without waiting for unsent parts. */
    void close() {
        Channel channel = channel();
        if (channel == null) {
            request.connection().close();
        } else {
            ClientSockets.close(channel);
        }
    }

    @Override
    public boolean isBodyPending() {
        return bodyBytes() != 0;
    }

    @Override
    public void readBody(BodyReader reader) {
        if (!isBodyPending()) {
            reader.onFullBody(new byte[0]);
            return;
        }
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
    public void respond(int status, @Nullable ResponseBody body, Supplier<BucketShare> share) {
        response().setStatusCode(status);
        ResponseBody sent = body == null ? null : EventSourceErrors.convert(request, body);
        if (sent == null || sent.length() == 0) {
            response().end();
        } else if (ports == null) {
            response().end(Buffer.buffer(sent.takeAll()));
        } else {
            if (sent.length() > ResponseBody.PART_BYTES) {
                response().putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(sent.length()));
            }
            output(() -> sent.length() == 0).add(sent, share, () -> {});
        }
    }

    /** @param isLastPart whether the part that is being written ends the response */
    Output output(BooleanSupplier isLastPart) {
        return new Output(new ResponseSocket(this, isLastPart), Objects.requireNonNull(ports));
    }

    private record ResponseSocket(HttpCall call, BooleanSupplier isLastPart) implements Output.Socket {
        @Override
        public void write(byte[] part, Consumer<Boolean> onEnd) {
            HttpServerResponse response = call.response();
            if (call.isFinished()) {
                onEnd.accept(false);
                return;
            }
            Buffer bytes = BufferInternal.buffer(Unpooled.wrappedBuffer(part));
            (isLastPart.getAsBoolean() ? response.end(bytes) : response.write(bytes)).onComplete(write -> {
                Channel channel = write.failed() ? call.channel() : null;
                if (channel != null) {
                    ConnectionInput.of(channel).checkMemory(write.cause());
                }
                onEnd.accept(write.succeeded());
            });
        }

        @Override
        public long idleMillis() {
            Channel channel = call.channel();
            return channel == null ? Long.MAX_VALUE : ClientSockets.idleMillis(channel);
        }

        @Override
        public void close() {
            call.close();
        }
    }

    @Override
    public void onInternalError(RuntimeException fault) {
        onInternalError(request, fault);
    }

    /** Rejects a request that has no exchange, and closes its connection. */
    public static void reject(HttpServerRequest request, Problem problem, String requestId) {
        Problem reported = RepeatHeader.adjustOutcome(
                CopyRisk.of(request.method(), request.path(), request::getHeader)
                        .adjustOutcome(problem, request.getHeader(Headers.SEQUENCE) != null),
                request.method(),
                request.getHeader(Headers.REPEAT));
        if (problem.status() == 503) {
            request.response().putHeader(HttpHeaders.RETRY_AFTER, "1");
        }
        request.response()
                .setStatusCode(problem.status())
                .putHeader(Headers.REQUEST_ID, requestId)
                .putHeader(HttpHeaders.CONTENT_TYPE, Headers.PROBLEM_JSON)
                .putHeader(HttpHeaders.CONNECTION, "close");
        ResponseBody body = EventSourceErrors.convert(request, Json.body(reported.document("request", "", requestId)));
        request.response()
                .end(Buffer.buffer(body.takeAll()))
                .onComplete(done -> request.connection().close());
    }

    /** Handles an exception from a handler, which is a bug: logs the stack trace and responds with the request id. */
    public static void onInternalError(HttpServerRequest request, RuntimeException fault) {
        String id = String.valueOf(request.response().headers().get(Headers.REQUEST_ID));
        LOG.error(
                "request {} {} failed unexpectedly{}",
                id,
                request.method().name(),
                HttpExchange.traceSuffix(request.getHeader(Headers.TRACEPARENT)),
                fault);
        if (!request.response().headWritten()) {
            Problem bug = Problem.of(
                    500, "internal-error", "this is a bug in Gramme; search the node's log for request " + id);
            reject(request, RepeatHeader.isMutating(request.method()) ? bug.withUnknownOutcome() : bug, id);
        }
    }
}
