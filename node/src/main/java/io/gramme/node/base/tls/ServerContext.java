package io.gramme.node.base.tls;

import io.gramme.common.pem.PemException;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;

/** Builds the TLS context of the HTTP ports, for a running node and for {@code config check} alike. */
public final class ServerContext {
    /** Only suites with forward secrecy and authenticated encryption, which all suites of TLS 1.3 have. */
    private static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    private ServerContext() {}

    /**
     * @param clientCa the CAs trusted for client certificates; empty if clients need none
     * @throws PemException if the provider rejects the certificate or its key; the message describes the certificate
     *     file
     */
    public static SslContext of(Credentials credentials, List<X509Certificate> clientCa, TlsProvider provider)
            throws PemException {
        SslContextBuilder builder = SslContextBuilder.forServer(credentials.key(), credentials.chain())
                .sslProvider(provider.netty())
                .protocols("TLSv1.3", "TLSv1.2")
                .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_1_1));
        if (!clientCa.isEmpty()) {
            // Enforced at the HTTP level instead, because load balancers check health without a certificate.
            builder.trustManager(clientCa).clientAuth(ClientAuth.OPTIONAL);
        }
        try {
            return builder.build();
        } catch (SSLException | RuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new PemException("cannot be used: the TLS library rejects the certificate of "
                    + Credentials.subjectName(credentials.leaf()) + " or its "
                    + credentials.key().getAlgorithm() + " key ("
                    + cause.getMessage() + "); use RSA, or EC with the curve P-256 or P-384");
        }
    }
}
