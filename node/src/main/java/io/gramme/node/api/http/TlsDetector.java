package io.gramme.node.api.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects TLS from the first byte of a connection; no HTTP method starts with the byte of a handshake record. It then
 * removes itself from the pipeline and, for TLS, installs the TLS handler. Timeouts apply to the first byte and to the
 * handshake.
 */
final class TlsDetector extends ChannelInboundHandlerAdapter {
    /** The record type of a ClientHello (RFC 8446 §5.1). */
    private static final int HANDSHAKE_RECORD_TYPE = 22;

    private final HttpTls tls;
    private final HandshakeLog log;
    private final Runnable onPlainHttp;
    private final long timeoutMillis;
    private @Nullable ScheduledFuture<?> firstByteTimer;

    /**
     * @param onPlainHttp called if a client uses plain HTTP although TLS is required
     * @param timeoutMillis the timeout for the handshake and, if TLS is required, for the first byte
     */
    TlsDetector(HttpTls tls, HandshakeLog log, Runnable onPlainHttp, long timeoutMillis) {
        this.tls = tls;
        this.log = log;
        this.onPlainHttp = onPlainHttp;
        this.timeoutMillis = timeoutMillis;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (tls.isRequired()) {
            firstByteTimer = context.executor().schedule(() -> context.close(), timeoutMillis, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (firstByteTimer != null) {
            firstByteTimer.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes && bytes.isReadable()) {
            if (bytes.getUnsignedByte(bytes.readerIndex()) == HANDSHAKE_RECORD_TYPE) {
                SslHandler handler =
                        tls.newSslHandler(context.alloc(), context.channel().remoteAddress());
                if (handler == null) {
                    ReferenceCountUtil.release(message);
                    context.close();
                    return;
                }
                handler.setHandshakeTimeoutMillis(timeoutMillis);
                context.pipeline().addAfter(context.name(), "tls", handler).addAfter("tls", "tls-log", log);
            } else if (tls.isRequired()) {
                onPlainHttp.run();
            }
            context.pipeline().remove(this);
        }
        context.fireChannelRead(message);
    }
}
