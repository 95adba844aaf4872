package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.app.NodeHealth;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Ends a run with lasting faults, and compares each node's health and readiness with what its requests can do. */
final class HealthCheck {
    /** Long enough for every node to suspect every member that it cannot reach. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(30);

    private static final long DISK_BYTES = 1L << 40;
    private static final long FREE_BYTES_WHEN_FULL = 1L << 30;

    private enum Fault {
        KILLED,
        DRAINED,
        FULL,
        CUT_OFF
    }

    private final RunContext run;
    private final Cluster cluster;
    private final LivenessCheck liveness;

    HealthCheck(RunContext run, LivenessCheck liveness) {
        this.run = run;
        this.cluster = run.cluster;
        this.liveness = liveness;
    }

    void run() {
        Randomness random = run.simulation.fork("lasting faults");
        int choice = random.nextInt(3);
        Ring ring = Objects.requireNonNull(cluster.newestRing());
        ring.regions().all().forEach(region -> run.regionOracles.onFaultIn(region.name()));
        run.workload.readCheck().responderTracker().onLocalFault();
        if (choice == 2) {
            new SafeStopCheck(run, liveness, random).run();
            return;
        } else if (choice == 0) {
            checkWithLastingFaults(ring, random);
        }
        if (run.oracle.hasNoProblems()) {
            new SingleFailureCheck(run, liveness).killOne(random);
        }
    }

    private void checkWithLastingFaults(Ring ring, Randomness random) {
        List<Integer> members = new ArrayList<>(LivenessCheck.servingMembers(cluster));
        Map<String, Fault> faults = new TreeMap<>();
        Fault fault = randomFault(random);
        for (int count = 1 + random.nextInt(members.size()); count > 0; count--) {
            int machine = members.remove(/* index */ random.nextInt(members.size()));
            inject(fault, machine);
            faults.put(cluster.machine(machine).name(), fault);
            fault = random.nextInt(3) == 0 ? randomFault(random) : fault;
        }
        Map<Boolean, List<String>> sides = cluster.machines().stream()
                .map(SimNode::name)
                .collect(Collectors.partitioningBy(name -> faults.get(name) == Fault.CUT_OFF));
        run.simulation.network().partition(sides.getOrDefault(true, List.of()), sides.getOrDefault(false, List.of()));
        // A drained member still holds its copies, and a cut around all members separates none.
        Fault harmless = members.isEmpty() ? Fault.CUT_OFF : Fault.DRAINED;
        boolean isHarmless = faults.values().stream().allMatch(harmless::equals);
        boolean isAnyMemberReachable =
                !members.isEmpty() || faults.containsValue(Fault.DRAINED) || faults.containsValue(Fault.FULL);
        run.enterPhase("checking health with " + faults);
        cluster.run(SETTLE_TIME);
        IntStream.range(0, cluster.machines().size())
                .filter(machine -> cluster.machine(machine).isRunning())
                .forEach(machine -> check(machine, ring, isHarmless, isAnyMemberReachable));
        // The claims about the next failure rest on the same verdicts, even if no request has failed so far.
        cluster.running().stream().filter(node -> node.ring() != null).forEach(this::awaitVerdicts);
    }

    private static Fault randomFault(Randomness random) {
        return Fault.values()[random.nextInt(Fault.values().length)];
    }

    private void inject(Fault fault, int machine) {
        switch (fault) {
            case KILLED -> cluster.machine(machine).kill(Crash.syncedOnly());
            case DRAINED -> RingChangeFixture.drain(cluster.node(machine).node());
            case CUT_OFF -> {}
            case FULL -> fillDisk(cluster.machine(machine));
        }
    }

    static void fillDisk(SimNode<RunningNode> machine) {
        machine.disk().setCapacity(DISK_BYTES);
        machine.disk().setOtherUsageBytes(DISK_BYTES - FREE_BYTES_WHEN_FULL);
    }

    /**
     * @param isHarmless whether all copies exist and some member serves, despite the faults
     * @param isAnyMemberReachable whether a member can still tell a removed node of its removal
     */
    private void check(int machine, Ring ring, boolean isHarmless, boolean isAnyMemberReachable) {
        RunningNode node = cluster.node(machine);
        boolean isReady = NodeHealth.unmetConditions(node.node()).isEmpty();
        Ring knowable = isAnyMemberReachable ? ring : node.ring();
        if (isReady && knowable != null && knowable.members().hasDeparted(node.id())) {
            report(node, "is ready although it was removed");
        }
        if (node.ring() == null) {
            return;
        }
        ClusterHealthSample health = NodeHealth.sample(node.node());
        if (!isHarmless && health.problems().isEmpty() && health.degraded() + health.withoutQuorum() == 0) {
            report(node, "reports a healthy cluster");
        }
        if (isReady && health.withoutQuorum() == 0) {
            List<String> failures = liveness.probeDefaults(machine);
            if (!failures.isEmpty() && awaitVerdicts(node)) {
                check(machine, ring, isHarmless, isAnyMemberReachable);
                return;
            }
            failures.stream().limit(1).forEach(failure -> report(node, "reports " + health + ", but " + failure));
            run.coverage.count(CoverageEvent.HEALTH_CHECKED);
        }
    }

    /**
     * Waits while a node that reaches a majority suspects a member of its region, which counts as up until then. A
     * suspicion that no peer confirms lasts several times longer.
     *
     * @return whether there was such a suspicion, and it has ended
     */
    private boolean awaitVerdicts(RunningNode node) {
        BooleanSupplier isDecided = () -> Objects.requireNonNull(node.ring()).localMembers().stream()
                .noneMatch(member ->
                        NodeHealth.view(node.node()).peer(member.index()).liveness() == Liveness.SUSPECT);
        return NodeHealth.view(node.node()).lostMajorityMessage().isEmpty()
                && !isDecided.getAsBoolean()
                && cluster.runUntil(SETTLE_TIME, isDecided);
    }

    private void report(RunningNode node, String problem) {
        run.oracle.reportProblem("while " + run.phase() + ", " + node.machine() + " " + problem);
    }
}
