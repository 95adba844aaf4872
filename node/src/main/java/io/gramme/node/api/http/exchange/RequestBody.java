package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Buffers the body of one request up to a limit; see {@link HttpExchange#readBody}. Its memory is reserved first, and
 * the connection is not read until then. Confined to the connection's event loop.
 */
final class RequestBody implements Call.BodyReader {
    private static final int TOO_LARGE = 413;
    private static final byte[] EMPTY = {};

    /** A body of unknown length waits for these two amounts in turn, and then grows only while there is room. */
    private static final int FIRST_BYTES = 16 << 10;

    private static final int SECOND_BYTES = 1 << 20;

    private final HttpExchange exchange;
    private final Call call;
    private final RequestGate.Ticket ticket;
    private final int maxBytes;
    private final UnaryOperator<String> tooLargeMessage;
    private final Consumer<byte[]> onBody;
    private MemoryHold memory = MemoryHold.untracked();
    private byte[] buffered = EMPTY;
    private long declaredBytes;
    private long reservedBytes;
    private long length;
    private long waitedMillis;
    private boolean paused;
    private boolean complete;
    private boolean delivered;
    private boolean discarding;

    RequestBody(
            HttpExchange exchange,
            RequestGate.Ticket ticket,
            int maxBytes,
            UnaryOperator<String> tooLargeMessage,
            Consumer<byte[]> onBody) {
        this.exchange = exchange;
        this.call = exchange.call();
        this.ticket = ticket;
        this.maxBytes = maxBytes;
        this.tooLargeMessage = tooLargeMessage;
        this.onBody = onBody;
    }

    void read() {
        declaredBytes = call.bodyBytes();
        if (declaredBytes > maxBytes && call.expectsContinue()) {
            // The client may still send the body, so the connection cannot be reused.
            rejectAndClose(declaredBytes + " bytes");
            return;
        } else if (declaredBytes > maxBytes) {
            discarding = true;
        } else {
            reserve(declaredBytes < 0 ? Math.min(FIRST_BYTES, maxBytes) : declaredBytes);
        }
        if (!exchange.isFinished() || !call.expectsContinue()) {
            call.readBody(this);
        }
    }

    private void reserve(long bytes) {
        RequestGate.Ports ports = ticket.ports();
        memory.release();
        memory = ports.memory().hold(MemoryPool.UPLOADS, exchange.requestId());
        if (RequestGate.BODY_COPIES * bytes > MemoryBudget.TINY_BYTES) {
            memory.within(ports.shareOf(exchange.path(), exchange.callerName()));
        }
        reservedBytes = bytes;
        if (call.isBodyReserved()) {
            memory.add(RequestGate.BODY_COPIES * bytes);
            return;
        }
        long startMillis = exchange.nowMillis();
        memory.await(
                RequestGate.BODY_COPIES * bytes, ticket.maxWaitMillis() - waitedMillis, ports.timers(), reserved -> {
                    waitedMillis += exchange.nowMillis() - startMillis;
                    setPaused(false);
                    if (!reserved) {
                        exchange.problem(Problem.of(RequestFailure.memoryFull()));
                    } else if (complete) {
                        deliver();
                    } else if (call.isBodyPending()) {
                        memory.yieldIfSlow(ports.timers(), () -> length, () -> exchange.problem(Problem.slowUpload()));
                    }
                });
        setPaused(memory.isWaiting());
    }

    private void setPaused(boolean pause) {
        if (paused != pause) {
            paused = pause;
            call.setReading(!pause);
        }
    }

    boolean tryReserveMore(long bytes) {
        return memory.tryAdd(bytes);
    }

    boolean isDelivered() {
        return delivered;
    }

    /** Frees the memory, and discards the rest of the body. */
    void release() {
        discarding = true;
        buffered = EMPTY;
        memory.release();
        setPaused(false);
    }

    @Override
    public void onFailure() {
        exchange.abandon();
    }

    @Override
    public void onChunk(Buffer chunk) {
        int offset = (int) length;
        length += chunk.length();
        exchange.caller().charge(chunk.length());
        if (length > maxBytes) {
            release();
        } else if (!discarding && length > reservedBytes && reservedBytes <= FIRST_BYTES) {
            reserve(Math.min(maxBytes, SECOND_BYTES));
        } else if (!discarding && length > reservedBytes && !memory.isWaiting()) {
            long addedBytes = Math.min(maxBytes, 2 * length) - reservedBytes;
            reservedBytes += ticket.reserveOrRefuse(RequestGate.BODY_COPIES * addedBytes) ? addedBytes : 0;
        }
        if (!discarding) {
            if (length > buffered.length) {
                boolean isKnown = declaredBytes >= 0 && !memory.isWaiting();
                buffered = Arrays.copyOf(buffered, (int) (isKnown ? declaredBytes : Math.min(maxBytes, 2 * length)));
            }
            chunk.getBytes(buffered, offset);
        } else if (length > HttpSettings.MAX_DISCARD_BYTES && !exchange.isFinished()) {
            rejectAndClose("more than " + HttpSettings.MAX_DISCARD_BYTES + " bytes");
        }
    }

    @Override
    public void onEnd() {
        complete = true;
        memory.stopYielding();
        if (length > maxBytes && !exchange.isFinished()) {
            rejectTooLarge(length + " bytes");
        } else if (!discarding && !memory.isWaiting()) {
            deliver();
        }
    }

    @Override
    public void onFullBody(byte[] body) {
        exchange.caller().charge(body.length);
        length = body.length;
        buffered = discarding ? EMPTY : body;
        onEnd();
    }

    private void deliver() {
        byte[] body = buffered.length == length ? buffered : Arrays.copyOf(buffered, (int) length);
        buffered = EMPTY;
        delivered = true;
        memory.set(RequestGate.BODY_COPIES * length);
        exchange.<byte[]>withErrorResponse(bytes -> {
                    exchange.timing().countBytes(bytes.length);
                    exchange.observer().onBody(bytes);
                    ticket.pass(waitedMillis, true, () -> onBody.accept(bytes));
                })
                .accept(body);
    }

    private void rejectAndClose(String size) {
        call.setHeader(HttpHeaders.CONNECTION, "close");
        rejectTooLarge(size);
        call.closeAfterLinger();
    }

    private void rejectTooLarge(String size) {
        exchange.problem(Problem.of(TOO_LARGE, "value-too-large", tooLargeMessage.apply(size)));
    }
}
