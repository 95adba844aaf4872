package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.background.Task;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.repair.NodeRepair;
import io.gramme.node.replication.repair.RepairView;
import io.gramme.node.replication.repair.ShardRepair;
import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Anti-entropy between complete nodes, with the real storage engine and wire protocol. */
@Tag("full")
class RepairSimTest {
    private static final List<Integer> PORTS = List.of(7072, 7172, 7272);

    private static List<Process> startThreeNodes(SimCluster cluster, String repairInterval) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(cluster.start(
                    new Spec("n" + (i + 1), PORTS.get(i), PORTS).with("repair.interval", repairInterval)));
        }
        cluster.runUntil(
                "all serve",
                () -> nodes.stream()
                        .allMatch(process -> process.node.isReady()
                                && process.node.views(0).current().mayCoordinate()));
        return nodes;
    }

    private static List<Key> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> Key.of("b", "key" + i)).toList();
    }

    private static KeyRecord record(int writer) {
        Dot dot = new Dot(Actor.of(writer, 0, 1), 1);
        Content content = Content.value(ValueBytes.of("v"), "text/plain", 0);
        Sibling sibling = new Sibling(dot, 100 + writer, content, null, List.of());
        return new KeyRecord(CausalContext.of(dot, 100 + writer), List.of(sibling), SiblingsMode.KEEP, List.of());
    }

    /** Puts a record on one node only. */
    private static void storeOnlyOn(Process process, Key key, KeyRecord record) {
        process.node
                .control()
                .execute(() -> records(process)
                        .receive(Storage.WriteKind.RELIEF, ChangeCause.REPAIR, key, record, durability -> {}));
    }

    private static RecordStore records(Process process) {
        return Objects.requireNonNull(process.node.records(0));
    }

    private static boolean hasRecord(Process process, Key key) {
        return records(process).lookup(KeySpace.LIVE, key) instanceof RecordStore.Present;
    }

    /** Starts a full repair. The task is listed as soon as the node has started it. */
    private static List<Task> repairAll(Process process, NodeRepair nodeRepair) {
        List<Task> tasks = new ArrayList<>();
        process.node.control().execute(() -> tasks.add(nodeRepair.start(null)));
        return tasks;
    }

    @Test
    void everyPairIsComparedAutomaticallyWithinTheInterval() throws Exception {
        SimCluster cluster = new SimCluster(11);
        List<Process> nodes = startThreeNodes(cluster, "1m");
        List<Key> keys = keys(200);
        for (int i = 0; i < keys.size(); i++) {
            storeOnlyOn(nodes.get(i % 3), keys.get(i), record(7));
        }
        cluster.run(Duration.ofSeconds(75));
        for (Process node : nodes) {
            assertThat(keys).allMatch(key -> hasRecord(node, key));
            assertThat(node.fatalFaults).isEmpty();
        }
    }

    @Test
    void markingAPartitionDueStartsARoundWithinSeconds() throws Exception {
        SimCluster cluster = new SimCluster(12);
        List<Process> nodes = startThreeNodes(cluster, "10m");
        Key key = keys(1).get(0);
        storeOnlyOn(nodes.get(0), key, record(7));
        ShardRepair repair = nodes.get(1).node.shards.repair().shard(0);
        nodes.get(1)
                .node
                .control()
                .execute(() ->
                        repair.antiEntropy().markDue(nodes.get(1).knownRing().partition(key)));
        cluster.run(Duration.ofSeconds(5));
        assertThat(hasRecord(nodes.get(1), key)).isTrue();
        assertThat(repair.antiEntropy().dueCount()).isZero();
    }

    @Test
    void driftOfARealTreeRaisesAnAlarmAndIsCorrected() throws Exception {
        SimCluster cluster = new SimCluster(13);
        List<Process> nodes = startThreeNodes(cluster, "10m");
        List<Key> keys = keys(50);
        keys.forEach(key -> nodes.forEach(node -> storeOnlyOn(node, key, record(7))));
        cluster.run(Duration.ofSeconds(1));
        Process node = nodes.get(0);
        Key key = keys.get(3);
        int partition = node.knownRing().partition(key);
        Partitions partitions = node.knownRing().shape().partitions();
        node.node.control().execute(() -> {
            trees(node).tree(partition).add(partitions.leaf(key.hash()), key.hash(), 99);
            node.node.shards.repair().shard(0).antiEntropy().markDue(partition);
        });
        cluster.run(Duration.ofSeconds(20));
        assertThat(node.alarms()).hasSize(1);
        assertThat(node.alarms().get(0)).contains("tree of partition " + partition);
        node.node
                .control()
                .execute(() -> node.node.shards.repair().shard(0).antiEntropy().markDue(partition));
        cluster.run(Duration.ofSeconds(20));
        assertThat(node.alarms()).hasSize(1);
    }

    private static MerkleTrees trees(Process process) {
        return (MerkleTrees) records(process).storage();
    }

    @Test
    void aRestoredDiskServesNothingBeforeARoundWithEachOtherOwner() throws Exception {
        SimCluster cluster = new SimCluster(14);
        List<Process> nodes = startThreeNodes(cluster, "10m");
        List<Key> keys = keys(100);
        keys.forEach(key -> nodes.forEach(node -> storeOnlyOn(node, key, record(7))));
        cluster.run(Duration.ofSeconds(1));
        Process node = nodes.get(0);
        ShardTrust trust = node.node.shards.get(0).trust();
        cluster.partition(List.of(node.spec.address), List.of(nodes.get(2).spec.address));
        node.node.control().execute(() -> node.node.membership().generations().onDamage());
        cluster.run(Duration.ofSeconds(20));
        assertThat(node.node.identity().current().generation()).isEqualTo(1);
        assertThat(trust.untrusted()).as("one owner is out of reach").hasSize(16);
        assertThat(trust.allows(3, ReplicaUse.SERVE_RECORD)).isFalse();
        // Its records do not count towards a quorum, whether another node or this one coordinates the read.
        for (Process coordinator : List.of(nodes.get(1), node)) {
            assertThat(read(cluster, coordinator, keys.get(0), 3)).isNotInstanceOf(ReadResult.Found.class);
        }
        assertThat(read(cluster, nodes.get(1), keys.get(0), 2)).isInstanceOf(ReadResult.Found.class);

        node.kill();
        Process restarted = cluster.start(node.spec);
        cluster.runUntil("ready", () -> restarted.node.isReady());
        ShardTrust trustAfterRestart = restarted.node.shards.get(0).trust();
        assertThat(trustAfterRestart.untrusted())
                .as("the partitions stay untrusted after a restart")
                .hasSize(16);
        cluster.net.heal();
        cluster.runUntil("trusted", () -> trustAfterRestart.untrusted().isEmpty());
        assertThat(trustAfterRestart.allows(3, ReplicaUse.SERVE_RECORD)).isTrue();
        assertThat(keys).allMatch(key -> hasRecord(restarted, key));
    }

    private static ReadResult read(SimCluster cluster, Process process, Key key, int r) {
        ReadRequest request = new ReadRequest(key, r, null, Deadline.after(1_000), false, null, "get");
        List<ReadResult> results = new ArrayList<>();
        process.node.control().execute(() -> process.node.coordinator(0).execute(request, results::add));
        cluster.runUntil("a response", () -> !results.isEmpty());
        return results.get(0);
    }

    @Test
    void aFullyRestoredClusterRecoversAutomatically() throws Exception {
        SimCluster cluster = new SimCluster(15);
        List<Process> nodes = startThreeNodes(cluster, "10m");
        List<Key> keys = keys(60);
        for (int i = 0; i < keys.size(); i++) {
            storeOnlyOn(nodes.get(i % 3), keys.get(i), record(7));
        }
        for (Process node : nodes) {
            node.node
                    .control()
                    .execute(() -> node.node.membership().generations().onDamage());
        }
        cluster.run(Duration.ofMillis(500));
        assertThat(nodes).anyMatch(node -> !node.node.shards.get(0).trust().allows(3, ReplicaUse.SERVE_RECORD));
        cluster.runUntil(
                "all trusted",
                () -> nodes.stream()
                        .allMatch(node ->
                                node.node.shards.get(0).trust().untrusted().isEmpty()));
        for (Process node : nodes) {
            assertThat(keys).allMatch(key -> hasRecord(node, key));
        }
    }

    @Test
    void aTaskComparesEverythingImmediatelyAndReportsProgress() throws Exception {
        SimCluster cluster = new SimCluster(16);
        List<Process> nodes = startThreeNodes(cluster, "1d");
        List<Key> keys = keys(90);
        for (int i = 0; i < keys.size(); i++) {
            storeOnlyOn(nodes.get(i % 3), keys.get(i), record(7));
        }
        cluster.run(Duration.ofSeconds(1));
        Process node = nodes.get(0);
        NodeRepair nodeRepair = node.node.shards.repair();
        List<Task> tasks = repairAll(node, nodeRepair);
        cluster.runUntil(
                "the task is over",
                () -> !tasks.isEmpty() && tasks.get(0).state().isFinished());
        assertThat(tasks.get(0).state()).isEqualTo(Task.State.DONE);
        assertThat(tasks.get(0).doneCount()).isEqualTo(32);
        assertThat(tasks.get(0).total()).isEqualTo(32);
        assertThat(tasks.get(0).detail()).contains("keys repaired");
        assertThat(keys).allMatch(key -> hasRecord(node, key));

        List<RepairView> views = new ArrayList<>();
        node.node.control().execute(() -> nodeRepair.collectStatus(views::add));
        cluster.run(Duration.ofMillis(10));
        assertThat(views).hasSize(1);
        assertThat(views.get(0).pairs()).hasSize(32).allSatisfy(pair -> {
            assertThat(pair.due()).isFalse();
            assertThat(pair.lastExchangeSecondsAgo()).isNotNegative();
        });
        assertThat(views.get(0).totals().rounds()).isGreaterThanOrEqualTo(32);
        assertThat(views.get(0).budget().fullBytesPerSecond()).isEqualTo(128 << 20);
    }

    @Test
    void aTaskReportsUnreachableOwnersAndCanBeCancelled() throws Exception {
        SimCluster cluster = new SimCluster(17);
        List<Process> nodes = startThreeNodes(cluster, "1d");
        nodes.get(2).kill();
        Process node = nodes.get(0);
        NodeRepair nodeRepair = node.node.shards.repair();
        List<Task> tasks = new ArrayList<>();
        node.node.control().execute(() -> {
            tasks.add(nodeRepair.start(3));
            tasks.add(nodeRepair.start(null));
        });
        cluster.run(Duration.ofMillis(5));
        node.node.control().execute(() -> tasks.get(1).cancel());
        cluster.runUntil(
                "both are over",
                () -> tasks.stream().allMatch(task -> task.state().isFinished()));
        assertThat(tasks.get(0).state()).isEqualTo(Task.State.FAILED);
        assertThat(tasks.get(0).detail()).contains("1 failed").contains("unreachable");
        assertThat(tasks.get(1).state()).isEqualTo(Task.State.CANCELLED);
        assertThat(tasks.get(1).doneCount()).isLessThan(32);
    }

    @Test
    void aTaskContinuesWithOtherOwnersWhileADeadOneAwaitsARetry() throws Exception {
        SimCluster cluster = new SimCluster(19);
        List<Process> nodes = startThreeNodes(cluster, "1d");
        nodes.get(2).kill();
        Process node = nodes.get(0);
        List<Task> tasks = repairAll(node, node.node.shards.repair());
        cluster.run(Duration.ofSeconds(12));
        assertThat(tasks.get(0).state()).as(tasks.get(0).detail()).isEqualTo(Task.State.FAILED);
        assertThat(tasks.get(0).doneCount()).isEqualTo(32);
        assertThat(tasks.get(0).detail()).contains("16 failed");
    }

    @Test
    void aNodeThatLostEverythingIsRefilledWithoutWaitingForEachPauseInTurn() throws Exception {
        SimCluster cluster = new SimCluster(18);
        List<Process> nodes = startThreeNodes(cluster, "1d");
        List<Key> keys = keys(400);
        nodes.subList(0, 2).forEach(node -> keys.forEach(key -> storeOnlyOn(node, key, record(7))));
        cluster.run(Duration.ofSeconds(1));
        Process emptyNode = nodes.get(2);
        emptyNode
                .node
                .control()
                .execute(() ->
                        emptyNode.node.shards.repair().shard(0).antiEntropy().markAllDue());
        // 16 partitions differ, each is checked every half second, and two exchanges can transfer data at once.
        cluster.run(Duration.ofMillis(2_500));
        assertThat(keys).allMatch(key -> hasRecord(emptyNode, key));
        assertThat(emptyNode.node.shards.repair().shard(0).antiEntropy().dueCount())
                .isZero();
    }
}
