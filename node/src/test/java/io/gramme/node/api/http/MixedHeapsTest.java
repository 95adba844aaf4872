package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimNodes;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class MixedHeapsTest {
    private static final int SMALL_HEAP_RECORD_BYTES = 17 << 20;
    private static final int LARGE_HEAP_RECORD_BYTES = 32 << 20;

    private final SimNodes nodes = new SimNodes(3, Map.of("storage.segment", "64MiB", "limits.maxValue", "8MiB"));
    private final SimHttpCluster cluster = new SimHttpCluster(nodes);

    private void start(int recordBytes, int... indices) {
        nodes.limitRecords(recordBytes);
        for (int node : indices) {
            cluster.startWithoutWaiting(node);
        }
    }

    private void addSibling(int node, int w) {
        String target = "/v1/kv/mix/k?timeout=20s&w=" + w;
        cluster.await(
                "the node is ready",
                () -> cluster.data(node).get("/v1/kv/mix/other?r=1").status(),
                s -> s == 404);
        assertThat(cluster.data(node)
                        .request("PUT", target, Map.of(), new byte[6_000_000])
                        .status())
                .isEqualTo(204);
    }

    @Test
    void aFeedOnTheLargerHeapDeliversAKeyThatOnlyItsNodeCanStore() {
        start(LARGE_HEAP_RECORD_BYTES, 0);
        start(SMALL_HEAP_RECORD_BYTES, 1, 2);
        cluster.runUntil("all are ready", () -> nodes.isReady(0) && nodes.isReady(1) && nodes.isReady(2));
        nodes.stop(1);
        nodes.stop(2);
        addSibling(0, 1);
        addSibling(0, 1);
        nodes.stop(0);
        start(SMALL_HEAP_RECORD_BYTES, 1, 2);
        addSibling(1, 2);
        nodes.limitRecords(LARGE_HEAP_RECORD_BYTES);
        cluster.startNodes(0);
        assertThat(cluster.data(0).get("/v1/kv/mix/k?r=3").status()).isEqualTo(300);

        Response feed = cluster.data(0).get("/v1/changes/mix?from=start&follow=false");

        assertThat(SimFeed.ofType(feed, "value"))
                .isNotEmpty()
                .last()
                .satisfies(event -> assertThat(event.path("siblings")).hasSize(3));
    }
}
