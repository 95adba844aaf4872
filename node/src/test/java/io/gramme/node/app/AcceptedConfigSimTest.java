package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.SimHttpCluster;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node starts and serves with the extreme values that the configuration accepts. */
class AcceptedConfigSimTest {
    /** Each setting with its minimum and maximum value. */
    private static final String RANGES = """
            node.weight 0.01 100
            replication.n 1 7
            replication.partitions 1 4096
            timeouts.request 10ms 10m
            timeouts.replica 5ms 599s
            storage.syncInterval 1ms 10s
            storage.highWatermark 50% 98%
            hints.maxAge 1m 30d
            hints.maxBytes 1MiB 16TiB
            repair.interval 1s 30d
            repair.auditInterval 1s 365d
            repair.purgeAfter 1m 365d
            repair.ledgerKeep 1m 365d
            repair.cleanupAfter 1m 365d
            repair.throttle 64KiB/s 10GiB/s
            gossip.interval 20ms 10s
            gossip.probeInterval 100ms 1m
            gossip.probeTimeout 20ms 30s
            gossip.suspicionMultiplier 1 20
            limits.maxValue 1KiB 8MiB
            limits.connections 16 1000000
            limits.inflight 16 65536
            objectives.availability 95% 99.999%
            objectives.latency 1ms 1m
            """;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void servesWithEverySettingAtOneEndOfItsRange(int column) {
        Map<String, String> settings = new HashMap<>();
        RANGES.lines().map(line -> line.split(" ", -1)).forEach(row -> settings.put(row[0], row[column]));
        String name = column == 1 ? "a" : "a".repeat(63);
        settings.putAll(Map.of("cluster.name", name, "node.name", name, "node.zone", name));

        SimHttpCluster cluster = SimHttpCluster.start(1, settings);

        var putResponse = cluster.data(0).send("PUT", "/v1/kv/b/k", "value");
        assertThat(putResponse.status()).as(putResponse.text()).isBetween(200, 204);
        assertThat(cluster.data(0).get("/v1/kv/b/k").text()).isEqualTo("value");
    }
}
