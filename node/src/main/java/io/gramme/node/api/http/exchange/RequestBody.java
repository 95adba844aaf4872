package io.gramme.node.api.http.exchange;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Gathers the body of one request up to a limit; see {@link HttpExchange#body}. Confined to the connection's loop. */
final class RequestBody implements Call.BodyReader {
    private static final int TOO_LARGE = 413;

    /** Shared and never written to. */
    private static final Buffer EMPTY = Buffer.buffer(0);

    private final HttpExchange exchange;
    private final Call call;
    private final int limit;
    private final UnaryOperator<String> detail;
    private final Consumer<byte[]> onBody;
    private Buffer gathered = EMPTY;
    private long length;

    RequestBody(HttpExchange exchange, Call call, int limit, UnaryOperator<String> detail, Consumer<byte[]> onBody) {
        this.exchange = exchange;
        this.call = call;
        this.limit = limit;
        this.detail = detail;
        this.onBody = onBody;
    }

    void read() {
        if (call.waitsWithMoreThan(limit)) {
            // The client may still send the body, so the connection cannot be reused.
            call.put(HttpHeaders.CONNECTION, "close");
            tooLarge(call.header(HttpHeaders.CONTENT_LENGTH) + " bytes");
            call.hangUp();
        } else {
            call.read(this);
        }
    }

    @Override
    public void onBroken() {
        exchange.abandon();
    }

    @Override
    public void onChunk(Buffer chunk) {
        length += chunk.length();
        exchange.caller().charge(chunk.length());
        if (length <= limit) {
            gathered = length == chunk.length() ? chunk : gathered.appendBuffer(chunk);
            return;
        }
        gathered = EMPTY;
        if (length > HttpSettings.DISCARDED_BODY_BYTES && !exchange.isOver()) {
            call.put(HttpHeaders.CONNECTION, "close");
            tooLarge("more than " + HttpSettings.DISCARDED_BODY_BYTES + " bytes");
            call.hangUp();
        }
    }

    @Override
    public void onEnd() {
        if (exchange.isOver()) {
            return;
        }
        if (length > limit) {
            tooLarge(length + " bytes");
        } else {
            deliver(gathered.getBytes());
        }
    }

    @Override
    public void onFullBody(byte[] body) {
        exchange.caller().charge(body.length);
        if (body.length > limit) {
            tooLarge(body.length + " bytes");
        } else {
            deliver(body);
        }
    }

    private void deliver(byte[] body) {
        try {
            exchange.timed().countBytes(body.length);
            exchange.observer().onBody(body);
            onBody.accept(body);
        } catch (RuntimeException fault) {
            call.broken(fault);
        }
    }

    private void tooLarge(String size) {
        exchange.problem(Problem.of(TOO_LARGE, "value-too-large", detail.apply(size)));
    }
}
