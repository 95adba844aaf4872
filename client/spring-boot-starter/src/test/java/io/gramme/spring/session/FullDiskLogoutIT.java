package io.gramme.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs out at a server that holds one session, and refuses every put because its disk is full. */
class FullDiskLogoutIT {
    private final AtomicInteger deletes = new AtomicInteger();
    private volatile byte[] stored = {};

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletesTheSessionUnlessItHasEnded(boolean hasEnded) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/kv/s", this::serve);
        server.start();
        try (GrammeClient client = GrammeClient.builder()
                .endpoint("http://127.0.0.1:" + server.getAddress().getPort())
                .requestTimeout(Duration.ofSeconds(60))
                .attemptTimeout(Duration.ofSeconds(60))
                .maxAttempts(2)
                .build()) {
            GrammeSessionRepository sessions = new GrammeSessionRepository(
                    client, "s", Codec.json(Object.class), Clock.systemUTC(), new Random(1));
            GrammeSession session = sessions.createSession();
            stored = new SessionFormat().encode(hasEnded ? session.changed().ended() : session.changed());

            assertThatThrownBy(() -> sessions.save(session)).hasMessageContaining("disk-full");
            assertThat(deletes).hasValue(0);
            assertThatThrownBy(() -> sessions.deleteById(session.getId())).hasMessageContaining("disk-full");
            assertThat(deletes).hasValue(hasEnded ? 0 : 1);
        } finally {
            server.stop(0);
        }
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().set("Gramme-Request-Id", "1");
            exchange.getResponseHeaders().set("Gramme-Context", "AQ");
            if (exchange.getRequestMethod().equals("DELETE")) {
                deletes.incrementAndGet();
                exchange.sendResponseHeaders(204, -1);
                return;
            }
            boolean isPut = exchange.getRequestMethod().equals("PUT");
            byte[] body = isPut ? "{\"type\":\"x/disk-full\"}".getBytes(StandardCharsets.UTF_8) : stored;
            exchange.getResponseHeaders()
                    .set("Content-Type", isPut ? "application/problem+json" : new SessionFormat().contentType());
            exchange.sendResponseHeaders(isPut ? 507 : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
