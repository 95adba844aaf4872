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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The purge horizon must move with its partition, because it is the only trace of old purges. */
@Tag("full")
class MovedPurgeHorizonSimTest {
    private static final Key DELETED_KEY = Key.of("cart", "anna");
    private static final Key LIVE_KEY = Key.of("cart", "bob");

    @Test
    void aRestoredDiskResurrectsNothingAfterTheOtherOwnersWereReplaced() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(25, "repair.ledgerKeep", "1m");
        fixture.put(0, DELETED_KEY, "deleted");
        fixture.put(0, LIVE_KEY, "kept");
        fixture.run(Duration.ofSeconds(1));
        SimFiles backup = fixture.nodes.get(2).spec.files.crashImage(Crash.syncedOnly());
        fixture.delete(0, DELETED_KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(DELETED_KEY)).isTrue();
        assertThat(fixture.isInLedger(0, DELETED_KEY)
                        || fixture.isInLedger(1, DELETED_KEY)
                        || fixture.isInLedger(2, DELETED_KEY))
                .as("a ledger entry is left")
                .isFalse();

        fixture.nodes.add(RingChangeFixture.startJoiningNode(fixture.cluster, 4));
        fixture.nodes.add(RingChangeFixture.startJoiningNode(fixture.cluster, 5));
        List<Edit> replacements = List.of(
                new Edit.Replace(
                        RingChangeFixture.index(fixture.nodes.get(0)),
                        RingChangeFixture.asJoiningNode(fixture.nodes.get(3))),
                new Edit.Replace(
                        RingChangeFixture.index(fixture.nodes.get(1)),
                        RingChangeFixture.asJoiningNode(fixture.nodes.get(4))));
        RingChangeFixture.commit(fixture.cluster, fixture.nodes.get(2), new PlanRequest(replacements, false));
        RingChangeFixture.awaitBalanced(fixture.cluster, fixture.nodes);
        fixture.cluster.runUntil(
                "n1 and n2 have left",
                () -> fixture.nodes.get(2).knownRing().members().all().size() == 3);
        fixture.run(Duration.ofSeconds(5));

        // The new owners restart too, to show that they have stored the horizon.
        fixture.nodes.subList(2, 5).forEach(SimCluster.Process::kill);
        fixture.nodes.get(2).spec.files = backup;
        for (int node = 2; node < 5; node++) {
            fixture.nodes.set(node, fixture.cluster.start(fixture.nodes.get(node).spec));
        }
        fixture.run(Duration.ofMinutes(1));

        assertThat(fixture.nodes.get(2).node.shards.get(0).trust().untrusted()).isEmpty();
        assertThat(fixture.read(2, DELETED_KEY, 3)).isInstanceOf(ReadResult.NotFound.class);
        assertThat(fixture.get(2, LIVE_KEY)).containsExactly("kept");
    }
}
