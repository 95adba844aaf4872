package io.gramme.node.base.metrics.dropwizard;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.metrics.ObjectiveMetrics.Objective;
import org.junit.jupiter.api.Test;

class ObjectiveRecorderTest {
    private final MetricRegistry registry = new MetricRegistry();
    private final ObjectiveMetrics metrics = new ObjectiveRecorder(new DropwizardRegistry(registry));

    @Test
    void exportsTheObjectivesAndCountsOfABucket() {
        ObjectiveMetrics.BucketMetrics cart = metrics.bucket("ca\"rt\n\\", false);
        cart.objectives(0.999, 0.99, 0.05);
        cart.counted(Objective.AVAILABILITY, true);
        cart.counted(Objective.AVAILABILITY, false);
        String bucketLabel = "bucket=\"ca\\\"rt\\n\\\\\"";
        assertThat(PrometheusText.of(registry, DropwizardMetrics.families()).lines())
                .contains(
                        "gramme_objective_requests_total{" + bucketLabel + ",objective=\"availability\"} 2",
                        "gramme_objective_missed_total{" + bucketLabel + ",objective=\"availability\"} 1",
                        "gramme_objective_missed_total{" + bucketLabel + ",objective=\"latency\"} 0")
                .anyMatch(line ->
                        line.startsWith("gramme_objective_ratio{" + bucketLabel + ",objective=\"availability\"} 0.999"))
                .anyMatch(line -> line.startsWith("gramme_objective_seconds{" + bucketLabel + "} 0.05"));
    }

    @Test
    void theSeriesAreBoundedForAnyNumberOfBuckets() {
        for (int i = 0; i < 1_000; i++) {
            metrics.bucket("b" + i, false).counted(Objective.AVAILABILITY, false);
            metrics.bucket("own" + i, true).counted(Objective.AVAILABILITY, false);
        }
        long series = PrometheusText.of(registry, DropwizardMetrics.families())
                .lines()
                .filter(line -> line.startsWith("gramme_objective_requests_total") && line.contains("availability"))
                .count();
        assertThat(series).isEqualTo(2 * ObjectiveRecorder.MAX_BUCKETS + 1);
        assertThat(PrometheusText.of(registry, DropwizardMetrics.families()))
                .containsPattern("requests_total\\{bucket=\"other\",objective=\"availability\"} [0-9]{4}");
    }
}
