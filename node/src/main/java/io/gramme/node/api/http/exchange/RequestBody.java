package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.admission.Progress;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the body of one request up to a limit; see {@link HttpExchange#readBody}. Confined to the connection's event
 * loop.
 *
 * <p>A body of known length is held back until its memory is reserved, and never waits again: an upload that waited
 * halfway would miss its deadline, and all could wait for each other. A body of unknown length reserves twice what has
 * arrived whenever it has outgrown its memory.
 */
final class RequestBody implements Call.BodyReader {
    private static final int TOO_LARGE = 413;
    private static final byte[] EMPTY = {};

    private final HttpExchange exchange;
    private final Call call;
    private final RequestGate.Ticket ticket;
    private final int maxBytes;
    private final UnaryOperator<String> tooLargeMessage;
    private final Consumer<byte[]> onBody;
    private final MemoryHold memory;
    private @Nullable Progress progress;
    private byte[] buffered = EMPTY;

    private long reservedBytes;
    private long length;
    private long memoryWaitMillis;
    /** The earliest time at which the end of the body can have arrived. */
    private long arrivalMillis;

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
        this.memory = ticket.ports().memory().hold(MemoryPool.UPLOADS, exchange.requestId());
    }

    void read() {
        long declaredBytes = call.bodyBytes();
        if (declaredBytes > maxBytes && call.expectsContinue()) {
            // The client may still send the body, so the connection cannot be reused.
            rejectAndClose(declaredBytes + " bytes");
            return;
        } else if (declaredBytes > maxBytes) {
            discarding = true;
        } else {
            if (declaredBytes < 0 || RequestGate.BODY_COPIES * declaredBytes > MemoryBudget.TINY_BYTES) {
                memory.within(exchange.share());
            }
            reserve(Math.max(0, declaredBytes));
        }
        if (!exchange.isFinished() || !call.expectsContinue()) {
            call.readBody(this);
        }
    }

    private void reserve(long bytes) {
        long addedBytes = RequestGate.arrivingBytes(bytes) - RequestGate.arrivingBytes(reservedBytes);
        reservedBytes = bytes;
        if (call.isBodyReserved()) {
            memory.add(addedBytes);
            return;
        }
        long startMillis = exchange.nowMillis();
        memory.stopYielding();
        memory.await(
                addedBytes,
                ticket.maxWaitMillis() - memoryWaitMillis,
                ticket.ports().timers(),
                reserved -> {
                    memoryWaitMillis += exchange.nowMillis() - startMillis;
                    setPaused(false);
                    if (!reserved) {
                        refuse();
                    } else if (complete) {
                        deliver();
                    } else if (call.isBodyPending()) {
                        yieldIfStalled();
                    }
                });
        setPaused(memory.isWaiting());
    }

    private void refuse() {
        exchange.problem(Problem.of(RequestFailure.memoryFull()));
    }

    private void yieldIfStalled() {
        progress = new Progress(ticket.ports().memory());
        memory.yieldIfStalled(
                ticket.ports().timers(), progress::isStalled, () -> exchange.problem(Problem.stalledUpload()));
    }

    private void setPaused(boolean pause) {
        if (paused != pause) {
            paused = pause;
            call.setReading(!pause, this::refuse);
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
        if (progress != null) {
            progress.onBytes(chunk.length(), reservedBytes);
        }
        if (length > maxBytes) {
            release();
        } else if (!discarding && length > reservedBytes && !memory.isWaiting()) {
            reserve(Math.min(maxBytes, 2 * length));
        }
        if (!discarding) {
            if (length > buffered.length) {
                boolean isReserved = length <= reservedBytes && !memory.isWaiting();
                buffered = Arrays.copyOf(buffered, (int) (isReserved ? reservedBytes : Math.min(maxBytes, 2 * length)));
            }
            chunk.getBytes(buffered, offset);
        } else if (length > HttpSettings.MAX_DISCARD_BYTES && !exchange.isFinished()) {
            rejectAndClose("more than " + HttpSettings.MAX_DISCARD_BYTES + " bytes");
        }
    }

    @Override
    public void onEnd() {
        complete = true;
        arrivalMillis = exchange.nowMillis() - call.waitedMillis();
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
                    ticket.pass(exchange.nowMillis() - arrivalMillis, true, () -> onBody.accept(bytes));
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
