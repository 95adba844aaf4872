package io.gramme.chaos.system.storm;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The short form of {@code ./chaos/run compare}. It builds no release, and requires every load to be completed. */
class HonestLoadsIT {
    @Test
    @Timeout(1_200)
    void theSmallestNodeCompletesLoadsThatExhaustedAnEarlierRelease() throws Exception {
        StormCluster.Setup setup = new StormCluster.Setup(1, 512, true);
        try (StormCluster cluster = new StormCluster(setup, Optional.empty(), "-XX:TieredStopAtLevel=1")) {
            cluster.start();
            Workload workload = new Workload(Dataset.load(cluster));
            for (Load load : Load.shortForm()) {
                Optional<String> failure = new Trial(cluster, workload, load).run(Duration.ofMinutes(5));
                assertThat(failure)
                        .as(
                                "%s; the log ends with %s",
                                load.name(), cluster.nodes.node(1).lastLines(20))
                        .isEmpty();
            }
        }
    }
}
