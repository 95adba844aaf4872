package io.gramme.node.app;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.background.Task;
import io.gramme.node.cluster.topology.ProposalResult;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Addresses;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import io.gramme.ring.plan.PlanningResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Clusters that change their ring, for tests. */
public final class RingChangeFixture {
    public static final List<Integer> PORTS = List.of(7072, 7172, 7272);

    private RingChangeFixture() {}

    public static List<Process> startThreeNodes(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int port : PORTS) {
            nodes.add(cluster.start(new Spec("n" + (nodes.size() + 1), port, PORTS)));
        }
        awaitServing(cluster, nodes);
        return nodes;
    }

    public static void awaitServing(SimCluster cluster, List<Process> nodes) {
        cluster.runUntil("all nodes are serving", () -> nodes.stream().allMatch(RingChangeFixture::isServing));
    }

    public static boolean isServing(Process process) {
        return process.node.isReady() && process.node.views(0).current().mayCoordinate();
    }

    /** Starts a further node that is not in the ring yet. */
    public static Process startJoiningNode(SimCluster cluster, int number) throws Exception {
        Process process = cluster.start(new Spec("n" + number, 7072 + 100 * (number - 1), PORTS));
        cluster.runUntil("the new node has the ring", () -> process.ring() != null);
        return process;
    }

    public static JoiningNode asJoiningNode(Process process) {
        int port = process.spec.address.port();
        Addresses addresses = new Addresses(
                SimCluster.address(port - 2).toString(),
                SimCluster.address(port - 1).toString(),
                process.spec.address.toString());
        return new JoiningNode(
                process.node.membership().self(),
                process.spec.name,
                process.spec.flags.getOrDefault("node.zone", "a"),
                100,
                addresses,
                process.spec.flags.getOrDefault("node.region", ""));
    }

    /** Changes a running node's limit on background work. */
    public static void throttle(Process process, long bytesPerSecond) {
        process.node
                .control()
                .execute(() -> process.node.shards.repair().budget().setLimit(bytesPerSecond));
    }

    /** Drains a node, as {@code gramme node drain} does. */
    public static void drain(Node node) {
        node.control().execute(() -> node.shards.drain().drain());
    }

    public static void undrain(Node node) {
        node.control().execute(() -> node.shards.drain().undrain());
    }

    /** Starts the repair of all of a node's partitions, as an operator does. */
    public static void repair(Node node, Consumer<Task> onStarted) {
        node.control()
                .execute(() ->
                        Optional.ofNullable(node.shards.repair().start(null)).ifPresent(onStarted));
    }

    public static int index(Process process) {
        return process.knownRing()
                .members()
                .byId(process.node.membership().self())
                .map(Member::index)
                .orElseThrow();
    }

    /** Plans and commits at a node, and retries until the plan is decided. */
    public static Ring commit(SimCluster cluster, Process proposer, PlanRequest request) {
        return commit(cluster, proposer, request, Set.of());
    }

    public static Ring commit(SimCluster cluster, Process proposer, PlanRequest request, Set<Integer> deadIndexes) {
        for (int i = 0; i < 20; i++) {
            Ring ring = proposer.knownRing();
            PlanningResult planning = Planner.plan(ring, request);
            if (planning instanceof PlanningResult.Refused refused) {
                throw new AssertionError(refused.refusal().toString());
            }
            ChangeResult change = RingChanges.commit(ring, ((PlanningResult.Planned) planning).plan(), deadIndexes);
            Ring decided = propose(cluster, proposer, change);
            if (decided != null) {
                return decided;
            }
        }
        throw new AssertionError("not decided");
    }

    public static Ring propose(SimCluster cluster, Process proposer, ChangeResult change) {
        if (change instanceof ChangeResult.Refused refused) {
            throw new AssertionError(refused.refusal().toString());
        }
        Ring next = ((ChangeResult.Changed) change).next();
        List<ProposalResult> results = new ArrayList<>();
        proposer.node.control().execute(() -> proposer.node.ringRegister().propose(next, results::add));
        cluster.runUntil("the proposal has a result", () -> !results.isEmpty());
        return results.get(0) instanceof ProposalResult.Decided decided ? decided.ring() : null;
    }

    public static PlanRequest joinPlan(Process... incomingNodes) {
        List<Edit> edits = new ArrayList<>();
        for (Process joiningNode : incomingNodes) {
            edits.add(new Edit.Join(asJoiningNode(joiningNode)));
        }
        return new PlanRequest(edits, false);
    }

    /** Runs until all nodes know that no partition moves. */
    public static void awaitBalanced(SimCluster cluster, List<Process> nodes) {
        cluster.runUntil(
                "no partition is moving",
                () -> nodes.stream()
                        .allMatch(node -> node.ring() != null
                                && node.knownRing().ownership().movingCount() == 0
                                && node.knownRing()
                                        .epoch()
                                        .equals(nodes.get(0).knownRing().epoch())));
    }

    /** Writes through a node to {@code w} replicas, and waits for the result. */
    public static WriteResult put(SimCluster cluster, Process coordinator, Key key, String value, int w) {
        Content content = Content.value(
                ValueBytes.of(value.getBytes(StandardCharsets.UTF_8)), "text/plain", coordinator.clock.wallMillis());
        WriteRequest.Options options = new WriteRequest.Options(w, null, Preconditions.NONE, false);
        WriteRequest request =
                new WriteRequest(key, Mutation.of(content, false), null, null, options, "put", Deadline.after(2_000));
        List<WriteResult> results = new ArrayList<>();
        coordinator.node.control().execute(() -> coordinator.node.coordinator(0).execute(request, results::add));
        cluster.runUntil("an answer", () -> !results.isEmpty());
        return results.get(0);
    }

    /** Reads through a node. If {@code r} is 1, one reply suffices, and the node's own arrives first. */
    public static ReadResult get(SimCluster cluster, Process coordinator, Key key, @Nullable Integer r) {
        ReadRequest request = new ReadRequest(key, r, null, Deadline.after(2_000), false, null, "get");
        List<ReadResult> results = new ArrayList<>();
        coordinator.node.control().execute(() -> coordinator.node.coordinator(0).execute(request, results::add));
        cluster.runUntil("an answer", () -> !results.isEmpty());
        return results.get(0);
    }
}
