package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Purges while a member is down. Nodes 0 to 2 own the test's key, and node 3 dies with a hint of it. */
class AbsentMemberPurgeSimTest {
    private static final int ABSENT = 3;
    private static final Duration PURGE = Duration.ofSeconds(90);
    private static final Duration PURGE_AND_EXPIRY = Duration.ofSeconds(170);

    private PurgeScene scene;
    private Key key;

    private void start(FeatureLevel level) throws Exception {
        scene = PurgeScene.of(31, 4, level, "repair.ledgerKeep", "1m", "repair.interval", "1d");
        key = keyWhereAbsentNodeOwns(false);
    }

    private Key keyWhereAbsentNodeOwns(boolean owns) {
        int absent = RingMoves.index(scene.nodes.get(ABSENT));
        return IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("cart", "k" + i))
                .filter(each -> scene.ring().lookup(each).contains(absent) == owns)
                .findFirst()
                .orElseThrow();
    }

    /** Writes the key and returns its record. */
    private KeyRecord put() {
        scene.put(0, key, "deleted");
        return Objects.requireNonNull(scene.storedRecord(0, key));
    }

    private void dieWithHintForNodeTwo(KeyRecord copy) {
        scene.keepAsHint(0, ABSENT, RingMoves.index(scene.nodes.get(2)), key, copy);
        scene.kill(ABSENT);
    }

    /** Returns a write that reached no owner and is older than the given record's successors. */
    private static KeyRecord concurrentWith(KeyRecord other) {
        Dot dot = new Dot(Actor.of(ABSENT, 0, 999), 1);
        Content content = Content.value(ValueBytes.of("concurrent"), "text/plain", 1);
        Sibling sibling = new Sibling(dot, other.hlc(), content, null, List.of());
        return new KeyRecord(CausalContext.of(dot, other.hlc()), List.of(sibling), other.mode(), List.of());
    }

    private void assertNothingIsLeft() {
        assertThat(scene.isPurged(key)).as("no owner has a record").isTrue();
        assertThat(IntStream.range(0, 3)).as("no ledger entry").noneMatch(node -> scene.isListed(node, key));
        assertThat(scene.read(2, key, 3)).isInstanceOf(ReadResult.NotFound.class);
    }

    @Test
    void purgesThePartitionsThatTheMemberDoesNotOwnAndKeepsTheLedgerUntilItReturns() throws Exception {
        start(FeatureLevel.SUPPORTED);
        Key owned = keyWhereAbsentNodeOwns(true);
        scene.put(0, owned, "deleted");
        dieWithHintForNodeTwo(put());
        scene.delete(0, key);
        scene.run(Duration.ofSeconds(20));
        scene.delete(0, owned);
        scene.run(PURGE_AND_EXPIRY);
        assertThat(scene.isPurged(key)).isTrue();
        assertThat(IntStream.range(0, 3)).allMatch(node -> scene.isListed(node, key));
        assertThat(scene.isPurged(owned)).as("an owner is down").isFalse();

        scene.restart(ABSENT);
        scene.run(Duration.ofSeconds(30));

        assertNothingIsLeft();
    }

    @Test
    void keepsAWriteThatOnlyTheMemberHad() throws Exception {
        start(FeatureLevel.SUPPORTED);
        dieWithHintForNodeTwo(concurrentWith(put()));
        scene.delete(0, key);
        scene.run(PURGE_AND_EXPIRY);
        assertThat(scene.isPurged(key)).isTrue();

        scene.restart(ABSENT);
        scene.run(Duration.ofSeconds(30));

        assertThat(scene.get(2, key)).containsExactly("concurrent");
    }

    @Test
    void keepsALastWriterWinsTombstoneForTheMembersEarlierWrites() throws Exception {
        start(FeatureLevel.SUPPORTED);
        Node first = scene.nodes.get(0).node;
        first.control().execute(() -> first.bucketEditor(0).replace(key.bucket(), LastWriterSimTest.LWW, edited -> {}));
        scene.run(Duration.ofSeconds(3));
        KeyRecord value = put();
        assertThat(value.mode()).isEqualTo(SiblingsMode.LWW);
        dieWithHintForNodeTwo(concurrentWith(value));
        scene.delete(0, key);
        scene.run(PURGE);

        scene.restart(ABSENT);
        scene.run(Duration.ofSeconds(10));

        assertThat(scene.read(2, key, 3)).isInstanceOf(ReadResult.NotFound.class);
    }

    /** Purges the key while the member is down, and returns the owners' disks from before it was written. */
    private List<SimFiles> purgeWithLongLedger(String repairInterval) throws Exception {
        scene = PurgeScene.of(
                31, 4, FeatureLevel.SUPPORTED, "repair.ledgerKeep", "1d", "repair.interval", repairInterval);
        key = keyWhereAbsentNodeOwns(false);
        List<SimFiles> backups = IntStream.range(0, 3)
                .mapToObj(node -> scene.nodes.get(node).spec.files.image(Crash.syncedOnly()))
                .toList();
        dieWithHintForNodeTwo(put());
        scene.delete(0, key);
        scene.run(PURGE);
        assertThat(scene.isPurged(key)).isTrue();
        return backups;
    }

    private void restoreUntilTrusted(int node, SimFiles backup) throws Exception {
        scene.kill(node);
        scene.nodes.get(node).spec.files = backup;
        scene.nodes.set(node, scene.cluster.start(scene.nodes.get(node).spec));
        scene.run(Duration.ofSeconds(30));
        assertThat(scene.nodes.get(node).node.shards.get(0).trust().untrusted())
                .doesNotContain(scene.ring().partition(key));
    }

    private void loseEntry(int node) {
        Storage storage = scene.records(node).storage();
        Storage.Reserved reserved = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, 0);
        storage.remove(reserved.reservation(), Space.LEDGER, key, durability -> {});
    }

    @Test
    void keepsTheDeleteWhenEveryOwnerIsRestoredInTurn() throws Exception {
        List<SimFiles> backups = purgeWithLongLedger("1d");
        for (int node = 0; node < 3; node++) {
            restoreUntilTrusted(node, backups.get(node));
        }

        scene.restart(ABSENT);
        scene.run(Duration.ofSeconds(30));

        assertThat(scene.read(2, key, 1)).isInstanceOf(ReadResult.NotFound.class);
        assertThat(scene.read(2, key, 3)).isInstanceOf(ReadResult.NotFound.class);
    }

    @Test
    void copiesEveryLedgerPageAfterDamage() throws Exception {
        start(FeatureLevel.SUPPORTED);
        int partition = scene.ring().partition(key);
        List<Key> keys = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> Key.of("cart", "x".repeat(500) + i))
                .filter(each -> scene.ring().partition(each) == partition)
                .limit(80)
                .toList();
        scene.kill(ABSENT);
        for (Key each : keys) {
            scene.put(0, each, "deleted");
            scene.delete(0, each);
        }
        scene.run(PURGE);
        for (Key each : keys) {
            key = each;
            loseEntry(2);
        }

        Node damaged = scene.nodes.get(2).node;
        damaged.control().execute(() -> damaged.shards.trust().onLogDamage());
        scene.run(Duration.ofSeconds(30));

        assertThat(keys).allMatch(each -> scene.isListed(2, each));
    }

    @Test
    void givesANewOwnerAnEntryThatOnlyOneOwnerHas() throws Exception {
        purgeWithLongLedger("1d");
        int partition = scene.ring().partition(key);
        int streaming = scene.ring().current(partition).owner(partition % 3);
        int replaced = IntStream.range(0, 3)
                .filter(node -> RingMoves.index(scene.nodes.get(node)) != streaming)
                .findFirst()
                .orElseThrow();
        IntStream.range(0, 3).filter(node -> node != replaced).forEach(this::loseEntry);
        SimCluster.Spec spec = new SimCluster.Spec("n5", 7472, PurgeScene.PORTS);
        spec.maxLevel = FeatureLevel.SUPPORTED;
        SimCluster.Process joining = scene.cluster.start(spec);
        scene.cluster.runUntil("the new node has the ring", () -> joining.ring() != null);
        scene.nodes.add(joining);

        Edit replace = new Edit.Replace(RingMoves.index(scene.nodes.get(replaced)), RingMoves.card(joining));
        RingMoves.commit(scene.cluster, scene.nodes.get(2), new PlanRequest(List.of(replace), false));
        scene.cluster.runUntil(
                "the partition has moved", () -> scene.ring().target(partition).isEmpty());

        assertThat(scene.isListed(4, key)).isTrue();
    }

    @Test
    void repairsAnOwnerThatLostItsLedgerEntryAsSoonAsItsCopyReachesAnotherOwner() throws Exception {
        purgeWithLongLedger("20s");
        loseEntry(2);

        scene.restart(ABSENT);
        scene.run(Duration.ofSeconds(40));

        assertThat(scene.isPurged(key)).isTrue();
        assertThat(scene.isListed(2, key)).as("adopted from another owner").isTrue();
    }

    @Test
    void repairsAnOwnerThatLostItsLedgerEntryBeforeTheOthersDropTheirs() throws Exception {
        start(FeatureLevel.SUPPORTED);
        dieWithHintForNodeTwo(put());
        scene.delete(0, key);
        scene.run(PURGE_AND_EXPIRY);
        loseEntry(2);

        scene.restart(ABSENT);
        scene.run(PURGE);

        assertNothingIsLeft();
    }

    @Test
    void waitsForEveryMemberBelowFeatureLevelFour() throws Exception {
        start(FeatureLevel.SUPPORTED.atMost(3));
        dieWithHintForNodeTwo(put());
        scene.delete(0, key);
        scene.run(PURGE);
        assertThat(IntStream.range(0, 3)).allMatch(node -> scene.storedRecord(node, key) != null);
    }

    private void damageEntry(int node) {
        PurgeScene.damageLedgerEntry(scene.records(node).storage(), key);
    }

    @Test
    void anOwnerWithAnUnreadableEntryRefusesALateHintUntilTheEntryIsRepaired() throws Exception {
        purgeWithLongLedger("1d");
        damageEntry(2);

        scene.restart(ABSENT);
        scene.run(Duration.ofSeconds(20));

        assertThat(scene.isPurged(key)).isTrue();
        assertThat(scene.records(2).purged(key)).isNotNull();
        assertThat(scene.nodes.get(ABSENT).node.shards.get(0).hasHints()).isFalse();
    }

    @Test
    void anOwnerWithAnUnreadableEntryDoesNotCountInReadsUntilTheEntryIsRepaired() throws Exception {
        purgeWithLongLedger("1d");
        for (int coordinator : List.of(2, 0)) {
            damageEntry(2);
            assertThat(scene.read(coordinator, key, 3)).isInstanceOf(RequestFailure.class);

            scene.run(Duration.ofSeconds(40));
            assertThat(scene.read(coordinator, key, 3)).isInstanceOf(ReadResult.NotFound.class);
        }
    }

    @Test
    void aWriteOverAnUnreadableEntryIsBasedOnAnotherOwnersEntry() throws Exception {
        purgeWithLongLedger("1d");
        CausalContext purged =
                Objects.requireNonNull(scene.records(2).purged(key)).context();
        damageEntry(2);

        scene.put(2, key, "new");

        assertThat(Objects.requireNonNull(scene.storedRecord(2, key)).context().covers(purged))
                .isTrue();
    }

    @Test
    void dropsAnUnreadableEntryOnlyOnceAllOwnersHaveShownThatTheyLackIt() throws Exception {
        purgeWithLongLedger("1d");
        loseEntry(0);
        loseEntry(1);
        damageEntry(2);
        scene.run(Duration.ofSeconds(1));
        scene.kill(1);
        scene.read(2, key, 1);
        scene.run(Duration.ofSeconds(40));
        assertThat(scene.isListed(2, key)).isTrue();

        scene.restart(1);
        scene.run(Duration.ofSeconds(40));

        assertNothingIsLeft();
    }
}
