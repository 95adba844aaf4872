package io.gramme.node.api.http;

import io.gramme.common.pem.PemException;
import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.base.config.GrammeConfig.TlsMode;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.tls.ServerContext;
import io.gramme.node.base.tls.TlsProvider;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS state of both HTTP ports: whether plain HTTP is accepted, and the certificate for new connections. The
 * certificate can be replaced at run time; open connections keep the old one. Thread-safe.
 */
public final class HttpTls {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.http");

    /** CLIs of release 0.3.0 and older recognise this problem by "tls.clientCa" in the detail. */
    private static final Problem NO_CERTIFICATE = Problem.of(
                    401, "unauthorized", "this cluster requires a client certificate issued by a CA in tls.clientCa")
            .withCode("client-certificate-required");

    private final TlsMode mode;
    private final AtomicBoolean loggedNoCertificate = new AtomicBoolean();
    private volatile @Nullable InstalledCertificate installed;

    /** @param requiresClientCert whether client certificates are required */
    private record InstalledCertificate(SslContext context, boolean requiresClientCert) {}

    /** The ports use plain HTTP until {@link #install} installs a certificate. */
    public HttpTls(TlsMode mode) {
        this.mode = mode;
    }

    /** Installs the certificate for all new connections. */
    public void install(TlsFiles files) throws PemException {
        SslContext context = ServerContext.of(files.credentials(), files.clientCa(), TlsProvider.get());
        installed = new InstalledCertificate(context, !files.clientCa().isEmpty());
    }

    /** Whether clients must use TLS. */
    boolean isRequired() {
        return installed != null && mode == TlsMode.ON;
    }

    /** Rejects a request that lacks a required client certificate. Returns {@code false} if it may proceed. */
    boolean rejectIfCertificateMissing(HttpServerRequest request, Supplier<String> requestIds) {
        InstalledCertificate current = installed;
        if (current == null
                || !current.requiresClientCert
                || isPublic(request.path())
                || HttpCall.certificate(request) != null) {
            return false;
        }
        request.response().putHeader("WWW-Authenticate", "ClientCertificate realm=\"gramme\"");
        // Closes the connection: presenting a certificate needs a new handshake.
        HttpCall.reject(request, NO_CERTIFICATE, requestIds.get());
        return true;
    }

    /** Whether the path is public: health checks, the version and the API description. */
    private static boolean isPublic(@Nullable String path) {
        return path != null && (path.startsWith("/health/") || path.equals("/version") || path.equals("/openapi.yaml"));
    }

    /** Returns a TLS handler for a new connection, or {@code null} if no certificate is installed. */
    @Nullable
    SslHandler newSslHandler(ByteBufAllocator allocator, Object client) {
        InstalledCertificate current = installed;
        if (current != null) {
            return current.context.newHandler(allocator);
        }
        if (!loggedNoCertificate.getAndSet(true)) {
            LOG.warn(
                    "client {} attempted TLS, but {}; such connections are closed, so clients must use http://",
                    client,
                    mode == TlsMode.OFF ? "tls.mode is off" : "there is no certificate (tls.cert)");
        }
        return null;
    }
}
