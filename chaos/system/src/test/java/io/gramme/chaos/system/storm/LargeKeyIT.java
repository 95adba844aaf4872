package io.gramme.chaos.system.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.ReadOptions;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Responses;
import io.gramme.testkit.load.Threads;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three separated nodes each accept as many siblings of one key as they may. Then they meet. */
@Timeout(900)
class LargeKeyIT {
    private static final String KEY = "/v1/kv/siblings/large";
    private static final int READERS = 9;

    @Test
    void theSmallestNodesReadAndDeleteTheirLargestKey() throws Exception {
        check(512, 8);
    }

    @Test
    @Tag("slow")
    void nodesWithOneGibReadAndDeleteTheLargestKey() throws Exception {
        check(1024, 16);
    }

    private static void check(int memoryMib, int siblingsPerNode) throws Exception {
        StormCluster.Setup setup = new StormCluster.Setup(3, memoryMib, false);
        try (StormCluster cluster = new StormCluster(setup, Optional.empty(), "-XX:TieredStopAtLevel=1")) {
            cluster.start();
            for (RealNode node : cluster.nodes.nodes()) {
                cluster.nodes.killAll();
                node.start();
                assertThat(fill(cluster, node)).isEqualTo(siblingsPerNode);
            }
            cluster.nodes.heal();

            List<CompletableFuture<Void>> readers = IntStream.range(0, READERS)
                    .mapToObj(i -> Threads.start("reader", () -> read(cluster, 1 + i % 3, 300)))
                    .toList();
            readers.forEach(CompletableFuture::join);
            RawAnswer response = read(cluster, 1, 300);
            assertThat(Responses.json(response).path("siblings")).hasSize(3 * siblingsPerNode);
            assertThat(readOnStream(cluster)).hasSize(3 * siblingsPerNode).containsOnly(Mix.LARGE);

            cluster.delete(KEY, Responses.header(response, "Gramme-Context"));
            cluster.nodes.nodes().forEach(node -> read(cluster, node.number(), 404));
        }
    }

    /** Adds siblings until the node refuses one, and returns their number. */
    private static int fill(StormCluster cluster, RealNode node) {
        for (int siblings = 0; ; siblings++) {
            Map<String, String> id = Map.of("Idempotency-Key", node.name() + "-" + siblings);
            RawRequest put = new RawRequest("PUT", KEY + "?w=1&timeout=15s", id, new byte[Mix.LARGE]);
            RawAnswer response = cluster.await(node, put, StormCluster.TIMEOUT, status -> status < 500);
            if (response.status() == 409) {
                return siblings;
            }
            assertThat(response.status()).isEqualTo(204);
        }
    }

    private static RawAnswer read(StormCluster cluster, int node, int status) {
        RawRequest get = RawRequest.of("GET", KEY + "?r=3&timeout=15s", Map.of());
        return cluster.await(cluster.nodes.node(node), get, StormCluster.TIMEOUT, found -> found == status);
    }

    private static List<Integer> readOnStream(StormCluster cluster) {
        try (GrammeClient client = cluster.nodes
                .clientBuilder()
                .requestTimeout(StormCluster.TIMEOUT)
                .attemptTimeout(StormCluster.TIMEOUT.dividedBy(4))
                .build()) {
            return client
                    .bucket("siblings", Codec.utf8(), Codec.bytes())
                    .getAll("large", ReadOptions.defaults().withR(3))
                    .all()
                    .stream()
                    .map(sibling -> sibling.value().length)
                    .toList();
        }
    }
}
