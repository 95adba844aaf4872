package io.gramme.node.api.http.exchange;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Buffers the body of one request up to a limit; see {@link HttpExchange#readBody}. Confined to the connection's loop.
 */
final class RequestBody implements Call.BodyReader {
    private static final int TOO_LARGE = 413;

    /** Shared and never written to. */
    private static final Buffer EMPTY = Buffer.buffer(0);

    private final HttpExchange exchange;
    private final Call call;
    private final int maxBytes;
    private final UnaryOperator<String> tooLargeMessage;
    private final Consumer<byte[]> onBody;
    private Buffer buffered = EMPTY;
    private long length;

    RequestBody(
            HttpExchange exchange,
            Call call,
            int maxBytes,
            UnaryOperator<String> tooLargeMessage,
            Consumer<byte[]> onBody) {
        this.exchange = exchange;
        this.call = call;
        this.maxBytes = maxBytes;
        this.tooLargeMessage = tooLargeMessage;
        this.onBody = onBody;
    }

    void read() {
        if (call.expectsContinueAbove(maxBytes)) {
            // The client may still send the body, so the connection cannot be reused.
            call.setHeader(HttpHeaders.CONNECTION, "close");
            rejectTooLarge(call.header(HttpHeaders.CONTENT_LENGTH) + " bytes");
            call.closeAfterLinger();
        } else {
            call.readBody(this);
        }
    }

    @Override
    public void onFailure() {
        exchange.abandon();
    }

    @Override
    public void onChunk(Buffer chunk) {
        length += chunk.length();
        exchange.caller().charge(chunk.length());
        if (length <= maxBytes) {
            buffered = length == chunk.length() ? chunk : buffered.appendBuffer(chunk);
            return;
        }
        buffered = EMPTY;
        if (length > HttpSettings.MAX_DISCARD_BYTES && !exchange.isFinished()) {
            call.setHeader(HttpHeaders.CONNECTION, "close");
            rejectTooLarge("more than " + HttpSettings.MAX_DISCARD_BYTES + " bytes");
            call.closeAfterLinger();
        }
    }

    @Override
    public void onEnd() {
        if (exchange.isFinished()) {
            return;
        }
        if (length > maxBytes) {
            rejectTooLarge(length + " bytes");
        } else {
            deliver(buffered.getBytes());
        }
    }

    @Override
    public void onFullBody(byte[] body) {
        exchange.caller().charge(body.length);
        if (body.length > maxBytes) {
            rejectTooLarge(body.length + " bytes");
        } else {
            deliver(body);
        }
    }

    private void deliver(byte[] body) {
        try {
            exchange.timing().countBytes(body.length);
            exchange.observer().onBody(body);
            onBody.accept(body);
        } catch (RuntimeException fault) {
            call.onInternalError(fault);
        }
    }

    private void rejectTooLarge(String size) {
        exchange.problem(Problem.of(TOO_LARGE, "value-too-large", tooLargeMessage.apply(size)));
    }
}
