package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.HttpServerConnection;
import org.jspecify.annotations.Nullable;

/**
 * Counts the writes of one HTTP response in the memory budget until the operating system has accepted them. If the
 * client is slow while others need that memory, it closes the connection. Confined to the connection's event loop.
 */
final class UnsentOutput {
    private final HttpCall call;
    private @Nullable MemoryHold memory;
    private long countedBytes;
    private int pendingWrites;

    UnsentOutput(HttpCall call) {
        this.call = call;
    }

    /** Counts a write until it completes or fails, and returns it. */
    Future<Void> count(Future<Void> write, int bytes) {
        RequestGate.Ports ports = call.ports();
        if (ports == null || write.isComplete()) {
            return write;
        }
        MemoryHold hold = memory != null ? memory : ports.memory().hold(MemoryPool.READS);
        memory = hold;
        pendingWrites++;
        countedBytes += bytes;
        hold.add(bytes);
        hold.yieldIfSlow(ports.timers(), () -> countedBytes - unsentBytes(), this::closeAtOnce);
        return write.onComplete(done -> {
            hold.add(-bytes);
            if (--pendingWrites == 0) {
                hold.stopYielding();
            }
        });
    }

    private long unsentBytes() {
        ChannelOutboundBuffer outbound = call.request().connection() instanceof HttpServerConnection connection
                ? connection.channelHandlerContext().channel().unsafe().outboundBuffer()
                : null;
        return outbound == null ? countedBytes : outbound.totalPendingWriteBytes() - outbound.currentProgress();
    }

    /** An orderly close would wait for the client to read the pending writes. */
    private void closeAtOnce() {
        HttpConnection connection = call.request().connection();
        ChannelHandlerContext first = connection instanceof HttpServerConnection server
                ? server.channelHandlerContext().pipeline().firstContext()
                : null;
        if (first == null) {
            connection.close();
        } else {
            first.close();
        }
    }
}
