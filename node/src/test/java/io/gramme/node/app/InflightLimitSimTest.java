package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import java.util.List;
import org.junit.jupiter.api.Test;

class InflightLimitSimTest {
    @Test
    void everyShardGetsTheWholeConfiguredLimit() throws Exception {
        DropwizardMetrics metrics = new DropwizardMetrics(new MetricRegistry(), Version.TEXT, Version.COMMIT);
        SimCluster.Spec spec = new SimCluster.Spec("n1", 7072, List.of(7072));
        spec.shards = 16;
        spec.metrics = NodeMetrics.of(metrics);
        new SimCluster(1).start(spec.with("limits.inflight", "512"));
        assertThat(metrics.prometheusText().lines()).contains("gramme_inflight_limit 512");
    }
}
