package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.ring.Key;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All work on one stored key throws, on all of its owners. */
@Tag("full")
class FailingKeyRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    @BeforeEach
    void storeKeys() {
        for (String key : new String[] {"good", "bad"}) {
            assertThat(cluster.data(0)
                            .request("PUT", "/v1/kv/b/" + key + "?w=3", Map.of(), new byte[1])
                            .status())
                    .isBetween(200, 204);
        }
        cluster.nodes().keyFaults().inject((work, key) -> key.equals(Key.of("b", "bad")));
    }

    private int read(String key) {
        return cluster.data(0).get("/v1/kv/b/" + key).status();
    }

    @Test
    void theHealthReasonsNameTheKey() {
        assertThat(read("bad")).isGreaterThanOrEqualTo(500);

        JsonNode health = cluster.admin(0).get("/health/cluster").json();

        assertThat(health.path("troubles"))
                .filteredOn(trouble -> trouble.path("reason").asText().equals("failing-key"))
                .isNotEmpty()
                .allMatch(trouble -> trouble.path("text").asText().contains("b/bad"));
    }

    @Test
    void itsOwnersRestartAndServeTheOtherKeys() {
        for (int node = 0; node < 3; node++) {
            cluster.nodes().kill(node);
        }

        cluster.startNodes(0, 1, 2);

        assertThat(read("good")).isEqualTo(200);
        assertThat(read("bad")).isGreaterThanOrEqualTo(500);
        cluster.nodes().keyFaults().heal();
        assertThat(read("bad")).isEqualTo(200);
    }

    @Test
    void explainReturnsTheLocalCopyAndMarksTheInterruptedQueries() {
        JsonNode explanation = cluster.admin(0).get("/v1/admin/explain/b/bad").json();

        assertThat(explanation.path("replicas"))
                .extracting(replica -> replica.toString().contains("see the node's log"))
                .containsExactlyInAnyOrder(false, true, true);
    }
}
