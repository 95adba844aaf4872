package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Requests that meet a pause. A forward step of a node's clock looks like one. */
class PausedRequestsTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));

    @Test
    void aLateBatchIsRefusedOnlyIfItHasAChange() {
        String get = "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"k\"}";
        client.expect(204, "PUT /v1/kv/b/k v");
        cluster.nodes().stepClock(0, Duration.ofSeconds(3));

        assertThat(client.batch("", List.of(get)).at("/0/status").asInt()).isEqualTo(200);
        client.expect(504, "POST /v1/batch [" + get + "," + get.replace("get", "delete") + "]");
    }

    @Test
    void aWriteOfABatchThatAPauseStopsCountsAsExpired() {
        String put = "{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"k\",\"text\":\"v\",\"idempotencyKey\":\"i\"}";
        client.expect(201, "PATCH /v1/buckets/b {\"siblings\":\"lww\"}");

        cluster.nodes().stepClock(0, Duration.ofMillis(1_300));

        JsonNode results = client.batch("?timeout=1m", List.of(put));

        assertThat(results.at("/0/status").asInt()).isEqualTo(408);
    }

    /** Otherwise the silent proposer could apply it after the client's next change. */
    @Test
    void aForwardedStrongChangeIsCompletedAfterItsClientHasGone() {
        cluster.withStrongKeys();
        List<String> paths =
                IntStream.range(0, 12).mapToObj(key -> "/v1/strong/b/k" + key).toList();
        paths.forEach(path -> client.expect(204, "PUT " + path + " first"));
        cluster.nodes().addLatency(1, Duration.ofSeconds(20));

        List<SimRequest> puts = paths.stream()
                .map(path -> cluster.data(0).begin("PUT", path + "?timeout=30s", Map.of(), "given up".getBytes(UTF_8)))
                .toList();
        cluster.run(Duration.ofMillis(15));
        puts.forEach(SimRequest::close);
        cluster.run(Duration.ofSeconds(3));

        assertThat(paths)
                .allMatch(path -> client.expect(200, "GET " + path).text().equals("given up"));
    }
}
