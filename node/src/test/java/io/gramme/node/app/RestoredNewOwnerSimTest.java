package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.ring.FeatureLevel;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Restores during a move in a cluster with strong keys. */
class RestoredNewOwnerSimTest {
    @Test
    void aNewOwnerThatIsRestoredBeforeTheSwitchVotesAndCompletesItsMoves() throws Exception {
        LostNodesScene scene = new LostNodesScene(1, Map.of(), FeatureLevel.SUPPORTED);
        scene.cluster.enableStrongKeys();
        scene.add(4);
        scene.commit(new PlanEdit.Join("n4"));
        scene.cluster.runUntil("n4 has a store", () -> scene.node(4).node.records(0) != null);
        SimFiles snapshot = scene.backUp(4);
        scene.node(4).kill();
        assertThat(scene.ring().ownership().pending()).isPositive();

        scene.startOn(4, snapshot);

        scene.awaitNoTransfers();
        Inspection restored = new Inspection(scene.node(4).node);
        assertThat(IntStream.range(0, scene.ring().shape().partitions().count()))
                .anyMatch(restored::votes);
    }
}
