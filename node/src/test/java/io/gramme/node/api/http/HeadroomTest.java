package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimNodes;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A node with {@code storage.maxHeadroom} on a large disk that other files have filled beyond any watermark. */
class HeadroomTest {
    private static final long VOLUME_BYTES = 2L << 40;

    @Test
    void acceptsWritesAndBuildsIndexesWhileTheHeadroomIsFree() {
        SimNodes nodes = new SimNodes(1, Map.of("replication.n", "1", "storage.maxHeadroom", "1GiB"));
        nodes.disk(0).setCapacity(VOLUME_BYTES);
        nodes.disk(0).setOtherUsageBytes(VOLUME_BYTES - (3L << 30));
        SimHttpCluster cluster = new SimHttpCluster(nodes);
        cluster.startNodes(0);
        SimHttpClient client = new SimHttpClient(cluster.data(0));
        client.expect(204, "PUT /v1/kv/b/k {}");
        client.expect(201, "PUT /v1/indexes/b/name {\"fields\":[\"/name\"]}");
        cluster.run(Duration.ofSeconds(10));
        assertThat(client.expect(200, "GET /v1/indexes/b/name")
                        .json()
                        .path("state")
                        .asText())
                .isEqualTo("ready");

        nodes.disk(0).setOtherUsageBytes(VOLUME_BYTES - (900L << 20));
        cluster.run(Duration.ofSeconds(3));
        client.expect(507, "PUT /v1/kv/b/other {}");
    }
}
