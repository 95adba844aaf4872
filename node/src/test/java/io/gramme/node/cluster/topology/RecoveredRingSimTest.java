package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Five nodes, of which three are voters. Two voters decide a ring while the third is cut off. When both die and the
 * third recovers the cluster, that ring is abandoned, and a node that lost a partition under it owns the partition
 * again.
 */
class RecoveredRingSimTest {
    private static final List<Integer> PORTS = List.of(7072, 7172, 7272, 7372, 7472);
    private static final int KEY_COUNT = 80;

    @Test
    void servesRetiredDataAgainAfterARecoveryAbandonsTheRing() throws Exception {
        SimCluster cluster = new SimCluster(96);
        List<Process> nodes = new ArrayList<>();
        for (int port : PORTS) {
            nodes.add(cluster.start(new Spec("n" + (nodes.size() + 1), port, PORTS)));
        }
        cluster.runUntil("all serve", () -> nodes.stream().allMatch(RingChangeFixture::isServing));
        for (int i = 0; i < KEY_COUNT; i++) {
            assertThat(RingChangeFixture.put(cluster, nodes.get(0), key(i), "v", 3))
                    .isInstanceOf(WriteResult.Written.class);
        }
        Process sixth = RingChangeFixture.startJoiningNode(cluster, 6);
        Ring before = nodes.get(0).knownRing();
        List<Process> voters = before.voters().nodes().stream()
                .map(index -> nodes.stream()
                        .filter(node -> RingChangeFixture.index(node) == index)
                        .findFirst()
                        .orElseThrow())
                .toList();
        Process isolated = voters.get(0);
        List<Process> others = new ArrayList<>(nodes);
        others.remove(isolated);
        others.add(sixth);
        cluster.partition(List.of(isolated.spec.address), addresses(others));
        RingChangeFixture.commit(cluster, voters.get(1), RingChangeFixture.joinPlan(sixth));
        RingChangeFixture.awaitBalanced(cluster, others);
        Process formerOwner = others.stream()
                .filter(node -> !voters.contains(node) && node != sixth)
                .findFirst()
                .orElseThrow();
        TreeSet<Integer> lostPartitions = lostPartitionsOf(before, formerOwner);
        assertThat(lostPartitions)
                .as("partitions that went from it to the sixth")
                .isNotEmpty();
        cluster.runUntil(
                "retired", () -> lostPartitions.stream().allMatch(p -> countKeys(formerOwner, KeySpace.LIVE, p) == 0));
        assertThat(lostPartitions.stream()
                        .mapToInt(p -> countKeys(formerOwner, KeySpace.RETIRED, p))
                        .sum())
                .as("retired records")
                .isPositive();

        List<Process> dead = List.of(voters.get(1), voters.get(2), sixth);
        dead.forEach(Process::kill);
        recover(cluster, isolated, voters.subList(1, 3));
        cluster.net.heal();
        cluster.runUntil(
                "the recovered ring", () -> formerOwner.knownRing().epoch().term() == 2);
        cluster.runUntil(
                "back in the live key space",
                () -> lostPartitions.stream().allMatch(p -> countKeys(formerOwner, KeySpace.RETIRED, p) == 0)
                        && formerOwner.node.rebalancer().transfers().retired().isEmpty());
        for (int i = 0; i < KEY_COUNT; i++) {
            if (lostPartitions.contains(before.partition(key(i)))) {
                assertThat(RingChangeFixture.get(cluster, formerOwner, key(i), 1))
                        .as("%s at %s", key(i), formerOwner.spec.name)
                        .isInstanceOf(ReadResult.Found.class);
            }
        }
    }

    private static Key key(int i) {
        return Key.of("recovered", "key" + i);
    }

    private static TreeSet<Integer> lostPartitionsOf(Ring before, Process node) {
        Ring after = node.knownRing();
        int index = RingChangeFixture.index(node);
        TreeSet<Integer> partitions = new TreeSet<>();
        for (int p = 0; p < before.shape().partitions().count(); p++) {
            if (before.isOwner(p, index) && !after.isOwner(p, index)) {
                partitions.add(p);
            }
        }
        return partitions;
    }

    private static List<PeerAddress> addresses(List<Process> nodes) {
        return nodes.stream().map(node -> node.spec.address).toList();
    }

    private static int countKeys(Process node, KeySpace space, int partition) {
        int count = 0;
        Storage storage = Objects.requireNonNull(node.node.records(0)).storage();
        try (Storage.Cursor cursor = storage.scan(space, partition, null)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    private static void recover(SimCluster cluster, Process survivor, List<Process> lostVoters) {
        cluster.runUntil(
                "the lost voters are suspected",
                () -> lostVoters.stream()
                        .map(RingChangeFixture::index)
                        .noneMatch(voter ->
                                survivor.node.views(0).current().peer(voter).liveness() == Liveness.ALIVE));
        List<String> names = lostVoters.stream().map(node -> node.spec.name).toList();
        List<PlanResult> results = new ArrayList<>();
        survivor.node
                .control()
                .execute(() -> survivor.node.rebalancer().plans().recover(names, Deadline.NONE, results::add));
        cluster.runUntil("a response", () -> !results.isEmpty());
        assertThat(results.get(0)).isInstanceOf(PlanResult.Decided.class);
    }
}
