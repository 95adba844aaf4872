package io.gramme.node.api.http;

import io.gramme.node.api.http.exchange.ClientSockets;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.admission.Progress;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Timers;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Counts the large request heads of one connection, from their first bytes until a response ends, and the decoder's
 * buffer that they have enlarged. Without room, or if the request stalls while others need the memory, it closes
 * the connection, because there may be no request to respond to yet. Confined to the connection's event loop.
 */
final class HeadMemory extends ChannelDuplexHandler {
    private static final String DECODED = "decoded-heads";
    private static final String RAW = "raw-heads";

    private final MemoryBudget budget;
    private final Timers timers;
    private final Progress progress;
    private @Nullable MemoryHold memory;
    private long undecodedBytes;
    private long decodedBytes;
    private @Nullable MemoryHold buffer;
    private long bufferBytes;
    private boolean closesAfterResponse;
    private boolean isInBody;

    private HeadMemory(MemoryBudget budget, Timers timers) {
        this.budget = budget;
        this.timers = timers;
        this.progress = new Progress(budget);
    }

    static void install(ChannelPipeline pipeline, String routes, MemoryBudget budget, Timers timers) {
        HeadMemory handler = new HeadMemory(budget, timers);
        pipeline.addBefore(routes, DECODED, handler).addBefore("httpDecoder", RAW, handler.new Raw());
    }

    static void uninstall(ChannelPipeline pipeline) {
        pipeline.remove(RAW);
        pipeline.remove(DECODED);
    }

    /** Sees the bytes on their way to the decoder. */
    private final class Raw extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            undecodedBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
            if (!isInBody && undecodedBytes > MemoryBudget.TINY_BYTES && isExhausted()) {
                ReferenceCountUtil.release(message);
                refuse(context);
                return;
            }
            context.fireChannelRead(message);
            if (!context.isRemoved()) {
                update(context);
            }
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request && undecodedBytes > MemoryBudget.TINY_BYTES) {
            decodedBytes += request.uri().length();
            request.headers()
                    .iteratorCharSequence()
                    .forEachRemaining(header -> decodedBytes +=
                            header.getKey().length() + header.getValue().length());
        }
        if (memory != null) {
            progress.restart();
        }
        isInBody = !(message instanceof LastHttpContent);
        undecodedBytes = 0;
        context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response && response.status().code() < 200) {
            context.write(message, promise);
            return;
        } else if (message instanceof HttpResponse response
                && decodedBytes > MemoryBudget.TINY_BYTES
                && !tryKeepBuffer()) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            closesAfterResponse = true;
        }
        if (!(message instanceof LastHttpContent)) {
            context.write(message, promise);
            return;
        }
        context.write(
                message, closesAfterResponse ? promise.unvoid().addListener(ChannelFutureListener.CLOSE) : promise);
        decodedBytes = 0;
        update(context);
    }

    /** Closed connections are freed only after the loop has read all others, so closing alone is not enough. */
    private boolean isExhausted() {
        return budget.usedBytes(MemoryPool.SMALL) > budget.limitBytes(MemoryPool.SMALL);
    }

    private void refuse(ChannelHandlerContext context) {
        if (context.channel().isActive()) {
            budget.countRefusal(AdmissionMetrics.ShedReason.MEMORY);
            context.close();
        }
    }

    /** The decoder never shrinks its buffer. Idle connections may keep a quarter of the pool in this way. */
    private boolean tryKeepBuffer() {
        long bytes = Math.min(decodedBytes, MemoryBudget.SMALL_BYTES);
        if (bytes > bufferBytes) {
            if (budget.usedBytes(MemoryPool.SMALL) > budget.limitBytes(MemoryPool.SMALL) / 4) {
                return false;
            }
            buffer = buffer == null ? budget.hold(MemoryPool.UPLOADS) : buffer;
            buffer.set(bytes);
            bufferBytes = bytes;
        }
        return true;
    }

    private void update(ChannelHandlerContext context) {
        long bytes = decodedBytes + undecodedBytes;
        if (bytes <= MemoryBudget.TINY_BYTES || context.isRemoved()) {
            release();
            return;
        } else if (memory == null) {
            memory = budget.hold(MemoryPool.UPLOADS);
            progress.restart();
            memory.yieldIfStalled(timers, () -> isStalled(context), context::close);
        }

        memory.set(Math.min(bytes, MemoryBudget.SMALL_BYTES));
        // The routes can refuse a complete request, so it is dropped later than an incomplete one.
        if (undecodedBytes > MemoryBudget.TINY_BYTES ? budget.isTight(MemoryPool.SMALL) : isExhausted()) {
            refuse(context);
        }
    }

    private boolean isStalled(ChannelHandlerContext context) {
        return progress.isStalled() && ClientSockets.idleMillis(context.channel()) >= Progress.CLIENT_STALL_MILLIS;
    }

    private void release() {
        if (memory != null) {
            memory.release();
            memory = null;
        }
    }

    /** Also called when the connection has closed. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        release();
        if (buffer != null) {
            buffer.release();
        }
    }
}
