package io.gramme.node.api.http;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Timers;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.HttpServerConnection;
import org.jspecify.annotations.Nullable;

/**
 * Counts the large request heads of one connection in the memory budget, from their first bytes until a response ends.
 * Without room, or if the client is slow while others need the memory, it closes the connection, because there is no
 * request to respond to yet. Confined to the connection's event loop.
 */
final class HeadMemory extends ChannelDuplexHandler {
    private static final String DECODED = "decoded-heads";
    private static final String RAW = "raw-heads";

    private final MemoryBudget budget;
    private final Timers timers;
    private @Nullable MemoryHold memory;
    private long undecodedBytes;
    private long decodedBytes;

    private HeadMemory(MemoryBudget budget, Timers timers) {
        this.budget = budget;
        this.timers = timers;
    }

    static void install(HttpConnection connection, MemoryBudget budget, Timers timers) {
        if (connection instanceof HttpServerConnection http) {
            HeadMemory heads = new HeadMemory(budget, timers);
            ChannelHandlerContext context = http.channelHandlerContext();
            context.pipeline().addBefore(context.name(), DECODED, heads).addBefore("httpDecoder", RAW, heads.new Raw());
        }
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
        undecodedBytes = 0;
        context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof LastHttpContent) {
            decodedBytes = 0;
            update(context);
        }
        context.write(message, promise);
    }

    private void update(ChannelHandlerContext context) {
        long bytes = decodedBytes + undecodedBytes;
        if (bytes <= MemoryBudget.TINY_BYTES || !context.channel().isActive()) {
            release();
            return;
        } else if (memory == null) {
            memory = budget.hold(MemoryPool.UPLOADS);
            memory.yieldIfSlow(timers, () -> 0, context::close);
        }

        memory.set(Math.min(bytes, MemoryBudget.SMALL_BYTES));
        // The routes can refuse a complete request, so it is dropped later than an incomplete one.
        if (undecodedBytes > MemoryBudget.TINY_BYTES
                ? budget.isTight(MemoryPool.SMALL)
                : budget.usedBytes(MemoryPool.SMALL) > budget.limitBytes(MemoryPool.SMALL)) {
            budget.countRefusal(AdmissionMetrics.ShedReason.MEMORY);
            release();
            context.close();
        }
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
    }
}
