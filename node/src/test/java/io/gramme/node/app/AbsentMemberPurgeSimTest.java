package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.coordinator.ReadResult;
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
        return Objects.requireNonNull(scene.held(0, key));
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
        assertThat(scene.isGone(key)).as("no owner has a record").isTrue();
        assertThat(IntStream.range(0, 3)).as("no ledger entry").noneMatch(node -> scene.isListed(node, key));
        assertThat(scene.read(2, key, 3)).isInstanceOf(ReadResult.NotFound.class);
    }

    @Test
    void purgesThePartitionsThatTheMemberDoesNotOwnAndKeepsTheLedgerUntilItReturns() throws Exception {
        start(FeatureLevel.SPOKEN);
        Key owned = keyWhereAbsentNodeOwns(true);
        scene.put(0, owned, "deleted");
        dieWithHintForNodeTwo(put());
        scene.delete(0, key);
        scene.run(Duration.ofSeconds(20));
        scene.delete(0, owned);
        scene.run(PURGE_AND_EXPIRY);
        assertThat(scene.isGone(key)).isTrue();
        assertThat(IntStream.range(0, 3)).allMatch(node -> scene.isListed(node, key));
        assertThat(scene.isGone(owned)).as("an owner is down").isFalse();

        scene.restart(ABSENT);
        scene.run(Duration.ofSeconds(30));

        assertNothingIsLeft();
    }

    @Test
    void keepsAWriteThatOnlyTheMemberHad() throws Exception {
        start(FeatureLevel.SPOKEN);
        dieWithHintForNodeTwo(concurrentWith(put()));
        scene.delete(0, key);
        scene.run(PURGE_AND_EXPIRY);
        assertThat(scene.isGone(key)).isTrue();

        scene.restart(ABSENT);
        scene.run(Duration.ofSeconds(30));

        assertThat(scene.get(2, key)).containsExactly("concurrent");
    }

    @Test
    void keepsALastWriterWinsTombstoneForTheMembersEarlierWrites() throws Exception {
        start(FeatureLevel.SPOKEN);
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

    @Test
    void repairsARestoredOwnerAsSoonAsItsCopyReachesAnotherOwner() throws Exception {
        scene = PurgeScene.of(31, 4, FeatureLevel.SPOKEN, "repair.ledgerKeep", "1d", "repair.interval", "20s");
        key = keyWhereAbsentNodeOwns(false);
        SimFiles backup = scene.nodes.get(2).spec.files.image(Crash.syncedOnly());
        dieWithHintForNodeTwo(put());
        scene.delete(0, key);
        scene.run(PURGE);
        scene.kill(2);
        scene.nodes.get(2).spec.files = backup;
        scene.nodes.set(2, scene.cluster.start(scene.nodes.get(2).spec));
        scene.run(Duration.ofSeconds(30));
        assertThat(scene.isListed(2, key)).isFalse();

        scene.restart(ABSENT);
        scene.run(Duration.ofSeconds(40));

        assertThat(scene.isGone(key)).isTrue();
        assertThat(scene.isListed(2, key)).as("adopted from another owner").isTrue();
    }

    @Test
    void repairsAnOwnerThatLostItsLedgerEntryBeforeTheOthersDropTheirs() throws Exception {
        start(FeatureLevel.SPOKEN);
        dieWithHintForNodeTwo(put());
        scene.delete(0, key);
        scene.run(PURGE_AND_EXPIRY);
        Storage storage = scene.records(2).storage();
        Storage.Reserved room = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, 0);
        storage.remove(room.reservation(), Space.LEDGER, key, durability -> {});

        scene.restart(ABSENT);
        scene.run(PURGE);

        assertNothingIsLeft();
    }

    @Test
    void waitsForEveryMemberBelowFeatureLevelFour() throws Exception {
        start(FeatureLevel.SPOKEN.atMost(3));
        dieWithHintForNodeTwo(put());
        scene.delete(0, key);
        scene.run(PURGE);
        assertThat(IntStream.range(0, 3)).allMatch(node -> scene.held(node, key) != null);
    }
}
