package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.regions.RegionOracles;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Adds, removes, destroys and restores regions, and changes their N and the home region. An operator repeats each
 * command until the ring shows its result, so every change that a plan begins must be complete after healing.
 */
final class RegionOperator {
    private static final long RETRY_NANOS = 2_500_000_000L;

    /** The number of operator rounds for which the nodes of a lost region return. */
    private static final int RETURN_ROUNDS = 4;

    /** The number of rounds after healing in which a plan is decided if the voters have a majority. */
    private static final int PLAN_ROUNDS = 12;

    private static final int MAX_REPLICAS = 5;
    private static final int SAFE_REPLICAS = 3;

    private final Cluster cluster;
    private final SwarmPlan plan;
    private final Collaborators collaborators;
    private final List<Task> tasks = new ArrayList<>();
    private final Map<Integer, SimFiles> backups = new TreeMap<>();
    private Epoch backupEpoch = Epoch.NONE;
    private long backupNanos;
    private boolean healed;

    /** The parts of the run that a change involves. */
    record Collaborators(
            FaultInjector faults,
            Operators operators,
            StrongTraffic strong,
            RegionOracles oracles,
            CoverageCollector coverage) {}

    RegionOperator(Cluster cluster, SwarmPlan plan, Collaborators collaborators) {
        this.cluster = cluster;
        this.plan = plan;
        this.collaborators = collaborators;
    }

    void apply(Step step) {
        switch (step.action()) {
            case REGION_BACKUP -> backUp(regionOf(step));
            case REGION_RESTORE -> restore(regionOf(step));
            case REPLICAS_CHANGE -> begin(new ReplicasChange(step));
            case REPLICAS_CANCELLATION -> begin(new Cancellation(step));
            case HOME_CHANGE -> begin(new HomeChange(step));
            case REGION_ADDITION -> begin(new Addition(step));
            case REGION_REMOVAL -> begin(new Removal(step));
            case REGION_LOSS -> begin(new Loss(step));
            default -> throw new IllegalArgumentException("not a change of a region: " + step);
        }
    }

    /** From now on, all survivors of a loss can reach each other. */
    void onHealed() {
        healed = true;
    }

    /** Describes the changes that are not complete. */
    List<String> pendingChanges() {
        return tasks.stream()
                .map(task -> "still to do: " + task.step + ", last response " + task.lastResult())
                .toList();
    }

    private String regionOf(Step step) {
        return cluster.shape().topology().regionOf(step.machine());
    }

    private List<Integer> machinesIn(String region) {
        return cluster.shape().topology().machinesIn(region);
    }

    private void backUp(String region) {
        Ring ring = cluster.newestRing();
        backupEpoch = ring == null ? Epoch.NONE : ring.epoch();
        backupNanos = cluster.simulation().loop().nowNanos();
        machinesIn(region)
                .forEach(machine ->
                        backups.put(machine, cluster.machine(machine).disk().crashImage(Crash.syncedOnly())));
    }

    /** Restores the disks as {@code gramme snapshot restore} does, unless the ring has changed since the backup. */
    private void restore(String region) {
        Ring ring = cluster.newestRing();
        if (ring == null
                || !ring.epoch().equals(backupEpoch)
                || ring.regions().byName(region).isEmpty()) {
            return;
        }
        List<Integer> members = machinesIn(region).stream()
                .filter(collaborators.operators::isInRing)
                .toList();
        collaborators.strong.onRegionRestored(
                ring,
                ring
                        .members()
                        .inRegion(ring.regions().byName(region).orElseThrow().id())
                        .stream()
                        .map(Member::id)
                        .toList());
        members.forEach(collaborators.faults::switchOff);
        collaborators.oracles.onLoss(
                region, backupNanos, cluster.simulation().loop().nowNanos());
        for (int machine : members) {
            SimFiles disk = Objects.requireNonNull(backups.get(machine));
            DiskFaultInjector.markAsRestored(disk);
            cluster.machine(machine).insertDisk(disk);
        }
        members.forEach(collaborators.faults::switchOn);
        collaborators.coverage.count(CoverageEvent.REGION_RESTORED);
    }

    private void begin(Task task) {
        tasks.add(task);
        runUntilDone(task);
    }

    private void runUntilDone(Task task) {
        Ring ring = cluster.newestRing();
        if (task.abandoned
                || (ring != null
                        && task.advance(
                                ring, ring.regions().byName(task.regionName).orElse(null)))) {
            tasks.remove(task);
        } else {
            cluster.simulation().loop().schedule(RETRY_NANOS, "operator", () -> runUntilDone(task));
        }
    }

    /** One change of one region. */
    private abstract class Task {
        final Step step;
        final String regionName;
        final Randomness random;

