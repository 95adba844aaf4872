package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.node.store.storage.engine.Restore;
import io.gramme.node.store.storage.engine.SnapshotCompanion;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.plan.Planner;
import io.gramme.ring.plan.PlanningResult;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A whole cluster is lost and restored from the snapshots of its nodes, at other addresses. */
@Tag("full")
class ClusterRestoreSimTest {
    /** How long restored members wait for a running cluster while other members are missing. */
    private static final Duration DISCOVERY_WAIT = Duration.ofSeconds(70);

    private static final int KEY_COUNT = 60;
    private static final int OLD_BASE_PORT = 7072;
    private static final int NEW_BASE_PORT = 17072;

    private final SimCluster cluster = new SimCluster(190);

    private static List<Integer> ports(int firstPort, int count) {
        return IntStream.range(0, count).map(i -> firstPort + 100 * i).boxed().toList();
    }

    private static Key key(int i) {
        return Key.of("restored", "key" + i);
    }

    /** Three of the nodes are seeds, as in a typical deployment. */
    private List<Process> startCluster(int size) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int port : ports(OLD_BASE_PORT, size)) {
            nodes.add(cluster.start(new Spec("n" + (nodes.size() + 1), port, ports(OLD_BASE_PORT, 3))));
        }
        List<Process> seeds = nodes.subList(0, 3);
        cluster.runUntil("the seeds serve", () -> seeds.stream().allMatch(RingChangeFixture::isServing));
        if (size > 3) {
            List<Process> others = nodes.subList(3, size);
            cluster.runUntil("the others know the ring", () -> others.stream().allMatch(node -> node.ring() != null));
            RingChangeFixture.commit(cluster, nodes.get(0), RingChangeFixture.joinPlan(others.toArray(new Process[0])));
            RingChangeFixture.awaitBalanced(cluster, nodes);
            cluster.runUntil("all serve", () -> nodes.stream().allMatch(RingChangeFixture::isServing));
        }
        for (int i = 0; i < KEY_COUNT; i++) {
            assertThat(RingChangeFixture.put(cluster, nodes.get(i % size), key(i), "v" + i, 2))
                    .isInstanceOf(WriteResult.Written.class);
        }
        return nodes;
    }

    private SimFiles diskFromSnapshot(Process node) throws IOException {
        return diskFromSnapshot(node, SnapshotCells.ALL);
    }

    private SimFiles diskFromSnapshot(Process node, List<SnapshotCompanion> companions) throws IOException {
        List<String> results = new ArrayList<>();
        Engine engine = Objects.requireNonNull(node.node.store()).engine();
        engine.snapshot("dr", companions, new Engine.SnapshotListener() {
            @Override
            public void onTaken(String directory) {
                results.add(directory);
            }

            @Override
            public void onFailed(IOException fault) {
                results.add(fault.toString());
            }
        });
        cluster.runUntil("a snapshot", () -> !results.isEmpty());
        assertThat(results).containsExactly("snapshots/dr");
        SimFiles restored = SimFiles.empty();
        Restore.copy(node.spec.files, "snapshots/dr", restored);
        return restored;
    }

    /** Takes snapshots, kills all nodes, and restores the given nodes on other machines. */
    private List<Process> restore(List<Process> nodes, int... indexes) throws Exception {
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(diskFromSnapshot(node));
        }
        return restart(nodes, disks, indexes);
    }

    private List<Process> restart(List<Process> nodes, List<SimFiles> disks, int... indexes) throws Exception {
        nodes.forEach(Process::kill);
        List<Process> restored = new ArrayList<>();
        for (int i : indexes) {
            Spec spec = new Spec("n" + (i + 1), NEW_BASE_PORT + 100 * i, ports(NEW_BASE_PORT, 3));
            spec.files = disks.get(i);
            restored.add(cluster.start(spec));
        }
        return restored;
    }

    private void awaitAllKeys(List<Process> nodes) {
        for (int i = 0; i < KEY_COUNT; i++) {
            int keyIndex = i;
            cluster.runUntil("key" + i, () -> {
                ReadResult read = RingChangeFixture.get(cluster, nodes.get(keyIndex % nodes.size()), key(keyIndex), 2);
                return read instanceof ReadResult.Found;
            });
        }
    }

    private void awaitTerm(List<Process> nodes, int term) {
        cluster.runUntil(
                "a ring of a new term",
                () -> nodes.stream()
                        .allMatch(node -> node.knownRing().epoch().term() == term
                                && node.knownRing()
                                        .epoch()
                                        .equals(nodes.get(0).knownRing().epoch())));
    }

    /** Joins another node to the ring, and waits until it has its share of the partitions. */
    private void joinAnotherNode(List<Process> nodes) throws Exception {
        Process joining = cluster.start(new Spec("more", NEW_BASE_PORT + 900, ports(NEW_BASE_PORT, 3)));
        cluster.runUntil("the new node has the ring", () -> joining.ring() != null);
        RingChangeFixture.commit(cluster, nodes.get(0), RingChangeFixture.joinPlan(joining));
        List<Process> all = new ArrayList<>(nodes);
        all.add(joining);
        RingChangeFixture.awaitBalanced(cluster, all);
        assertThat(joining.knownRing().members().active())
                .hasSize(nodes.get(0).knownRing().members().active().size());
        awaitAllKeys(all);
    }

    private static Set<Integer> generations(List<Process> nodes) {
        Set<Integer> generations = new java.util.TreeSet<>();
        nodes.forEach(node -> generations.add(node.node.identity().current().generation()));
        return generations;
    }

    @Test
    void threeRestoredNodesServeEveryKeyAndChangeTheirRing() throws Exception {
        List<Process> nodes = startCluster(3);
        Ring before = nodes.get(0).knownRing();
        List<Process> restored = restore(nodes, 0, 1, 2);
        awaitAllKeys(restored);
        awaitTerm(restored, 2);
        Ring after = restored.get(0).knownRing();
        assertThat(after.shape()).isEqualTo(before.shape());
        assertThat(after.ownership()).isEqualTo(before.ownership());
        assertThat(after.members().all().get(0).addresses().peer())
                .isEqualTo(SimCluster.address(NEW_BASE_PORT).toString());
        assertThat(generations(restored)).doesNotContain(0);
        joinAnotherNode(restored);
    }

    /** The owner of the damaged record needs the other copies, and their owners need an exchange with it. */
    @Test
    void restoredNodesServeEveryKeyIfTheNewestCopyOfOneIsDamaged() throws Exception {
        List<Process> nodes = startCluster(3);
        List<SimFiles> disks = new ArrayList<>(List.of(diskFromSnapshot(nodes.get(0)), diskFromSnapshot(nodes.get(1))));
        assertThat(RingChangeFixture.put(cluster, nodes.get(2), key(7), "only in the last snapshot", 3))
                .isInstanceOf(WriteResult.Written.class);
        // Recovery would find the damage in a record that it has to replay.
        Objects.requireNonNull(nodes.get(2).node.store()).engine().flush();
        cluster.run(Duration.ofSeconds(2));
        disks.add(diskFromSnapshot(nodes.get(2)));
        disks.get(2).flipBitsInLog("only in the last snapshot");
        awaitAllKeys(restart(nodes, disks, 0, 1, 2));
    }

    @Test
    void sixRestoredNodesWithThreeSeedsServeEveryKeyAndChangeTheirRing() throws Exception {
        List<Process> restored = restore(startCluster(6), 0, 1, 2, 3, 4, 5);
        awaitAllKeys(restored);
        awaitTerm(restored, 2);
        joinAnotherNode(restored);
    }

    @Test
    void restoredNodesServeAndReportTheMissingMember() throws Exception {
        List<Process> restored = restore(startCluster(6), 0, 1, 2, 3, 5);
        cluster.run(DISCOVERY_WAIT);
        awaitAllKeys(restored);
        awaitTerm(restored, 2);
        cluster.runUntil(
                "n5 is named",
                () -> restored.stream()
                        .allMatch(node -> node.alarms().stream()
                                .anyMatch(text -> text.contains("n5 did not return after the restore")
                                        && text.contains("are missing replicas"))));
        joinAnotherNode(restored);
    }

    @Test
    void aRepeatedRingChangeDoesNotDelayTheNewTerm() throws Exception {
        Process original = cluster.start(new Spec("n1", OLD_BASE_PORT, List.of(OLD_BASE_PORT)));
        cluster.runUntil("it serves", () -> RingChangeFixture.isServing(original));
        Process joining = cluster.start(new Spec("n2", OLD_BASE_PORT + 100, List.of(OLD_BASE_PORT)));
        cluster.runUntil("the new node has the ring", () -> joining.ring() != null);
        Ring ring = original.knownRing();
        var planned = (PlanningResult.Planned) Planner.plan(ring, RingChangeFixture.joinPlan(joining));
        Ring next = ((ChangeResult.Changed) RingChanges.commit(ring, planned.plan(), Set.of())).next();
        joining.kill();
        Spec spec = new Spec("n1", NEW_BASE_PORT, List.of(NEW_BASE_PORT));
        spec.files = diskFromSnapshot(original);
        original.kill();
        Process restored = cluster.start(spec);

        for (int tenth = 0; tenth < 300; tenth++) {
            restored.node.control().execute(() -> restored.node.ringRegister().propose(next, result -> {}));
            cluster.run(Duration.ofMillis(100));
        }

        assertThat(restored.knownRing().epoch().term()).isEqualTo(2);
    }

    @Test
    void aSingleNodeClusterIsRestoredAndGrows() throws Exception {
        Process original = cluster.start(new Spec("n1", OLD_BASE_PORT, List.of(OLD_BASE_PORT)));
        cluster.runUntil("it serves", () -> RingChangeFixture.isServing(original));
        for (int i = 0; i < KEY_COUNT; i++) {
            assertThat(RingChangeFixture.put(cluster, original, key(i), "v" + i, 1))
                    .isInstanceOf(WriteResult.Written.class);
        }
        SimFiles disk = diskFromSnapshot(original);
        original.kill();
        Spec spec = new Spec("n1", NEW_BASE_PORT, List.of(NEW_BASE_PORT));
        spec.files = disk;
        Process restored = cluster.start(spec);
        for (int i = 0; i < KEY_COUNT; i++) {
            int keyIndex = i;
            cluster.runUntil(
                    "key" + i,
                    () -> RingChangeFixture.get(cluster, restored, key(keyIndex), 1) instanceof ReadResult.Found);
        }
        awaitTerm(List.of(restored), 2);
        Process joining = cluster.start(new Spec("more", NEW_BASE_PORT + 900, List.of(NEW_BASE_PORT)));
        cluster.runUntil("the new node has the ring", () -> joining.ring() != null);
        RingChangeFixture.commit(cluster, restored, RingChangeFixture.joinPlan(joining));
        RingChangeFixture.awaitBalanced(cluster, List.of(restored, joining));
    }

    /** One node is never restored, and another only long after the cluster has resumed. */
    @Test
    void aNodeRestoredLateServesThoughAnotherIsMissing() throws Exception {
        List<Process> nodes = startCluster(6);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(diskFromSnapshot(node));
        }
        List<Process> restored = new ArrayList<>(restart(nodes, disks, 0, 1, 2, 3));
        cluster.run(DISCOVERY_WAIT);
        awaitTerm(restored, 2);
        cluster.run(Duration.ofSeconds(20));
        Spec lateSpec = new Spec("n6", NEW_BASE_PORT + 500, ports(NEW_BASE_PORT, 3));
        lateSpec.files = disks.get(5);
        restored.add(cluster.start(lateSpec));
        awaitAllKeys(restored);
    }

    /** Log damage also raises the generation, but data from a snapshot is outdated as well. */
    @Test
    void aRestoredNodeWithADamagedLogServesNoRecordsBeforeRepair() throws Exception {
        List<Process> nodes = startCluster(3);
        SimFiles disk = diskFromSnapshot(nodes.get(0));
        String segment = "log/" + disk.list("log").get(0);
        disk.flipBit(segment, disk.size(segment) / 2, 0);
        Process restored = restart(nodes, List.of(disk), 0).get(0);
        cluster.run(Duration.ofSeconds(5));
        assertThat(restored.node.identity().current().generation()).isPositive();
        assertThat(restored.node.shards.get(0).trust().allows(0, ReplicaUse.SERVE_RECORD))
                .isFalse();
    }

    /** After a restart, the node still has a record that the cluster resumed without it. */
    @Test
    void aNodeRestoredLateServesAfterARestartBeforeRepair() throws Exception {
        List<Process> nodes = startCluster(6);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(diskFromSnapshot(node));
        }
        List<Process> restored = new ArrayList<>(restart(nodes, disks, 0, 1, 2, 3));
        cluster.run(DISCOVERY_WAIT);
        awaitTerm(restored, 2);
        cluster.run(Duration.ofSeconds(20));
        Spec lateSpec = new Spec("n6", NEW_BASE_PORT + 500, ports(NEW_BASE_PORT, 3));
        lateSpec.files = disks.get(5);
        Process lateNode = cluster.start(lateSpec);
        cluster.runUntil("the new term", () -> lateNode.knownRing().epoch().term() == 2);
        cluster.run(Duration.ofSeconds(5));
        assertThat(lateNode.node.identity().current().generation()).isPositive();
        lateNode.kill();
        restored.add(cluster.start(lateSpec));
        awaitAllKeys(restored);
    }

    /** An isolated node cannot determine which members were restored. */
    @Test
    void aNodeRestoredLateStaysUntrustedAfterAnIsolatedRestart() throws Exception {
        List<Process> nodes = startCluster(6);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(diskFromSnapshot(node));
        }
        List<Process> restored = new ArrayList<>(restart(nodes, disks, 0, 1, 2, 3));
        cluster.run(DISCOVERY_WAIT);
        awaitTerm(restored, 2);
        cluster.run(Duration.ofSeconds(20));
        Spec lateSpec = new Spec("n6", NEW_BASE_PORT + 500, ports(NEW_BASE_PORT, 3));
        lateSpec.files = disks.get(5);
        Process lateNode = cluster.start(lateSpec);
        cluster.runUntil("the new term", () -> lateNode.knownRing().epoch().term() == 2);
        cluster.run(Duration.ofSeconds(5));
        List<Integer> untrusted = lateNode.node.shards.get(0).trust().untrusted();
        assertThat(untrusted).isNotEmpty();
        lateNode.kill();
        cluster.partition(
                List.of(lateSpec.address),
                restored.stream().map(node -> node.spec.address).toList());
        Process isolated = cluster.start(lateSpec);
        cluster.run(Duration.ofSeconds(40));
        assertThat(isolated.node.shards.get(0).trust().untrusted()).containsAll(untrusted);
        cluster.net.heal();
        restored.add(isolated);
        awaitAllKeys(restored);
    }

    /**
     * One node's disk predates the cluster's restore, and the owner that has the later writes is only temporarily down.
     */
    @Test
    void aNodeOfAnOlderTermWaitsForAnOwnerOfTheCurrentTerm() throws Exception {
        List<Process> nodes = startCluster(3);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(diskFromSnapshot(node));
        }
        SimFiles oldDisk = SimFiles.empty();
        Restore.copy(nodes.get(2).spec.files, "snapshots/dr", oldDisk);
        List<Process> restored = restart(nodes, disks, 0, 1, 2);
        awaitAllKeys(restored);
        awaitTerm(restored, 2);
        cluster.partition(
                List.of(restored.get(0).spec.address),
                List.of(restored.get(1).spec.address, restored.get(2).spec.address));
        assertThat(RingChangeFixture.put(cluster, restored.get(1), key(0), "newer", 2))
                .isInstanceOf(WriteResult.Written.class);
        restored.get(1).kill();
        restored.get(2).kill();
        cluster.net.heal();
        cluster.run(Duration.ofSeconds(5));
        Spec spec = restored.get(2).spec;
        spec.files = oldDisk;
        Process olderTermNode = cluster.start(spec);
        cluster.runUntil(
                "the newer ring",
                () -> olderTermNode.ring() != null
                        && olderTermNode.knownRing().epoch().term() == 2);
        cluster.run(Duration.ofSeconds(40));
        assertThat(RingChangeFixture.get(cluster, restored.get(0), key(0), 2)).isNotInstanceOf(ReadResult.Found.class);
        cluster.start(restored.get(1).spec);
        awaitAllKeys(List.of(restored.get(0)));
    }

    /** Only one of three nodes is restored. The operator declares the others lost, and new nodes replace them. */
    @Test
    void aLoneRestoredNodeChangesItsRingOnceTheOthersAreDeclaredLost() throws Exception {
        Process alone = restore(startCluster(3), 0).get(0);
        cluster.run(Duration.ofSeconds(5));
        List<PlanResult> results = new ArrayList<>();
        alone.node
                .control()
                .execute(() ->
                        alone.node.rebalancer().plans().recover(List.of("n2", "n3"), Deadline.NONE, results::add));
        cluster.runUntil("the recovery completes", () -> !results.isEmpty());
        assertThat(results.get(0)).isInstanceOf(PlanResult.Decided.class);
        for (int i = 0; i < KEY_COUNT; i++) {
            int keyIndex = i;
            cluster.runUntil(
                    "key" + i,
                    () -> RingChangeFixture.get(cluster, alone, key(keyIndex), 1) instanceof ReadResult.Found);
        }
        List<Process> all = new ArrayList<>(List.of(alone));
        for (int port : ports(NEW_BASE_PORT + 900, 2)) {
            all.add(cluster.start(new Spec("more" + port, port, ports(NEW_BASE_PORT, 3))));
        }
        cluster.runUntil("the new nodes have the ring", () -> all.stream().allMatch(node -> node.ring() != null));
        RingChangeFixture.commit(cluster, alone, RingChangeFixture.joinPlan(all.get(1), all.get(2)));
        RingChangeFixture.awaitBalanced(cluster, all);
        awaitAllKeys(all);
    }

    /** One node of a running cluster has an old disk. It follows the others, and no new term starts. */
    @Test
    void aSingleRestoredNodeRejoinsTheRunningCluster() throws Exception {
        List<Process> nodes = startCluster(3);
        SimFiles oldDisk = diskFromSnapshot(nodes.get(2));
        nodes.get(2).kill();
        assertThat(RingChangeFixture.put(cluster, nodes.get(0), key(0), "newer", 2))
                .isInstanceOf(WriteResult.Written.class);
        nodes.get(2).spec.files = oldDisk;
        Process restarted = cluster.start(nodes.get(2).spec);
        cluster.runUntil("it serves", () -> RingChangeFixture.isServing(restarted));
        cluster.run(Duration.ofSeconds(90));
        assertThat(restarted.fatalFaults).isEmpty();
        assertThat(restarted.node.identity().current().generation()).isPositive();
        assertThat(restarted.knownRing().epoch().term()).isEqualTo(1);
        assertThat(restarted
                        .node
                        .identity()
                        .current()
                        .mustAbstainAfter(restarted.knownRing().epoch().packed()))
                .as("it votes again, because the others have decided a new ring")
                .isFalse();
    }

    /** Two of three voters are restored in turn, with no ring change in between. */
    @Test
    void aClusterWhoseVotersWereRestoredOneByOneChangesItsRing() throws Exception {
        List<Process> nodes = startCluster(6);
        for (int voter : nodes.get(0).knownRing().voters().nodes().subList(0, 2)) {
            Process victim = nodes.stream()
                    .filter(node -> RingChangeFixture.index(node) == voter)
                    .findFirst()
                    .orElseThrow();
            SimFiles oldDisk = diskFromSnapshot(victim);
            victim.kill();
            victim.spec.files = oldDisk;
            Process restarted = cluster.start(victim.spec);
            nodes.set(nodes.indexOf(victim), restarted);
            cluster.runUntil("it serves", () -> RingChangeFixture.isServing(restarted));
            cluster.run(Duration.ofSeconds(2));
        }
        awaitTerm(nodes, 2);
        awaitAllKeys(nodes);
    }

    /** Snapshots of an older release contain no ring, so the nodes form a new cluster. */
    @Test
    void threeSnapshotsWithoutARingFormAClusterThatChangesItsRing() throws Exception {
        List<Process> nodes = startCluster(3);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(diskFromSnapshot(node, List.of()));
        }
        List<Process> restored = restart(nodes, disks, 0, 1, 2);
        awaitAllKeys(restored);
        joinAnotherNode(restored);
    }

    /** Nodes that are not seeds keep their data, and report this to all nodes. */
    @Test
    void anUnjoinedNodeWithKeysRaisesAnAlarm() throws Exception {
        List<Process> nodes = startCluster(6);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(diskFromSnapshot(node, List.of()));
        }
        List<Process> restored = restart(nodes, disks, 0, 1, 2, 3, 4, 5);
        cluster.runUntil(
                "all report the unjoined nodes that have keys",
                () -> restored.stream()
                        .allMatch(node -> node.node
                                .membership()
                                .reports()
                                .unjoinedWithKeys()
                                .equals(List.of("n4", "n5", "n6"))));
        assertThat(SignalsTest.reasons(restored.get(0).node)).contains("n5 seatless-data");
        assertThat(restored.get(4).alarms()).anyMatch(text -> text.contains("holds keys but has not joined the ring"));
    }
}
