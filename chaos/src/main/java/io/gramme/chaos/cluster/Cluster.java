package io.gramme.chaos.cluster;

import io.gramme.chaos.sim.SimNode;
import io.gramme.chaos.sim.Simulation;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simulated cluster whose machines run complete nodes. Machines are numbered from 0. */
public final class Cluster {
    /** The last-writer-wins bucket of every bootstrapped cluster; all other buckets keep siblings. */
    public static final String LWW_BUCKET = "lww";
    /** The default request timeout. */
    public static final int BUDGET_MILLIS = 2_000;

    private static final Duration STEP = Duration.ofMillis(10);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    private final Simulation simulation;
    private ClusterShape shape;
    private final List<SimNode<RunningNode>> machines = new ArrayList<>();
    private final List<NodeHost> hosts = new ArrayList<>();
    private MessageTap messageTap = MessageTap.NONE;
    private RequestTap requestTap = RequestTap.NONE;

    private Cluster(Simulation simulation, ClusterShape shape, NodeMetrics metrics) {
        this.simulation = simulation;
        this.shape = shape;
        for (int i = 0; i < shape.nodes(); i++) {
            addMachine(metrics);
        }
    }

    /** Creates stopped machines with empty disks. They bootstrap a cluster once started. */
    public static Cluster empty(Simulation simulation, ClusterShape shape) {
        return new Cluster(simulation, shape, NodeMetrics.NONE);
    }

    /** Creates stopped machines with the disks of a bootstrapped cluster. */
    public static Cluster bootstrapped(
            Simulation simulation, ClusterShape shape, BootstrappedDisks disks, NodeMetrics metrics) {
        BootstrappedDisks.BootstrappedCluster cached = disks.of(shape);
        Cluster cluster = new Cluster(simulation, shape, metrics);
        long aheadNanos = cached.stoppedNanos() - simulation.loop().nowNanos();
        if (aheadNanos > 0) {
            simulation.loop().runFor(Duration.ofNanos(aheadNanos));
        }
        for (int i = 0; i < shape.nodes(); i++) {
            cluster.machine(i).insertDisk(cached.copyDisk(i));
        }
        return cluster;
    }

    /** Creates a bootstrapped cluster and runs it until all nodes are serving. */
    public static Cluster serving(Simulation simulation, ClusterShape shape, BootstrappedDisks disks)
            throws IOException {
        Cluster cluster = bootstrapped(simulation, shape, disks, NodeMetrics.NONE);
        cluster.startAll();
        if (!cluster.runUntil(START_TIMEOUT, cluster::allServing)) {
            throw new IllegalStateException("not all nodes were serving within " + START_TIMEOUT);
        }
        return cluster;
    }

    /** Delegates to the current taps. */
    private final class DelegatingTap implements MessageTap, RequestTap {
        @Override
        public Consumer<WriteResult> onWrite(RunningNode node, WriteRequest request) {
            return requestTap.onWrite(node, request);
        }

        @Override
        public Consumer<ReadResult> onRead(RunningNode node, ReadRequest request) {
            return requestTap.onRead(node, request);
        }

        @Override
        public Consumer<ListResult> onList(RunningNode node, ListRequest request) {
            return requestTap.onList(node, request);
        }

        @Override
        public void onPeerRequest(int machine, NodeId peer, Request request, int budgetMillis) {
            requestTap.onPeerRequest(machine, peer, request, budgetMillis);
        }

        @Override
        public void onPeerOutcome(Request request, PeerOutcome outcome) {
            requestTap.onPeerOutcome(request, outcome);
        }

        @Override
        public void onMessage(String machine, Message message) {
            messageTap.onMessage(machine, message);
        }

        @Override
        public void onDisconnected() {
            messageTap.onDisconnected();
        }

        @Override
        public void onHandshakeRejected() {
            messageTap.onHandshakeRejected();
        }

        @Override
        public Files wrapDisk(Files disk) {
            return messageTap.wrapDisk(disk);
        }
    }

    /** Adds a stopped machine with an empty disk and returns its number. Its node will not be a ring member. */
    public int addMachine(NodeMetrics metrics) {
        int number = machines.size();
        NodeHost host = new NodeHost(shape, number, simulation, metrics, new DelegatingTap());
        hosts.add(host);
        machines.add(simulation.newMachine(ClusterShape.name(number), host));
        // Half of the machines have idle time for background work, and the others have only its shares.
        machines.get(number).clock().setBusy(number % 2 == 0 ? 0.3 : 1);
        for (int other = 0; other < number && shape.hasRegions(); other++) {
            simulation
                    .network()
                    .setExtraDelay(
                            ClusterShape.name(number),
                            ClusterShape.name(other),
                            shape.topology().oneWayDelay(number, other));
        }
        return number;
    }

