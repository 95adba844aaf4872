package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.ProposalResult;
import io.gramme.node.cluster.transport.PurgeMessage.Holding;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeHoldings;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Ownership;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * One test for each way in which other stores have resurrected deleted values. The letters refer to the table of known
 * cases.
 */
class ResurrectionSimTest {
    private static final Key KEY = Key.of("cart", "anna");
    private static final Key OTHER = Key.of("cart", "bob");

    private static KeyRecord storedRecord(PurgeScene scene, int node) {
        return Objects.requireNonNull(scene.storedRecord(node, KEY), "node " + node + " holds nothing");
    }

    /** (a) An owner is down during the delete, and for longer than the tombstone's purge age. */
    @Test
    void anOwnerThatWasDownDuringTheDeleteResurrectsNothing() throws Exception {
        PurgeScene scene = PurgeScene.three(11);
        scene.put(0, KEY, "dead");
        scene.run(Duration.ofSeconds(1));
        assertThat(scene.storedRecord(2, KEY)).isNotNull();
        scene.kill(2);
        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);
        assertThat(storedRecord(scene, 0).holdsOnlyTombstones())
                .as("silence blocks")
                .isTrue();
        scene.restart(2);
        assertThat(scene.get(2, KEY)).isEmpty();
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).isTrue();
    }

    /** (h) As before, but that owner is read immediately, both in a quorum and alone. */
    @Test
    void aQuorumWithTheOwnerThatMissedTheDeleteSeesTheDelete() throws Exception {
        PurgeScene scene = PurgeScene.three(12);
        scene.put(0, KEY, "dead");
        scene.run(Duration.ofSeconds(1));
        scene.cut(2);
        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);
        assertThat(storedRecord(scene, 0).holdsOnlyTombstones()).isTrue();
        scene.cluster.net.heal();
        scene.run(Duration.ofSeconds(2));
        assertThat(scene.get(2, KEY)).isEmpty();
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).isTrue();
        assertThat(scene.read(2, KEY, 1)).isInstanceOf(ReadResult.NotFound.class);
    }

    /**
     * (h) An owner is alive, but no hint of the delete remains for it. The others keep the tombstone for that owner.
     */
    @Test
    void anOwnerThatNeverReceivedTheDeleteBlocksThePurge() throws Exception {
        PurgeScene scene = PurgeScene.three(21, "repair.interval", "1d");
        scene.put(0, KEY, "dead");
        scene.run(Duration.ofSeconds(1));
        scene.cut(2);
        scene.delete(0, KEY);
        scene.run(Duration.ofSeconds(5));
        for (int node = 0; node < 2; node++) {
            Storage storage = scene.records(node).storage();
            Storage.Reserved room = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, 0);
            storage.remove(room.reservation(), Space.HINT, KEY, durability -> {});
        }
        scene.cluster.net.heal();
        scene.run(PurgeScene.LONG);
        assertThat(storedRecord(scene, 0).holdsOnlyTombstones()).isTrue();
        assertThat(storedRecord(scene, 2).holdsOnlyTombstones()).isFalse();
        assertThat(scene.get(2, KEY)).isEmpty();
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).as("a read has repaired it").isTrue();
    }

    /** (b) A copy that was sent before the delete arrives after the purge. */
    @Test
    void aHintFromBeforeTheDeleteIsIgnoredAfterThePurge() throws Exception {
        PurgeScene scene = PurgeScene.three(13);
        scene.put(0, KEY, "dead");
        KeyRecord late = storedRecord(scene, 0);
        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).isTrue();
        for (WriteKind kind : WriteKind.values()) {
            scene.deliver(0, 1, KEY, late, kind);
            scene.deliver(1, 0, KEY, late, kind);
        }
        assertThat(scene.isPurged(KEY)).isTrue();
        assertThat(scene.get(1, KEY)).isEmpty();
    }

    /** (b) A hint on any node blocks the purge, which continues once the hint is delivered. */
    @Test
    void aHintOnAnyNodeBlocksThePurge() throws Exception {
        PurgeScene scene = PurgeScene.three(14);
        scene.put(0, KEY, "dead");
        KeyRecord old = storedRecord(scene, 0);
        scene.delete(0, KEY);
        scene.run(Duration.ofSeconds(30));
        scene.cut(2);
        scene.keepAsHint(0, 1, 2, KEY, old);
        scene.cluster.net.heal();
        scene.cluster.cut(List.of(scene.nodes.get(1).spec.at), List.of(scene.nodes.get(2).spec.at));
        scene.run(PurgeScene.LONG);
        assertThat(storedRecord(scene, 0).holdsOnlyTombstones()).isTrue();
        assertThat(storedRecord(scene, 2).holdsOnlyTombstones()).isTrue();
        scene.cluster.net.heal();
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).isTrue();
    }

    /** (b) A late copy that became a hint after the purge retains the ledger entry until it has been delivered. */
    @Test
    void theLedgerKeepsItsEntryWhileAnOldCopyExists() throws Exception {
        PurgeScene scene = PurgeScene.three(15, "repair.ledgerKeep", "2m");
        scene.put(0, KEY, "dead");
        KeyRecord old = storedRecord(scene, 0);
        scene.delete(0, KEY);
        scene.run(Duration.ofSeconds(100));
        assertThat(scene.isPurged(KEY)).isTrue();
        scene.cluster.cut(List.of(scene.nodes.get(1).spec.at), List.of(scene.nodes.get(2).spec.at));
        scene.keepAsHint(0, 1, 2, KEY, old);
        scene.run(Duration.ofMinutes(6));
        assertThat(scene.isListed(2, KEY)).as("an old copy is still kept").isTrue();
        assertThat(scene.get(2, KEY)).as("and counts for nothing").isEmpty();
        scene.cluster.net.heal();
        scene.run(Duration.ofMinutes(6));
        assertThat(scene.isPurged(KEY)).isTrue();
        assertThat(scene.isListed(2, KEY)).isFalse();
    }

    /** (c) Resetting a bucket's settings changes no key, so it needs no fencing. */
    @Test
    void resettingABucketResurrectsNothing() throws Exception {
        PurgeScene scene = PurgeScene.three(16);
        scene.put(0, KEY, "dead");
        KeyRecord late = storedRecord(scene, 0);
        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);
        Node node = scene.nodes.get(0).node;
        node.control()
                .execute(() -> node.bucketEditor(0).reset("cart".getBytes(StandardCharsets.UTF_8), outcome -> {}));
        scene.run(Duration.ofSeconds(1));
        scene.deliverLate(0, 1, KEY, late);
        assertThat(scene.isPurged(KEY)).isTrue();
    }

    /** (d) Only one owner has purged. The tombstone is exchanged between the owners and is not treated as missing. */
    @Test
    void anOwnerThatHasPurgedTreatsTheTombstoneAsPurged() throws Exception {
        PurgeScene scene = PurgeScene.three(17);
        scene.put(0, KEY, "dead");
        scene.delete(0, KEY);
        scene.run(Duration.ofSeconds(2));
        KeyRecord tombstone = storedRecord(scene, 0);
        PurgeItem item = new PurgeItem(KEY, scene.records(0).versionHash(tombstone), false);
        var applied = scene.request(
                0, 1, new PurgeApply(scene.ring().partition(KEY), scene.ring().epoch(), List.of(item)));
        assertThat(applied).isInstanceOf(PurgeHoldings.class);
        assertThat(((PurgeHoldings) applied).each()).containsExactly(Holding.LISTED);
        scene.deliver(0, 1, KEY, tombstone, WriteKind.ANTI_ENTROPY);
        assertThat(scene.storedRecord(1, KEY)).isNull();
        assertThat(scene.get(1, KEY)).isEmpty();
        assertThat(storedRecord(scene, 2).holdsOnlyTombstones())
                .as("read repair spreads no purged value")
                .isTrue();
        assertThat(storedRecord(scene, 2).siblings()).hasSize(1);
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).isTrue();
    }

    /** (e) No key of a partition is purged while it moves. */
    @Test
    void aPartitionThatMovesIsNotPurged() throws Exception {
        PurgeScene scene = PurgeScene.three(18);
        scene.put(0, KEY, "dead");
        scene.delete(0, KEY);
        scene.run(Duration.ofSeconds(2));
        KeyRecord tombstone = storedRecord(scene, 0);
        int partition = scene.ring().partition(KEY);
        Ring before = scene.ring();
        moved(scene);
        PurgeItem item = new PurgeItem(KEY, scene.records(0).versionHash(tombstone), false);
        assertThat(scene.request(0, 1, new PurgeApply(partition, before.epoch(), List.of(item))))
                .as("asked by the ring from before the move")
                .isNotInstanceOf(PurgeHoldings.class);
        assertThat(storedRecord(scene, 1).holdsOnlyTombstones()).isTrue();
    }

    /** Decides an epoch in which the key's partition is to have other owners. */
    private static void moved(PurgeScene scene) {
        Process by = scene.nodes.get(0);
        Ring ring = by.knownRing();
        int partition = ring.partition(KEY);
        ReplicaSet target = ReplicaSet.of(
                ring.current(partition).owner(0), ring.current(partition).owner(1));
        Ownership.ReplicaSets rows = new Ownership.ReplicaSets(ring.current(partition), target);
        Epoch epoch = ring.epoch().next();
        Ownership ownership = ring.ownership().with(Map.of(partition, rows), epoch);
        Ring next = new Ring(ring.shape(), epoch, ring.members(), ownership, ring.group(), ring.level());
        List<ProposalResult> results = new ArrayList<>();
        by.node.control().execute(() -> by.node.register().propose(next, results::add));
        scene.cluster.runUntil("decided", () -> !results.isEmpty());
        assertThat(results.get(0)).isInstanceOf(ProposalResult.Decided.class);
        scene.cluster.runUntil(
                "everywhere",
                () -> scene.nodes.stream()
                        .allMatch(one -> !one.knownRing().epoch().equals(Epoch.FIRST)));
    }

    /** (f) The round found a lagging owner. The purge still completes without another request. */
    @Test
    void aPurgeBlockedByALaggingOwnerCompletesLater() throws Exception {
        PurgeScene scene = PurgeScene.three(19);
        scene.put(0, KEY, "dead");
        scene.cut(2);
        scene.delete(0, KEY);
        scene.run(Duration.ofSeconds(100));
        for (int node = 0; node < 3; node++) {
            scene.kill(node);
        }
        scene.cluster.net.heal();
        for (int node = 0; node < 3; node++) {
            scene.nodes.set(node, scene.cluster.start(scene.nodes.get(node).spec));
        }
        scene.untilServing();
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).as("after all processes died, too").isTrue();
        assertThat(scene.get(2, KEY)).isEmpty();
    }

    /** (g) A disk from before the delete is restored after the purge and after the ledger entry has expired. */
    @Test
    void aDiskFromBeforeTheDeleteResurrectsNothing() throws Exception {
        PurgeScene scene = PurgeScene.three(22, "repair.ledgerKeep", "2m");
        scene.put(0, KEY, "dead");
        scene.put(0, OTHER, "alive");
        scene.run(Duration.ofSeconds(1));
        SimFiles backup = scene.nodes.get(2).spec.files.image(Crash.syncedOnly());
        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).isTrue();
        assertThat(scene.isListed(0, KEY)).as("even the ledger has forgotten").isFalse();
        scene.kill(2);
        scene.nodes.get(2).spec.files = backup;
        scene.restart(2);
        scene.run(PurgeScene.LONG);
        ShardTrust trust = scene.nodes.get(2).node.shards.get(0).trust();
        assertThat(trust.untrusted()).as("it serves again").isEmpty();
        assertThat(scene.isPurged(KEY)).isTrue();
        assertThat(scene.read(2, KEY, 1)).isInstanceOf(ReadResult.NotFound.class);
        assertThat(scene.get(2, OTHER)).containsExactly("alive");
        assertThat(scene.storedRecord(2, OTHER)).isNotNull();
        assertThat(backup.list("quarantine")).as("put aside, not thrown away").hasSize(1);
    }

    /** (g) As before, but the key has been written again. The old value does not become a sibling of the new one. */
    @Test
    void aDiskFromBeforeTheDeleteAddsNoSiblingToARewrittenKey() throws Exception {
        PurgeScene scene = PurgeScene.three(23, "repair.ledgerKeep", "2m");
        scene.put(0, KEY, "dead");
        scene.run(Duration.ofSeconds(1));
        SimFiles backup = scene.nodes.get(2).spec.files.image(Crash.syncedOnly());
        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);
        scene.run(PurgeScene.LONG);
        scene.put(1, KEY, "new");
        scene.run(Duration.ofSeconds(1));
        scene.kill(2);
        scene.nodes.get(2).spec.files = backup;
        scene.restart(2);
        scene.run(PurgeScene.LONG);
        for (int node = 0; node < 3; node++) {
            assertThat(scene.get(node, KEY)).containsExactly("new");
            assertThat(storedRecord(scene, node).siblings()).hasSize(1);
        }
    }

    /** (g) All disks are restored. No intact owner remains to check against, so all saved data is served again. */
    @Test
    void aFullyRestoredClusterRecoversAutomatically() throws Exception {
        PurgeScene scene = PurgeScene.three(24, "repair.ledgerKeep", "2m");
        scene.put(0, KEY, "saved");
        scene.run(Duration.ofSeconds(1));
        scene.delete(0, OTHER);
        scene.run(PurgeScene.LONG);
        scene.run(PurgeScene.LONG);
        for (Process one : scene.nodes) {
            one.node.control().execute(() -> one.node.membership().onDamage());
        }
        scene.run(PurgeScene.LONG);
        for (int node = 0; node < 3; node++) {
            assertThat(scene.get(node, KEY)).containsExactly("saved");
        }
    }

    /**
     * (i) The expiry time is part of the version and equal on every owner. An expired version is purged like a
     * tombstone.
     */
    @Test
    void anExpiredVersionIsPurgedOnEveryOwnerAndNotRepaired() throws Exception {
        PurgeScene scene = PurgeScene.three(20);
        scene.putExpiring(0, KEY, "dead", Duration.ofSeconds(20));
        scene.run(Duration.ofSeconds(2));
        KeyRecord expiring = storedRecord(scene, 0);
        assertThat(scene.get(1, KEY)).containsExactly("dead");
        scene.run(Duration.ofSeconds(40));
        assertThat(scene.get(1, KEY)).isEmpty();
        assertThat(scene.storedRecord(1, KEY)).as("expired, not old enough").isNotNull();
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).isTrue();
        scene.deliver(0, 1, KEY, expiring, WriteKind.ANTI_ENTROPY);
        assertThat(scene.storedRecord(1, KEY)).isNull();
    }
}
