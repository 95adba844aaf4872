package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes that reach a restored node before it has checked its records for purged keys. */
@Tag("full")
class RestoreUnderLoadSimTest {
    private static final Key PURGED_KEY = Key.of("cart", "anna");
    private static final Key LIVE_KEY = Key.of("cart", "bob");
    private static final int RESTORED_NODE = 2;

    private final PurgeFixture fixture = PurgeFixture.threeNodes(31, "repair.ledgerKeep", "1m");

    RestoreUnderLoadSimTest() throws Exception {}

    @Test
    void aReplicatedWriteDoesNotHideAPurgedValueFromTheCheck() throws Exception {
        restoreAfterAPurge(writeKeysAndBackUp());

        fixture.put(0, PURGED_KEY, "new");

        completeTheCheck();
        assertOnlyValueOnAllNodes(PURGED_KEY, "new");
    }

    @Test
    void aWriteSentToTheRestoredNodeDoesNotSpreadAPurgedValue() throws Exception {
        restoreAfterAPurge(writeKeysAndBackUp());

        fixture.put(RESTORED_NODE, PURGED_KEY, "new");

        assertThat(fixture.get(0, PURGED_KEY)).containsExactly("new");
        completeTheCheck();
        assertOnlyValueOnAllNodes(PURGED_KEY, "new");
    }

    @Test
    void aNewHintDoesNotHideAPurgedHintFromTheCheck() throws Exception {
        fixture.put(0, PURGED_KEY, "deleted");
        cutRestoredFromSecond();
        fixture.storeHint(0, RESTORED_NODE, 1, PURGED_KEY, storedRecord(0, PURGED_KEY));
        SimFiles backup = snapshot();
        fixture.cluster.net.heal();
        restoreAfterAPurge(backup);

        fixture.put(0, PURGED_KEY, "new");
        fixture.storeHint(0, RESTORED_NODE, 1, PURGED_KEY, storedRecord(0, PURGED_KEY));

        completeTheCheck();
        assertOnlyValueOnAllNodes(PURGED_KEY, "new");
    }

    @Test
    void theRestoredNodeStillCountsTowardsWritesOfKeysThatWereNotPurged() throws Exception {
        restoreAfterAPurge(writeKeysAndBackUp());
        fixture.kill(1);

        fixture.put(0, LIVE_KEY, "second");
        fixture.put(RESTORED_NODE, LIVE_KEY, "third");
        fixture.put(RESTORED_NODE, Key.of("cart", "carol"), "first");

        assertThat(storedRecord(RESTORED_NODE, LIVE_KEY).siblings()).hasSize(3);
    }

    private SimFiles writeKeysAndBackUp() throws Exception {
        fixture.put(0, PURGED_KEY, "deleted");
        fixture.put(0, LIVE_KEY, "first");
        fixture.run(Duration.ofSeconds(1));
        return snapshot();
    }

    private SimFiles snapshot() throws Exception {
        SimCluster.Process node = fixture.nodes.get(RESTORED_NODE);
        return SimSnapshots.restore(fixture.cluster.loop, SimSnapshots.begin(node.node), node.spec.files);
    }

    /** Leaves the restored node unable to check its records, because it cannot reach one of the other owners. */
    private void restoreAfterAPurge(SimFiles backup) throws Exception {
        fixture.delete(0, PURGED_KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(PURGED_KEY)).isTrue();
        assertThat(fixture.isInLedger(0, PURGED_KEY) || fixture.isInLedger(1, PURGED_KEY))
                .isFalse();
        fixture.kill(RESTORED_NODE);
        cutRestoredFromSecond();
        SimCluster.Spec spec = fixture.nodes.get(RESTORED_NODE).spec;
        spec.files = backup;
        fixture.nodes.set(RESTORED_NODE, fixture.cluster.start(spec));
        fixture.run(Duration.ofSeconds(15));
        assertThat(new NodeInspector(fixture.nodes.get(RESTORED_NODE).node)
                        .withholdsPartition(fixture.ring().partition(PURGED_KEY)))
                .isTrue();
    }

    private void cutRestoredFromSecond() {
        fixture.cluster.partition(
                List.of(fixture.nodes.get(1).spec.address), List.of(fixture.nodes.get(RESTORED_NODE).spec.address));
    }

    private void completeTheCheck() {
        fixture.cluster.net.heal();
        fixture.run(Duration.ofMinutes(1));
        assertThat(fixture.nodes.get(RESTORED_NODE).node.shards.get(0).trust().untrusted())
                .isEmpty();
    }

    private void assertOnlyValueOnAllNodes(Key key, String value) {
        for (int node = 0; node < 3; node++) {
            assertThat(fixture.get(node, key)).containsExactly(value);
            assertThat(storedRecord(node, key).siblings()).hasSize(1);
        }
    }

    private KeyRecord storedRecord(int node, Key key) {
        return Objects.requireNonNull(fixture.storedRecord(node, key));
    }
}
