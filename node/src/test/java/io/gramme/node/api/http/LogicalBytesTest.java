package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.sim.CompressibleText;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Metrics and plans distinguish the size of records from the disk space that they take. */
@Tag("full")
class LogicalBytesTest {
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 10_000;
    private static final String LIVE = "gramme_storage_bytes{kind=\"log_live\"}";
    private static final String DEAD = "gramme_storage_bytes{kind=\"log_dead\"}";
    private static final String LOGICAL = "gramme_storage_logical_bytes";

    private SimHttpCluster cluster;

    private void startAndCompact(int nodes, boolean compresses) {
        cluster = SimHttpCluster.start(nodes, Map.of("storage.compression", Boolean.toString(compresses)));
        for (int key = 0; key < KEYS; key++) {
            cluster.data(0).send("PUT", "/v1/kv/b/k" + key, CompressibleText.TENFOLD.of(key, VALUE_BYTES));
        }
        admin().expect(202, "POST /v1/admin/compact");
        cluster.run(Duration.ofSeconds(15));
    }

    private SimHttpClient admin() {
        return new SimHttpClient(cluster.admin(0));
    }

    private long metric(String sample) {
        return cluster.admin(0)
                .get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(sample + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(sample.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    private long logFileBytes() throws IOException {
        SimFiles disk = cluster.nodes().disk(0);
        long bytes = 0;
        for (String name : disk.list("log")) {
            bytes += disk.size("log/" + name);
        }
        return bytes;
    }

    @Test
    void metricsReportBytesOnDiskBesideTheLogicalSize() throws IOException {
        startAndCompact(1, true);
        long packedBytes = metric(LIVE);

        assertThat(metric("gramme_storage_compression")).isEqualTo(1);
        assertThat(metric(LOGICAL)).isCloseTo((long) KEYS * VALUE_BYTES, withinPercentage(5));
        assertThat(packedBytes).isLessThan(metric(LOGICAL) / 4);
        assertThat(packedBytes + metric(DEAD)).isCloseTo(logFileBytes(), withinPercentage(1));

        for (int key = 0; key < KEYS / 10; key++) {
            cluster.data(0).send("DELETE", "/v1/kv/b/k" + key + "?force=true", "");
        }
        cluster.run(Duration.ofSeconds(10));

        assertThat(metric(DEAD)).isBetween(packedBytes / 11, packedBytes / 6);
        assertThat(metric(LIVE) + metric(DEAD)).isCloseTo(logFileBytes(), withinPercentage(1));
    }

    @Test
    void bothSizesAreEqualWithoutCompression() {
        startAndCompact(1, false);

        assertThat(metric("gramme_storage_compression")).isZero();
        assertThat(metric(LIVE)).isEqualTo(metric(LOGICAL)).isGreaterThan((long) KEYS * VALUE_BYTES);
    }

    @Test
    void aPlanEstimatesTheCompressedSizeOfItsMoves() {
        startAndCompact(4, true);
        JsonNode plan = admin().expect(200, "POST /v1/admin/plan/leave {\"node\":\"n4\"}")
                .json();
        long bytes = plan.path("bytes").asLong();
        long diskBytes = plan.path("diskBytes").asLong();

        assertThat(diskBytes).isBetween(bytes / 10, bytes / 4);
    }
}
