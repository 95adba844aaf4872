package io.gramme.node.replication.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import io.gramme.ring.ReplicaSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hints of ordinary writes during a long outage: each names only the owner that is down. */
class LongOutageHintsTest {
    private static final KeyRecord RECORD = HandoffNode.record(1, "x".repeat(100));
    private static final long MAX_AGE_MILLIS = HandoffNode.SETTINGS.maxAgeMillis();

    private static int killAnOwner(HandoffNode node, Key key) {
        node.markAlive(0, 1, 2, 3, 4, 6);
        ReplicaSet owners = node.ring.ownersOf(key);
        int downOwner = owners.owner(owners.owner(0) == HandoffNode.SELF ? 1 : 0);
        node.markDead(downOwner);
        return downOwner;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void dropsAnOldHintOnceTheOtherOwnersHaveItsRecord(boolean ownsTheKey) {
        HandoffNode node = new HandoffNode();
        Key key = ownsTheKey ? node.ownedKey(0) : node.unownedKey(0);
        int downOwner = killAnOwner(node, key);
        node.storeHint(key, RECORD, downOwner);
        node.runFor(MAX_AGE_MILLIS - 1_000);
        assertThat(node.sent).isEmpty();

        node.runFor(5_000);

        assertThat(node.droppedHints).isEqualTo(1);
        assertThat(node.countHintsByScan()).isZero();
        assertThat(node.peerRecords.keySet()).hasSize(ownsTheKey ? 1 : 2).doesNotContain(downOwner);
        assertThat(node.duePartitions).containsExactly(node.ring.partition(key));
    }

    @Test
    void keepsAnOldHintUnlessTheOtherOwnersHaveFsyncedIt() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        int downOwner = killAnOwner(node, key);
        int syncedOwner = node.ring.ownersOf(key).owner(1);
        node.responder = (to, write) -> new WriteAck(WriteStatus.STORED, to == syncedOwner);
        node.storeHint(key, RECORD, downOwner);
        node.runFor(2 * MAX_AGE_MILLIS);
        assertThat(node.sent).isNotEmpty();
        assertThat(node.hintedOwners(key)).containsExactly(downOwner);
    }

    @Test
    void sendsNothingIfTooFewOwnersAreUp() {
        HandoffNode node = new HandoffNode();
        Key key = node.unownedKey(0);
        int downOwner = killAnOwner(node, key);
        node.markDead(node.ring.ownersOf(key).owner(1));
        node.storeHint(key, RECORD, downOwner);
        node.runFor(2 * MAX_AGE_MILLIS);
        assertThat(node.sent).isEmpty();
        assertThat(node.hintedOwners(key)).containsExactly(downOwner);
    }

    @Test
    void keepsAcceptingHintsAfterTheStoreHasFilledUp() {
        HandoffNode node = new HandoffNode(new HandoffSettings(30_000, MAX_AGE_MILLIS, true));
        int downOwner = killAnOwner(node, node.unownedKey(0));
        List<Key> keys = IntStream.range(0, 10_000)
                .mapToObj(i -> Key.of("b", "k" + i))
                .filter(key -> node.ring.ownersOf(key).contains(downOwner))
                .limit(600)
                .toList();
        for (Key key : keys) {
            node.storeHint(key, RECORD, downOwner);
            node.runFor(200);
        }
        assertThat(node.refusedHints).isZero();
        assertThat(node.droppedHints).isGreaterThan(300);
        assertThat(node.pendingHints + node.droppedHints).isEqualTo(keys.size());
    }
}
