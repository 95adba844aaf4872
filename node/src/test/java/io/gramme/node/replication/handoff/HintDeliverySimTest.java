package io.gramme.node.replication.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.ReplicaSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HintDeliverySimTest {
    private static final KeyRecord ONE = HandoffNode.record(1, "one");
    private static final KeyRecord TWO = HandoffNode.record(2, "two");

    private static int owner(HandoffNode node, Key key, int slot) {
        return node.ring.ownersOf(key).owner(slot);
    }

    @Test
    void deliversOnceTheOwnerHasBeenAliveForASecondAndThenStopsItsTimer() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        int owner = owner(node, key, 0);
        node.markDead(owner);
        node.storeHint(key, ONE, owner);
        node.runFor(20_000);
        assertThat(node.sent).isEmpty();
        node.markAlive(owner);
        node.runFor(900);
        assertThat(node.sent).isEmpty();
        node.runFor(2_000);
        assertThat(node.peerRecord(owner, key)).isEqualTo(ONE);
        assertThat(node.sent).hasSize(1);
        ReplicaWrite write = node.sent.get(0);
        assertThat(write.kind()).isEqualTo(WriteKind.HINT_DELIVERY);
        assertThat(write.isHint()).isFalse();
        assertThat(write.replicaSetVersion().ringEpoch()).isEqualTo(node.ring.epoch());
        assertThat(node.countHintsByScan()).isZero();
        assertThat(node.replayedHints).isEqualTo(1);
        assertThat(node.pendingHints).isZero();
        assertThat(node.pendingBytes).isZero();
        node.runFor(1_000);
        assertThat(node.loop.queuedEventCount())
                .as("timers while there is no work")
                .isZero();
    }

    @Test
    void deliversNothingToAFlappingOwner() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        int owner = owner(node, key, 0);
        node.storeHint(key, ONE, owner);
        for (int i = 0; i < 20; i++) {
            node.markAlive(owner);
            node.runFor(700);
            node.markDead(owner);
            node.runFor(1);
        }
        assertThat(node.sent).isEmpty();
    }

    @Test
    void keepsAHintForTheOwnersThatDidNotAcknowledge() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        int liveOwner = owner(node, key, 0);
        int downOwner = owner(node, key, 1);
        node.markAlive(liveOwner);
        node.storeHint(key, ONE, liveOwner, downOwner);
        node.runFor(3_000);
        assertThat(node.peerRecord(liveOwner, key)).isEqualTo(ONE);
        assertThat(node.hintedOwners(key)).containsExactly(downOwner);
        node.restart();
        node.markAlive(downOwner);
        node.runFor(3_000);
        assertThat(node.peerRecord(downOwner, key)).isEqualTo(ONE);
        assertThat(node.sent).hasSize(2);
        assertThat(node.countHintsByScan()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deliversToTheCurrentOwnersIfTheOwnerWasReplaced(boolean oldOwnerIsBack) {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        ReplicaSet replicaSet = node.ring.ownersOf(key);
        int replaced = replicaSet.owner(0);
        int successor = node.ring.fallbacks(node.ring.partition(key))[0] == HandoffNode.SELF
                ? node.ring.fallbacks(node.ring.partition(key))[1]
                : node.ring.fallbacks(node.ring.partition(key))[0];
        node.storeHint(key, ONE, replaced);
        node.runFor(2_000);
        node.setReplicaSets(key, ReplicaSet.of(successor, replicaSet.owner(1), replicaSet.owner(2)), ReplicaSet.EMPTY);
        node.markAlive(successor);
        if (oldOwnerIsBack) {
            node.markAlive(replaced);
        }
        node.runFor(4_000);
        assertThat(node.peerRecord(successor, key)).isEqualTo(ONE);
        assertThat(node.peerRecord(replaced, key)).isNull();
        assertThat(node.hintedOwners(key)).containsExactlyInAnyOrder(replicaSet.owner(1), replicaSet.owner(2));
        node.markAlive(replicaSet.owner(1), replicaSet.owner(2));
        node.runFor(4_000);
        assertThat(node.countHintsByScan()).isZero();
    }

    @Test
    void alsoDeliversToTheFutureOwner() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        ReplicaSet replicaSet = node.ring.ownersOf(key);
        node.setReplicaSets(key, replicaSet, ReplicaSet.of(HandoffNode.SELF, replicaSet.owner(1), replicaSet.owner(2)));
        node.markAlive(replicaSet.owner(0));
        node.storeHint(key, ONE, replicaSet.owner(0));
        node.runFor(5_000);
        assertThat(node.peerRecord(replicaSet.owner(0), key)).isEqualTo(ONE);
        RecordStore.Present ownCopy = (RecordStore.Present) node.records.lookup(KeySpace.LIVE, key);
        assertThat(ownCopy.stored().record()).isEqualTo(ONE);
        assertThat(ownCopy.stored().marker()).isNull();
        assertThat(node.countHintsByScan()).isZero();
    }

    @Test
    void keepsAHintThatChangedInFlightUntilTheChangeIsDelivered() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        int owner = owner(node, key, 0);
        node.markAlive(owner);
        BiFunction<Integer, ReplicaWrite, PeerOutcome> defaultResponder = node.responder;
        node.responder = (to, write) -> {
            PeerOutcome ack = defaultResponder.apply(to, write);
            node.responder = defaultResponder;
            node.storeHint(key, TWO, owner);
            return ack;
        };
        node.storeHint(key, ONE, owner);
        while (node.sent.isEmpty()) {
            node.runFor(10);
        }
        node.runFor(20);
        assertThat(node.peerRecord(owner, key)).isEqualTo(ONE);
        assertThat(node.hintedOwners(key)).containsExactly(owner);
        node.runFor(3_000);
        assertThat(node.peerRecord(owner, key)).isEqualTo(KeyRecord.merge(ONE, TWO));
        assertThat(node.countHintsByScan()).isZero();
    }

    @Test
    void keepsAHintUntilItIsAcknowledgedAsDurable() {
        for (PeerOutcome outcome : new PeerOutcome[] {
            Failure.TimedOut.TIMED_OUT,
            Failure.ConnectionLost.LOST,
            Failure.Unreachable.UNREACHABLE,
            new Failure.Refused(new Refusal.NotServed(Refusal.Reason.OVERLOADED)),
            new WriteAck(WriteStatus.STORED, false),
            new WriteAck(WriteStatus.DISK_FULL, false),
            new WriteAck(WriteStatus.UNREADABLE, false)
        }) {
            HandoffNode node = new HandoffNode();
            Key key = node.unownedKey(0);
            int owner = owner(node, key, 0);
            node.markAlive(owner);
            BiFunction<Integer, ReplicaWrite, PeerOutcome> defaultResponder = node.responder;
            node.responder = (to, write) -> outcome;
            node.storeHint(key, ONE, owner);
            node.runFor(4_100);
            assertThat(node.sent).as("%s", outcome).hasSizeBetween(1, 3);
            assertThat(node.hintedOwners(key)).as("%s", outcome).containsExactly(owner);
            node.responder = defaultResponder;
            node.runFor(12_000);
            assertThat(node.peerRecord(owner, key)).as("%s", outcome).isEqualTo(ONE);
            assertThat(node.countHintsByScan()).as("%s", outcome).isZero();
        }
    }

    @Test
    void underSyncIntervalAnAcknowledgementCountsAsItDoesForWrites() {
        HandoffNode node = new HandoffNode(new HandoffSettings(1 << 20, 3_600_000, false));
        Key key = node.unownedKey(0);
        int owner = owner(node, key, 0);
        node.markAlive(owner);
        node.responder = (to, write) -> new WriteAck(WriteStatus.STORED, false);
        node.storeHint(key, ONE, owner);
        node.runFor(3_000);
        assertThat(node.countHintsByScan()).isZero();
    }

    @Test
    void aNearlyFullStoreDropsOnlyHintsThatEnoughOwnersHave() {
        HandoffNode node = new HandoffNode(new HandoffSettings(90, 3_600_000, true));
        Key replicatedKey = node.unownedKey(0);
        Key unreplicatedKey = node.unownedKey(1);
        int downOwner = owner(node, replicatedKey, 2);
        node.markAlive(owner(node, replicatedKey, 0), owner(node, replicatedKey, 1));
        node.storeHint(replicatedKey, ONE, node.ring.ownersOf(replicatedKey).toArray());
        node.runFor(5_000);
        assertThat(node.hintedOwners(replicatedKey)).containsExactly(downOwner);
        node.markDead(owner(node, unreplicatedKey, 0));
        node.storeHint(unreplicatedKey, ONE, owner(node, unreplicatedKey, 0));
        assertThat(node.hints.counts().bytes()).isGreaterThan(81);
        node.runFor(5_000);
        assertThat(node.hintedOwners(replicatedKey)).isEmpty();
        assertThat(node.droppedHints).isEqualTo(1);
        assertThat(node.hintedOwners(unreplicatedKey)).isNotEmpty();
        assertThat(node.pendingHints).isEqualTo(1);
    }

    @Test
    void requestsTheNewerRingAfterAStaleRingRefusal() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        int owner = owner(node, key, 0);
        node.markAlive(owner);
        node.responder = (to, write) ->
                new Failure.Refused(new Refusal.StaleRing(node.ring.epoch().next(), new byte[0]));
        node.storeHint(key, ONE, owner);
        node.runFor(2_000);
        assertThat(node.requestedEpochs).containsOnly(node.ring.epoch().next());
        assertThat(node.hintedOwners(key)).containsExactly(owner);
    }

    @Test
    void mergesAHintLocallyIfTheNodeOwnsThePartition() {
        HandoffNode node = new HandoffNode();
        Key key = node.ownedKey(0);
        node.storeHint(key, ONE, HandoffNode.SELF);
        node.runFor(3_000);
        assertThat(((RecordStore.Present) node.records.lookup(KeySpace.LIVE, key))
                        .stored()
                        .record())
                .isEqualTo(ONE);
        assertThat(node.countHintsByScan()).isZero();
        assertThat(node.sent).isEmpty();
    }

    @Test
    void deliveryOrderAndDuplicatesDoNotChangeTheRecord() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        int owner = owner(node, key, 0);
        int otherOwner = owner(node, key, 1);
        node.markAlive(owner, otherOwner);
        KeyRecord[] order = {ONE, TWO, TWO, ONE};
        for (int i = 0; i < order.length; i++) {
            node.storeHint(key, order[i], owner);
            node.runFor(3_000);
            node.storeHint(key, order[order.length - 1 - i], otherOwner);
            node.runFor(3_000);
        }
        assertThat(node.sent).hasSize(8);
        assertThat(node.peerRecord(owner, key))
                .isEqualTo(KeyRecord.merge(ONE, TWO))
                .isEqualTo(node.peerRecord(otherOwner, key));
    }

    @Test
    void limitsTheHintsInFlight() {
        HandoffNode node = new HandoffNode();
        for (int i = 0; i < 500; i++) {
            Key key = node.unownedKey(i);
            node.storeHint(key, ONE, node.ring.ownersOf(key).toArray());
        }
        node.markAlive(0, 1, 2, 3, 4, 6);
        node.runFor(10_000);
        assertThat(node.sent).hasSize(1_500);
        assertThat(node.maxInFlight).isEqualTo(DeliveryWindow.MAX_IN_FLIGHT);
        assertThat(node.countHintsByScan()).isZero();
        assertThat(node.hints.counts().bytes()).isZero();
        assertThat(node.hints.totalsByTarget()).isEmpty();
    }

    @Test
    void deliversThePartitionWithTheOldestHintFirst() {
        HandoffNode node = new HandoffNode();
        // Partitions of one owner in descending order, so that delivery by partition number would reverse them.
        int downOwner = owner(node, node.unownedKey(0), 0);
        Map<Integer, Key> keys = new TreeMap<>(Comparator.reverseOrder());
        for (int i = 0; i < 300; i++) {
            Key key = node.unownedKey(i);
            if (node.ring.ownersOf(key).contains(downOwner)) {
                keys.putIfAbsent(node.ring.partition(key), key);
            }
        }
        assertThat(keys.size()).isGreaterThan(3);
        node.markDead(downOwner);
        for (Key key : keys.values()) {
            node.storeHint(key, ONE, downOwner);
            node.runFor(1_000);
        }
        node.markAlive(downOwner);
        node.runFor(10_000);
        assertThat(node.sent).extracting(ReplicaWrite::partition).containsExactlyElementsOf(keys.keySet());
    }

    @Test
    void limitsTheBytesInFlight() {
        HandoffNode node = new HandoffNode();
        KeyRecord large = HandoffNode.record(1, "x".repeat(100_000));
        for (int i = 0; i < 8; i++) {
            Key key = node.unownedKey(i);
            node.storeHint(key, large, owner(node, key, 0));
        }
        node.markAlive(0, 1, 2, 3, 4, 6);
        node.runFor(10_000);
        assertThat(node.sent).hasSize(8);
        assertThat(node.maxInFlight).isEqualTo(2);
        assertThat(node.countHintsByScan()).isZero();
    }

    @Test
    void dropsAnOldHintOnlyIfEnoughOwnersAreKnownToHaveItsWrite() {
        HandoffNode node = new HandoffNode();
        Key replicatedKey = node.unownedKey(0);
        Key unreplicatedKey = node.unownedKey(1);
        node.markAlive(0, 1, 2, 3, 4, 6);
        int downOwner = owner(node, replicatedKey, 2);
        node.markDead(downOwner);
        node.storeHint(replicatedKey, ONE, node.ring.ownersOf(replicatedKey).toArray());
        node.runFor(5_000);
        assertThat(node.hintedOwners(replicatedKey)).containsExactly(downOwner);
        node.storeHint(unreplicatedKey, ONE, downOwner);
        node.responder = (to, write) -> Failure.TimedOut.TIMED_OUT;
        node.runFor(HandoffNode.SETTINGS.maxAgeMillis() - 10_000);
        assertThat(node.droppedHints).isZero();
        node.runFor(70_000);
        assertThat(node.droppedHints).isEqualTo(1);
        assertThat(node.hintedOwners(replicatedKey)).isEmpty();
        assertThat(node.duePartitions).containsExactly(node.ring.partition(replicatedKey));
        assertThat(node.hintedOwners(unreplicatedKey)).isNotEmpty();
    }

    @Test
    void deliversNoFasterThanTheBackgroundBudgetAllows() {
        HandoffNode node = new HandoffNode();
        List<Runnable> budgetRequests = new ArrayList<>();
        node.background = new Background() {
            @Override
            public boolean request(BackgroundMetrics.Task task, long bytes, Runnable onGranted) {
                assertThat(task).isEqualTo(BackgroundMetrics.Task.HINTS);
                return budgetRequests.add(onGranted);
            }

            @Override
            public void charge(BackgroundMetrics.Task task, long bytes) {}
        };
        node.restart();
        Key key = node.unownedKey(0);
        int owner = owner(node, key, 0);
        node.markAlive(owner);
        node.storeHint(key, ONE, owner);
        node.runFor(10_000);
        assertThat(node.sent).isEmpty();
        assertThat(budgetRequests).hasSize(1);
        budgetRequests.remove(0).run();
        node.runFor(1_000);
        assertThat(node.peerRecord(owner, key)).isEqualTo(ONE);
    }

    @Test
    void dropsACorruptHintAndKeepsCountingTheOthersOfItsPartition() {
        HandoffNode node = new HandoffNode();
        Key corrupt = node.unownedKey(0);
        Key intact = IntStream.iterate(1, i -> i + 1)
                .mapToObj(node::unownedKey)
                .filter(key -> node.ring.partition(key) == node.ring.partition(corrupt))
                .findFirst()
                .orElseThrow();
        int downOwner = owner(node, intact, 1);
        node.markAlive(owner(node, corrupt, 0));
        node.markDead(downOwner);
        node.storeHint(corrupt, ONE, owner(node, corrupt, 0), downOwner);
        node.storeHint(intact, TWO, downOwner);
        node.runFor(10);
        node.storage.failReads(KeySpace.HINT, corrupt, new Storage.Unreadable("the checksum is wrong", true));

        node.runFor(5_000);
        assertThat(node.droppedHints).isEqualTo(1);
        assertThat(node.duePartitions).contains(node.ring.partition(corrupt));
        assertThat(node.hints.totalsByTarget()).extracting(HintTarget::pending).containsExactly(1L);

        node.markAlive(downOwner);
        node.runFor(5_000);
        assertThat(node.peerRecord(downOwner, intact)).isEqualTo(TWO);
        assertThat(node.countHintsByScan()).isZero();
        assertThat(node.pendingHints).isZero();
        assertThat(node.pendingBytes).isZero();
    }

    @Test
    void deliversAHintThatCouldNotBeReadAtStartup() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        node.storeHint(key, ONE, owner(node, key, 0));
        node.runFor(10);
        node.restart();
        node.storage.failReads(KeySpace.HINT, key, new Storage.Unreadable("too many open files"));
        node.runFor(10);
        node.storage.endReadFailures();
        node.markAlive(owner(node, key, 0));

        node.runFor(70_000);

        assertThat(node.peerRecord(owner(node, key, 0), key)).isEqualTo(ONE);
        assertThat(node.pendingHints).isZero();
    }
}
