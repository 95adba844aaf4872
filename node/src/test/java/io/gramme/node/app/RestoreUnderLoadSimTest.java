package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Writes that reach a restored node before it has checked its records for purged keys. */
class RestoreUnderLoadSimTest {
    private static final Key PURGED = Key.of("cart", "anna");
    private static final Key KEPT = Key.of("cart", "bob");
    private static final int RESTORED = 2;

    private final PurgeScene scene = PurgeScene.three(31, "repair.ledgerKeep", "1m");

    RestoreUnderLoadSimTest() throws Exception {}

    @Test
    void aReplicatedWriteDoesNotHideAPurgedValueFromTheCheck() throws Exception {
        restoreAfterAPurge(backUp());

        scene.put(0, PURGED, "new");

        completeTheCheck();
        assertEverywhere(PURGED, "new");
    }

    @Test
    void aWriteSentToTheRestoredNodeDoesNotSpreadAPurgedValue() throws Exception {
        restoreAfterAPurge(backUp());

        scene.put(RESTORED, PURGED, "new");

        assertThat(scene.get(0, PURGED)).containsExactly("new");
        completeTheCheck();
        assertEverywhere(PURGED, "new");
    }

    @Test
    void aNewHintDoesNotHideAPurgedHintFromTheCheck() throws Exception {
        scene.put(0, PURGED, "deleted");
        cutRestoredFromSecond();
        scene.keepAsHint(0, RESTORED, 1, PURGED, storedRecord(0, PURGED));
        SimFiles backup = snapshot();
        scene.cluster.net.heal();
        restoreAfterAPurge(backup);

        scene.put(0, PURGED, "new");
        scene.keepAsHint(0, RESTORED, 1, PURGED, storedRecord(0, PURGED));

        completeTheCheck();
        assertEverywhere(PURGED, "new");
    }

    @Test
    void theRestoredNodeStillCountsTowardsWritesOfKeysThatWereNotPurged() throws Exception {
        restoreAfterAPurge(backUp());
        scene.kill(1);

        scene.put(0, KEPT, "second");
        scene.put(RESTORED, KEPT, "third");
        scene.put(RESTORED, Key.of("cart", "carol"), "first");

        assertThat(storedRecord(RESTORED, KEPT).siblings()).hasSize(3);
    }

    private SimFiles backUp() throws Exception {
        scene.put(0, PURGED, "deleted");
        scene.put(0, KEPT, "first");
        scene.run(Duration.ofSeconds(1));
        return snapshot();
    }

    private SimFiles snapshot() throws Exception {
        SimCluster.Process node = scene.nodes.get(RESTORED);
        return SimSnapshots.restore(scene.cluster.loop, SimSnapshots.begin(node.node), node.spec.files);
    }

    /** Leaves the restored node unable to check its records, because it cannot reach one of the other owners. */
    private void restoreAfterAPurge(SimFiles backup) throws Exception {
        scene.delete(0, PURGED);
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(PURGED)).isTrue();
        assertThat(scene.isListed(0, PURGED) || scene.isListed(1, PURGED)).isFalse();
        scene.kill(RESTORED);
        cutRestoredFromSecond();
        SimCluster.Spec spec = scene.nodes.get(RESTORED).spec;
        spec.files = backup;
        scene.nodes.set(RESTORED, scene.cluster.start(spec));
        scene.run(Duration.ofSeconds(15));
        assertThat(new Inspection(scene.nodes.get(RESTORED).node)
                        .holdsBack(scene.ring().partition(PURGED)))
                .isTrue();
    }

    private void cutRestoredFromSecond() {
        scene.cluster.cut(List.of(scene.nodes.get(1).spec.at), List.of(scene.nodes.get(RESTORED).spec.at));
    }

    private void completeTheCheck() {
        scene.cluster.net.heal();
        scene.run(Duration.ofMinutes(1));
        assertThat(scene.nodes.get(RESTORED).node.shards.get(0).trust().untrusted())
                .isEmpty();
    }

    private void assertEverywhere(Key key, String value) {
        for (int node = 0; node < 3; node++) {
            assertThat(scene.get(node, key)).containsExactly(value);
            assertThat(storedRecord(node, key).siblings()).hasSize(1);
        }
    }

    private KeyRecord storedRecord(int node, Key key) {
        return Objects.requireNonNull(scene.storedRecord(node, key));
    }
}
