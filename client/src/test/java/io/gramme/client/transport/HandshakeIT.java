package io.gramme.client.transport;

import static io.gramme.client.transport.WireFixture.NEVER;
import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static io.gramme.client.transport.WireFixture.await;
import static io.gramme.client.transport.WireFixture.awaitUntil;
import static io.gramme.client.transport.WireFixture.bodyText;
import static io.gramme.client.transport.WireFixture.send;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.gramme.client.tls.ClientTls;
import io.gramme.client.tls.TlsFault;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.TrustManagerFactorySpi;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.Test;

class HandshakeIT {
    private static final Path KEYS = Path.of("src/test/resources/tls");

    private final CountDownLatch checkStarted = new CountDownLatch(1);
    private final CountDownLatch release = new CountDownLatch(1);

    /** TLS handshakes can take seconds on a busy machine. */
    @Test
    void aSlowHandshakeDoesNotBlockTimers() throws Exception {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(ClientTls.USUAL
                .showing(KEYS.resolve("ec.crt"), KEYS.resolve("ec-pkcs8.key"))
                .context()));
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        try (SocketWire wire = new SocketWire(8, new ClientTls(new SlowFactory(), null))) {
            URI node = URI.create("https://127.0.0.1:" + server.getAddress().getPort());
            CompletableFuture<RawAnswer> response = wire.send(node, RawRequest.of("GET", "/", Map.of()), NEVER);
            assertThat(checkStarted.await(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            CompletableFuture<Void> timerFired = new CompletableFuture<>();
            wire.after(Duration.ofMillis(1), () -> timerFired.complete(null));
            assertThat(timerFired).succeedsWithin(WAIT_LIMIT);
            assertThat(response).isNotDone();
            release.countDown();
            assertThat(response)
                    .succeedsWithin(WAIT_LIMIT)
                    .extracting(RawAnswer::status)
                    .isEqualTo(204);
        } finally {
            release.countDown();
            server.stop(0);
        }
    }

    @Test
    void requestsGoOverAnEncryptedStream() throws Exception {
        release.countDown();
        SSLContext serverContext = ClientTls.USUAL
                .showing(KEYS.resolve("ec.crt"), KEYS.resolve("ec-pkcs8.key"))
                .context();
        try (TestNode node = new TestNode(
                        TestNode.UpgradeMode.STREAMS,
                        request -> TestNode.response(request, 200, request.target()),
                        serverContext.getServerSocketFactory(),
                        "127.0.0.1",
                        0);
                SocketWire trustingWire = new SocketWire(8, new ClientTls(new SlowFactory(), null));
                SocketWire defaultWire = new SocketWire(8)) {
            URI address = URI.create("https://127.0.0.1:" + node.port());
            RawRequest get = RawRequest.of("GET", "/secret", Map.of());
            RawAnswer response = trustingWire.send(address, get, WAIT_LIMIT).join();
            assertThat(response.body()).asString().isEqualTo("/secret");
            assertThat(node.streams).hasSize(1);
            assertThat(defaultWire.send(address, get, WAIT_LIMIT))
                    .failsWithin(WAIT_LIMIT)
                    .withThrowableOfType(ExecutionException.class)
                    .havingCause()
                    .isInstanceOfSatisfying(
                            WireException.class, e -> assertThat(e.sent()).isFalse())
                    .withMessageContaining(TlsFault.UNKNOWN_AUTHORITY.words());
        }
    }

    /** If the client waited for the first handshake to time out, the first request would fail with it. */
    @Test
    void aStalledHandshakeDoesNotBlockAnotherConnection() throws Exception {
        release.countDown();
        SSLContext serverContext = ClientTls.USUAL
                .showing(KEYS.resolve("ec.crt"), KEYS.resolve("ec-pkcs8.key"))
                .context();
        try (TestNode node = new TestNode(
                        TestNode.UpgradeMode.STREAMS,
                        request -> TestNode.response(request, 200, request.target()),
                        serverContext.getServerSocketFactory(),
                        "127.0.0.1",
                        0);
                SocketWire wire = new SocketWire(8, new ClientTls(new SlowFactory(), null))) {
            node.paused = true;
            URI address = URI.create("https://127.0.0.1:" + node.port());
            CompletableFuture<RawAnswer> first = send(wire, address, "/first", NEVER);
            awaitUntil("the node has accepted the connection that it ignores", () -> node.connections.get() == 1);
            node.paused = false;
            awaitUntil("a later request opens another connection", () -> {
                send(wire, address, "/later", Duration.ofMillis(5));
                return first.isDone();
            });
            assertThat(bodyText(first.join())).isEqualTo("/first");
        }
    }

    private final class SlowFactory extends TrustManagerFactory {
        SlowFactory() {
            super(
                    new TrustManagerFactorySpi() {
                        @Override
                        protected void engineInit(KeyStore store) {}

                        @Override
                        protected void engineInit(ManagerFactoryParameters parameters) {}

                        @Override
                        protected TrustManager[] engineGetTrustManagers() {
                            return new TrustManager[] {new SlowTrustManager()};
                        }
                    },
                    Security.getProviders()[0],
                    "slow");
        }
    }

    /** Trusts every certificate, but blocks until the test releases it. */
    private final class SlowTrustManager extends X509ExtendedTrustManager {
        private void awaitRelease() {
            checkStarted.countDown();
            await(release);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
            awaitRelease();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
            awaitRelease();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {
            awaitRelease();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
