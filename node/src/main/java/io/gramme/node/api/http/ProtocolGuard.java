package io.gramme.node.api.http;

import io.gramme.node.api.http.exchange.ClientSockets;
import io.gramme.node.api.http.exchange.ConnectionInput;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.api.http.exchange.RequestHead;
import io.gramme.node.base.admission.MemoryBudget;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces HTTP/1.1 rules between the decoder and Vert.x on each connection. It validates request heads
 * ({@link RequestHead}) and handles two kinds of bad request that Vert.x hides from the routes: an unknown HTTP
 * version, for which Vert.x sends a bare 501, and an undecodable body, for which it closes the connection without a
 * response.
 *
 * <p>After an error response that ends the connection, the guard closes in two steps: the output immediately, and the
 * rest when the client closes or a timeout expires. A full close while the client is still sending would cause a TCP
 * reset and lose the response.
 *
 * <p>A client that sent {@code Expect: 100-continue} may omit the body after a rejection, and its next request would be
 * mistaken for that body. The guard therefore closes the connection.
 *
 * <p>Idle connections are closed. A slow client that is still reading a large response is not idle, even if the
 * operating system took the response long ago.
 *
 * <p>An undecodable body gets a 400 if the method takes a body, because the request has had no effect yet. Other
 * methods ignore their body, so their normal response is still sent. In both cases the connection is closed, because
 * the start of the next request cannot be found.
 *
 * <p>Confined to the connection's event loop.
 */
final class ProtocolGuard extends ChannelDuplexHandler {
    private static final Set<HttpMethod> METHODS_WITH_BODY = Set.of(HttpMethod.PUT, HttpMethod.POST, HttpMethod.PATCH);

    private static final Problem HTTPS_REQUIRED =
            Problem.of(400, "https-required", "this port requires TLS: use https:// instead of http://");

    /** How long a close waits for the socket to take the end of a response. */
    static final int LAST_PART_MILLIS = 5_000;

    /** The write that has ended the last response. */
    private @Nullable ChannelFuture lastPart;

    /** Whether a request lacks the end of its response. The {@link ConnectionInput} holds back the next request. */
    private boolean isResponsePending;

    /** When the connection was opened, or when its last response was complete. */
    private long lastActiveMillis;

    private final ConnectionInput input;
    private final RequestPreprocessor preprocessor;
    private final ConnectionTimeouts timeouts;

    private boolean responseStarted;
    private boolean methodTakesBody;
    /** Whether the last request has {@code Gramme-Repeat}. */
    private boolean isRepeat;
    /** Whether the client is waiting for 100 Continue before it sends the body. */
    private boolean awaitsContinue;

    private boolean discardingInput;
    /** Whether the last response was an error that ends the connection. */
    private boolean sentFinalError;

    private boolean closing;
    /** Whether the client uses plain HTTP although TLS is required. */
    private boolean plainHttp;

    /** Whether the last write was a whole, small and successful response. */
    private boolean hasSmallResponse;

    private ProtocolGuard(ConnectionInput input, RequestPreprocessor preprocessor, ConnectionTimeouts timeouts) {
        this.input = input;
        this.preprocessor = preprocessor;
        this.timeouts = timeouts;
        this.lastActiveMillis = preprocessor.monotonicMillis();
    }

    /**
     * Connection timeouts.
     *
     * @param idleMillis how long a connection may stay open without traffic
     * @param lingerMillis how long a client has to read an error response that ends its connection
     * @param handshakeMillis how long a client has to establish TLS
     * @param excessMillis how long a connection beyond the limit stays open
     */
    record ConnectionTimeouts(long idleMillis, long lingerMillis, long handshakeMillis, long excessMillis) {
        static final ConnectionTimeouts DEFAULTS = new ConnectionTimeouts(120_000, 1_000, 10_000, 1_000);
    }

    /** Guards a new connection. Returns the source of its idle time, which is 0 while it is in use. */
    static LongSupplier install(
            ChannelHandlerContext context,
            RequestPreprocessor preprocessor,
            ConnectionTimeouts timeouts,
            HttpTls tls,
            HandshakeLog log) {
        ProtocolGuard guard = new ProtocolGuard(ConnectionInput.of(context.channel()), preprocessor, timeouts);
        context.pipeline().addBefore(context.name(), "guard", guard);
        context.pipeline()
                .addFirst("door", new TlsDetector(tls, log, () -> guard.plainHttp = true, timeouts.handshakeMillis));
        // Fires twice per idle timeout, because the first event ignores the progress of pending writes.
        context.pipeline()
                .addFirst("idle", new IdleStateHandler(true, 0, 0, timeouts.idleMillis / 2, TimeUnit.MILLISECONDS));
        return () -> guard.idleMillis(context);
    }

    /** The request that opens a client stream never completes, so a stream is never idle. */
    private long idleMillis(ChannelHandlerContext context) {
        return isResponsePending || !context.channel().isWritable()
                ? 0
                : preprocessor.monotonicMillis() - lastActiveMillis;
    }

