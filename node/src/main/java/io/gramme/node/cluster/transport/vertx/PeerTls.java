package io.gramme.node.cluster.transport.vertx;

import io.gramme.node.base.tls.PeerCertificate;
import io.gramme.node.base.tls.TlsProvider;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * TLS 1.3 between nodes, using Netty handlers that are added to a Vert.x socket's pipeline before the first read.
 *
 * <p>A dialer accepts any certificate, because the handshake's proof covers its fingerprint and thereby authenticates
 * it ({@link SocketPipe#binding}). An acceptor serves encrypted and plaintext streams on one port and distinguishes
 * them by their first bytes: a plaintext stream begins with a frame length, whose first byte is 0. Sessions are not
 * resumed, because connections are long-lived.
 */
final class PeerTls {
    private static final String VERSION = "TLSv1.3";
    private static final byte[] NONE = {};

    private final SslContext clientContext;
    private final SslContext serverContext;
    private final byte[] fingerprint;
    private final int handshakeTimeoutMillis;

    /** @param handshakeTimeoutMillis the TLS handshake timeout */
    PeerTls(int handshakeTimeoutMillis) {
        PeerCertificate identity = PeerCertificate.generate();
        this.fingerprint = PeerCertificate.fingerprint(identity.certificate());
        this.handshakeTimeoutMillis = handshakeTimeoutMillis;
        try {
            this.serverContext = SslContextBuilder.forServer(identity.key(), identity.certificate())
                    .sslProvider(TlsProvider.get().netty())
                    .protocols(VERSION)
                    // Dialers present no certificate. This avoids loading the platform's CAs.
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .build();
            this.clientContext = SslContextBuilder.forClient()
                    .sslProvider(TlsProvider.get().netty())
                    .protocols(VERSION)
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .endpointIdentificationAlgorithm(null)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("this Java platform has no TLS 1.3", e);
        }
    }

    /** Supplies a stream's channel binding, once it is known; see {@link SocketPipe#binding}. */
    @FunctionalInterface
    interface Binding {
        Binding PLAIN = () -> NONE;

        byte[] get();
    }

    /** Starts TLS on a newly opened socket. */
    Binding dial(NetSocket socket) {
        ChannelHandlerContext context = ((NetSocketInternal) socket).channelHandlerContext();
        SslHandler handler = withTimeout(clientContext.newHandler(context.alloc()));
        context.pipeline().addFirst(handler);
        return () -> handler.handshakeFuture().isSuccess() ? peerFingerprint(handler) : NONE;
    }

    private static byte[] peerFingerprint(SslHandler handler) {
        try {
            return PeerCertificate.fingerprint(handler.engine().getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return NONE;
        }
    }

    /** Lets a newly accepted socket start with either TLS or plaintext. */
    Binding accept(NetSocket socket) {
        ChannelHandlerContext context = ((NetSocketInternal) socket).channelHandlerContext();
        context.pipeline().addFirst(new OptionalSslHandler(serverContext) {
            @Override
            protected SslHandler newSslHandler(ChannelHandlerContext handlerContext, SslContext unused) {
                return withTimeout(serverContext.newHandler(handlerContext.alloc()));
            }
        });
        return () -> context.pipeline().get(SslHandler.class) == null ? NONE : fingerprint;
    }

    private SslHandler withTimeout(SslHandler handler) {
        handler.setHandshakeTimeoutMillis(handshakeTimeoutMillis);
        return handler;
    }
}
