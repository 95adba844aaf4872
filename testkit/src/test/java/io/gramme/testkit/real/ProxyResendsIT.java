package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.node.store.causality.Receipts;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import io.gramme.testkit.real.ProxyProcess.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real proxies in front of a server that applies a request and closes the connection, like a node that dies. */
@WithGramme
class ProxyResendsIT {
    private static final List<String> RELAYED_HEADERS = List.of("Content-Type", "Idempotency-Key", "Gramme-Since");
    private static final int OTHER_ADDS = Receipts.MAX_RETAINED + 44;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicInteger relayed = new AtomicInteger();
    private RealCluster cluster;
    private HttpServer dyingNode;
    private volatile Runnable beforeClose = () -> {};

    @BeforeEach
    void start(RealCluster running) throws IOException {
        cluster = running;
        dyingNode = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        dyingNode.createContext("/", this::relay);
        dyingNode.start();
    }

    @AfterEach
    void stop() {
        dyingNode.stop(0);
    }

    private void relay(HttpExchange exchange) throws IOException {
        Map<String, String> headers = new HashMap<>();
        RELAYED_HEADERS.stream()
                .filter(exchange.getRequestHeaders()::containsKey)
                .forEach(name -> headers.put(name, exchange.getRequestHeaders().getFirst(name)));
        byte[] body = exchange.getRequestBody().readAllBytes();
        String target = exchange.getRequestURI().toString();
        cluster.exchange(cluster.node(1), new RawRequest(exchange.getRequestMethod(), target, headers, body));
        relayed.incrementAndGet();
        beforeClose.run();
        exchange.close();
    }

    private RawAnswer direct(String method, String target) {
        return cluster.exchange(cluster.node(2), RawRequest.of(method, target, Map.of()));
    }

    private String stored(String path) {
        return new String(direct("GET", path).body(), StandardCharsets.UTF_8).strip();
    }

    /** Sends one request through a new proxy, which tries the given port first and then a node. */
    private HttpResponse<String> send(Program program, String settings, int firstPort, String line, String... headers)
            throws Exception {
        assumeTrue(program.isInstalled(), program + " is not installed");
        String[] words = line.split(" ");
        int secondPort = cluster.node(2).data().getPort();
        try (ProxyProcess proxy = new ProxyProcess(cluster, program, settings, firstPort, secondPort)) {
            HttpRequest.Builder request = HttpRequest.newBuilder(proxy.address().resolve(words[1]))
                    .method(words[0], HttpRequest.BodyPublishers.ofString(words.length > 2 ? words[2] : ""));
            for (int i = 0; i < headers.length; i += 2) {
                request.header(headers[i], headers[i + 1]);
            }
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private int dyingPort() {
        return dyingNode.getAddress().getPort();
    }

    @ParameterizedTest
    @EnumSource
    void theRecommendedSettingsResendReadsButNoChangeThatWasSent(Program program) throws Exception {
        String settings = program.recommendedSettings();
        String plain = "/v1/kv/proxied/sent-" + program;
        String strong = "/v1/strong/proxied/sent-" + program;

        for (String line : List.of("PUT " + plain + " a", "POST " + strong + "?add=1")) {
            assertThat(send(program, settings, dyingPort(), line).statusCode()).isEqualTo(502);
        }
        HttpResponse<String> read = send(program, settings, dyingPort(), "GET " + plain);

        assertThat(relayed).hasValue(3);
        assertThat(read.statusCode()).isEqualTo(200);
        assertThat(read.body()).isEqualTo("a");
        assertThat(stored(strong)).isEqualTo("1");
    }

    @ParameterizedTest
    @EnumSource
    void theRecommendedSettingsSendAChangeToTheNextNodeIfOneIsDown(Program program) throws Exception {
        String key = "/v1/kv/proxied/down-" + program;

        HttpResponse<String> put =
                send(program, program.recommendedSettings(), cluster.freePort(), "PUT " + key + " a");

        assertThat(put.statusCode()).isEqualTo(204);
        assertThat(stored(key)).isEqualTo("a");
    }

    @ParameterizedTest
    @EnumSource
    void theRecommendedSettingsRespondWith503IfAllNodesAreDown(Program program) throws Exception {
        assumeTrue(program.isInstalled(), program + " is not installed");
        try (ProxyProcess proxy = new ProxyProcess(
                cluster, program, program.recommendedSettings(), cluster.freePort(), cluster.freePort())) {
            HttpRequest delete = HttpRequest.newBuilder(proxy.address().resolve("/v1/kv/b/k"))
                    .DELETE()
                    .build();

            assertThat(http.send(delete, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(503);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aResentPutOfABusyStrongKeyDoesNotEraseLaterChanges(Program program) throws Exception {
        String key = "/v1/strong/proxied/busy-" + program;
        String since = direct("POST", key + "?add=0").header("Gramme-Version");
        beforeClose = () -> {
            for (int i = 0; i < OTHER_ADDS; i++) {
                direct("POST", key + "?add=1");
            }
        };
        String[] headers = {"Idempotency-Key", "busy-" + program, "Gramme-Since", since};

        HttpResponse<String> put =
                send(program, program.resendingSettings(), dyingPort(), "PUT " + key + " 1000", headers);

        if (put.body().contains("/too-late") && put.body().contains("\"outcome\":\"none\"")) {
            // A client that follows the manual starts over.
            String version = put.headers().firstValue("Gramme-Version").orElseThrow();
            Map<String, String> again = Map.of("Idempotency-Key", "again-" + program, "Gramme-Since", version);
            cluster.exchange(
                    cluster.node(2), new RawRequest("PUT", key, again, "1000".getBytes(StandardCharsets.UTF_8)));
        }

        assertThat(Long.parseLong(stored(key))).isBetween(1_001L, 1_000L + OTHER_ADDS);
        // A change of the proposer on a busy machine makes the outcome unknown.
        assertThat(put.statusCode() == 204 || put.body().contains("\"outcome\":\"unknown\""))
                .as(put.body())
                .isTrue();
        assertThat(relayed).hasValue(1);
    }
}
