package io.gramme.node.replication.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.store.causality.StrongBallot;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FullProposerTest {
    private static final int KEYS = 12;

    @Test
    void anOwnerWithAFullDiskLeavesItsPartitionsToTheNextProposer() {
        SimHttpCluster cluster = SimHttpCluster.start(3);
        cluster.admin(0).send("POST", "/v1/admin/cluster/strong", "");
        cluster.nodes().fillDisk(0);
        cluster.run(Duration.ofSeconds(30));
        Set<StrongBallot> ballots = new HashSet<>();
        cluster.nodes().intercept((node, message) -> {
            if (message instanceof Prepare prepare) {
                ballots.add(prepare.ballot());
            }
            return message;
        });

        for (int i = 0; i < 5 * KEYS; i++) {
            assertThat(cluster.data(i % 3)
                            .send("PUT", "/v1/strong/b/k" + i % KEYS, "v")
                            .status())
                    .isEqualTo(204);
        }

        assertThat(ballots).isNotEmpty().hasSizeLessThanOrEqualTo(KEYS);
    }
}
