package io.gramme.node.api.http;

import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestHead;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request and its response in memory. It implements the methods of Vert.x's interfaces that the routes call;
 * any other method fails the test.
 */
final class SimRequest {
    static final String CLIENT_ADDRESS = "127.0.0.1";

    private static final int CHUNK_BYTES = 8192;

    private final String method;
    private final String target;
    private final MultiMap requestHeaders = HttpHeaders.headers();
    private final byte[] requestBody;
    private final HttpServerResponse response = proxy(HttpServerResponse.class, this::onResponseCall);
    private final MultiMap responseHeaders = HttpHeaders.headers();
    private final Buffer responseBody = Buffer.buffer();
    private Handler<Buffer> onChunk = chunk -> {};
    private Handler<Void> onRequestEnd = end -> {};
    private Handler<Void> onHeadersEnd = end -> {};
    private Handler<Void> onClose = closed -> {};
    private final List<Promise<Void>> unsent = new ArrayList<>();
    private boolean stalled;
    private int bodyBytesToSend = Integer.MAX_VALUE;
    private boolean closed;
    private int sentBodyBytes;
    private int writeCount;
    private int largestWriteBytes;
    private int status = 200;
    private boolean headWritten;
    private boolean ended;

    SimRequest(String method, String target, Map<String, String> headers, byte[] body) {
        this.method = method;
        this.target = target;
        this.requestBody = body;
        requestHeaders.add("Host", "localhost");
        headers.forEach(requestHeaders::set);
        if (headers.containsKey("Transfer-Encoding")) {
            return;
        } else if (body.length > 0 || method.equals("PUT") || method.equals("POST")) {
            requestHeaders.set("Content-Length", Integer.toString(body.length));
        }
    }

    /** Validates the head as {@link ProtocolGuard} does. Returns {@code null} if it is valid. */
    @Nullable
    Problem validate() {
        DefaultHttpRequest head = new DefaultHttpRequest(
                io.netty.handler.codec.http.HttpVersion.HTTP_1_1,
                io.netty.handler.codec.http.HttpMethod.valueOf(method),
                target);
        requestHeaders.forEach((name, value) -> head.headers().add(name, value));
        return RequestHead.validate(head);
    }

    /** Passes the head to the server, and then the body in chunks. */
    void deliverTo(Consumer<HttpServerRequest> server) {
        server.accept(proxy(HttpServerRequest.class, this::onRequestCall));
        sendBody();
    }

    private void sendBody() {
        while (sentBodyBytes < requestBody.length) {
            if (sentBodyBytes >= bodyBytesToSend) {
                return;
            }
            int offset = sentBodyBytes;
            sentBodyBytes = Math.min(requestBody.length, offset + CHUNK_BYTES);
            onChunk.handle(Buffer.buffer(Arrays.copyOfRange(requestBody, offset, sentBodyBytes)));
        }
        onRequestEnd.handle(null);
    }

    /** Continues a hung upload by about this many bytes. */
    void sendMore(int bytes) {
        if (sentBodyBytes < requestBody.length && !ended) {
            bodyBytesToSend += bytes;
            sendBody();
        }
    }

    /** Makes the upload hang after about this many bytes. Call before the request is delivered. */
    void hangAfter(int bytes) {
        bodyBytesToSend = bytes;
    }

    boolean isDone() {
        return ended;
    }

    /** Returns the number of writes to the response. */
    int writeCount() {
        return writeCount;
    }

    int largestWriteBytes() {
        return largestWriteBytes;
    }

    /** Completes the writes so far, and stays stalled. */
    void readPending() {
        takeUnsent().forEach(Promise::complete);
    }

    /** Stops reading. The server's writes still appear in {@link #response}, but do not complete. */
    void stall() {
        stalled = true;
    }

    /** Reads again, which completes the server's writes. */
    void resumeReading() {
        stalled = false;
        takeUnsent().forEach(Promise::complete);
    }

