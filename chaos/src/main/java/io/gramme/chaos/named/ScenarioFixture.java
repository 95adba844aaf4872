package io.gramme.chaos.named;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.sim.DiskSpeed;
import io.gramme.chaos.sim.SimNode;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The fixture of a scripted scenario: a running cluster, one key, and the machines by their role for that key.
 * {@code owner(0..2)} follows the order of the replica set, and {@code fallback(0..)} that of the preference list.
 */
final class ScenarioFixture {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration HEAL_TIMEOUT = Duration.ofMinutes(5);

    private final Cluster cluster;
    private final Key key;
    private final List<Integer> owners = new ArrayList<>();
    private final List<Integer> fallbacks = new ArrayList<>();

    /** An expectation failed. */
    static final class ExpectationFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ExpectationFailure(String message) {
            super(message);
        }
    }

    private ScenarioFixture(Cluster cluster, Key key) {
        this.cluster = cluster;
        this.key = key;
    }

    static ScenarioFixture open(long seed, Trace trace, ClusterShape shape, BootstrappedDisks disks)
            throws IOException {
        Simulation simulation = new Simulation(seed, trace);
        Cluster cluster = Cluster.bootstrapped(simulation, shape, disks, NodeMetrics.NONE);
        ScenarioFixture fixture = new ScenarioFixture(cluster, Key.of("stage", "key"));
        cluster.startAll();
        fixture.eventually("all nodes are serving", START_TIMEOUT, cluster::allServing);
        fixture.assignRoles();
        return fixture;
    }

    /** Creates stopped machines with empty disks; no roles are assigned. */
    static ScenarioFixture empty(long seed, Trace trace, ClusterShape shape) {
        return new ScenarioFixture(Cluster.empty(new Simulation(seed, trace), shape), Key.of("stage", "key"));
    }

    private void assignRoles() {
        Ring ring = Objects.requireNonNull(cluster.node(0).ring());
        int partition = ring.partition(key);
        for (int owner : ring.current(partition).toArray()) {
            owners.add(machineOf(ring, owner));
        }
        for (int fallback : ring.fallbacks(partition)) {
            fallbacks.add(machineOf(ring, fallback));
        }
    }

    private static int machineOf(Ring ring, int nodeIndex) {
        String name = Objects.requireNonNull(ring.member(nodeIndex)).name();
        return Integer.parseInt(name.substring(1)) - 1;
    }

    Cluster cluster() {
        return cluster;
    }

    Key key() {
        return key;
    }

    int owner(int slot) {
        return owners.get(slot);
    }

    int fallback(int rank) {
        return fallbacks.get(rank);
    }

    SimNode<RunningNode> machine(int number) {
        return cluster.machine(number);
    }

    /** Starts building a write of a string, to be sent to the given machine. */
    Put put(int machine, String value) {
        return new Put(this, machine, value);
    }

    Put delete(int machine) {
        return new Put(this, machine, null);
    }

    Get get(int machine) {
        return new Get(this, machine);
    }

    void check(boolean condition, String expectation, Object... arguments) {
        if (!condition) {
            throw new ExpectationFailure(String.format(Locale.ROOT, expectation, arguments));
        }
    }

    /** Runs until a condition holds; fails on timeout. */
    void eventually(String description, Duration timeout, BooleanSupplier condition) {
        check(cluster.runUntil(timeout, condition), "timed out after %s waiting until %s", timeout, description);
    }

    void runSeconds(int seconds) {
        cluster.run(Duration.ofSeconds(seconds));
    }

    // Faults

    /** Partitions these machines from all others. */
    void cutOff(Integer... machines) {
        List<String> side = names(List.of(machines));
        List<String> otherSide = cluster.machines().stream()
                .map(SimNode::name)
                .filter(name -> !side.contains(name))
                .toList();
        cluster.simulation().network().partition(side, otherSide);
    }

    /** Like {@link #cutOff}, and runs until each side considers the other dead. */
    void cutOffUntilDead(Integer... machines) {
        cutOff(machines);
        Set<Integer> side = Set.of(machines);
        for (int observer = 0; observer < cluster.machines().size(); observer++) {
            for (int subject = 0; subject < cluster.machines().size(); subject++) {
                if (side.contains(observer) != side.contains(subject)) {
                    awaitConsideredDead(observer, subject);
                }
            }
        }
    }

    private void awaitConsideredDead(int observer, int subject) {
        eventually(
                names(List.of(observer)) + " considers " + names(List.of(subject)) + " dead",
                HEAL_TIMEOUT,
                () -> liveness(observer, subject) == Liveness.DEAD);
    }

    /** Whether one machine considers another running machine alive. */
    boolean considersAlive(int observer, int subject) {
        return liveness(observer, subject) == Liveness.ALIVE;
    }

    private Liveness liveness(int observer, int subject) {
        NodeId peer = cluster.node(subject).node().identity().current().node();
        return cluster.node(observer).node().membership().liveness(peer);
    }

    List<String> names(List<Integer> machines) {
        return machines.stream().map(number -> machine(number).name()).toList();
    }

    void reconnect() {
        cluster.simulation().network().heal();
    }

    /** Simulates a power failure. */
    void kill(int machine) {
        machine(machine).kill(Crash.syncedOnly());
    }

    void start(int machine) throws IOException {
        cluster.start(machine);
    }

    /** Takes a backup: the machine's disk as it would be after a power failure now. */
    SimFiles backup(int machine) {
        return machine(machine).disk().crashImage(Crash.syncedOnly());
    }

    /** Kills a machine, gives it an older disk, and starts it. */
    void restore(int machine, SimFiles backup) throws IOException {
        kill(machine);
        machine(machine).insertDisk(backup);
        start(machine);
    }

    /** Ends all faults, starts all stopped machines, and waits until all nodes are serving. */
    void heal() throws IOException {
        reconnect();
        for (SimNode<RunningNode> machine : cluster.machines()) {
            machine.resume();
            machine.disk().inject(new ScriptedFaults());
            machine.disk().setCapacity(Long.MAX_VALUE);
            machine.disk(DiskSpeed.FAST);
        }
        cluster.run(Duration.ofSeconds(2));
        cluster.startAll();
        eventually("all nodes are serving again", HEAL_TIMEOUT, cluster::allServing);
    }

    /** Heals the cluster, lets handoff and repair finish, and checks that all owners hold the same record. */
    KeyRecord converge() throws IOException {
        heal();
        eventually(
                "no hints are left",
                HEAL_TIMEOUT,
                () -> cluster.running().stream().allMatch(node -> hintsOf(node).isEmpty()));
        // Anti-entropy would converge eventually; reading from all owners is faster.
        for (int attempt = 0; attempt < 10 && !ownersAgree(); attempt++) {
            get(owner(attempt % 3)).r(3).consistent().execute();
            runSeconds(5);
        }
        check(
                ownersAgree(),
                "the owners hold %s",
                IntStream.range(0, 3)
                        .mapToObj(slot -> String.valueOf(record(owner(slot))))
                        .toList());
        return Objects.requireNonNull(record(owner(0)));
    }

    private boolean ownersAgree() {
        KeyRecord first = record(owner(0));
        return first != null
                && IntStream.range(1, 3).allMatch(slot -> {
                    KeyRecord other = record(owner(slot));
                    return other != null && first.hasSameVersions(other);
                });
    }

    private static List<?> hintsOf(RunningNode node) {
        return IntStream.range(0, node.node().shardCount())
                .mapToObj(node.node()::hints)
                .flatMap(List::stream)
                .toList();
    }

    // Inspection

    /** Returns the key's record on a running owner, or {@code null} if it is missing or unreadable. */
    @Nullable
    KeyRecord record(int machine) {
        RecordStore records =
                machine(machine).isRunning() ? cluster.node(machine).records(0) : null;
        if (records != null && records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present) {
            return present.stored().record();
        }
        return null;
    }

    /** Whether a running machine still withholds the key's partition as untrusted. */
    boolean isUntrusted(int machine) {
        int partition = Objects.requireNonNull(cluster.node(machine).ring()).partition(key);
        return cluster.node(machine).inspector().withholdsPartition(partition);
    }

    /** Returns the values of the live siblings on a machine. */
    List<String> values(int machine) {
        KeyRecord record = record(machine);
        return record == null
                ? List.of()
                : sortedValues(
                        record.liveAt(machine(machine).clock().wallMillis()).siblings());
    }

    static List<String> sortedValues(List<Sibling> siblings) {
        return siblings.stream()
                .map(sibling -> sibling.content().value().toString())
                .sorted()
                .toList();
    }

    /** Checks that no dot identifies two values on any machines. */
    void checkDots() {
        Map<Dot, Sibling> byDot = new TreeMap<>();
        for (int number = 0; number < cluster.machines().size(); number++) {
            KeyRecord record = record(number);
            for (Sibling sibling : record == null ? List.<Sibling>of() : record.siblings()) {
                Sibling previous = byDot.putIfAbsent(sibling.dot(), sibling);
                check(
                        previous == null || previous.content().equals(sibling.content()),
                        "dot %s is both %s and %s",
                        sibling.dot(),
                        previous,
                        sibling);
            }
        }
    }
}
