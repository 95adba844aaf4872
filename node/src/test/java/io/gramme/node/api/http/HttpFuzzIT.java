package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.app.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends malformed requests to real nodes. Each must get a response with a status from the status table, and must not
 * leak an in-flight request, a connection, a buffer or heap. The build sends a few hundred; {@code
 * -Dgramme.fuzz.requests=10000 -Dgramme.fuzz.seed=7} sends more.
 */
class HttpFuzzIT {
    private static final Set<Integer> ALLOWED_5XX = Set.of(503, 504, 507);

    private static final int REQUESTS = Integer.getInteger("gramme.fuzz.requests", 600);
    /** Less than 1 KB for each of 10,000 requests. The JVM's caches and counters use about 2 MB. */
    private static final long MAX_GROWTH_BYTES = 8L << 20;

    @RegisterExtension
    static final ClusterExtension NODES = new ClusterExtension(3);

    @Test
    void everyMalformedRequestGetsAResponseAndLeaksNothing() throws Exception {
        long seed = Long.getLong("gramme.fuzz.seed", 20_261_126L);
        TreeMap<Integer, Integer> statuses = new TreeMap<>();
        try (LeakDetector leaks = new LeakDetector()) {
            // One-time allocations by the first requests of each kind, and by the first scrape, are not leaks.
            sendMalformed(seed, 0, REQUESTS / 4, statuses);
            awaitIdle();
            long baselineBytes = LeakDetector.usedHeapBytes();
            sendMalformed(seed, REQUESTS / 4, REQUESTS, statuses);
            assertThat(statuses.keySet()).allMatch(status -> status < 500 || ALLOWED_5XX.contains(status));
            for (int node = 0; node < 3; node++) {
                assertThat(RawHttp.get(NODES.cluster().adminPort(node), "/health/live")
                                .status())
                        .isEqualTo(200);
            }
            Response put = RawHttp.send(NODES.dataPort(), "PUT", "/v1/kv/fuzzed/after?w=3", "v");
            assertThat(put.status()).isEqualTo(204);
            awaitIdle();
            assertThat(leaks.leakedBuffers()).as("leaked buffers").isEmpty();
            long growthBytes = LeakDetector.usedHeapBytes() - baselineBytes;
            System.out.printf(
                    "fuzz: %d requests from seed %d, statuses %s, heap grown by %d KiB%n",
                    REQUESTS, seed, statuses, growthBytes >> 10);
            assertThat(growthBytes).as("bytes of heap").isLessThan(MAX_GROWTH_BYTES);
        }
    }

    private static void sendMalformed(long seed, int from, int to, TreeMap<Integer, Integer> statuses) {
        for (int i = from; i < to; i++) {
            byte[] request = new MalformedRequests(new Random(seed + i)).next();
            int port = i % 3 == 0 ? NODES.adminPort() : NODES.dataPort();
            statuses.merge(statusOf(port, request, seed + i), 1, Integer::sum);
        }
    }

    private static int statusOf(int port, byte[] request, long seed) {
        try (RawHttp http = new RawHttp(port)) {
            http.write(request);
            Response response = http.read(isHead(request));
            String description = "seed " + seed + ", " + response.status() + " for " + excerpt(request);
            assertThat(response.header("Gramme-Api")).as(description).isEqualTo("1");
            assertThat(response.header("Gramme-Request-Id")).as(description).matches("[0-9a-f]{16}");
            if (response.status() >= 400 && !isHead(request)) {
                assertThat(response.header("Content-Type")).as(description).isEqualTo("application/problem+json");
                assertThat(response.json().path("type").asText())
                        .as(description)
                        .startsWith(Problem.TYPE_BASE);
                assertThat(response.text())
                        .as(description)
                        .doesNotContain("Exception")
                        .doesNotContain("at io.");
            }
            return response.status();
        } catch (IOException | RuntimeException e) {
            throw new AssertionError("seed " + seed + " was not answered: " + excerpt(request), e);
        }
    }

    private static String excerpt(byte[] request) {
        return new String(request, 0, Math.min(request.length, 300), StandardCharsets.ISO_8859_1);
    }

    private static boolean isHead(byte[] request) {
        return new String(request, 0, Math.min(5, request.length), StandardCharsets.ISO_8859_1).equals("HEAD ");
    }

    private static void awaitIdle() throws Exception {
        Await.until(
                "no request is in flight",
                ClusterExtension.WAIT,
                () -> RawHttp.once(NODES.adminPort(), "GET", "/metrics", Map.of(), new byte[0])
                        .text(),
                HttpFuzzIT::isIdle);
    }

    private static boolean isIdle(String metrics) {
        boolean idle = metrics.lines()
                .filter(line -> line.startsWith("gramme_inflight"))
                .filter(line -> !line.startsWith("gramme_inflight_limit"))
                .allMatch(line -> line.endsWith(" 0") || line.endsWith(" 0.0"));
        // The count includes this request's own connection.
        boolean noOtherConnections = metrics.lines()
                .filter(line -> line.startsWith("gramme_http_connections "))
                .anyMatch(line -> line.endsWith(" 1") || line.endsWith(" 1.0"));
        return idle && noOtherConnections;
    }
}
