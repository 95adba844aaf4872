package io.gramme.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.snapshot.SnapshotMerger;
import io.gramme.node.replication.snapshot.SnapshotMerger.NodeDirectory;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An export omits the purged keys of which a part still has an old copy, and no others. */
@Tag("full")
class SnapshotExportPurgeSimTest {
    @Test
    void anUndeliveredHintDoesNotReviveAPurgedValue() throws Exception {
        PurgeFixture fixture = PurgeFixture.of(31, 4, FeatureLevel.SUPPORTED);
        int fallback = RingChangeFixture.index(fixture.nodes.get(3));
        List<Key> keys = IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("cart", "k" + i))
                .filter(key -> !fixture.ring().ownersOf(key).contains(fallback))
                .limit(2)
                .toList();
        for (Key key : keys) {
            fixture.put(0, key, "purged");
            int owner = RingChangeFixture.index(fixture.nodes.get(2));
            fixture.storeHint(0, 3, owner, key, Objects.requireNonNull(fixture.storedRecord(0, key)));
        }
        fixture.isolate(3);
        keys.forEach(key -> fixture.delete(0, key));
        fixture.run(Duration.ofMinutes(3));
        assertThat(keys).allMatch(fixture::isPurged);
        fixture.put(0, keys.get(1), "written again");

        List<NodeDirectory> parts = new ArrayList<>();
        for (SimCluster.Process node : fixture.nodes) {
            SimFiles part = SimSnapshots.restore(fixture.cluster.loop, SimSnapshots.begin(node.node), node.spec.files);
            SimSnapshots.copyFileList(node.spec.files, part);
            parts.add(SnapshotParts.of(node.spec.name, part));
        }

        assertThat(export(parts.subList(3, 4), fixture.nodes.get(0).clock)).contains("purged");
        assertThat(export(parts, fixture.nodes.get(0).clock)).containsExactly("written again");
    }

    @Test
    void anUncheckedPartOfARestoredNodeDoesNotReviveKeysWhoseLedgerEntriesHaveExpired() throws IOException {
        SimHttpCluster cluster = SimHttpCluster.start(
                        3, Map.of("repair.purgeAfter", "1m", "repair.ledgerKeep", "1m", "replication.partitions", "8"))
                .withStrongKeys();
        send(cluster, "PUT", "/v1/items/b/k/1?w=3", "kept");
        send(cluster, "PUT", "/v1/kv/b/k?w=3", "purged");
        send(cluster, "PUT", "/v1/strong/b/k", "purged strong");
        cluster.run(Duration.ofSeconds(1));
        SimFiles old = cluster.nodes().backUp(0);
        send(cluster, "DELETE", "/v1/kv/b/k?force=true", "");
        send(cluster, "DELETE", "/v1/strong/b/k", "");
        cluster.run(Duration.ofMinutes(10));
        NodeDirectory intact = cluster.nodes().snapshotPart(1);

        NodeDirectory unchecked = restoreCutOff(cluster, 0, old);

        assertThat(export(List.of(unchecked), cluster.clock(1))).contains("purged", "purged strong");
        assertThat(export(List.of(unchecked, intact), cluster.clock(1))).containsExactly("kept");
        assertThat(export(List.of(restoreCutOff(cluster, 2, cluster.nodes().backUp(2))), cluster.clock(1)))
                .as("a restored node's own horizon")
                .containsExactly("kept");
    }

    /** Restores a node that cannot reach the other owners, and takes its part. */
    private static NodeDirectory restoreCutOff(SimHttpCluster cluster, int node, SimFiles backup) throws IOException {
        cluster.nodes().kill(node);
        cluster.nodes().replaceDisk(node, backup);
        cluster.nodes().isolate(node);
        cluster.startWithoutWaiting(node);
        cluster.run(Duration.ofSeconds(5));
        return cluster.nodes().snapshotPart(node);
    }

    private static void send(SimHttpCluster cluster, String method, String target, String body) {
        assertThat(cluster.data(1).send(method, target, body).status()).isLessThan(300);
    }

    private static List<String> export(List<NodeDirectory> parts, Clock clock) throws IOException {
        List<String> values = new ArrayList<>();
        try (SnapshotMerger snapshot = SnapshotMerger.open(parts, clock)) {
            snapshot.read((key, view) -> view.siblings()
                    .forEach(sibling ->
                            values.add(new String(sibling.content().value().toByteArray(), UTF_8))));
        }
        return values;
    }
}
