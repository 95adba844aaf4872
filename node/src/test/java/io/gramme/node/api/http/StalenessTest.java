package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The staleness meter counts the reads that clients know to be stale, and reports nothing without evidence. */
@Tag("full")
class StalenessTest {
    private static final Duration LATE_REPLIES = Duration.ofSeconds(3);

    private SimHttpCluster cluster;

    private void start(String... settings) {
        Map<String, String> flags = new HashMap<>(Map.of("replication.partitions", "8"));
        for (int i = 0; i < settings.length; i += 2) {
            flags.put(settings[i], settings[i + 1]);
        }
        cluster = SimHttpCluster.start(3, flags);
    }

    private JsonNode staleness(int node) {
        return cluster.admin(node).get("/v1/admin/staleness").json();
    }

    private List<Integer> sampledSupersededIncomplete(int node) {
        cluster.run(LATE_REPLIES);
        JsonNode json = staleness(node);
        return List.of(
                json.path("sampledReads").asInt(),
                json.path("supersededReads").asInt(),
                json.path("incompleteReads").asInt());
    }

    private void write(int node, String method, String target, String value) {
        assertThat(cluster.data(node).send(method, "/v1/kv/b/" + target, value).status())
                .isEqualTo(204);
    }

    private Response read(int node, String target) {
        return cluster.data(node).get("/v1/kv/b/" + target);
    }

    private int agreedSecondsAgo() {
        return IntStream.range(0, 3)
                .map(node -> staleness(node).path("agreedSecondsAgo").asInt(Integer.MAX_VALUE))
                .max()
                .orElseThrow();
    }

    /** Replicas send only the digest of a large value. */
    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void countsExactlyTheReadsThatMissedAWrite(int valueBytes) {
        start();
        String value = "n".repeat(valueBytes);
        List.of("same", "changed", "deleted").forEach(key -> write(0, "PUT", key + "?w=3", "old"));
        cluster.nodes().stallBackground(1);
        cluster.nodes().stallBackground(2);
        cluster.nodes().stop(0);
        Map<String, String> context =
                Map.of("Gramme-Context", read(1, "changed").header("Gramme-Context"));
        cluster.data(1).request("PUT", "/v1/kv/b/changed", context, value.getBytes(StandardCharsets.UTF_8));
        write(1, "PUT", "created", value);
        write(1, "PUT", "unread", value);
        write(1, "DELETE", "deleted?force=true", "");
        write(1, "PUT", "brief", value);
        write(1, "DELETE", "brief?force=true", "");
        cluster.run(Duration.ofSeconds(20));
        cluster.startNodes(0);

        assertThat(read(0, "changed?r=1").text()).isEqualTo("old");
        assertThat(read(0, "created?r=1").status()).isEqualTo(404);
        assertThat(read(0, "deleted?r=1").text()).isEqualTo("old");
        assertThat(read(0, "brief?r=1").status()).isEqualTo(404);
        assertThat(read(0, "same?r=1").text()).isEqualTo("old");
        assertThat(read(0, "never?r=1").status()).isEqualTo(404);

        assertThat(sampledSupersededIncomplete(0)).containsExactly(6, 3, 0);
        JsonNode status = cluster.admin(0).get("/v1/admin/cluster").json().path("staleness");
        assertThat(status.path("supersededShare").asDouble()).isEqualTo(0.5);
        assertThat(status.path("oldestMissedMillis").asInt()).isBetween(20_000, 40_000);
        assertThat(cluster.admin(0).get("/metrics").text())
                .contains("gramme_read_comparisons_total{result=\"superseded\"} 3\n")
                .contains("gramme_stale_read_age_seconds_count 3\n");

        assertThat(read(2, "unread?r=1").text()).isEqualTo(value);
        assertThat(sampledSupersededIncomplete(2))
                .as("a late reply that is older supersedes nothing")
                .containsExactly(1, 0, 0);
    }

    @Test
    void reportsNoShareWithoutReadsOrWhileAnOwnerIsUnreachable() {
        start("node.shards", "2");
        assertThat(staleness(0).has("supersededShare")).isFalse();

        IntStream.range(0, 10).forEach(key -> read(0, "k" + key));
        assertThat(sampledSupersededIncomplete(0)).containsExactly(10, 0, 0);
        assertThat(staleness(0).path("supersededShare").asDouble(-1)).isZero();

        cluster.nodes().kill(2);
        read(0, "k");
        assertThat(sampledSupersededIncomplete(0)).containsExactly(11, 0, 1);
        assertThat(staleness(0).path("supersededShareOfCompared").asDouble(-1)).isZero();
        assertThat(staleness(0).has("supersededShare")).isFalse();
    }

    @Test
    void samplesOnlyTheHedgedReadsThatQueryAllOwners() {
        start("replication.hedgeReadsFrom", "0");
        IntStream.range(0, 160).forEach(key -> read(0, "k" + key));

        assertThat(sampledSupersededIncomplete(0)).containsExactly(10, 0, 0);
    }

    @Test
    void theAgeOfAgreementIsUnknownAtFirstAndGrowsWhileANodeIsCutOff() {
        start("repair.interval", "30s");
        assertThat(staleness(0).has("agreedSecondsAgo")).isFalse();
        assertThat(cluster.admin(0).get("/metrics").text()).doesNotContain("\ngramme_replicas_agreed_age_seconds ");

        cluster.run(Duration.ofSeconds(30));
        assertThat(IntStream.range(0, 3)
                        .map(node -> staleness(node).path("pairs").asInt())
                        .sum())
                .as("each of the three pairs of each partition has one initiator")
                .isEqualTo(3 * 8);
        assertThat(agreedSecondsAgo()).isBetween(1, 30);
        assertThat(cluster.admin(0).get("/metrics").text()).contains("\ngramme_replicas_agreed_age_seconds ");

        cluster.nodes().isolate(2);
        write(0, "PUT", "k", "v");
        cluster.run(Duration.ofSeconds(90));
        IntStream.range(0, 3)
                .forEach(node -> assertThat(
                                staleness(node).path("agreedSecondsAgo").asInt())
                        .isGreaterThan(90));

        cluster.nodes().heal();
        cluster.await("the replicas agree again", this::agreedSecondsAgo, seconds -> seconds < 60);
        assertThat(read(2, "k?r=1").text()).isEqualTo("v");
    }
}
