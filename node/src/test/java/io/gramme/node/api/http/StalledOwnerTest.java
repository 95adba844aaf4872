package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long requests wait, on virtual time, for an owner that has just fallen silent. */
class StalledOwnerTest {
    /** Enough for the silent node to have every role for some key. */
    private static final int KEYS = 24;

    private final SimHttpCluster cluster = SimHttpCluster.start(4).withStrongKeys();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            5    | GET /v1/kv/b/k#                            |
            30   | PUT /v1/kv/b/k# v                          |
            30   | POST /v1/batch [{'op':'put','bucket':'b','key':'k#','value':'v'}] |
            60   | GET /v1/items/b/k#                         |
            110  | GET /v1/find/b/name?prefix=#               |
            280  | GET /v1/strong/b/k#                        |
            520  | PUT /v1/strong/b/k# v                      |
            1020 | PUT /v1/kv/b/new# v                        | If-None-Match:*
            1020 | PATCH /v1/kv/posts/k# {'inc':{'/views':1}} | Content-Type:application/vnd.gramme.patch+json
            """)
    void requestsEndWithinTheirBound(int maxMillis, String request, String header) {
        SimHttpClient http = DocumentClient.of(cluster, 0).withMergeBucket().http();
        http.expect(201, json("PUT /v1/indexes/b/name {'fields':['/name']}"));
        for (int key = 0; key < KEYS; key++) {
            for (String route : List.of("kv/b/k#", "items/b/k#/s", "strong/b/k#", "kv/posts/k#")) {
                assertThat(http.send("PUT /v1/" + route.replace("#", "" + key) + " {}")
                                .status())
                        .isLessThan(300);
            }
        }
        cluster.await("the index is built", () -> http.send("GET /v1/find/b/name"), page -> page.status() == 200);
        cluster.nodes().isolate(3);

        List<SimRequest> requests = IntStream.range(0, KEYS)
                .mapToObj(key -> begin(json(request).replace("#", "" + key), header, "id" + key))
                .toList();
        cluster.run(Duration.ofMillis(maxMillis));

        assertThat(requests).allMatch(sent -> sent.isDone() && sent.response().status() < 300);
    }

    private SimRequest begin(String line, String header, String id) {
        String[] parts = line.split(" ", 3);
        Map<String, String> headers = header == null
                ? Map.of()
                : Map.of(header.split(":", 2)[0], header.split(":", 2)[1], "Idempotency-Key", id);
        return cluster.data(0).begin(parts[0], parts[1], headers, (parts.length < 3 ? "" : parts[2]).getBytes(UTF_8));
    }
}
