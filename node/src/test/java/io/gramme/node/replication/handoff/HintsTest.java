package io.gramme.node.replication.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.store.causality.ActorMarker;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HintsTest {
    private static final KeyRecord ONE = HandoffNode.record(1, "one");
    private static final KeyRecord TWO = HandoffNode.record(2, "two");

    @Test
    void mergesTheHintsOfAKeyForAllTheirOwners() {
        HandoffNode node = new HandoffNode();
        var key = node.unownedKey(0);
        assertThat(node.hints.lookup(key)).isEqualTo(HintStore.Missing.MISSING);
        assertThat(node.storeHint(key, ONE, 4)).isEqualTo(new HintStore.Stored(null));
        node.storeHint(key, TWO, 2, 4);
        HintStore.Hint hint = (HintStore.Hint) node.hints.lookup(key);
        assertThat(hint.stored()).isEqualTo(StoredRecord.unmarked(KeyRecord.merge(ONE, TWO)));
        assertThat(hint.owners()).containsExactly(2, 4);
        assertThat(node.hints.counts().pending()).isEqualTo(1);
        assertThat(node.hints.totalsByTarget()).extracting(HintTarget::node).containsExactly(2, 4);
    }

    @Test
    void acknowledgesAfterTheSyncAndAtOnceWhenNothingIsNew() {
        HandoffNode node = new HandoffNode();
        var key = node.unownedKey(0);
        List<Durability> durabilities = new ArrayList<>();
        node.hints.merge(key, ONE, node.recipients(key, 4), durabilities::add);
        assertThat(node.hints.merge(key, ONE, node.recipients(key, 4), durabilities::add))
                .isEqualTo(new HintStore.Stored(null));
        assertThat(durabilities).isEmpty();
        node.runFor(10);
        assertThat(durabilities).containsExactly(Durability.DURABLE, Durability.DURABLE);
        assertThat(node.hints.merge(key, ONE, node.recipients(key, 4), durabilities::add))
                .isEqualTo(new HintStore.Stored(Durability.DURABLE));
        assertThat(durabilities).hasSize(2);
    }

    @Test
    void aRestartFindsAndCountsSyncedHints() {
        HandoffNode node = new HandoffNode();
        for (int i = 0; i < 20; i++) {
            node.storeHint(
                    node.unownedKey(i),
                    ONE,
                    node.ring.ownersOf(node.unownedKey(i)).toArray());
        }
        node.runFor(7_000);
        List<HintTarget> before = node.hints.totalsByTarget();
        long bytes = node.pendingBytes;
        node.storeHint(node.unownedKey(20), ONE, 4);
        node.restart();
        node.runFor(10);
        assertThat(node.hints.totalsByTarget()).isEqualTo(before);
        assertThat(before).allMatch(target -> target.oldestAgeSeconds() == 7);
        assertThat(before.stream().mapToLong(HintTarget::pending).sum()).isEqualTo(60);
        assertThat(node.pendingHints).isEqualTo(20);
        assertThat(node.pendingBytes).isEqualTo(bytes);
        assertThat(node.hints.lookup(node.unownedKey(20))).isEqualTo(HintStore.Missing.MISSING);
    }

    @Test
    void aRestartDropsACorruptHintButKeepsOneWhoseReadFailed() {
        HandoffNode node = new HandoffNode();
        var corrupt = node.unownedKey(0);
        var unreadable = node.unownedKey(1);
        node.storeHint(corrupt, ONE, 4);
        node.storeHint(unreadable, ONE, 4);
        node.runFor(10);
        node.restart();
        node.storage.failReads(KeySpace.HINT, corrupt, new Storage.Unreadable("the checksum is wrong", true));
        node.storage.failReads(KeySpace.HINT, unreadable, new Storage.Unreadable("input/output error"));
        node.runFor(10);
        assertThat(node.hints.lookup(corrupt)).isEqualTo(HintStore.Missing.MISSING);
        assertThat(node.hints.lookup(unreadable)).isInstanceOf(HintStore.ReadFailed.class);
        assertThat(node.droppedHints).isEqualTo(1);
        assertThat(node.pendingHints).isZero();
        assertThat(node.duePartitions).contains(node.ring.partition(corrupt));
    }

    @Test
    void aHintThatArrivesBeforeItsPartitionIsCountedIsCountedOnce() {
        HandoffNode node = new HandoffNode();
        var key = node.unownedKey(0);
        node.storeHint(key, ONE, 4);
        node.runFor(10);
        node.restart();
        node.storeHint(key, TWO, 3);
        node.runFor(10);
        assertThat(node.hints.counts().pending()).isEqualTo(1);
        assertThat(node.pendingHints).isEqualTo(1);
        assertThat(node.hints.totalsByTarget()).extracting(HintTarget::pending).containsExactly(1L, 1L);
    }

    @Test
    void aFullStoreRefusesHintsCountsThemAndMarksTheirPartitions() {
        HandoffNode node = new HandoffNode(new HandoffSettings(60, 1_000, true));
        var first = node.unownedKey(0);
        var second = node.unownedKey(1);
        node.storeHint(first, ONE, 4);
        assertThat(node.hints.counts().bytes()).isBetween(1L, 60L);
        assertThat(node.storeHint(second, ONE, 4)).isEqualTo(HintStore.Full.FULL);
        assertThat(node.storeHint(first, TWO, 4)).isEqualTo(HintStore.Full.FULL);
        assertThat(node.hints.reserve(60)).isEqualTo(HintStore.Full.FULL);
        assertThat(node.refusedHints).isEqualTo(3);
        assertThat(node.duePartitions).containsExactly(node.ring.partition(second), node.ring.partition(first));
        assertThat(((HintStore.Hint) node.hints.lookup(first)).stored().record())
                .isEqualTo(ONE);
        assertThat(node.hints.lookup(second)).isEqualTo(HintStore.Missing.MISSING);
        assertThat(node.storeHint(first, ONE, 4)).isInstanceOf(HintStore.Stored.class);
    }

    @Test
    void aHintKeepsItsMarkerUntilAMergeRevealsALostWriteOfThisNode() {
        HandoffNode node = new HandoffNode();
        var key = node.unownedKey(0);
        StoredRecord marked = new StoredRecord(new ActorMarker(5, 0), ONE);
        HintStore.Reserved reserved = (HintStore.Reserved) node.hints.reserve(1_000);
        node.hints.store(reserved.reservation(), key, marked, node.recipients(key, 1, 2, 3), durability -> {});
        node.storeHint(key, TWO, 4);
        HintStore.Hint hint = (HintStore.Hint) node.hints.lookup(key);
        assertThat(hint.stored().marker()).isEqualTo(marked.marker());
        assertThat(hint.owners()).containsExactly(1, 2, 3, 4);
        node.storeHint(key, HandoffNode.record(HandoffNode.SELF, "forgotten"), 4);
        assertThat(((HintStore.Hint) node.hints.lookup(key)).stored().marker()).isNull();
    }
}
