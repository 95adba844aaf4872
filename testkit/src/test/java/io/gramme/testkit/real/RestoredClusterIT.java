package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.RawRequest;
import io.gramme.node.app.Main;
import io.gramme.testkit.Await;
import io.gramme.testkit.GrammeExtension;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Restores a cluster from its snapshot after the loss of all nodes. Part of {@code ./chaos/run real}, because it takes
 * a minute.
 */
@EnabledIfSystemProperty(named = "gramme.strict", matches = "true")
class RestoredClusterIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int KEYS = 300;

    @RegisterExtension
    static final GrammeExtension GRAMME = GrammeExtension.of(RealCluster.builder());

    private static void takeSnapshot(RealCluster cluster, RealNode node) {
        byte[] body = "{\"name\":\"dr\"}".getBytes(StandardCharsets.UTF_8);
        RawRequest request =
                new RawRequest("POST", "/v1/admin/snapshot", Map.of("Content-Type", "application/json"), body);
        assertThat(cluster.client()
                        .exchange(node.admin(), request, TIMEOUT)
                        .join()
                        .status())
                .isEqualTo(202);
        Path snapshotFile = node.dataDirectory().resolve("snapshots/dr/SNAPSHOT");
        Await.until(
                node.name() + " did not take a snapshot",
                TIMEOUT,
                () -> Files.exists(snapshotFile) ? "" : "no " + snapshotFile);
    }

    /** Tolerates errors, because a partition rejects requests until its owners have compared their restored data. */
    private static String describeMissing(KvClient kv, RealNode node, Map<String, String> acknowledged) {
        try {
            List<String> missing = kv.findMismatches(node, acknowledged, "");
            return missing.isEmpty() ? "" : missing.size() + ", the first: " + missing.get(0);
        } catch (AssertionError e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void restoresEveryAcknowledgedKeyAndAllowsRingChanges(RealCluster cluster) throws Exception {
        KvClient kv = new KvClient(cluster, "dr");
        Map<String, String> acknowledged = new TreeMap<>();
        for (int i = 0; i < KEYS; i++) {
            assertThat(kv.put(cluster.node(i % 3 + 1), "k" + i, "v" + i).status())
                    .isEqualTo(204);
            acknowledged.put("k" + i, "v" + i);
        }
        cluster.nodes().forEach(node -> takeSnapshot(cluster, node));
        cluster.killAll();
        for (RealNode node : cluster.nodes()) {
            Path oldDirectory = node.dataDirectory().resolveSibling("lost");
            Files.move(node.dataDirectory(), oldDirectory);
            Main.main(new String[] {
                "snapshot",
                "restore",
                oldDirectory.resolve("snapshots/dr").toString(),
                node.dataDirectory().toString()
            });
        }
        cluster.startAll();
        cluster.awaitReady();
        for (RealNode node : cluster.nodes()) {
            Await.until("keys are missing", TIMEOUT, () -> describeMissing(kv, node, acknowledged));
        }

        Operator operator = new Operator(cluster);
        RealNode first = cluster.node(1);
        Await.until("no new term", TIMEOUT, () -> {
            String epoch = operator.ring(first).path("epoch").asText();
            return epoch.startsWith("2.") ? "" : "the ring is " + epoch;
        });
        operator.commit(first, operator.stage(first, "zone", Map.of("node", "n2", "zone", "b")));
        assertThat(operator.ring(first).path("members").findValuesAsText("zone"))
                .contains("b");
    }
}
