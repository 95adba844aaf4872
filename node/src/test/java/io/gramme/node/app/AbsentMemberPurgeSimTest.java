package io.gramme.node.app;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.FALLBACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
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
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Purges while a member is down. Nodes 0 to 2 own the test's key, and node 3 dies with a hint of it. */
@Tag("full")
class AbsentMemberPurgeSimTest {
    private static final int ABSENT = 3;
    private static final Duration PURGE_WAIT = Duration.ofSeconds(90);
    private static final Duration PURGE_AND_EXPIRY_WAIT = Duration.ofSeconds(170);

    private PurgeFixture fixture;
    private Key key;

    private void start(FeatureLevel level) throws Exception {
        fixture = PurgeFixture.of(31, 4, level, "repair.ledgerKeep", "1m", "repair.interval", "1d");
        key = findKey(false);
    }

    private Key findKey(boolean ownedByAbsentNode) {
        int absent = RingChangeFixture.index(fixture.nodes.get(ABSENT));
        return IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("cart", "k" + i))
                .filter(candidate -> fixture.ring().ownersOf(candidate).contains(absent) == ownedByAbsentNode)
                .findFirst()
                .orElseThrow();
    }

    /** Writes the key and returns its record. */
    private KeyRecord put() {
        fixture.put(0, key, "deleted");
        return Objects.requireNonNull(fixture.storedRecord(0, key));
    }

    private void killWithHintForNodeTwo(KeyRecord copy) {
        fixture.storeHint(0, ABSENT, RingChangeFixture.index(fixture.nodes.get(2)), key, copy);
        fixture.kill(ABSENT);
    }

    /** Returns a write that reached no owner and is older than the given record's successors. */
    private static KeyRecord concurrentWith(KeyRecord other) {
        Dot dot = new Dot(Actor.of(ABSENT, 0, 999), 1);
        Content content = Content.value(ValueBytes.of("concurrent"), "text/plain", 1);
        Sibling sibling = new Sibling(dot, other.hlc(), content, null, List.of());
        return new KeyRecord(CausalContext.of(dot, other.hlc()), List.of(sibling), other.mode(), List.of());
    }

    private void assertNoRecordOrLedgerEntry() {
        assertThat(fixture.isPurged(key)).as("no owner has a record").isTrue();
        assertThat(IntStream.range(0, 3)).as("no ledger entry").noneMatch(node -> fixture.isInLedger(node, key));
        assertThat(fixture.read(2, key, 3)).isInstanceOf(ReadResult.NotFound.class);
    }

    @Test
    void purgesThePartitionsThatTheMemberDoesNotOwnAndKeepsTheLedgerUntilItReturns() throws Exception {
        start(FeatureLevel.SUPPORTED);
        Key owned = findKey(true);
        fixture.put(0, owned, "deleted");
        killWithHintForNodeTwo(put());
        fixture.delete(0, key);
        fixture.run(Duration.ofSeconds(20));
        fixture.delete(0, owned);
        fixture.run(PURGE_AND_EXPIRY_WAIT);
        assertThat(fixture.isPurged(key)).isTrue();
        assertThat(IntStream.range(0, 3)).allMatch(node -> fixture.isInLedger(node, key));
        assertThat(fixture.isPurged(owned)).as("an owner is down").isFalse();

        fixture.restart(ABSENT);
        fixture.run(Duration.ofSeconds(30));

        assertNoRecordOrLedgerEntry();
    }

    @Test
    void keepsAWriteThatOnlyTheMemberHad() throws Exception {
        start(FeatureLevel.SUPPORTED);
        killWithHintForNodeTwo(concurrentWith(put()));
        fixture.delete(0, key);
        fixture.run(PURGE_AND_EXPIRY_WAIT);
        assertThat(fixture.isPurged(key)).isTrue();

        fixture.restart(ABSENT);
        fixture.run(Duration.ofSeconds(30));

        assertThat(fixture.get(2, key)).containsExactly("concurrent");
    }

    @Test
    void keepsAWriteThatOnlyTheMemberHadIfItsLogIsDamagedElsewhere() throws Exception {
        start(FeatureLevel.SUPPORTED);
        fixture.put(ABSENT, findKey(true), "to be damaged");
        killWithHintForNodeTwo(concurrentWith(put()));
        fixture.nodes.get(ABSENT).spec.files.flipBitsInLog("to be damaged");
        fixture.delete(0, key);
        fixture.run(PURGE_AND_EXPIRY_WAIT);
        assertThat(fixture.isPurged(key)).isTrue();

        fixture.restart(ABSENT);
        fixture.run(Duration.ofSeconds(30));

        assertThat(fixture.nodes.get(ABSENT).alarms()).anyMatch(text -> text.contains("log is damaged"));
        assertThat(fixture.get(2, key)).containsExactly("concurrent");
    }

    @Test
    void keepsALastWriterWinsTombstoneForTheMembersEarlierWrites() throws Exception {
        start(FeatureLevel.SUPPORTED);
        Node first = fixture.nodes.get(0).node;
        first.control()
                .execute(() -> first.bucketEditor(0)
                        .replace(key.bucket(), LastWriterSimTest.LWW, Deadline.NONE, edited -> {}));
        fixture.run(Duration.ofSeconds(3));
        KeyRecord value = put();
        assertThat(value.mode()).isEqualTo(SiblingsMode.LWW);
        killWithHintForNodeTwo(concurrentWith(value));
        fixture.delete(0, key);
        fixture.run(PURGE_WAIT);

        fixture.restart(ABSENT);
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.read(2, key, 3)).isInstanceOf(ReadResult.NotFound.class);
    }

    @Test
    void keepsAnExpiredDocumentWhoseRenewalOnlyTheMemberHas() {
        DocumentFixture document =
                new DocumentFixture(4, "replication.r", "1", "repair.purgeAfter", "1m", "repair.interval", "20s");
        document.put("{'user':'ann'}").ttl(Duration.ofSeconds(60)).w(3).succeedsAt(A);
        SimFiles backup = document.node(A).spec.files.crashImage(Crash.syncedOnly());
        document.isolate(A, FALLBACK);
        document.run(Duration.ofSeconds(20));
        document.patch("{'renew':true}").ttl(Duration.ofDays(1)).w(2).succeedsAt(A);
        document.node(FALLBACK).kill();
        document.node(A).kill();
        document.node(A).spec.files = backup;
        document.heal();
        document.start(A);
        document.run(PurgeFixture.PURGE_CYCLE);

        document.start(FALLBACK);
        document.run(Duration.ofSeconds(30));

        assertThat(document.awaitConverged()).isEqualTo("{'user':'ann'}");
    }

    /** Purges the key while the member is down, and returns the owners' disks from before it was written. */
    private List<SimFiles> purgeWithLongLedger(String repairInterval) throws Exception {
        fixture = PurgeFixture.of(
                31, 4, FeatureLevel.SUPPORTED, "repair.ledgerKeep", "1d", "repair.interval", repairInterval);
        key = findKey(false);
        List<SimFiles> backups = IntStream.range(0, 3)
                .mapToObj(node -> fixture.nodes.get(node).spec.files.crashImage(Crash.syncedOnly()))
                .toList();
        killWithHintForNodeTwo(put());
        fixture.delete(0, key);
        fixture.run(PURGE_WAIT);
        assertThat(fixture.isPurged(key)).isTrue();
        return backups;
    }

    private void restoreUntilTrusted(int node, SimFiles backup) throws Exception {
        fixture.kill(node);
        fixture.nodes.get(node).spec.files = backup;
        fixture.nodes.set(node, fixture.cluster.start(fixture.nodes.get(node).spec));
        fixture.run(Duration.ofSeconds(30));
        assertThat(fixture.nodes.get(node).node.shards.get(0).trust().untrusted())
                .doesNotContain(fixture.ring().partition(key));
    }

    private void removeLedgerEntry(int node) {
        Storage storage = fixture.records(node).storage();
        Storage.Reserved reserved = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, 0);
        storage.remove(reserved.reservation(), KeySpace.LEDGER, key, durability -> {});
    }

    @Test
    void keepsTheDeleteWhenEveryOwnerIsRestoredInTurn() throws Exception {
        List<SimFiles> backups = purgeWithLongLedger("1d");
        for (int node = 0; node < 3; node++) {
            restoreUntilTrusted(node, backups.get(node));
        }

        fixture.restart(ABSENT);
        fixture.run(Duration.ofSeconds(30));

        assertThat(fixture.read(2, key, 1)).isInstanceOf(ReadResult.NotFound.class);
        assertThat(fixture.read(2, key, 3)).isInstanceOf(ReadResult.NotFound.class);
    }

    @Test
    void copiesEveryLedgerPageAfterDamage() throws Exception {
        start(FeatureLevel.SUPPORTED);
        int partition = fixture.ring().partition(key);
        List<Key> keys = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> Key.of("cart", "x".repeat(500) + i))
                .filter(candidate -> fixture.ring().partition(candidate) == partition)
                .limit(80)
                .toList();
        fixture.kill(ABSENT);
        for (Key writtenKey : keys) {
            fixture.put(0, writtenKey, "deleted");
            fixture.delete(0, writtenKey);
        }
        fixture.run(PURGE_WAIT);
        for (Key purgedKey : keys) {
            key = purgedKey;
            removeLedgerEntry(2);
        }

        Node damaged = fixture.nodes.get(2).node;
        damaged.control().execute(() -> damaged.shards.trust().onLogDamage());
        fixture.run(Duration.ofSeconds(30));

        assertThat(keys).allMatch(repairedKey -> fixture.isInLedger(2, repairedKey));
    }

    @Test
    void givesANewOwnerAnEntryThatOnlyOneOwnerHas() throws Exception {
        purgeWithLongLedger("1d");
        int partition = fixture.ring().partition(key);
        int transferSource = fixture.ring().current(partition).owner(partition % 3);
        int replaced = IntStream.range(0, 3)
                .filter(node -> RingChangeFixture.index(fixture.nodes.get(node)) != transferSource)
                .findFirst()
                .orElseThrow();
        IntStream.range(0, 3).filter(node -> node != replaced).forEach(this::removeLedgerEntry);
        SimCluster.Spec spec = new SimCluster.Spec("n5", 7472, PurgeFixture.PORTS);
        SimCluster.Process joining = fixture.cluster.start(spec);
        fixture.cluster.runUntil("the new node has the ring", () -> joining.ring() != null);
        fixture.nodes.add(joining);

        Edit replace = new Edit.Replace(
                RingChangeFixture.index(fixture.nodes.get(replaced)), RingChangeFixture.asJoiningNode(joining));
        RingChangeFixture.commit(fixture.cluster, fixture.nodes.get(2), new PlanRequest(List.of(replace), false));
        fixture.cluster.runUntil(
                "the partition has moved",
                () -> fixture.ring().target(partition).isEmpty());

        assertThat(fixture.isInLedger(4, key)).isTrue();
    }

    @Test
    void repairsAnOwnerThatLostItsLedgerEntryAsSoonAsItsCopyReachesAnotherOwner() throws Exception {
        purgeWithLongLedger("20s");
        removeLedgerEntry(2);

        fixture.restart(ABSENT);
        fixture.run(Duration.ofSeconds(40));

        assertThat(fixture.isPurged(key)).isTrue();
        assertThat(fixture.isInLedger(2, key)).as("adopted from another owner").isTrue();
    }

    @Test
    void repairsAnOwnerThatLostItsLedgerEntryBeforeTheOthersDropTheirs() throws Exception {
        start(FeatureLevel.SUPPORTED);
        killWithHintForNodeTwo(put());
        fixture.delete(0, key);
        fixture.run(PURGE_AND_EXPIRY_WAIT);
        removeLedgerEntry(2);

        fixture.restart(ABSENT);
        fixture.run(PURGE_WAIT);

        assertNoRecordOrLedgerEntry();
    }

    @Test
    void waitsForEveryMemberBelowFeatureLevelFour() throws Exception {
        start(FeatureLevel.SUPPORTED.atMost(3));
        killWithHintForNodeTwo(put());
        fixture.delete(0, key);
        fixture.run(PURGE_WAIT);
        assertThat(IntStream.range(0, 3)).allMatch(node -> fixture.storedRecord(node, key) != null);
    }

    private void damageLedgerEntry(int node) {
        PurgeFixture.damageLedgerEntry(fixture.records(node).storage(), key);
    }

    @Test
    void anOwnerWithAnUnreadableEntryRejectsALateHintUntilTheEntryIsRepaired() throws Exception {
        purgeWithLongLedger("1d");
        damageLedgerEntry(2);

        fixture.restart(ABSENT);
        fixture.run(Duration.ofSeconds(20));

        assertThat(fixture.isPurged(key)).isTrue();
        assertThat(fixture.records(2).purgedRecord(key)).isNotNull();
        assertThat(fixture.nodes.get(ABSENT).node.shards.get(0).hasHints()).isFalse();
    }

    @Test
    void anOwnerWithAnUnreadableEntryDoesNotCountInReadsUntilTheEntryIsRepaired() throws Exception {
        purgeWithLongLedger("1d");
        for (int coordinator : List.of(2, 0)) {
            damageLedgerEntry(2);
            assertThat(fixture.read(coordinator, key, 3)).isInstanceOf(RequestFailure.class);

            fixture.run(Duration.ofSeconds(40));
            assertThat(fixture.read(coordinator, key, 3)).isInstanceOf(ReadResult.NotFound.class);
        }
    }

    @Test
    void aWriteOverAnUnreadableEntryIsBasedOnAnotherOwnersEntry() throws Exception {
        purgeWithLongLedger("1d");
        CausalContext purged =
                Objects.requireNonNull(fixture.records(2).purgedRecord(key)).context();
        damageLedgerEntry(2);

        fixture.put(2, key, "new");

        assertThat(Objects.requireNonNull(fixture.storedRecord(2, key))
                        .context()
                        .covers(purged))
                .isTrue();
    }

    @Test
    void dropsAnUnreadableEntryOnlyAfterAllOwnersConfirmThatTheyLackIt() throws Exception {
        purgeWithLongLedger("1d");
        removeLedgerEntry(0);
        removeLedgerEntry(1);
        damageLedgerEntry(2);
        fixture.run(Duration.ofSeconds(1));
        fixture.kill(1);
        fixture.read(2, key, 1);
        fixture.run(Duration.ofSeconds(40));
        assertThat(fixture.isInLedger(2, key)).isTrue();

        fixture.restart(1);
        fixture.run(Duration.ofSeconds(40));

        assertNoRecordOrLedgerEntry();
    }
}
