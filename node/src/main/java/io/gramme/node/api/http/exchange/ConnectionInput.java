package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.AdmissionMetrics.ShedReason;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a client connection's input: only this handler stops and resumes reading. It sits between TLS and the
 * decoder of HTTP or of a client stream, and is confined to the connection's event loop.
 *
 * <p>While the consumer is paused, or a complete request awaits its response, further bytes are held here, undecoded
 * and with the time of their arrival. Vert.x therefore never queues a request, and each request knows how long it has
 * waited. Held bytes are copied to the heap and count in the memory budget. Reading continues while memory is
 * plentiful, because the time of arrival is known exactly only for bytes that have been read. For those that were left
 * in the socket, the {@link SocketBacklog} gives a bound. If there is no room even for the bytes of one read, a
 * request that waits for memory is refused, and any other connection is closed.
 */
public final class ConnectionInput extends ChannelDuplexHandler {
    private static final AttributeKey<ConnectionInput> KEY = AttributeKey.valueOf("gramme-input");

    /** All held input has one share, so that it leaves memory for the requests that can be served. */
    private static final BucketShare SHARE = BucketShare.ofCaller("\0input");

    /** The objects that come with each held chunk. */
    private static final int CHUNK_OVERHEAD_BYTES = 256;

    private record Chunk(ByteBuf bytes, long arrivalNanos, MemoryHold memory) {}

    private final MemoryBudget budget;
    private final Clock clock;
    private final Consumer<Throwable> onOutOfMemory;
    private final ArrayDeque<Chunk> held = new ArrayDeque<>(0);
    private final SocketBacklog backlog = new SocketBacklog();
    private @Nullable ChannelHandlerContext context;
    /** The direct buffer in which TLS or the decoder keeps an incomplete record or line. */
    private @Nullable MemoryHold pinned;

    private Runnable onEnd = () -> {};
    private Runnable onNoRoom = () -> {};
    private long waitedNanos;
    private long heldBytes;
    private int readingChanges;
    private int takenBytes;
    private int retainedBytes;
    private boolean isPaused;
    private boolean isInRequest;
    private boolean isResponding;
    private boolean hasPipelined;
    private boolean isReading = true;
    private boolean isSocketEmpty = true;
    private boolean hasReadSinceResuming;
    private boolean isDeliveryScheduled;
    private boolean hasEnded;

    /** @param onOutOfMemory must end the process */
    public ConnectionInput(MemoryBudget budget, Clock clock, Consumer<Throwable> onOutOfMemory) {
        this.budget = budget;
        this.clock = clock;
        this.onOutOfMemory = onOutOfMemory;
    }

