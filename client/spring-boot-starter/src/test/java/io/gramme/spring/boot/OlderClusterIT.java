package io.gramme.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gramme.client.GrammeClient;
import io.gramme.spring.JavaCodec;
import io.gramme.spring.cache.GrammeCacheManager;
import io.gramme.spring.session.GrammeSession;
import io.gramme.spring.session.GrammeSessionRepository;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs against a server that rejects the routes of collections, as a cluster below feature level 4 or of 0.3.0 does.
 */
class OlderClusterIT {
    private static final JavaCodec CODEC = new JavaCodec(OlderClusterIT.class.getClassLoader());

    private final List<String> servedRequests = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @CsvSource({"409, older-members", "404, no-such-route"})
    void savesSessionsAndClearsCachesButRefusesLookups(int status, String problemType) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> respond(exchange, status, "{\"type\":\"problems/" + problemType + "\"}"));
        server.createContext("/v1/kv/", this::serve);
        server.start();
        try (GrammeClient client = GrammeClient.builder()
                .endpoint("http://127.0.0.1:" + server.getAddress().getPort())
                .requestTimeout(Duration.ofSeconds(60))
                .attemptTimeout(Duration.ofSeconds(60))
                .build()) {
            GrammeSessionRepository sessions =
                    new GrammeSessionRepository(client, "sessions", CODEC, Clock.systemUTC(), new SecureRandom());
            GrammeSession session = sessions.createSession();
            session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "alice");
            sessions.save(session);
            assertThatThrownBy(() -> sessions.findByPrincipalName("alice"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("below feature level 4");

            new GrammeCacheManager(client, "cache.", CODEC).getCache("prices").clear();
            assertThat(servedRequests)
                    .containsOnly("PUT /v1/kv/sessions/" + session.getId().substring(0, 22), "GET /v1/kv/cache.prices");
        } finally {
            server.stop(0);
        }
    }

    /** Accepts a put, and responds to a list with an empty page. */
    private void serve(HttpExchange exchange) throws IOException {
        servedRequests.add(
                exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
        exchange.getResponseHeaders().set("Gramme-Context", "AQ");
        exchange.getResponseHeaders().set("Gramme-Coverage", "full");
        respond(exchange, 200, "{\"keys\":[]}");
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Gramme-Request-Id", "1");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
