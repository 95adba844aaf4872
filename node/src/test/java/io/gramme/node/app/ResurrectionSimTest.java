package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.ProposalResult;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemStates;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One test for each way in which other stores have resurrected deleted values. The letters refer to the table of known
 * cases.
 */
@Tag("full")
class ResurrectionSimTest {
    private static final Key KEY = Key.of("cart", "anna");
    private static final Key OTHER_KEY = Key.of("cart", "bob");

    private static KeyRecord storedRecord(PurgeFixture fixture, int node) {
        return Objects.requireNonNull(fixture.storedRecord(node, KEY), "node " + node + " holds nothing");
    }

    /** (a) An owner is down during the delete, and for longer than the tombstone's purge age. */
    @Test
    void anOwnerThatWasDownDuringTheDeleteResurrectsNothing() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(11);
        fixture.put(0, KEY, "dead");
        fixture.run(Duration.ofSeconds(1));
        assertThat(fixture.storedRecord(2, KEY)).isNotNull();
        fixture.kill(2);
        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(storedRecord(fixture, 0).hasOnlyTombstones())
                .as("an unreachable owner blocks the purge")
                .isTrue();
        fixture.restart(2);
        assertThat(fixture.get(2, KEY)).isEmpty();
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).isTrue();
    }

    /** (h) As before, but that owner is read immediately, both in a quorum and alone. */
    @Test
    void aQuorumWithTheOwnerThatMissedTheDeleteSeesTheDelete() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(12);
        fixture.put(0, KEY, "dead");
        fixture.run(Duration.ofSeconds(1));
        fixture.isolate(2);
        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(storedRecord(fixture, 0).hasOnlyTombstones()).isTrue();
        fixture.cluster.net.heal();
        fixture.run(Duration.ofSeconds(2));
        assertThat(fixture.get(2, KEY)).isEmpty();
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).isTrue();
        assertThat(fixture.read(2, KEY, 1)).isInstanceOf(ReadResult.NotFound.class);
    }

    /**
     * (h) An owner is alive, but no hint of the delete remains for it. The others keep the tombstone for that owner.
     */
    @Test
    void anOwnerThatNeverReceivedTheDeleteBlocksThePurge() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(21, "repair.interval", "1d");
        fixture.put(0, KEY, "dead");
        fixture.run(Duration.ofSeconds(1));
        fixture.isolate(2);
        fixture.delete(0, KEY);
        fixture.run(Duration.ofSeconds(5));
        for (int node = 0; node < 2; node++) {
            Storage storage = fixture.records(node).storage();
            Storage.Reserved reserved = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, 0);
            storage.remove(reserved.reservation(), KeySpace.HINT, KEY, durability -> {});
        }
        fixture.cluster.net.heal();
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(storedRecord(fixture, 0).hasOnlyTombstones()).isTrue();
        assertThat(storedRecord(fixture, 2).hasOnlyTombstones()).isFalse();
        assertThat(fixture.get(2, KEY)).isEmpty();
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).as("a read has repaired it").isTrue();
    }

    /** (b) A copy that was sent before the delete arrives after the purge. */
    @Test
    void aHintFromBeforeTheDeleteIsIgnoredAfterThePurge() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(13);
        fixture.put(0, KEY, "dead");
        KeyRecord lateCopy = storedRecord(fixture, 0);
        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).isTrue();
        for (WriteKind kind : WriteKind.values()) {
            fixture.deliver(0, 1, KEY, lateCopy, kind);
            fixture.deliver(1, 0, KEY, lateCopy, kind);
        }
        assertThat(fixture.isPurged(KEY)).isTrue();
        assertThat(fixture.get(1, KEY)).isEmpty();
    }

    /** (b) A hint on any node blocks the purge, which continues once the hint is delivered. */
    @Test
    void aHintOnAnyNodeBlocksThePurge() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(14);
        fixture.put(0, KEY, "dead");
        KeyRecord oldCopy = storedRecord(fixture, 0);
        fixture.delete(0, KEY);
        fixture.run(Duration.ofSeconds(30));
        fixture.isolate(2);
        fixture.storeHint(0, 1, 2, KEY, oldCopy);
        fixture.cluster.net.heal();
        fixture.cluster.partition(
                List.of(fixture.nodes.get(1).spec.address), List.of(fixture.nodes.get(2).spec.address));
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(storedRecord(fixture, 0).hasOnlyTombstones()).isTrue();
        assertThat(storedRecord(fixture, 2).hasOnlyTombstones()).isTrue();
        fixture.cluster.net.heal();
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).isTrue();
    }

    /** (b) A late copy that became a hint after the purge retains the ledger entry until it has been delivered. */
    @Test
    void theLedgerKeepsItsEntryWhileAnOldCopyExists() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(15, "repair.ledgerKeep", "2m");
        fixture.put(0, KEY, "dead");
        KeyRecord oldCopy = storedRecord(fixture, 0);
        fixture.delete(0, KEY);
        fixture.run(Duration.ofSeconds(100));
        assertThat(fixture.isPurged(KEY)).isTrue();
        fixture.cluster.partition(
                List.of(fixture.nodes.get(1).spec.address), List.of(fixture.nodes.get(2).spec.address));
        fixture.storeHint(0, 1, 2, KEY, oldCopy);
        fixture.run(Duration.ofMinutes(6));
        assertThat(fixture.isInLedger(2, KEY)).as("an old copy is still kept").isTrue();
        assertThat(fixture.get(2, KEY)).as("the old copy is not served").isEmpty();
        fixture.cluster.net.heal();
        fixture.run(Duration.ofMinutes(6));
        assertThat(fixture.isPurged(KEY)).isTrue();
        assertThat(fixture.isInLedger(2, KEY)).isFalse();
    }

    /** (c) Resetting a bucket's settings changes no key, so it needs no fencing. */
    @Test
    void resettingABucketResurrectsNothing() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(16);
        fixture.put(0, KEY, "dead");
        KeyRecord lateCopy = storedRecord(fixture, 0);
        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        Node node = fixture.nodes.get(0).node;
        node.control()
                .execute(() -> node.bucketEditor(0)
                        .reset("cart".getBytes(StandardCharsets.UTF_8), Deadline.NONE, outcome -> {}));
        fixture.run(Duration.ofSeconds(1));
        fixture.deliverLate(0, 1, KEY, lateCopy);
        assertThat(fixture.isPurged(KEY)).isTrue();
    }

    /** (d) Only one owner has purged. The tombstone is exchanged between the owners and is not treated as missing. */
    @Test
    void anOwnerThatHasPurgedTreatsTheTombstoneAsPurged() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(17);
        fixture.put(0, KEY, "dead");
        fixture.delete(0, KEY);
        fixture.run(Duration.ofSeconds(2));
        KeyRecord tombstone = storedRecord(fixture, 0);
        PurgeItem item = new PurgeItem(KEY, fixture.records(0).versionHash(tombstone), false);
        var applied = fixture.request(
                0,
                1,
                new PurgeApply(fixture.ring().partition(KEY), fixture.ring().epoch(), List.of(item)));
        assertThat(applied).isInstanceOf(PurgeItemStates.class);
        assertThat(((PurgeItemStates) applied).states()).containsExactly(PurgeItemState.PURGED);
        fixture.deliver(0, 1, KEY, tombstone, WriteKind.ANTI_ENTROPY);
        assertThat(fixture.storedRecord(1, KEY)).isNull();
        assertThat(fixture.get(1, KEY)).isEmpty();
        assertThat(storedRecord(fixture, 2).hasOnlyTombstones())
                .as("read repair spreads no purged value")
                .isTrue();
        assertThat(storedRecord(fixture, 2).siblings()).hasSize(1);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).isTrue();
    }

    /** (e) No key of a partition is purged while it moves. */
    @Test
    void aPartitionThatMovesIsNotPurged() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(18);
        fixture.put(0, KEY, "dead");
        fixture.delete(0, KEY);
        fixture.run(Duration.ofSeconds(2));
        KeyRecord tombstone = storedRecord(fixture, 0);
        int partition = fixture.ring().partition(KEY);
        Ring before = fixture.ring();
        startMove(fixture);
        PurgeItem item = new PurgeItem(KEY, fixture.records(0).versionHash(tombstone), false);
        assertThat(fixture.request(0, 1, new PurgeApply(partition, before.epoch(), List.of(item))))
                .as("the request has the epoch from before the move")
                .isNotInstanceOf(PurgeItemStates.class);
        assertThat(storedRecord(fixture, 1).hasOnlyTombstones()).isTrue();
    }

    /** Decides an epoch in which the key's partition is to have other owners. */
    private static void startMove(PurgeFixture fixture) {
        Process proposer = fixture.nodes.get(0);
        Ring ring = proposer.knownRing();
        int partition = ring.partition(KEY);
        ReplicaSet target = ReplicaSet.of(
                ring.current(partition).owner(0), ring.current(partition).owner(1));
        Ownership.ReplicaSets replicaSets = new Ownership.ReplicaSets(ring.current(partition), target);
        Epoch epoch = ring.epoch().next();
        Ownership ownership = ring.ownership().with(Map.of(partition, replicaSets), epoch);
        Ring next = new Ring(ring.shape(), epoch, ring.members(), ownership, ring.voters(), ring.level());
        List<ProposalResult> results = new ArrayList<>();
        proposer.node.control().execute(() -> proposer.node.ringRegister().propose(next, results::add));
        fixture.cluster.runUntil("decided", () -> !results.isEmpty());
        assertThat(results.get(0)).isInstanceOf(ProposalResult.Decided.class);
        fixture.cluster.runUntil(
                "everywhere",
                () -> fixture.nodes.stream()
                        .allMatch(process -> !process.knownRing().epoch().equals(Epoch.FIRST)));
    }

    /** (f) The round found a lagging owner. The purge still completes without another request. */
    @Test
    void aPurgeBlockedByALaggingOwnerCompletesLater() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(19);
        fixture.put(0, KEY, "dead");
        fixture.isolate(2);
        fixture.delete(0, KEY);
        fixture.run(Duration.ofSeconds(100));
        for (int node = 0; node < 3; node++) {
            fixture.kill(node);
        }
        fixture.cluster.net.heal();
        for (int node = 0; node < 3; node++) {
            fixture.nodes.set(node, fixture.cluster.start(fixture.nodes.get(node).spec));
        }
        fixture.awaitServing();
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).as("after all processes died, too").isTrue();
        assertThat(fixture.get(2, KEY)).isEmpty();
    }

    /** (g) A disk from before the delete is restored after the purge and after the ledger entry has expired. */
    @Test
    void aDiskFromBeforeTheDeleteResurrectsNothing() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(22, "repair.ledgerKeep", "2m");
        fixture.put(0, KEY, "dead");
        fixture.put(0, OTHER_KEY, "alive");
        fixture.run(Duration.ofSeconds(1));
        SimFiles backup = fixture.nodes.get(2).spec.files.crashImage(Crash.syncedOnly());
        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).isTrue();
        assertThat(fixture.isInLedger(0, KEY))
                .as("the ledger entry has expired")
                .isFalse();
        fixture.kill(2);
        fixture.nodes.get(2).spec.files = backup;
        fixture.restart(2);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        ShardTrust trust = fixture.nodes.get(2).node.shards.get(0).trust();
        assertThat(trust.untrusted()).as("it serves again").isEmpty();
        assertThat(fixture.isPurged(KEY)).isTrue();
        assertThat(fixture.read(2, KEY, 1)).isInstanceOf(ReadResult.NotFound.class);
        assertThat(fixture.get(2, OTHER_KEY)).containsExactly("alive");
        assertThat(fixture.storedRecord(2, OTHER_KEY)).isNotNull();
        assertThat(backup.list("quarantine")).as("quarantined, not deleted").hasSize(1);
    }

    /** (g) As before, but the key has been written again. The old value does not become a sibling of the new one. */
    @Test
    void aDiskFromBeforeTheDeleteAddsNoSiblingToARewrittenKey() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(23, "repair.ledgerKeep", "2m");
        fixture.put(0, KEY, "dead");
        fixture.run(Duration.ofSeconds(1));
        SimFiles backup = fixture.nodes.get(2).spec.files.crashImage(Crash.syncedOnly());
        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        fixture.put(1, KEY, "new");
        fixture.run(Duration.ofSeconds(1));
        fixture.kill(2);
        fixture.nodes.get(2).spec.files = backup;
        fixture.restart(2);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        for (int node = 0; node < 3; node++) {
            assertThat(fixture.get(node, KEY)).containsExactly("new");
            assertThat(storedRecord(fixture, node).siblings()).hasSize(1);
        }
    }

    /** (g) All disks are restored. No intact owner remains to check against, so all saved data is served again. */
    @Test
    void aFullyRestoredClusterRecoversAutomatically() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(24, "repair.ledgerKeep", "2m");
        fixture.put(0, KEY, "saved");
        fixture.run(Duration.ofSeconds(1));
        fixture.delete(0, OTHER_KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        for (Process process : fixture.nodes) {
            process.node
                    .control()
                    .execute(() -> process.node.membership().generations().onDamage());
        }
        fixture.run(PurgeFixture.PURGE_CYCLE);
        for (int node = 0; node < 3; node++) {
            assertThat(fixture.get(node, KEY)).containsExactly("saved");
        }
    }

    /**
     * (i) The expiry time is part of the version and equal on every owner. An expired version is purged like a
     * tombstone.
     */
    @Test
    void anExpiredVersionIsPurgedOnEveryOwnerAndNotRepaired() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(20);
        fixture.putExpiring(0, KEY, "dead", Duration.ofSeconds(20));
        fixture.run(Duration.ofSeconds(2));
        KeyRecord expiring = storedRecord(fixture, 0);
        assertThat(fixture.get(1, KEY)).containsExactly("dead");
        fixture.run(Duration.ofSeconds(40));
        assertThat(fixture.get(1, KEY)).isEmpty();
        assertThat(fixture.storedRecord(1, KEY)).as("expired, not old enough").isNotNull();
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).isTrue();
        fixture.deliver(0, 1, KEY, expiring, WriteKind.ANTI_ENTROPY);
        assertThat(fixture.storedRecord(1, KEY)).isNull();
    }
}
