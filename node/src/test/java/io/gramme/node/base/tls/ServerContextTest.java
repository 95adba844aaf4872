package io.gramme.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gramme.node.base.tls.TestAuthority.Issued;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Offers the server each cipher suite of the JDK, in handshakes that run in memory. */
@Tag("full")
class ServerContextTest {
    private static final TestAuthority CA = new TestAuthority("ca");
    private static final int BUFFER_BYTES = 1 << 16;

    @ParameterizedTest
    @CsvSource({"NATIVE,RSA,RSA", "NATIVE,EC,ECDSA", "JDK,RSA,RSA", "JDK,EC,ECDSA"})
    void acceptsOnlyForwardSecretAeadSuites(TlsProvider provider, String keyType, String signature) throws Exception {
        assumeTrue(provider == TlsProvider.JDK || OpenSsl.isAvailable(), "BoringSSL does not load here");
        Issued issued = CA.server(TestAuthority.generateKeys(keyType), "127.0.0.1");
        SslContext server = ServerContext.of(
                Credentials.of(List.of(issued.certificate()), issued.keys().getPrivate()), List.of(), provider);
        SSLContext client = CA.clientContext(null);

        assertThat(Arrays.stream(client.getSupportedSSLParameters().getCipherSuites())
                        .filter(suite -> negotiates(server, client, suite)))
                .containsExactlyInAnyOrder(
                        "TLS_AES_128_GCM_SHA256",
                        "TLS_AES_256_GCM_SHA384",
                        "TLS_CHACHA20_POLY1305_SHA256",
                        "TLS_ECDHE_" + signature + "_WITH_AES_128_GCM_SHA256",
                        "TLS_ECDHE_" + signature + "_WITH_AES_256_GCM_SHA384",
                        "TLS_ECDHE_" + signature + "_WITH_CHACHA20_POLY1305_SHA256");
    }

    private static boolean negotiates(SslContext serverContext, SSLContext clientContext, String suite) {
        SSLEngine server = serverContext.newEngine(ByteBufAllocator.DEFAULT);
        SSLEngine client = clientContext.createSSLEngine();
        client.setUseClientMode(true);
        client.setEnabledCipherSuites(new String[] {suite});
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            for (int round = 0; round < 20; round++) {
                step(client, toClient, toServer);
                step(server, toServer, toClient);
            }
            return client.getSession().getCipherSuite().equals(suite);
        } catch (SSLException e) {
            return false;
        }
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.wrap(ByteBuffer.allocate(0), out);
        engine.unwrap(in.flip(), ByteBuffer.allocate(BUFFER_BYTES));
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }
}
