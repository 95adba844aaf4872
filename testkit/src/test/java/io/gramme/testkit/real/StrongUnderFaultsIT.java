package io.gramme.testkit.real;

import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The short form of {@code ./chaos/run strong}, without partitions and a join. */
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("slow")
class StrongUnderFaultsIT {
    private static final int ROUNDS = 4;

    @RegisterExtension
    final FreshCluster freshCluster = new FreshCluster(3);

    @Test
    void createsCountersAndFencesStayCorrectWhileNodesArePausedAndKilled(RealCluster cluster) throws Exception {
        try (StrongKeyWorkload workload = new StrongKeyWorkload(cluster::clientBuilder)) {
            workload.startAndPauseHolder(
                    Map.of("GRAMME_ENDPOINTS", cluster.node(1).data().toString()));
            for (RealNode node : cluster.nodes()) {
                workload.runRoundsDuring(ROUNDS, Duration.ZERO, node::pause);
                node.resume();
            }
            workload.runRoundsDuring(ROUNDS, Duration.ZERO, cluster.node(2)::kill);
            workload.check(4 * ROUNDS);
        }
    }
}
