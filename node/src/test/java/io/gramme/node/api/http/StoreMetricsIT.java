package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.Await;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A real node exposes the metrics of its store on the admin port. */
class StoreMetricsIT {
    @RegisterExtension
    static final ClusterExtension NODES = new ClusterExtension(1);

    private static double metricValue(String sample) throws IOException {
        String text = RawHttp.once(NODES.adminPort(), "GET", "/metrics", Map.of(), new byte[0])
                .text();
        return text.lines()
                .filter(line -> line.startsWith(sample + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(sample.length() + 1)))
                .sum();
    }

    @Test
    void clientWritesAndReadsAppearInTheStoreMetrics() throws Exception {
        double syncedBefore = metricValue("gramme_log_fsync_records_sum");
        double readsBefore = metricValue("gramme_storage_read_seconds_count");
        for (int i = 0; i < 10; i++) {
            RawHttp.send(NODES.dataPort(), "PUT", "/v1/kv/counted/k" + i + "?w=1", "v");
            RawHttp.get(NODES.dataPort(), "/v1/kv/counted/k" + i + "?r=1");
        }
        assertThat(metricValue("gramme_log_fsync_records_sum")).isGreaterThanOrEqualTo(syncedBefore + 10);
        assertThat(metricValue("gramme_storage_read_seconds_count")).isGreaterThanOrEqualTo(readsBefore + 10);
        assertThat(metricValue("gramme_log_written_bytes_total")).isPositive();
        Await.until(
                "the key count is updated",
                ClusterExtension.WAIT,
                () -> metricValue("gramme_storage_keys"),
                keys -> keys >= 10);
        assertThat(metricValue("gramme_storage_bytes{kind=\"log_live\"}")).isPositive();
        assertThat(metricValue("gramme_storage_bytes{kind=\"free\"}")).isPositive();
    }
}
