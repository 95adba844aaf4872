package io.gramme.client.transport;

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

    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch goOn = new CountDownLatch(1);

    /** On a busy machine many of them take seconds: answers and timeouts are not to wait for that. */
    @Test
    void holdsUpNothingElse() throws Exception {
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
            CompletableFuture<RawAnswer> answer =
                    wire.send(node, RawRequest.of("GET", "/", Map.of()), Duration.ofSeconds(30));
            assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
            CompletableFuture<Void> other = new CompletableFuture<>();
            wire.after(Duration.ofMillis(1), () -> other.complete(null));
            assertThat(other).succeedsWithin(Duration.ofSeconds(5));
            assertThat(answer).isNotDone();
            goOn.countDown();
            assertThat(answer.join().status()).isEqualTo(204);
        } finally {
            goOn.countDown();
            server.stop(0);
        }
    }

    @Test
    void requestsGoOverAnEncryptedStream() throws Exception {
        goOn.countDown();
        SSLContext own = ClientTls.USUAL
                .showing(KEYS.resolve("ec.crt"), KEYS.resolve("ec-pkcs8.key"))
                .context();
        try (TestNode node = new TestNode(
                        TestNode.Offers.STREAMS,
                        request -> TestNode.answer(request, 200, request.target()),
                        own.getServerSocketFactory(),
                        "127.0.0.1",
                        0);
                SocketWire trusting = new SocketWire(8, new ClientTls(new SlowFactory(), null));
                SocketWire usual = new SocketWire(8)) {
            URI address = URI.create("https://127.0.0.1:" + node.port());
            RawRequest get = RawRequest.of("GET", "/secret", Map.of());
            RawAnswer answer =
                    trusting.send(address, get, Duration.ofSeconds(30)).join();
            assertThat(answer.body()).asString().isEqualTo("/secret");
            assertThat(node.streams).hasSize(1);
            assertThat(usual.send(address, get, Duration.ofSeconds(30)))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableOfType(ExecutionException.class)
                    .havingCause()
                    .isInstanceOfSatisfying(
                            WireException.class, e -> assertThat(e.sent()).isFalse())
                    .withMessageContaining(TlsFault.UNKNOWN_AUTHORITY.words());
        }
    }

    /** As one whose host is gone before it has shaken hands: no end comes, and others are welcome there soon. */
    @Test
    void aNodeThatStandsStillInItHoldsUpNoOtherConnection() throws Exception {
        goOn.countDown();
        SSLContext own = ClientTls.USUAL
                .showing(KEYS.resolve("ec.crt"), KEYS.resolve("ec-pkcs8.key"))
                .context();
        try (TestNode node = new TestNode(
                        TestNode.Offers.STREAMS,
                        request -> TestNode.answer(request, 200, request.target()),
                        own.getServerSocketFactory(),
                        "127.0.0.1",
                        0);
                SocketWire wire = new SocketWire(8, new ClientTls(new SlowFactory(), null))) {
            node.standsStill = true;
            URI address = URI.create("https://127.0.0.1:" + node.port());
            RawRequest get = RawRequest.of("GET", "/", Map.of());
            long begun = System.nanoTime();
            assertThat(wire.send(address, get, Duration.ofMillis(300))).failsWithin(Duration.ofSeconds(5));
            node.standsStill = false;
            while (node.streams.isEmpty() && System.nanoTime() - begun < 20_000_000_000L) {
                wire.send(address, get, Duration.ofMillis(300))
                        .handle((answer, failure) -> answer)
                        .join();
            }
            assertThat(node.streams).hasSize(1);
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
                            return new TrustManager[] {new Slow()};
                        }
                    },
                    Security.getProviders()[0],
                    "slow");
        }
    }

    /** Trusts everybody, when the test lets it. */
    private final class Slow extends X509ExtendedTrustManager {
        private void look() {
            begun.countDown();
            try {
                goOn.await();
            } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
            look();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
            look();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {
            look();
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
