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
        node.alive(0, 1, 2, 3, 4, 6);
        ReplicaSet owners = node.ring.lookup(key);
        int away = owners.owner(owners.owner(0) == HandoffNode.SELF ? 1 : 0);
        node.dead(away);
        return away;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void dropsAnOldHintOnceTheOtherOwnersHaveItsRecord(boolean ownsTheKey) {
        HandoffNode node = new HandoffNode();
        Key key = ownsTheKey ? node.ownKey(0) : node.foreignKey(0);
        int away = killAnOwner(node, key);
        node.keep(key, RECORD, away);
        node.runFor(MAX_AGE_MILLIS - 1_000);
        assertThat(node.sent).isEmpty();

        node.runFor(5_000);

        assertThat(node.dropped).isEqualTo(1);
        assertThat(node.scanned()).isZero();
        assertThat(node.peerRecords.keySet()).hasSize(ownsTheKey ? 1 : 2).doesNotContain(away);
        assertThat(node.due).containsExactly(node.ring.partition(key));
    }

    @Test
    void keepsAnOldHintUnlessTheOtherOwnersHaveFsyncedIt() {
        HandoffNode node = new HandoffNode();
        Key key = node.foreignKey(0);
        int away = killAnOwner(node, key);
        int synced = node.ring.lookup(key).owner(1);
        node.responder = (to, write) -> new WriteAck(WriteStatus.STORED, to == synced);
        node.keep(key, RECORD, away);
        node.runFor(2 * MAX_AGE_MILLIS);
        assertThat(node.sent).isNotEmpty();
        assertThat(node.owners(key)).containsExactly(away);
    }

    @Test
    void sendsNothingIfTooFewOwnersAreUp() {
        HandoffNode node = new HandoffNode();
        Key key = node.foreignKey(0);
        int away = killAnOwner(node, key);
        node.dead(node.ring.lookup(key).owner(1));
        node.keep(key, RECORD, away);
        node.runFor(2 * MAX_AGE_MILLIS);
        assertThat(node.sent).isEmpty();
        assertThat(node.owners(key)).containsExactly(away);
    }

    @Test
    void keepsAcceptingHintsAfterTheStoreHasFilledUp() {
        HandoffNode node = new HandoffNode(new HandoffSettings(30_000, MAX_AGE_MILLIS, true));
        int away = killAnOwner(node, node.foreignKey(0));
        List<Key> keys = IntStream.range(0, 10_000)
                .mapToObj(i -> Key.of("b", "k" + i))
                .filter(key -> node.ring.lookup(key).contains(away))
                .limit(600)
                .toList();
        for (Key key : keys) {
            node.keep(key, RECORD, away);
            node.runFor(200);
        }
        assertThat(node.refused).isZero();
        assertThat(node.dropped).isGreaterThan(300);
        assertThat(node.pending + node.dropped).isEqualTo(keys.size());
    }
}
