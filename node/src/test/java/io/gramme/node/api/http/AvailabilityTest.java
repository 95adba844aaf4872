package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The partitions that health counts as without quorum are as many as those in which default requests fail. */
@Tag("full")
class AvailabilityTest {
    private static final int PARTITIONS = 16;

    /** @param nodes a letter for each node: up, killed, full or drained */
    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource({
        "ukk, r=1 w=1, false",
        "uuk, w=3, true",
        "uuk, r=3, true",
        "uuuk, w=3, false",
        "uuuk, w=3 sloppy=false, true",
        "uuuk, pw=3, true",
        "uuuk, r=1 pr=3, true",
        "uuukk, r=majority, true",
        "uuuff, w=majority, false",
        "uuuff, sloppy=false, true",
        "uk, r=1 w=1, true",
        "ud, n=1, false",
        "ud, n=1 sloppy=false, true"
    })
    void agreesWithRequests(String nodes, String replication, boolean someFail) {
        Map<String, String> settings = new HashMap<>(Map.of("replication.partitions", Integer.toString(PARTITIONS)));
        for (String setting : replication.split(" ", -1)) {
            String[] parts = setting.split("=", 2);
            settings.put("replication." + parts[0], parts[1]);
        }
        SimHttpCluster cluster = SimHttpCluster.start(nodes.length(), settings);
        for (int node = 0; node < nodes.length(); node++) {
            switch (nodes.charAt(node)) {
                case 'k' -> cluster.nodes().kill(node);
                case 'f' -> cluster.nodes().fillDisk(node);
                case 'd' -> cluster.admin(node).send("POST", "/v1/admin/drain", "");
                default -> {}
            }
        }
        cluster.run(Duration.ofSeconds(40));

        Response health = cluster.admin(0).get("/health/cluster");
        long failing = IntStream.range(0, PARTITIONS)
                .filter(partition -> !serves(cluster, partition))
                .count();

        JsonNode json = health.json();
        assertThat(failing > 0).isEqualTo(someFail);
        assertThat(json.at("/partitions/withoutQuorum").asLong()).isEqualTo(failing);
        assertThat(health.status()).isEqualTo(someFail ? 503 : 200);
        assertThat(json.path("troubles").isEmpty())
                .as("a degraded cluster names the cause")
                .isEqualTo(json.path("status").asText().equals("healthy"));
        assertThat(cluster.admin(0).get("/metrics").text())
                .contains("gramme_ring_partitions{state=\"without_quorum\"} " + failing + "\n");
        assertThat(cluster.nodes().isReady(0)).isTrue();
    }

    /** The read comes first, because fallbacks could serve it from the hints of the write. */
    private static boolean serves(SimHttpCluster cluster, int partition) {
        Ring ring = Objects.requireNonNull(cluster.node(0).views(0).current().ring());
        String path = "/v1/kv/b/k"
                + IntStream.iterate(0, i -> i + 1)
                        .filter(i -> ring.partition(Key.of("b", "k" + i)) == partition)
                        .findFirst()
                        .orElseThrow();
        return cluster.data(0).get(path).status() == 404
                && cluster.data(0).send("PUT", path, "v").status() == 204;
    }
}
