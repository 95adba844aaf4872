package io.gramme.node.api.http;

import io.gramme.node.api.http.exchange.LogThrottle;
import io.gramme.node.base.runtime.Clock;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslCompletionEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs failed TLS handshakes with clients, at a limited rate. One instance per event loop follows the TLS handler in
 * the pipeline of every connection.
 */
@Sharable
final class HandshakeLog extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.http");
    private static final int LINES_PER_MINUTE = 10;

    private final LogThrottle throttle;

    HandshakeLog(Clock clock) {
        this.throttle = new LogThrottle(clock, LINES_PER_MINUTE);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent completion && !completion.isSuccess()) {
            onFailed(String.valueOf(context.channel().remoteAddress()), completion.cause());
            context.close();
        }
        if (!(event instanceof SslCompletionEvent)) {
            context.fireUserEventTriggered(event);
        }
    }

    private void onFailed(String client, Throwable cause) {
        if (throttle.tryAcquire()) {
            long suppressed = throttle.drainSuppressed();
            LOG.warn(
                    "TLS handshake with client {} failed: {}{}",
                    client,
                    reason(cause),
                    suppressed == 0 ? "" : "; " + suppressed + " more handshakes failed since the last such message");
        }
    }

    /** Describes the failure so that the operator can see which side needs a change. */
    static String reason(Throwable failure) {
        Throwable rootCause = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            rootCause = cause;
            if (cause instanceof CertificateExpiredException) {
                return "its certificate has expired";
            }
            if (cause instanceof CertificateNotYetValidException) {
                return "its certificate is not valid yet; compare the clocks";
            }
            if (cause instanceof CertPathBuilderException) {
                return "its certificate was issued by a CA that is not in tls.clientCa";
            }
        }
        String message = rootCause.getMessage();
        if (message == null) {
            return "it closed the connection, perhaps because it does not trust this node's certificate";
        }
        String upper = message.toUpperCase(Locale.ROOT);
        if (upper.contains("UNSUPPORTED_PROTOCOL") || upper.contains("PROTOCOL VERSION")) {
            return "it offers no supported TLS version; the minimum is 1.2";
        }
        return message.contains("alert") ? "it rejected this node's certificate or TLS version: " + message : message;
    }
}