    /** Fails the writes that have not completed, and leaves the connection open. */
    void failWrites() {
        takeUnsent().forEach(write -> write.fail("the write failed"));
    }

    private List<Promise<Void>> takeUnsent() {
        List<Promise<Void>> promises = List.copyOf(unsent);
        unsent.clear();
        return promises;
    }

    /** Closes the connection. */
    Future<Void> close() {
        if (!closed) {
            closed = true;
            onClose.handle(null);
            failWrites();
        }
        return Future.succeededFuture();
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns the response, with its trailers among the headers. */
    Response response() {
        Map<String, String> headers = new LinkedHashMap<>();
        responseHeaders.forEach((name, value) -> headers.put(name.toLowerCase(Locale.ROOT), value));
        return new Response(status, headers, responseBody.getBytes());
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object onRequestCall(Object self, Method invoked, Object[] arguments) {
        int queryIndex = target.indexOf('?');
        return switch (invoked.getName()) {
            case "method" -> HttpMethod.valueOf(method);
            case "version" -> HttpVersion.HTTP_1_1;
            case "uri" -> target;
            case "path" -> queryIndex < 0 ? target : target.substring(0, queryIndex);
            case "query" -> queryIndex < 0 ? null : target.substring(queryIndex + 1);
            case "headers" -> requestHeaders;
            case "getHeader" -> requestHeaders.get((CharSequence) arguments[0]);
            case "remoteAddress" -> SocketAddress.inetSocketAddress(new InetSocketAddress(CLIENT_ADDRESS, 0));
            case "sslSession" -> null;
            case "connection" -> proxy(HttpConnection.class, (connection, close, unused) -> close());
            case "response" -> response;
            case "exceptionHandler" -> self;
            case "handler" -> {
                onChunk = (Handler<Buffer>) arguments[0];
                yield self;
            }
            case "endHandler" -> {
                onRequestEnd = (Handler<Void>) arguments[0];
                yield self;
            }
            default -> throw new AssertionError("not simulated: " + invoked);
        };
    }

    private Object onResponseCall(Object self, Method invoked, Object[] arguments) {
        return switch (invoked.getName()) {
            case "headers" -> responseHeaders;
            case "getStatusCode" -> status;
            case "headWritten" -> headWritten;
            case "ended" -> ended;
            case "closed" -> closed;
            case "writeQueueFull" -> false;
            case "exceptionHandler", "setChunked" -> self;
            case "write", "end" -> write(arguments == null ? Buffer.buffer() : (Buffer) arguments[0], invoked);
            default -> {
                applySetter(invoked, arguments);
                yield self;
            }
        };
    }

    @SuppressWarnings("unchecked")
    private void applySetter(Method invoked, Object[] arguments) {
        if (headWritten && !invoked.getName().equals("putTrailer")) {
            throw new AssertionError(invoked.getName() + " was called after the response head was sent");
        }
        switch (invoked.getName()) {
            case "setStatusCode" -> status = (Integer) arguments[0];
            case "putHeader", "putTrailer" ->
                responseHeaders.set((CharSequence) arguments[0], (CharSequence) arguments[1]);
            case "closeHandler" -> onClose = (Handler<Void>) arguments[0];
            case "headersEndHandler" -> onHeadersEnd = (Handler<Void>) arguments[0];
            default -> throw new AssertionError("not simulated: " + invoked);
        }
    }

    private Future<Void> write(Buffer bytes, Method invoked) {
        if (ended) {
            throw new AssertionError("the response has already ended");
        }
        if (!headWritten) {
            onHeadersEnd.handle(null);
            headWritten = true;
        }
        responseBody.appendBuffer(bytes);
        ended = invoked.getName().equals("end");
        writeCount++;
        largestWriteBytes = Math.max(largestWriteBytes, bytes.length());
        if (!stalled) {
            return Future.succeededFuture();
        }
        Promise<Void> write = Promise.promise();
        unsent.add(write);
        return write.future();
    }
}