        /** Whether a later change has replaced this one. */
        boolean abandoned;

        Task(Step step) {
            this.step = step;
            this.regionName = regionOf(step);
            this.random = step.randomness();
        }

        /**
         * Takes the next step, and returns whether the change is over.
         *
         * @param region {@code null} if the newest ring does not have it
         */
        abstract boolean advance(Ring ring, @Nullable Region region);

        void commit(PlanEdit edit) {
            RunningNode adminNode = collaborators.operators.pickAdminNode(random);
            if (adminNode != null) {
                collaborators.operators.commit(adminNode, List.of(edit));
            }
        }

        @Nullable
        PlanResult lastResult() {
            return collaborators.operators.lastResult();
        }

        final void abandonReplicaChanges() {
            tasks.stream()
                    .filter(task -> (task instanceof ReplicasChange || task instanceof Cancellation)
                            && task.regionName.equals(regionName))
                    .forEach(task -> task.abandoned = true);
        }

        boolean isBeingAdded() {
            return tasks.stream().anyMatch(task -> task instanceof Addition && task.regionName.equals(regionName));
        }

        void switchOff() {
            collaborators.oracles.onFaultIn(regionName);
            machinesIn(regionName).forEach(collaborators.faults::switchOff);
        }
    }

    private final class ReplicasChange extends Task {
        private int replicas;

        ReplicasChange(Step step) {
            super(step);
            abandonReplicaChanges();
        }

        @Override
        boolean advance(Ring ring, @Nullable Region region) {
            if (region == null || region.state() == RegionState.LEAVING) {
                return true;
            }
            if (replicas == 0) {
                boolean losesDisk =
                        plan.diskFaultMachine() >= 0 && machinesIn(regionName).contains(plan.diskFaultMachine());
                boolean losesMember = machinesIn(regionName).contains(plan.deadMachine());
                int max = Math.max(
                        SAFE_REPLICAS,
                        Math.min(
                                MAX_REPLICAS,
                                ring.members().inRegion(region.id()).size() + 1));
                // Only a change that moves partitions can be cancelled half way.
                if (plan.steps().stream().anyMatch(later -> later.action() == Action.REPLICAS_CANCELLATION)) {
                    max = Math.max(
                            SAFE_REPLICAS,
                            Math.min(max, ring.members().activeIn(region.id()).size()));
                }
                int[] choices = IntStream.rangeClosed(losesDisk || losesMember ? SAFE_REPLICAS : 1, max)
                        .filter(n -> n != region.replicas())
                        .toArray();
                replicas = choices.length == 0 ? region.replicas() : choices[random.nextInt(choices.length)];
            }
            if (region.replicas() == replicas) {
                collaborators.coverage.count(CoverageEvent.REPLICAS_CHANGED);
                return true;
            }
            commit(new PlanEdit.SetReplicas(regionName, replicas));
            return false;
        }
    }

    private final class Cancellation extends Task {
        Cancellation(Step step) {
            super(step);
            abandonReplicaChanges();
        }

        @Override
        boolean advance(Ring ring, @Nullable Region region) {
            if (region == null) {
                return true;
            } else if (region.ownership().movingCount() > 0) {
                RunningNode adminNode = collaborators.operators.pickAdminNode(random);
                if (adminNode != null) {
                    collaborators.operators.cancel(adminNode);
                }
                return false;
            }
            if (IntStream.range(0, ring.shape().partitions().count())
                    .anyMatch(p -> region.current(p).size() != region.current(0).size())) {
                collaborators.coverage.count(CoverageEvent.REPLICAS_MIXED);
            }
            return true;
        }
    }

    /** Changes the home region, and waits until it has taken over the strong keys. */
    private final class HomeChange extends Task {
        private boolean requested;

        HomeChange(Step step) {
            super(step);
            tasks.stream().filter(HomeChange.class::isInstance).forEach(task -> task.abandoned = true);
        }

        @Override
        boolean advance(Ring ring, @Nullable Region region) {
            if (region == null || !region.isServing()) {
                return true;
            } else if (ring.regions().home().id() != region.id()) {
                requested = true;
                commit(new PlanEdit.SetHome(regionName));
                return false;
            } else if (ring.regions().homeChange().isPending()) {
                return false;
            }
            if (requested) {
                collaborators.coverage.count(CoverageEvent.HOME_CHANGED);
            }
            return true;
        }
    }

    private final class Addition extends Task {
        private final int replicas;
        private boolean committed;

        Addition(Step step) {
            super(step);
            this.replicas = random.nextInt(4) == 0
                    ? 1 + random.nextInt(SAFE_REPLICAS)
                    : machinesIn(regionName).size();
        }

