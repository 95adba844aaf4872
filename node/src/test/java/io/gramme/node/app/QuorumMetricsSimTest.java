package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuorumMetricsSimTest {
    private static final Key KEY = Key.of("cart", "anna");

    @Test
    void countsTheMissedQuorumsOfDeletesAsDeletes() throws Exception {
        SimCluster cluster = new SimCluster(1);
        DropwizardMetrics metrics = new DropwizardMetrics(new MetricRegistry(), "test", "test");
        List<Process> nodes = new ArrayList<>();
        for (int port : RingChangeFixture.PORTS) {
            Spec spec = new Spec("n" + (nodes.size() + 1), port, RingChangeFixture.PORTS);
            spec.metrics = nodes.isEmpty() ? NodeMetrics.of(metrics) : NodeMetrics.NONE;
            nodes.add(cluster.start(spec));
        }
        RingChangeFixture.awaitServing(cluster, nodes);
        Process coordinator = nodes.get(0);
        WriteResult.Written written = (WriteResult.Written) RingChangeFixture.put(cluster, coordinator, KEY, "v", 3);
        WriteRequest delete = new WriteRequest(
                KEY,
                new Mutation.Delete(coordinator.clock.wallMillis(), false),
                written.context(),
                null,
                WriteRequest.Options.DEFAULT,
                "delete",
                Deadline.after(2_000));
        nodes.get(1).kill();
        nodes.get(2).kill();

        // The first delete fails in flight. The second is rejected at once, because the owners are known to be dead.
        for (int i = 0; i < 2; i++) {
            coordinator
                    .node
                    .control()
                    .execute(() -> coordinator.node.coordinator(0).execute(delete, result -> {}));
            cluster.run(Duration.ofSeconds(30));
        }

        List<String> failureLines = metrics.prometheusText()
                .lines()
                .filter(line -> line.startsWith("gramme_quorum_failures_total{") && !line.endsWith(" 0"))
                .toList();
        assertThat(failureLines).isNotEmpty().allMatch(line -> line.contains("op=\"delete\""));
    }
}