    public static ConnectionInput of(Channel channel) {
        return Objects.requireNonNull(channel.attr(KEY).get());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        added.channel().attr(KEY).set(this);
        added.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    /**
     * Holds back all input, because its consumer waits for memory or for the client to read.
     *
     * @param whenFull ends the pause if it can, because there is no memory for further input
     */
    public void setPaused(boolean paused, Runnable whenFull) {
        isPaused = paused;
        onNoRoom = paused ? whenFull : () -> {};
        scheduleDelivery();
    }

    /** Records whether the bytes delivered so far end within a request. */
    public void setInRequest(boolean inRequest) {
        isInRequest = inRequest;
    }

    /** Records whether an HTTP request lacks its response, or the socket has not taken that yet. */
    public void setResponding(boolean responding) {
        isResponding = responding;
        if (responding) {
            onEnd = () -> {};
        } else {
            hasPipelined = hasPipelined || (!held.isEmpty() && !isInRequest);
            checkCaughtUp();
        }
        scheduleDelivery();
    }

    /** Treats a client stream like a client that pipelines. */
    public void expectBacklog() {
        hasPipelined = true;
    }

    /** Sets the current request's task for when the client has closed its side, which may have happened already. */
    public void onEnd(Runnable task) {
        onEnd = task;
        if (hasEnded) {
            task.run();
        }
    }

    /** The longest time for which the bytes that were delivered last can have waited in this node. */
    public long waitedMillis() {
        return waitedNanos / 1_000_000;
    }

    /** Whether nothing here can close the connection before the current response is sent, and memory is plentiful. */
    public boolean mayDelayResponse() {
        return !isInRequest && !budget.isTight(MemoryPool.SMALL);
    }

    /** Whether the decoder must stop, and {@linkplain #takeBack return} the rest of its input. */
    public boolean isBlocked() {
        return isPaused || (isResponding && !isInRequest);
    }

    /** Removes what is left of the current delivery from the end of the decoder's buffer, to deliver it again later. */
    public void takeBack(ByteBuf undecoded) {
        int count = Math.min(undecoded.readableBytes(), takenBytes);
        undecoded.writerIndex(undecoded.writerIndex() - count);
        takenBytes -= count;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        int capacity = bytes.capacity();
        hasReadSinceResuming = true;
        isSocketEmpty = false;
        try {
            long inSocketNanos = backlog.onBytes(bytes.readableBytes(), clock.monotonicNanos());
            if (held.isEmpty() && !isBlocked()) {
                deliver(bytes, inSocketNanos);
            }
            if (bytes.isReadable() && context.channel().isActive()) {
                hold(bytes, clock.monotonicNanos() - inSocketNanos);
            }
        } finally {
            retainedBytes = bytes.release() ? 0 : capacity;
        }
    }

    private void deliver(ByteBuf bytes, long afterNanos) {
        waitedNanos = afterNanos;
        takenBytes = bytes.readableBytes();
        context().fireChannelRead(bytes.retainedSlice());
        bytes.skipBytes(takenBytes);
        takenBytes = 0;
    }

    private void hold(ByteBuf bytes, long arrivalNanos) {
        MemoryHold memory = budget.hold(MemoryPool.UPLOADS).within(SHARE);
        // The overhead must not move a full read out of the pool for small requests.
        int countedBytes = Math.min(bytes.readableBytes() + CHUNK_OVERHEAD_BYTES, MemoryBudget.SMALL_BYTES);
        held.add(new Chunk(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes)), arrivalNanos, memory));
        heldBytes += bytes.readableBytes();
        reserveOrClose(memory, Math.max(countedBytes, bytes.readableBytes()));
        updateReading();
    }

    /** Bytes that are about to be delivered may exceed the share. */
    private void reserveOrClose(MemoryHold memory, int bytes) {
        if (memory.tryAdd(bytes)) {
            return;
        }
        budget.countRefusal(ShedReason.MEMORY);
        onNoRoom.run();
        if (isDeliveryScheduled && !isBlocked()) {
            memory.add(bytes);
        } else {
            ClientSockets.close(context().channel());
        }
    }

    @Override
    @SuppressWarnings("deprecation") // nothing else tells whether a read has emptied the socket
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        var reads = context.channel().unsafe().recvBufAllocHandle();
        isSocketEmpty = reads.lastBytesRead() < reads.attemptedBytesRead();
        boolean mayKeepRecord = !isReading && context.pipeline().get(SslHandler.class) != null;
        countPinned(retainedBytes + (mayKeepRecord ? reads.attemptedBytesRead() : 0));
        checkCaughtUp();
    }

    private void countPinned(int bytes) {
        if (pinned != null) {
            pinned.release();
            pinned = null;
        }
        if (bytes > MemoryBudget.TINY_BYTES && context().channel().isActive()) {
            pinned = budget.hold(MemoryPool.UPLOADS).within(SHARE);
            reserveOrClose(pinned, bytes);
        }
    }

    /**
     * A client that awaits each response has nothing more to send between two requests. One that pipelines may still
     * have a backlog after a long stop, which reaches the empty socket only at the speed of its link.
     */
    private void checkCaughtUp() {
        if (isSocketEmpty) {
            backlog.onSocketEmpty(clock.monotonicNanos());
            boolean mayHaveBacklog = backlog.mayHaveBlockedSender() && (isResponding || hasPipelined);
            if (isReading && held.isEmpty() && !isInRequest && !mayHaveBacklog) {
                backlog.onCaughtUp();
            }
        }
    }

    /** Delivers in a task of its own, because the caller may be in the middle of a request or a response. */
    private void scheduleDelivery() {
        if ((hasEnded || !held.isEmpty()) && !isDeliveryScheduled) {
            isDeliveryScheduled = true;
            context().executor().execute(this::deliverHeld);
        }
    }

    private void deliverHeld() {
        isDeliveryScheduled = false;
        Channel channel = context().channel();
        while (!held.isEmpty() && !isBlocked() && channel.isActive()) {
            Chunk chunk = held.element();
            deliver(chunk.bytes, clock.monotonicNanos() - chunk.arrivalNanos);
            if (!chunk.bytes.isReadable() && held.remove(chunk)) {
                heldBytes -= chunk.bytes.capacity();
                chunk.memory.release();
            }
        }
        context().fireChannelReadComplete();
        updateReading();
        checkCaughtUp();
        if (hasEnded && held.isEmpty() && (isInRequest || !isResponding)) {
            ClientSockets.close(channel);
        }
    }

    /**
     * A short pipeline is read even if others hold much, because each stop makes its next requests seem older. One
     * bucket's slow uploads can take three fifths of the pool, which must leave room for a few pipelines.
     */
    private boolean mayReadAhead() {
        long limitBytes = budget.limitBytes(MemoryPool.SMALL);
        if (budget.isTight(MemoryPool.SMALL)) {
            return budget.usedBytes(MemoryPool.SMALL) < limitBytes / 3 * 2
                    && budget.usedBytes(MemoryPool.SMALL, SHARE) < limitBytes / 16;
        }
        return heldBytes < MemoryBudget.SMALL_BYTES || budget.usedBytes(MemoryPool.SMALL, SHARE) < limitBytes / 4;
    }

    private void updateReading() {
        boolean wanted = held.isEmpty() || mayReadAhead();
        if (wanted == isReading || hasEnded || !context().channel().isActive()) {
            return;
        }
        isReading = wanted;
        int change = ++readingChanges;
        if (wanted) {
            backlog.onResumed(
                    clock.monotonicNanos(),
                    ClientSockets.receiveBufferBytes(context().channel()));
            isSocketEmpty = false;
            hasReadSinceResuming = false;
            countPinned(retainedBytes);
            context().executor().schedule(() -> afterPoll(change), 0, TimeUnit.NANOSECONDS);
        } else {
            backlog.onStopped(clock.monotonicNanos());
        }
        context().channel().config().setAutoRead(wanted);
    }

    /**
     * No event reports that there was nothing to read. Netty runs a scheduled task only after it has polled, but that
     * poll shows nothing if reading has stopped since.
     */
    private void afterPoll(int change) {
        if (change == readingChanges) {
            isSocketEmpty |= !hasReadSinceResuming;
            checkCaughtUp();
        }
    }

    /** A decoder that has produced nothing asks for more input, even while reading is stopped. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (isReading) {
            context.read();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            hasEnded = true;
            ClientSockets.keepWritable(context.channel());
            onEnd.run();
            scheduleDelivery();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        checkMemory(cause);
        context.fireExceptionCaught(cause);
    }

    /**
     * Ends the process if a read or write has failed for lack of direct memory. The JVM would instead make each further
     * allocation sleep for half a second before it fails, which silences the node.
     */
    public void checkMemory(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                onOutOfMemory.accept(cause);
            }
        }
    }

    /** Called when the connection has closed. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        held.forEach(chunk -> chunk.memory.release());
        held.clear();
        countPinned(0);
    }
}
