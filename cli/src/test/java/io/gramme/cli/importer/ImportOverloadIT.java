package io.gramme.cli.importer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An import of large values into a node that has no memory for them at first. */
class ImportOverloadIT {
    private static final int WORKERS = 8;

    /** Twelve per worker, which would take a minute if the node requested pauses. */
    private static final int REFUSALS = 12 * WORKERS;

    @TempDir
    Path dir;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Phaser firstAttempts = new Phaser(WORKERS);
    private final AtomicInteger puts = new AtomicInteger();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final List<Integer> inFlightDuringRefusals = new CopyOnWriteArrayList<>();
    private final List<String> storedPaths = new CopyOnWriteArrayList<>();
    private HttpServer node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.setExecutor(threads);
        node.createContext("/", exchange -> respond(exchange, 404, "{\"type\":\"x/no-such-route\"}"));
        node.createContext("/v1/ring", exchange -> respond(exchange, 200, "{}"));
        node.createContext("/v1/kv/", this::onPut);
        node.start();
    }

    @AfterEach
    void stop() {
        firstAttempts.forceTermination();
        node.stop(0);
        threads.shutdown();
        System.clearProperty("gramme.dir");
    }

    private void onPut(HttpExchange exchange) throws IOException {
        int number = puts.incrementAndGet();
        int concurrent = inFlight.incrementAndGet();
        exchange.getRequestBody().readAllBytes();
        if (number <= WORKERS) {
            firstAttempts.arriveAndAwaitAdvance();
        } else if (number <= REFUSALS) {
            inFlightDuringRefusals.add(concurrent);
        }
        inFlight.decrementAndGet();
        if (number <= REFUSALS) {
            exchange.getResponseHeaders().set("Retry-After", "0");
            respond(exchange, 503, "{\"type\":\"x/overloaded\",\"outcome\":\"none\"}");
        } else {
            storedPaths.add(exchange.getRequestURI().getPath());
            respond(exchange, 204, "");
        }
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.getResponseHeaders().set("Gramme-Node", "n1");
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }

    @Test
    @Timeout(120)
    void slowsDownAndStoresEveryLineOnce() throws IOException {
        List<String> keys = IntStream.range(0, 40).mapToObj(i -> "k" + i).toList();
        String line = "{\"bucket\":\"b\",\"key\":\"%s\",\"value\":\"" + "v".repeat(200_000) + "\"}";
        Path file = Files.write(
                dir.resolve("input"), keys.stream().map(line::formatted).toList());
        String address = "127.0.0.1:" + node.getAddress().getPort();

        Result result = InProcessCli.run(
                List.of("import", file.toString(), "--plain", "--outstanding=" + WORKERS, "-e", address));

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(storedPaths)
                .containsExactlyInAnyOrderElementsOf(
                        keys.stream().map(key -> "/v1/kv/b/" + key).toList());
        assertThat(inFlightDuringRefusals).containsOnly(1);
    }
}
