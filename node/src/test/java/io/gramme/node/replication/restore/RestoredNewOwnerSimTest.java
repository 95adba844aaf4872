package io.gramme.node.replication.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.LostNodesFixture;
import io.gramme.node.app.NodeInspector;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.PlanEdit;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Restores during a move in a cluster with strong keys. */
class RestoredNewOwnerSimTest {
    @Test
    void aNewOwnerThatIsRestoredBeforeTheSwitchVotesAndCompletesItsMoves() throws Exception {
        LostNodesFixture fixture = new LostNodesFixture(1, Map.of());
        fixture.cluster.enableStrongKeys();
        fixture.add(4);
        fixture.commit(new PlanEdit.Join("n4"));
        fixture.cluster.runUntil("n4 has a store", () -> fixture.node(4).node.records(0) != null);
        SimFiles snapshot = fixture.backUp(4);
        fixture.node(4).kill();
        assertThat(fixture.ring().ownership().movingCount()).isPositive();

        fixture.startWithDisk(4, snapshot);

        fixture.awaitNoTransfers();
        NodeInspector restored = new NodeInspector(fixture.node(4).node);
        assertThat(IntStream.range(0, fixture.ring().shape().partitions().count()))
                .anyMatch(restored::canVote);
    }
}
