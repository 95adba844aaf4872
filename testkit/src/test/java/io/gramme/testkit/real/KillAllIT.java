package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.RealCluster;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Repeatedly kills all nodes simultaneously with {@code kill -9} under load. The build runs two rounds; use
 * {@code ./chaos/run real --rounds 50} for more.
 */
class KillAllIT {
    private static final int ROUNDS = Integer.getInteger("gramme.rounds", 2);
    private static final int WRITES_PER_ROUND = 400;

    @RegisterExtension
    final FreshCluster freshCluster = new FreshCluster(3);

    @Test
    void acknowledgedWritesSurviveKillingAllNodes(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "killed-at-once");
        Map<String, String> allWritten = new TreeMap<>();
        for (int round = 1; round <= ROUNDS; round++) {
            InsertLoad load = new InsertLoad(kv, "round" + round, 8);
            try (load) {
                load.awaitMoreWrites(WRITES_PER_ROUND);
                cluster.killAll();
            }
            assertThat(load.errors()).isEmpty();
            cluster.startAll();
            cluster.awaitReady();
            Map<String, String> written = load.acknowledged();
            assertThat(kv.findMismatches(cluster.node(1 + round % 3), written, ""))
                    .isEmpty();
            allWritten.putAll(written);
            System.out.printf("round %d: %d acknowledged writes, none lost%n", round, written.size());
        }
        assertThat(kv.findMismatches(cluster.node(1), allWritten, "r=3")).isEmpty();
        System.out.printf("%d rounds, %d acknowledged writes, none lost%n", ROUNDS, allWritten.size());
    }
}
