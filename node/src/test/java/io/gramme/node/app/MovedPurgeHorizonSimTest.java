package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.ring.Key;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The purge horizon must move with its partition, because it is the only trace of old purges. */
class MovedPurgeHorizonSimTest {
    private static final Key DELETED = Key.of("cart", "anna");
    private static final Key KEPT = Key.of("cart", "bob");

    @Test
    void aRestoredDiskResurrectsNothingAfterTheOtherOwnersWereReplaced() throws Exception {
        PurgeScene scene = PurgeScene.three(25, "repair.ledgerKeep", "1m");
        scene.put(0, DELETED, "deleted");
        scene.put(0, KEPT, "kept");
        scene.run(Duration.ofSeconds(1));
        SimFiles backup = scene.nodes.get(2).spec.files.image(Crash.syncedOnly());
        scene.delete(0, DELETED);
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(DELETED)).isTrue();
        assertThat(scene.isListed(0, DELETED) || scene.isListed(1, DELETED) || scene.isListed(2, DELETED))
                .as("a ledger entry is left")
                .isFalse();

        scene.nodes.add(RingMoves.joiningNode(scene.cluster, 4));
        scene.nodes.add(RingMoves.joiningNode(scene.cluster, 5));
        List<Edit> replacements = List.of(
                new Edit.Replace(RingMoves.index(scene.nodes.get(0)), RingMoves.card(scene.nodes.get(3))),
                new Edit.Replace(RingMoves.index(scene.nodes.get(1)), RingMoves.card(scene.nodes.get(4))));
        RingMoves.commit(scene.cluster, scene.nodes.get(2), new PlanRequest(replacements, false));
        RingMoves.untilBalanced(scene.cluster, scene.nodes);
        scene.cluster.runUntil(
                "n1 and n2 have left",
                () -> scene.nodes.get(2).knownRing().members().all().size() == 3);
        scene.run(Duration.ofSeconds(5));

        // The new owners restart too, to show that they have stored the horizon.
        scene.nodes.subList(2, 5).forEach(SimCluster.Process::kill);
        scene.nodes.get(2).spec.files = backup;
        for (int node = 2; node < 5; node++) {
            scene.nodes.set(node, scene.cluster.start(scene.nodes.get(node).spec));
        }
        scene.run(Duration.ofMinutes(1));

        assertThat(scene.nodes.get(2).node.shards.get(0).trust().untrusted()).isEmpty();
        assertThat(scene.read(2, DELETED, 3)).isInstanceOf(ReadResult.NotFound.class);
        assertThat(scene.get(2, KEPT)).containsExactly("kept");
    }
}