    /** Removes the guard and the idle timeout from a connection that has been upgraded from HTTP. */
    static void uninstall(ChannelPipeline pipeline) {
        pipeline.remove("guard");
        pipeline.remove("idle");
        ConnectionInput.of(pipeline.channel()).setResponding(false);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof IdleStateEvent idle)) {
            context.fireUserEventTriggered(event);
        } else if (!idle.isFirst() && ClientSockets.idleMillis(context.channel()) >= timeouts.idleMillis / 2) {
            context.close();
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (lastPart != null && !lastPart.isDone() && !sentFinalError) {
            // A node that is stopping closes a connection as soon as its response has ended, even if that is unsent.
            context.channel().closeFuture().addListener(closed -> promise.trySuccess());
            lastPart.addListener(written -> context.close());
            context.executor().schedule(() -> context.close(), LAST_PART_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        if (!sentFinalError || !(context.channel() instanceof DuplexChannel channel) || !channel.isActive()) {
            context.close(promise);
            return;
        }
        // Vert.x calls close more than once; no call may take effect before the timeout.
        channel.closeFuture().addListener(closed -> promise.trySuccess());
        if (!closing) {
            closing = true;
            discardingInput = true;
            halfClose(context, channel);
            context.executor().schedule(() -> context.close(), timeouts.lingerMillis, TimeUnit.MILLISECONDS);
        }
    }

    /** Half-closes the connection. Sends TLS close_notify first, or the client would report an error. */
    static void halfClose(ChannelHandlerContext context, DuplexChannel channel) {
        SslHandler tls = context.pipeline().get(SslHandler.class);
        if (tls == null) {
            channel.shutdownOutput();
        } else {
            tls.closeOutbound().addListener(sent -> channel.shutdownOutput());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (discardingInput) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof HttpRequest request) {
            isResponsePending = true;
            input.setResponding(true);
            input.setInRequest(!(message instanceof LastHttpContent));
            methodTakesBody = METHODS_WITH_BODY.contains(request.method());
            isRepeat =
                    methodTakesBody && RepeatHeader.isRepeat(request.headers().get(Headers.REPEAT));
            validate(request);
            awaitsContinue = expectsContinue(request.headers());
            context.fireChannelRead(message);
        } else if (message instanceof HttpContent content
                && content.decoderResult().isFailure()) {
            content.release();
            onMalformedBody(context);
        } else {
            awaitsContinue &= !(message instanceof LastHttpContent);
            input.setInRequest(!(message instanceof LastHttpContent));
            context.fireChannelRead(message);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Vert.x accepts only the two constants, not equal values (http/1.1)
    private void validate(HttpRequest request) {
        if (plainHttp) {
            request.setProtocolVersion(HttpVersion.HTTP_1_1);
            request.setDecoderResult(DecoderResult.failure(new RequestHead.RejectedException(HTTPS_REQUIRED)));
            return;
        }
        HttpVersion version = request.protocolVersion();
        if (version != HttpVersion.HTTP_1_1 && version != HttpVersion.HTTP_1_0) {
            request.setProtocolVersion(HttpVersion.HTTP_1_1);
            request.setDecoderResult(DecoderResult.failure(new IllegalArgumentException("unknown version")));
            return;
        }
        Problem problem = request.decoderResult().isFailure() ? null : RequestHead.validate(request);
        if (problem != null) {
            request.setDecoderResult(DecoderResult.failure(new RequestHead.RejectedException(problem)));
        }
    }

    private static boolean expectsContinue(HttpHeaders headers) {
        return headers.contains(HttpHeaderNames.EXPECT)
                && (headers.contains(HttpHeaderNames.TRANSFER_ENCODING)
                        || !"0".equals(headers.get(HttpHeaderNames.CONTENT_LENGTH, "0")));
    }

    private void onMalformedBody(ChannelHandlerContext context) {
        discardingInput = true;
        if (!isResponsePending) {
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        } else if (!methodTakesBody || responseStarted) {
            context.fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
        } else {
            rejectMalformedBody(context);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response && response.status().code() < 200) {
            awaitsContinue = false;
        } else if (message instanceof HttpResponse response) {
            responseStarted = true;
            if (awaitsContinue) {
                discardingInput = true;
                response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            }
            sentFinalError = response.status().code() >= 400
                    && response.headers().contains(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE, true);
        }
        hasSmallResponse = message instanceof FullHttpResponse full
                && full.status().codeClass() == HttpStatusClass.SUCCESS
                && full.content().readableBytes() <= MemoryBudget.TINY_BYTES;
        if (!(message instanceof LastHttpContent && responseStarted)) {
            context.write(message, promise);
            return;
        }
        responseStarted = false;
        isResponsePending = false;
        if (hasSmallResponse) {
            // Otherwise a watch would disconnect a client that closes its sending side before the delayed flush.
            input.onEnd(() -> {});
        }
        lastActiveMillis = preprocessor.monotonicMillis();
        lastPart = context.write(message, promise.unvoid().addListener(written -> input.setResponding(false)));
        if (discardingInput) {
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /**
     * Sends small responses together, after the event loop has served the requests that it has read. Otherwise each
     * system call evicts the requests' code from the processor's caches, and wakes a proxy for a single response.
     */
    @Override
    public void flush(ChannelHandlerContext context) {
        if (hasSmallResponse && input.mayDelayResponse()) {
            context.executor().execute(context::flush);
        } else {
            context.flush();
        }
        hasSmallResponse = false;
    }

    private void rejectMalformedBody(ChannelHandlerContext context) {
        Problem problem = Problem.of(400, "malformed-request", "the request body's transfer encoding is malformed");
        String requestId = preprocessor.requestId();
        byte[] body = Json.bytes((isRepeat ? problem.forRepeat() : problem).document("request", "", requestId));
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.BAD_REQUEST, Unpooled.wrappedBuffer(body));
        preprocessor.addNodeHeaders(response.headers()::set);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, Headers.PROBLEM_JSON);
        response.headers().set(Headers.REQUEST_ID, requestId);
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.length);
        response.headers().set(HttpHeaderNames.CONNECTION, "close");
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
}
