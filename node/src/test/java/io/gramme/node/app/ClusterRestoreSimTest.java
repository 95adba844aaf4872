package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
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
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A whole cluster is lost and restored from the snapshots of its nodes, at other addresses. */
class ClusterRestoreSimTest {
    /** How long restored members wait for a running cluster while other members are missing. */
    private static final Duration DISCOVERY = Duration.ofSeconds(70);

    private static final int KEYS = 60;
    private static final int OLD = 7072;
    private static final int NEW = 17072;

    private final SimCluster cluster = new SimCluster(190);

    private static List<Integer> ports(int first, int count) {
        return IntStream.range(0, count).map(i -> first + 100 * i).boxed().toList();
    }

    private static Key key(int i) {
        return Key.of("restored", "key" + i);
    }

    /** Three of the nodes are seeds, as in a typical deployment. */
    private List<Process> startCluster(int size) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int port : ports(OLD, size)) {
            nodes.add(cluster.start(new Spec("n" + (nodes.size() + 1), port, ports(OLD, 3))));
        }
        List<Process> seeds = nodes.subList(0, 3);
        cluster.runUntil("the seeds serve", () -> seeds.stream().allMatch(RingMoves::serves));
        if (size > 3) {
            List<Process> others = nodes.subList(3, size);
            cluster.runUntil("the others know the ring", () -> others.stream().allMatch(node -> node.ring() != null));
            RingMoves.commit(cluster, nodes.get(0), RingMoves.join(others.toArray(new Process[0])));
            RingMoves.untilBalanced(cluster, nodes);
            cluster.runUntil("all serve", () -> nodes.stream().allMatch(RingMoves::serves));
        }
        for (int i = 0; i < KEYS; i++) {
            assertThat(RingMoves.put(cluster, nodes.get(i % size), key(i), "v" + i, 2))
                    .isInstanceOf(WriteResult.Written.class);
        }
        return nodes;
    }

    private SimFiles backedUp(Process node) throws IOException {
        return backedUp(node, SnapshotCells.ALL);
    }

    private SimFiles backedUp(Process node, List<SnapshotCompanion> companions) throws IOException {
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
    private List<Process> restore(List<Process> nodes, int... back) throws Exception {
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(backedUp(node));
        }
        return restart(nodes, disks, back);
    }

    private List<Process> restart(List<Process> nodes, List<SimFiles> disks, int... back) throws Exception {
        nodes.forEach(Process::kill);
        List<Process> restored = new ArrayList<>();
        for (int i : back) {
            Spec spec = new Spec("n" + (i + 1), NEW + 100 * i, ports(NEW, 3));
            spec.files = disks.get(i);
            restored.add(cluster.start(spec));
        }
        return restored;
    }

    private void untilServed(List<Process> nodes) {
        for (int i = 0; i < KEYS; i++) {
            int at = i;
            cluster.runUntil("key" + i, () -> {
                ReadResult read = RingMoves.get(cluster, nodes.get(at % nodes.size()), key(at), 2);
                return read instanceof ReadResult.Found;
            });
        }
    }

    private void untilNewTerm(List<Process> nodes, int term) {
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
        Process more = cluster.start(new Spec("more", NEW + 900, ports(NEW, 3)));
        cluster.runUntil("the new node has the ring", () -> more.ring() != null);
        RingMoves.commit(cluster, nodes.get(0), RingMoves.join(more));
        List<Process> all = new ArrayList<>(nodes);
        all.add(more);
        RingMoves.untilBalanced(cluster, all);
        assertThat(more.knownRing().members().activeInRing())
                .hasSize(nodes.get(0).knownRing().members().activeInRing().size());
        untilServed(all);
    }

    private static Set<Integer> generations(List<Process> nodes) {
        Set<Integer> all = new java.util.TreeSet<>();
        nodes.forEach(node -> all.add(node.node.identity().current().generation()));
        return all;
    }

    @Test
    void threeRestoredNodesServeEveryKeyAndChangeTheirRing() throws Exception {
        List<Process> nodes = startCluster(3);
        Ring before = nodes.get(0).knownRing();
        List<Process> back = restore(nodes, 0, 1, 2);
        untilServed(back);
        untilNewTerm(back, 2);
        Ring after = back.get(0).knownRing();
        assertThat(after.shape()).isEqualTo(before.shape());
        assertThat(after.ownership()).isEqualTo(before.ownership());
        assertThat(after.members().all().get(0).addresses().peer())
                .isEqualTo(SimCluster.address(NEW).toString());
        assertThat(generations(back)).doesNotContain(0);
        joinAnotherNode(back);
    }

    @Test
    void sixRestoredNodesWithThreeSeedsServeEveryKeyAndChangeTheirRing() throws Exception {
        List<Process> back = restore(startCluster(6), 0, 1, 2, 3, 4, 5);
        untilServed(back);
        untilNewTerm(back, 2);
        joinAnotherNode(back);
    }

    @Test
    void restoredNodesServeAndReportTheMissingMember() throws Exception {
        List<Process> back = restore(startCluster(6), 0, 1, 2, 3, 5);
        cluster.run(DISCOVERY);
        untilServed(back);
        untilNewTerm(back, 2);
        cluster.runUntil(
                "n5 is named",
                () -> back.stream()
                        .allMatch(node -> node.alarms().stream()
                                .anyMatch(text -> text.contains("n5 did not return after the restore")
                                        && text.contains("are missing replicas"))));
        joinAnotherNode(back);
    }

    @Test
    void aSingleNodeClusterIsRestoredAndGrows() throws Exception {
        Process one = cluster.start(new Spec("n1", OLD, List.of(OLD)));
        cluster.runUntil("it serves", () -> RingMoves.serves(one));
        for (int i = 0; i < KEYS; i++) {
            assertThat(RingMoves.put(cluster, one, key(i), "v" + i, 1)).isInstanceOf(WriteResult.Written.class);
        }
        SimFiles disk = backedUp(one);
        one.kill();
        Spec spec = new Spec("n1", NEW, List.of(NEW));
        spec.files = disk;
        Process back = cluster.start(spec);
        for (int i = 0; i < KEYS; i++) {
            int at = i;
            cluster.runUntil("key" + i, () -> RingMoves.get(cluster, back, key(at), 1) instanceof ReadResult.Found);
        }
        untilNewTerm(List.of(back), 2);
        Process more = cluster.start(new Spec("more", NEW + 900, List.of(NEW)));
        cluster.runUntil("the new node has the ring", () -> more.ring() != null);
        RingMoves.commit(cluster, back, RingMoves.join(more));
        RingMoves.untilBalanced(cluster, List.of(back, more));
    }

    /** One node is never restored, and another only long after the cluster has resumed. */
    @Test
    void aNodeRestoredLateServesThoughAnotherIsMissing() throws Exception {
        List<Process> nodes = startCluster(6);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(backedUp(node));
        }
        List<Process> back = new ArrayList<>(restart(nodes, disks, 0, 1, 2, 3));
        cluster.run(DISCOVERY);
        untilNewTerm(back, 2);
        cluster.run(Duration.ofSeconds(20));
        Spec late = new Spec("n6", NEW + 500, ports(NEW, 3));
        late.files = disks.get(5);
        back.add(cluster.start(late));
        untilServed(back);
    }

    /** Log damage also raises the generation, but data from a snapshot is outdated as well. */
    @Test
    void aRestoredNodeWithADamagedLogServesNoRecordsBeforeRepair() throws Exception {
        List<Process> nodes = startCluster(3);
        SimFiles disk = backedUp(nodes.get(0));
        String segment = "log/" + disk.list("log").get(0);
        disk.flipBit(segment, disk.size(segment) / 2, 0);
        Process restored = restart(nodes, List.of(disk), 0).get(0);
        cluster.run(Duration.ofSeconds(5));
        assertThat(restored.node.identity().current().generation()).isPositive();
        assertThat(restored.node.shards.get(0).trust().allows(0, ReplicaUse.SERVE_RECORD))
                .isFalse();
    }

    /** After a restart, the node still knows that the cluster resumed without it. */
    @Test
    void aNodeRestoredLateServesAfterARestartBeforeRepair() throws Exception {
        List<Process> nodes = startCluster(6);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(backedUp(node));
        }
        List<Process> back = new ArrayList<>(restart(nodes, disks, 0, 1, 2, 3));
        cluster.run(DISCOVERY);
        untilNewTerm(back, 2);
        cluster.run(Duration.ofSeconds(20));
        Spec late = new Spec("n6", NEW + 500, ports(NEW, 3));
        late.files = disks.get(5);
        Process first = cluster.start(late);
        cluster.runUntil("the new term", () -> first.knownRing().epoch().term() == 2);
        cluster.run(Duration.ofSeconds(5));
        assertThat(first.node.identity().current().generation()).isPositive();
        first.kill();
        back.add(cluster.start(late));
        untilServed(back);
    }

    /** An isolated node cannot know which members were restored. */
    @Test
    void aNodeRestoredLateStaysUntrustedAfterAnIsolatedRestart() throws Exception {
        List<Process> nodes = startCluster(6);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(backedUp(node));
        }
        List<Process> back = new ArrayList<>(restart(nodes, disks, 0, 1, 2, 3));
        cluster.run(DISCOVERY);
        untilNewTerm(back, 2);
        cluster.run(Duration.ofSeconds(20));
        Spec late = new Spec("n6", NEW + 500, ports(NEW, 3));
        late.files = disks.get(5);
        Process first = cluster.start(late);
        cluster.runUntil("the new term", () -> first.knownRing().epoch().term() == 2);
        cluster.run(Duration.ofSeconds(5));
        List<Integer> untrusted = first.node.shards.get(0).trust().untrusted();
        assertThat(untrusted).isNotEmpty();
        first.kill();
        cluster.cut(List.of(late.at), back.stream().map(node -> node.spec.at).toList());
        Process alone = cluster.start(late);
        cluster.run(Duration.ofSeconds(40));
        assertThat(alone.node.shards.get(0).trust().untrusted()).containsAll(untrusted);
        cluster.net.heal();
        back.add(alone);
        untilServed(back);
    }

    /**
     * One node's disk predates the cluster's restore, and the owner that has the later writes is only temporarily down.
     */
    @Test
    void aNodeOfAnOlderTermWaitsForAnOwnerOfTheCurrentTerm() throws Exception {
        List<Process> nodes = startCluster(3);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(backedUp(node));
        }
        SimFiles old = SimFiles.empty();
        Restore.copy(nodes.get(2).spec.files, "snapshots/dr", old);
        List<Process> back = restart(nodes, disks, 0, 1, 2);
        untilServed(back);
        untilNewTerm(back, 2);
        cluster.cut(List.of(back.get(0).spec.at), List.of(back.get(1).spec.at, back.get(2).spec.at));
        assertThat(RingMoves.put(cluster, back.get(1), key(0), "newer", 2)).isInstanceOf(WriteResult.Written.class);
        back.get(1).kill();
        back.get(2).kill();
        cluster.net.heal();
        cluster.run(Duration.ofSeconds(5));
        Spec again = back.get(2).spec;
        again.files = old;
        Process older = cluster.start(again);
        cluster.runUntil(
                "the newer ring",
                () -> older.ring() != null && older.knownRing().epoch().term() == 2);
        cluster.run(Duration.ofSeconds(40));
        assertThat(RingMoves.get(cluster, back.get(0), key(0), 2)).isNotInstanceOf(ReadResult.Found.class);
        cluster.start(back.get(1).spec);
        untilServed(List.of(back.get(0)));
    }

    /** Only one of three nodes is restored. The operator declares the others lost, and new nodes replace them. */
    @Test
    void aLoneRestoredNodeChangesItsRingOnceTheOthersAreDeclaredLost() throws Exception {
        Process alone = restore(startCluster(3), 0).get(0);
        cluster.run(Duration.ofSeconds(5));
        List<PlanResult> recovered = new ArrayList<>();
        alone.node.control().execute(() -> alone.node.moves().plans().recover(List.of("n2", "n3"), recovered::add));
        cluster.runUntil("an answer", () -> !recovered.isEmpty());
        assertThat(recovered.get(0)).isInstanceOf(PlanResult.Decided.class);
        for (int i = 0; i < KEYS; i++) {
            int at = i;
            cluster.runUntil("key" + i, () -> RingMoves.get(cluster, alone, key(at), 1) instanceof ReadResult.Found);
        }
        List<Process> all = new ArrayList<>(List.of(alone));
        for (int port : ports(NEW + 900, 2)) {
            all.add(cluster.start(new Spec("more" + port, port, ports(NEW, 3))));
        }
        cluster.runUntil("the new nodes have the ring", () -> all.stream().allMatch(node -> node.ring() != null));
        RingMoves.commit(cluster, alone, RingMoves.join(all.get(1), all.get(2)));
        RingMoves.untilBalanced(cluster, all);
        untilServed(all);
    }

    /** One node of a running cluster has an old disk. It follows the others, and no new term starts. */
    @Test
    void aSingleRestoredNodeRejoinsTheRunningCluster() throws Exception {
        List<Process> nodes = startCluster(3);
        SimFiles old = backedUp(nodes.get(2));
        nodes.get(2).kill();
        assertThat(RingMoves.put(cluster, nodes.get(0), key(0), "newer", 2)).isInstanceOf(WriteResult.Written.class);
        nodes.get(2).spec.files = old;
        Process again = cluster.start(nodes.get(2).spec);
        cluster.runUntil("it serves", () -> RingMoves.serves(again));
        cluster.run(Duration.ofSeconds(90));
        assertThat(again.fatal).isEmpty();
        assertThat(again.node.identity().current().generation()).isPositive();
        assertThat(again.knownRing().epoch().term()).isEqualTo(1);
        assertThat(again.node
                        .identity()
                        .current()
                        .mustAbstainAfter(again.knownRing().epoch().packed()))
                .as("it votes before a ring names it again")
                .isTrue();
    }

    /** Two of three voters are restored in turn, with no ring change in between. */
    @Test
    void aClusterWhoseVotersWereRestoredOneByOneChangesItsRing() throws Exception {
        List<Process> nodes = startCluster(6);
        for (int voter : nodes.get(0).knownRing().group().nodes().subList(0, 2)) {
            Process victim = nodes.stream()
                    .filter(node -> RingMoves.index(node) == voter)
                    .findFirst()
                    .orElseThrow();
            SimFiles old = backedUp(victim);
            victim.kill();
            victim.spec.files = old;
            Process again = cluster.start(victim.spec);
            nodes.set(nodes.indexOf(victim), again);
            cluster.runUntil("it serves", () -> RingMoves.serves(again));
            cluster.run(Duration.ofSeconds(2));
        }
        untilNewTerm(nodes, 2);
        untilServed(nodes);
    }

    /** Snapshots of an older release contain no ring, so the nodes form a new cluster. */
    @Test
    void threeSnapshotsWithoutARingFormAClusterThatChangesItsRing() throws Exception {
        List<Process> nodes = startCluster(3);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(backedUp(node, List.of()));
        }
        List<Process> back = restart(nodes, disks, 0, 1, 2);
        untilServed(back);
        joinAnotherNode(back);
    }

    /** Nodes that are not seeds keep their data, and report this to all nodes. */
    @Test
    void anUnjoinedNodeWithKeysRaisesAnAlarm() throws Exception {
        List<Process> nodes = startCluster(6);
        List<SimFiles> disks = new ArrayList<>();
        for (Process node : nodes) {
            disks.add(backedUp(node, List.of()));
        }
        List<Process> back = restart(nodes, disks, 0, 1, 2, 3, 4, 5);
        cluster.runUntil(
                "all say who has keys and no seat",
                () -> back.stream()
                        .allMatch(node ->
                                node.node.membership().unjoinedWithKeys().equals(List.of("n4", "n5", "n6"))));
        assertThat(back.get(4).alarms()).anyMatch(text -> text.contains("holds keys but has not joined the ring"));
    }
}
