package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** {@code GET /v1/admin/hints} on a node with several shards. */
class HintCountRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3, Map.of("node.shards", "4"));

    private JsonNode hints() {
        return cluster.admin(0).get("/v1/admin/hints").json();
    }

    @Test
    void eachResponseHasThePresentCountsOfAllShards() {
        cluster.nodes().stop(2);
        cluster.run(Duration.ofSeconds(30));
        SimHttpClient client = new SimHttpClient(cluster.data(0));
        for (int key = 0; key < 40; key++) {
            client.expect(204, "PUT /v1/kv/b/" + key + " v");
        }
        cluster.run(Duration.ofSeconds(20));

        JsonNode first = hints();
        assertThat(first.path("pending").asInt()).isEqualTo(40);
        assertThat(first.at("/targets/0/oldestSeconds").asInt()).isBetween(18, 22);

        cluster.startNodes(2);
        cluster.run(Duration.ofSeconds(30));
        assertThat(hints().path("pending").asInt()).isZero();
    }
}
