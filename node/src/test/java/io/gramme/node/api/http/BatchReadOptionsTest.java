package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The members with which a batch serves sessions and updates. */
class BatchReadOptionsTest {
    private static final String KEY = "'bucket':'b','key':'k'";

    private final SimHttpCluster cluster = SimHttpCluster.start(3);
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));

    @Test
    void aGetWithReadAfterNeverReturnsAnOlderValue() {
        client.expect(204, "PUT /v1/kv/b/k?w=3 old");
        cluster.nodes().stop(2);
        String context = client.expect(204, "PUT /v1/kv/b/k new").header("Gramme-Context");
        cluster.nodes().stop(0);
        cluster.nodes().stop(1);
        cluster.startWithoutWaiting(2);
        SimHttpClient stale = new SimHttpClient(cluster.data(2));
        cluster.run(Duration.ofSeconds(30));
        cluster.await("a read", () -> stale.send("GET /v1/kv/b/k?r=1"), read -> read.status() == 200);

        String readAfter = KEY + ",'readAfter':'" + context + "'";
        JsonNode results = stale.batch(
                "",
                List.of(
                        "{'op':'get','r':1," + KEY + "}",
                        "{'op':'get','r':1," + readAfter + "}",
                        "{'op':'get'," + KEY + ",'readAfter':'forged'}",
                        "{'op':'put','text':'v'," + readAfter + "}"));

        assertThat(results).map(result -> result.path("status").asInt()).containsExactly(200, 503, 400, 400);
        assertThat(results.at("/1/problem/type").asText()).endsWith("/stale");
    }

    @Test
    void aGetReportsTheRemainingTtl() {
        client.expect(204, "PUT /v1/kv/b/k?ttl=100s v");
        client.expect(204, "PUT /v1/kv/b/forever v");
        cluster.run(Duration.ofMillis(40_500));

        JsonNode results =
                client.batch("", List.of("{'op':'get'," + KEY + "}", "{'op':'get','bucket':'b','key':'forever'}"));

        assertThat(results.at("/0/ttl").asText()).matches("59[0-9]{3}ms");
        assertThat(results.get(1).has("ttl")).isFalse();
    }
}
