package io.gramme.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.WriteOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the SDK's clear against a server that needs three steps of seven keys. */
class ClearStepsIT {
    private final AtomicInteger steps = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, true"})
    void reportsEachStepAndStopsOnRequest(int maxSteps, boolean complete) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/clear/prices", this::serveStep);
        server.start();
        try (GrammeClient client = GrammeClient.builder()
                .endpoint("http://127.0.0.1:" + server.getAddress().getPort())
                .requestTimeout(Duration.ofSeconds(60))
                .attemptTimeout(Duration.ofSeconds(60))
                .build()) {
            CacheStore store = new CacheStore.InBucket(
                    codec -> client.bucket("prices", Codec.utf8(), codec), "", WriteOptions.defaults());
            List<Long> reported = new CopyOnWriteArrayList<>();

            boolean cleared = store.clear(deleted -> reported.add(deleted) && reported.size() < maxSteps)
                    .join();

            assertThat(cleared).isEqualTo(complete);
            assertThat(reported).isEqualTo(Collections.nCopies(maxSteps, 7L));
            assertThat(steps).hasValue(maxSteps);
        } finally {
            server.stop(0);
        }
    }

    private void serveStep(HttpExchange exchange) throws IOException {
        try (exchange) {
            String completionJson = steps.incrementAndGet() < 3 ? "false,\"next\":\"more\"" : "true";
            byte[] body = ("{\"deleted\":7,\"complete\":" + completionJson + "}").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Gramme-Request-Id", "1");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
