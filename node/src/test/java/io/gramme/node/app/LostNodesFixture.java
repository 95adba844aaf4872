package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.rebalance.TransferStatus;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A simulated cluster with the commands of an operator. Nodes are addressed by their numbers, from 1. */
public final class LostNodesFixture {
    public static final List<Key> KEYS =
            IntStream.range(0, 80).mapToObj(i -> Key.of("lost", "key" + i)).toList();

    public final SimCluster cluster;
    private final Map<String, String> settings;
    private final Map<Integer, Process> nodes = new TreeMap<>();

    /** Bootstraps n1, n2 and n3, which are the voters. */
    public LostNodesFixture(long seed, Map<String, String> settings) throws IOException {
        this.cluster = new SimCluster(seed);
        this.settings = settings;
        for (int number = 1; number <= 3; number++) {
            start(number);
        }
        RingChangeFixture.awaitServing(cluster, cluster.alive());
    }

    private void start(int number) throws IOException {
        Spec spec = new Spec("n" + number, 7072 + 100 * (number - 1), RingChangeFixture.PORTS);
        settings.forEach(spec::with);
        nodes.put(number, cluster.start(spec));
    }

    public Process node(int number) {
        return nodes.get(number);
    }

    /** Returns the running node with the lowest number, which receives the commands. */
    public Process firstAlive() {
        return nodes.values().stream()
                .filter(cluster.alive()::contains)
                .findFirst()
                .orElseThrow();
    }

    public Ring ring() {
        return firstAlive().knownRing();
    }

    /** Starts nodes with empty disks and waits until they can be named in a plan. */
    public void add(int... numbers) throws IOException {
        for (int number : numbers) {
            start(number);
            cluster.runUntil("the new node has the ring", () -> node(number).ring() != null);
        }
        cluster.run(Duration.ofSeconds(3));
    }

    /** Adds nodes to the ring and waits until their partitions have switched. */
    public void joinNodes(int... numbers) throws IOException {
        add(numbers);
        commit(IntStream.of(numbers).mapToObj(n -> new PlanEdit.Join("n" + n)).toArray(PlanEdit[]::new));
        awaitNoTransfers();
    }

    /** Cuts the power of nodes, and waits until the others have noticed. */
    public void killAndAwaitDead(int... numbers) {
        IntStream.of(numbers).forEach(number -> node(number).kill());
        for (int number : numbers) {
            NodeId nodeId = node(number).node.membership().self();
            cluster.runUntil(
                    "n" + number + " is declared dead",
                    () -> cluster.alive().stream()
                            .noneMatch(process ->
                                    process.node.membership().liveness(nodeId).isAliveOrSuspect()));
        }
    }

    /** Takes a snapshot of a node and returns the restored disk. */
    public SimFiles backUp(int number) throws IOException {
        return SimSnapshots.restore(cluster.loop, SimSnapshots.begin(node(number).node), node(number).spec.files);
    }

    /** Starts a stopped node on the given disk. */
    public void startWithDisk(int number, SimFiles disk) throws IOException {
        node(number).spec.files = disk;
        nodes.put(number, cluster.start(node(number).spec));
    }

    private PlanResult call(BiConsumer<PlanService, Consumer<PlanResult>> command) {
        List<PlanResult> results = new ArrayList<>();
        Node node = firstAlive().node;
        node.control().execute(() -> command.accept(node.rebalancer().plans(), results::add));
        cluster.runUntil("a response", () -> !results.isEmpty());
        return results.get(0);
    }

    /** Stages the edits and commits them with {@code --allow-fewer}. */
    public void commit(PlanEdit... edits) {
        String etag = "";
        for (PlanEdit edit : edits) {
            PlanResult result = call((plans, onResult) -> plans.stage(edit, Deadline.NONE, onResult));
            assertThat(result).isInstanceOf(PlanResult.Staged.class);
            etag = ((PlanResult.Staged) result).plan().etag();
        }
        String finalEtag = etag;
        assertThat(call((plans, onResult) -> plans.commit(finalEtag, true, Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
    }

    public void cancelMoves() {
        assertThat(call((plans, onResult) -> plans.cancelMoves(Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
    }

    public void leave(int... numbers) {
        commit(IntStream.of(numbers).mapToObj(n -> new PlanEdit.Leave("n" + n)).toArray(PlanEdit[]::new));
    }

    public PlanResult tryRecover(List<String> lost) {
        return call((plans, onResult) -> plans.recover(lost, Deadline.NONE, onResult));
    }

    public void recover(List<String> lost) {
        assertThat(tryRecover(lost)).isInstanceOf(PlanResult.Decided.class);
        cluster.run(Duration.ofSeconds(5));
    }

    public void awaitNoTransfers() {
        RingChangeFixture.awaitBalanced(cluster, cluster.alive());
    }

    /** Waits until all former owners have handed off their data. */
    public void awaitHandoff() {
        cluster.run(Duration.ofSeconds(1));
        cluster.runUntil("the handoff", () -> retiredStates().stream().allMatch("pushed"::equals));
    }

    /** Returns the states of the partitions that have moved away from the running nodes. */
    public List<String> retiredStates() {
        return cluster.alive().stream()
                .flatMap(process -> process.node.rebalancer().transfers().retired().stream())
                .map(TransferStatus.Progress::state)
                .toList();
    }

    public void writeAll(int w) {
        for (Key key : KEYS) {
            assertThat(RingChangeFixture.put(cluster, firstAlive(), key, "v", w))
                    .isInstanceOf(WriteResult.Written.class);
        }
    }

    /** Waits until every running node finds each key with the default quorum. */
    public void awaitFound(List<Key> keys) {
        for (Process process : cluster.alive()) {
            for (Key key : keys) {
                cluster.runUntil(
                        key + " at " + process.spec.name,
                        () -> RingChangeFixture.get(cluster, process, key, null) instanceof ReadResult.Found);
            }
        }
    }
}
