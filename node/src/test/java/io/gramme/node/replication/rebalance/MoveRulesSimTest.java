package io.gramme.node.replication.rebalance;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.rebalance.TransferStatus.Progress;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One scenario for each rule of a move, which fails without that rule. */
@Tag("full")
class MoveRulesSimTest {
    private static List<PeerAddress> addresses(List<Process> nodes) {
        return nodes.stream().map(node -> node.spec.address).toList();
    }

    /** A key of the first partition that the ring takes from one node and gives to another. */
    private static Key keyThatMoves(Ring ring, int from, int to) {
        for (int i = 0; i < 10_000; i++) {
            Key key = Key.of("moves", "key" + i);
            int partition = ring.partition(key);
            if (ring.isOwner(partition, from)
                    && ring.target(partition).contains(to)
                    && !ring.target(partition).contains(from)) {
                return key;
            }
        }
        throw new AssertionError("no partition goes from " + from + " to " + to);
    }

    private static long receivedBytes(Process node) {
        return node.node.rebalancer().transfers().incoming().stream()
                .mapToLong(Progress::receivedBytes)
                .sum();
    }

    @Test
    void nothingIsStreamedBeforeEveryLiveMemberUsesTheNewRing() throws Exception {
        SimCluster cluster = new SimCluster(91);
        List<Process> members = RingChangeFixture.startThreeNodes(cluster);
        for (int i = 0; i < 40; i++) {
            RingChangeFixture.put(cluster, members.get(0), Key.of("b", "key" + i), "v", 2);
        }
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(2));
        Process isolated = members.get(2);
        cluster.partition(
                List.of(isolated.spec.address),
                List.of(members.get(0).spec.address, members.get(1).spec.address, fourth.spec.address));
        RingChangeFixture.commit(cluster, members.get(0), RingChangeFixture.joinPlan(fourth));
        for (int i = 0; i < 40; i++) {
            cluster.run(Duration.ofMillis(50));
            assertThat(receivedBytes(fourth)).isZero();
        }
        assertThat(isolated.knownRing().ownership().movingCount())
                .as("it has not received the new ring")
                .isZero();
        cluster.net.heal();
        RingChangeFixture.awaitBalanced(cluster, List.of(members.get(0), members.get(1), isolated, fourth));
    }

    /** A ring change affects the clients of every node, so ready partitions do not each get their own. */
    @Test
    void readyPartitionsAreSwitchedInBatches() throws Exception {
        SimCluster cluster = new SimCluster(95);
        List<Process> nodes = new ArrayList<>(RingChangeFixture.startThreeNodes(cluster));
        byte[] largeValue = new byte[100_000];
        Arrays.fill(largeValue, (byte) 'v');
        for (int i = 0; i < 1_000; i++) {
            RingChangeFixture.put(cluster, nodes.get(0), Key.of("b", "key" + i), new String(largeValue, US_ASCII), 2);
        }
        Process first = nodes.get(0);
        nodes.add(RingChangeFixture.startJoiningNode(cluster, 4));
        nodes.add(RingChangeFixture.startJoiningNode(cluster, 5));
        nodes.forEach(node -> RingChangeFixture.throttle(node, 4 << 20));
        cluster.run(Duration.ofSeconds(2));
        Ring ring = RingChangeFixture.commit(cluster, first, RingChangeFixture.joinPlan(nodes.get(3), nodes.get(4)));
        List<Integer> gapsInQuarterSeconds = new ArrayList<>();
        for (int quarters = 0; ring.ownership().movingCount() > 0; quarters++) {
            cluster.run(Duration.ofMillis(250));
            if (!first.knownRing().equals(ring)) {
                ring = first.knownRing();
                gapsInQuarterSeconds.add(quarters);
                quarters = 0;
            }
        }
        assertThat(gapsInQuarterSeconds).as("it takes more than one").hasSizeGreaterThan(1);
        assertThat(gapsInQuarterSeconds.subList(0, gapsInQuarterSeconds.size() - 1))
                .allMatch(quarters -> quarters >= 4 * 6 - 1);
    }

    @Test
    void aCutOffOwnerPushesItsUnreplicatedWritesOnLosingOwnership() throws Exception {
        SimCluster cluster = new SimCluster(92);
        List<Process> members = RingChangeFixture.startThreeNodes(cluster);
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(2));
        Process isolated = members.get(2);
        List<Process> others = List.of(members.get(0), members.get(1), fourth);
        cluster.partition(List.of(isolated.spec.address), addresses(others));
        cluster.run(Duration.ofSeconds(15));
        Ring moving = RingChangeFixture.commit(cluster, members.get(0), RingChangeFixture.joinPlan(fourth));
        Key key = keyThatMoves(moving, RingChangeFixture.index(isolated), 3);
        assertThat(RingChangeFixture.put(cluster, isolated, key, "only here", 1))
                .isInstanceOf(WriteResult.Written.class);
        RingChangeFixture.awaitBalanced(cluster, others);
        assertThat(RingChangeFixture.get(cluster, members.get(0), key, null)).isInstanceOf(ReadResult.NotFound.class);
        // Otherwise hinted handoff could deliver the write before the push does.
        RecordStore records = Objects.requireNonNull(isolated.node.records(0));
        assertThat(keys(isolated, KeySpace.HINT, moving.partition(key))).containsExactly(key);
        assertThat(records.remove(ChangeCause.HANDOFF, KeySpace.HINT, key, durability -> {}))
                .isTrue();
        cluster.net.heal();
        cluster.runUntil(
                "pushed",
                () -> isolated.knownRing().ownership().movingCount() == 0
                        && isolated.node.rebalancer().transfers().retired().stream()
                                .allMatch(progress -> progress.state().equals("pushed"))
                        && !isolated.node.rebalancer().transfers().retired().isEmpty());
        for (Process node : others) {
            assertThat(RingChangeFixture.get(cluster, node, key, null)).isInstanceOf(ReadResult.Found.class);
        }
    }

    private static List<Key> keys(Process node, KeySpace space, int partition) {
        List<Key> keys = new ArrayList<>();
        RecordStore records = Objects.requireNonNull(node.node.records(0));
        try (Storage.Cursor cursor = records.storage().scan(space, partition, null)) {
            while (cursor.next()) {
                keys.add(cursor.key());
            }
        }
        return keys;
    }

    @Test
    void retiredDataIsDeletedBeforeThePartitionReturns() throws Exception {
        SimCluster cluster = new SimCluster(93);
        List<Process> members = RingChangeFixture.startThreeNodes(cluster);
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        Ring moving = RingChangeFixture.commit(cluster, members.get(0), RingChangeFixture.joinPlan(fourth));
        Process formerOwner = members.get(1);
        int index = RingChangeFixture.index(formerOwner);
        Key key = keyThatMoves(moving, index, 3);
        int partition = moving.partition(key);
        assertThat(RingChangeFixture.put(cluster, formerOwner, key, "ghost", 2))
                .isInstanceOf(WriteResult.Written.class);
        RingChangeFixture.awaitBalanced(cluster, cluster.alive());
        cluster.runUntil(
                "retired",
                () -> keys(formerOwner, KeySpace.LIVE, partition).isEmpty()
                        && formerOwner.node.rebalancer().transfers().retired().stream()
                                .allMatch(progress -> progress.state().equals("pushed")));
        assertThat(keys(formerOwner, KeySpace.RETIRED, partition)).containsExactly(key);
        for (Process node : List.of(members.get(0), members.get(2), fourth)) {
            purge(cluster, node, key);
        }
        RingChangeFixture.commit(cluster, members.get(0), PlanRequest.of(new Edit.Leave(3)));
        RingChangeFixture.awaitBalanced(cluster, members);
        assertThat(members.get(0).knownRing().isOwner(partition, index)).isTrue();
        assertThat(keys(formerOwner, KeySpace.RETIRED, partition)).isEmpty();
        for (Process node : members) {
            assertThat(RingChangeFixture.get(cluster, node, key, null)).isInstanceOf(ReadResult.NotFound.class);
        }
    }

    /** As after a purge: the key is gone from that owner. */
    private static void purge(SimCluster cluster, Process node, Key key) {
        boolean[] removed = {false};
        node.node.control().execute(() -> {
            Storage storage = Objects.requireNonNull(node.node.records(0)).storage();
            if (storage.reserve(Storage.WriteKind.RELIEF, 0) instanceof Reserved reserved) {
                storage.remove(reserved.reservation(), KeySpace.LIVE, key, durability -> removed[0] = true);
            }
        });
        cluster.runUntil("gone", () -> removed[0]);
    }

    @Test
    void writesToAllOwnersContinueWhileTheNewOwnerIsDownAndReachItLater() throws Exception {
        SimCluster cluster = new SimCluster(94);
        List<Process> members = RingChangeFixture.startThreeNodes(cluster);
        for (int i = 0; i < 40; i++) {
            RingChangeFixture.put(cluster, members.get(0), Key.of("b", "key" + i), "v", 2);
        }
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        Ring moving = RingChangeFixture.commit(cluster, members.get(0), RingChangeFixture.joinPlan(fourth));
        fourth.kill();
        cluster.run(Duration.ofSeconds(15));
        List<Key> keys = new ArrayList<>();
        for (Process from : members) {
            Key key = keyThatMoves(moving, RingChangeFixture.index(from), 3);
            assertThat(RingChangeFixture.put(cluster, from, key, "marked", 3)).isInstanceOf(WriteResult.Written.class);
            keys.add(key);
        }
        Process restarted = cluster.start(fourth.spec);
        RingChangeFixture.awaitBalanced(cluster, List.of(members.get(0), members.get(1), members.get(2), restarted));
        for (Key key : keys) {
            int partition = restarted.knownRing().partition(key);
            assertThat(keys(restarted, KeySpace.LIVE, partition)).contains(key);
        }
    }

    @Test
    void aRemovedMemberIsRefusedWhenItReturns() throws Exception {
        SimCluster cluster = new SimCluster(95);
        List<Process> members = RingChangeFixture.startThreeNodes(cluster);
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        RingChangeFixture.commit(cluster, members.get(0), RingChangeFixture.joinPlan(fourth));
        RingChangeFixture.awaitBalanced(cluster, cluster.alive());
        fourth.kill();
        cluster.run(Duration.ofSeconds(15));
        RingChangeFixture.commit(cluster, members.get(0), PlanRequest.of(new Edit.Leave(3)));
        RingChangeFixture.awaitBalanced(cluster, members);
        for (int i = 0; i < 100 && members.get(0).knownRing().member(3) != null; i++) {
            cluster.run(Duration.ofSeconds(1));
        }
        assertThat(members.get(0).knownRing().member(3)).isNull();
        Process restarted = cluster.start(fourth.spec);
        cluster.run(Duration.ofSeconds(10));
        WriteResult result = RingChangeFixture.put(cluster, restarted, Key.of("b", "k"), "v", 2);
        assertThat(result).isNotInstanceOf(WriteResult.Written.class);
        assertThat(RingChangeFixture.get(cluster, members.get(0), Key.of("b", "k"), null))
                .isInstanceOf(ReadResult.NotFound.class);
    }
}