    /** Like {@link #addMachine}, for a machine in an existing region that the cluster's shape did not foresee. */
    public int addMachineIn(String region) {
        if (shape.hasRegions()) {
            RegionTopology topology = shape.topology();
            Stream<String> machineRegions = IntStream.range(0, machines.size()).mapToObj(topology::regionOf);
            shape = shape.with(new RegionTopology(
                    Stream.concat(machineRegions, Stream.of(region)).toList(), topology.roundTripsMillis()));
        }
        return addMachine(NodeMetrics.NONE);
    }

    /** Replaces the seeds of a machine, which are the initial members by default, effective from its next start. */
    public void setSeeds(int number, List<String> machineNames) {
        hosts.get(number).setSeeds(machineNames);
    }

    /** Changes a setting of all machines, effective from their next start. */
    public void configure(String key, String value) {
        shape = shape.with(key, value);
        hosts.forEach(host -> host.configure(key, value));
    }

    /** Changes a setting of one machine, effective from its next start. */
    public void configure(int number, String key, String value) {
        hosts.get(number).configure(key, value);
    }

    /** Sets the tap that observes every message sent from now on. */
    public void tapMessages(MessageTap newTap) {
        messageTap = newTap;
    }

    /** Sets the tap that observes every request from now on. */
    public void tapRequests(RequestTap newTap) {
        requestTap = newTap;
    }

    public Simulation simulation() {
        return simulation;
    }

    public ClusterShape shape() {
        return shape;
    }

    /** All machines, by number. */
    public List<SimNode<RunningNode>> machines() {
        return List.copyOf(machines);
    }

    public SimNode<RunningNode> machine(int number) {
        return machines.get(number);
    }

    /** Returns the node running on a machine; throws if there is none. */
    public RunningNode node(int number) {
        return machines.get(number).process();
    }

    /** Returns all running nodes. */
    public List<RunningNode> running() {
        return machines.stream()
                .filter(SimNode::isRunning)
                .map(SimNode::process)
                .toList();
    }

    /** Returns the running nodes of one region, including those that are not ring members. */
    public List<RunningNode> runningIn(String region) {
        return running().stream().filter(node -> node.region().equals(region)).toList();
    }

    /** Returns the newest ring of any running node, seen from that node's region. */
    public @Nullable Ring newestRing() {
        return running().stream()
                .map(RunningNode::ring)
                .filter(Objects::nonNull)
                .max(Comparator.comparing(Ring::epoch))
                .orElse(null);
    }

    /** Installs the newest release on a machine, effective from its next start. */
    public void upgrade(int number) {
        hosts.get(number).upgrade();
    }

    /** Whether a machine has the newest release. */
    public boolean isUpgraded(int number) {
        return hosts.get(number).isUpgraded();
    }

    /** Starts every stopped machine. */
    public void startAll() throws IOException {
        for (int i = 0; i < machines.size(); i++) {
            start(i);
        }
    }

    /** Starts a machine unless it is running. */
    public void start(int number) throws IOException {
        if (!machines.get(number).isRunning()) {
            machines.get(number).start();
        }
    }

    /** Stops a node cleanly. Returns {@code false} if it times out or crashes first. */
    public boolean stop(int number, Duration timeout) {
        boolean[] stopped = new boolean[1];
        RunningNode node = node(number);
        node.node().stop(() -> stopped[0] = true);
        boolean done =
                runUntil(timeout, () -> stopped[0] || !machines.get(number).isRunning());
        machines.get(number).endProcess();
        return done && stopped[0];
    }

    public void run(Duration duration) {
        simulation.loop().runFor(duration);
    }

    /** Runs until a condition holds, checking every 10 ms. Returns {@code false} on timeout. */
    public boolean runUntil(Duration timeout, BooleanSupplier condition) {
        return simulation.loop().runUntil(timeout, STEP, condition);
    }

    /** Runs until a call completes; throws if it is still pending one second after its timeout. */
    public <R> R await(Call<R> call) {
        runUntil(Duration.ofMillis(call.budgetMillis() + 1_000L), call::isDone);
        R result = call.result();
        if (result == null) {
            throw new IllegalStateException("no response from " + call.machine() + " within the request's timeout");
        }
        return result;
    }

    /** Whether every machine runs a node that is serving. */
    public boolean allServing() {
        return machines.stream()
                .allMatch(machine -> machine.isRunning()
                        && machine.process().isServing()
                        && machine.process().isRestoreRuledOut());
    }

    /** Writes a string with the default options. */
    public Call<WriteResult> write(int machine, Key key, String value, @Nullable CausalContext context) {
        long nowMillis = machines.get(machine).clock().wallMillis();
        Content content = Content.value(ValueBytes.of(value), "text/plain", nowMillis);
        return node(machine)
                .write(
                        new WriteRequest(
                                key,
                                Mutation.of(content, false),
                                context,
                                null,
                                WriteRequest.Options.DEFAULT,
                                "write",
                                Deadline.after(BUDGET_MILLIS)),
                        result -> {});
    }

    /** Reads with the default options. */
    public Call<ReadResult> read(int machine, Key key) {
        return node(machine)
                .read(
                        new ReadRequest(key, null, null, Deadline.after(BUDGET_MILLIS), false, null, "read"),
                        result -> {});
    }
}