        @Override
        boolean advance(Ring ring, @Nullable Region region) {
            if (region != null && region.isServing()) {
                collaborators.coverage.count(CoverageEvent.REGION_ADDED);
                return true;
            } else if (region != null) {
                committed = true;
                return region.state() == RegionState.LEAVING;
            } else if (committed) {
                // The nodes that have the newer ring may be down.
                return collaborators.faults.isSwitchedOff(step.machine());
            }
            List<Integer> down = machinesIn(regionName).stream()
                    .filter(machine -> cluster.machine(machine).startCount() == 0
                            || (healed && !cluster.machine(machine).isRunning()))
                    .toList();
            down.forEach(collaborators.faults::start);
            if (down.isEmpty()) {
                commit(new PlanEdit.AddRegion(regionName, replicas));
            }
            return false;
        }
    }

    private final class Removal extends Task {
        Removal(Step step) {
            super(step);
        }

        @Override
        boolean advance(Ring ring, @Nullable Region region) {
            if (region == null
                    && !isBeingAdded()
                    && ring.regions().nextId() > ring.regions().size()) {
                collaborators.coverage.count(CoverageEvent.REGION_REMOVED);
                switchOff();
                return true;
            } else if (region != null && region.state() != RegionState.LEAVING) {
                commit(new PlanEdit.RemoveRegion(regionName, false));
            }
            return false;
        }
    }

    private final class Loss extends Task {
        private boolean destroyed;
        private boolean needsRecovery;
        private @Nullable RunningNode recoveringNode;
        private int returnRounds;
        private int roundsSinceHealing;

        Loss(Step step) {
            super(step);
            this.returnRounds = random.nextInt(2) * RETURN_ROUNDS;
        }

        @Override
        boolean advance(Ring ring, @Nullable Region region) {
            if (!destroyed) {
                if (region != null && hasSurvivor(ring)) {
                    destroy(ring, region);
                }
                return false;
            } else if (region != null) {
                declareLost(ring, region);
                return false;
            } else if (returnRounds == RETURN_ROUNDS) {
                collaborators.coverage.count(CoverageEvent.REGION_RETURNED);
                machinesIn(regionName).stream()
                        .filter(machine -> cluster.machine(machine).startCount() > 0)
                        .forEach(collaborators.faults::switchOn);
            }
            if (returnRounds-- > 0) {
                return false;
            }
            collaborators.coverage.count(needsRecovery ? CoverageEvent.REGION_RECOVERED : CoverageEvent.REGION_LOST);
            switchOff();
            return true;
        }

        /** Whether a node elsewhere has this ring, and a serving region in it. */
        private boolean hasSurvivor(Ring ring) {
            return cluster.running().stream().anyMatch(node -> {
                Ring nodeRing = node.ring();
                return !node.region().equals(regionName)
                        && nodeRing != null
                        && nodeRing.epoch().equals(ring.epoch())
                        && nodeRing.members().byId(node.id()).isPresent()
                        && nodeRing.region().isServing();
            });
        }

        private void destroy(Ring ring, Region region) {
            destroyed = true;
            // Until a handover ends, the latest changes of strong keys may be only in the former home region.
            collaborators.strong.onDisksLost(
                    ring.regions().homeChange().formerHomeId() == region.id()
                            ? ring.seenFromRegion(region.id())
                            : ring.seenFromHome(),
                    ring.members().inRegion(region.id()).stream()
                            .map(Member::id)
                            .toList());
            switchOff();
            collaborators.oracles.onLoss(regionName, Long.MIN_VALUE, Long.MAX_VALUE);
        }

        /** A recovery bypasses the voters, so it is run on one node, and only when all survivors can be reached. */
        private void declareLost(Ring ring, Region region) {
            List<Integer> voters = ring.voters().nodes();
            long lostVoters = voters.stream()
                    .filter(ring.seenFromRegion(region.id())::isLocal)
                    .count();
            // A lost or restored disk elsewhere may have cost one more vote.
            boolean planFails = healed && plan.diskFaultMachine() >= 0 && ++roundsSinceHealing > PLAN_ROUNDS;
            needsRecovery = 2 * (planFails ? lostVoters + 1 : lostVoters) >= voters.size();
            RunningNode adminNode = recoveringNode != null && cluster.running().contains(recoveringNode)
                    ? recoveringNode
                    : collaborators.operators.pickAdminNode(random);
            if (adminNode == null || adminNode.region().equals(regionName) || (needsRecovery && !healed)) {
                return;
            }
            collaborators.oracles.onLossReported(adminNode, region);
            if (needsRecovery) {
                recoveringNode = adminNode;
                collaborators.operators.recoverWithout(adminNode, regionName);
            } else {
                collaborators.operators.commit(adminNode, List.of(new PlanEdit.RemoveRegion(regionName, true)));
            }
        }
    }
}
