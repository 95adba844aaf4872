package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageDimension;
import io.gramme.chaos.sim.DiskSpeed;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.node.cluster.transport.sim.SimNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Injects the faults of a plan, and heals them afterwards. */
final class FaultInjector {
    /** Ten seconds of a crowded plan's background budget, of which compaction is charged an eighth. */
    private static final long OVERDRAFT_BYTES = 10 * 8 * PlanGenerator.CROWDED_THROTTLE;

    private static final int MAX_EXIT_NANOS = 2_000_000_000;

    private final Cluster cluster;
    private final CoverageCollector coverage;
    private final SimNetwork network;
    private final Duration maxDelay;

    private final DiskFaultInjector disks;
    private final RegionLinks regionLinks;
    private final long[] lastDisruptedNanos;
    private final BitSet stopRequested = new BitSet();
    private final BitSet paused = new BitSet();

    private final BitSet switchedOff = new BitSet();
    private final Map<Integer, String> startFailures = new TreeMap<>();
    private boolean healed;
    private boolean crowded;
    private long capacityBytes = Long.MAX_VALUE;

    FaultInjector(Cluster cluster, SwarmPlan plan, CoverageCollector coverage) {
        this.cluster = cluster;
        this.coverage = coverage;
        this.network = cluster.simulation().network();
        this.maxDelay = plan.maxDelay();

        this.crowded = plan.keyMix() == SwarmPlan.KeyMix.CROWDED;
        this.disks = new DiskFaultInjector(cluster, this, plan.hasStrongKeys(), coverage);
        this.regionLinks = new RegionLinks(cluster);
        this.lastDisruptedNanos = new long[cluster.machines().size()];
        limitPageCaches();
    }

    /**
     * The time at which a machine was last stopped, started, resumed or had its clock changed; infinite while it is
     * paused.
     */
    long lastDisruptedNanos(int machine) {
        return paused.get(machine) ? Long.MAX_VALUE : lastDisruptedNanos[machine];
    }

    /** The error of each machine whose last start failed. */
    Map<Integer, String> startFailures() {
        return startFailures;
    }

    void apply(Step step) {
        SimNode<RunningNode> machine = cluster.machine(step.machine());
        Randomness random = step.randomness();
        if (machine.isRunning()) {
            reportCoverage(step.action());
        }
        switch (step.action()) {
            case POWER_CUT,
                    PROCESS_DEATH,
                    CLEAN_STOP,
                    START,
                    PAUSE,
                    RESUME,
                    CLOCK_DRIFT,
                    CLOCK_STEP,
                    RESTORE,
                    LOST_DISK -> disruptMachine(step, machine, random);
            case PARTITION, ONE_WAY_PARTITION, BRIDGE, ISOLATION -> partitionNetwork(step, random);
            case HEAL_PARTITIONS -> {
                network.healPartitions();
                regionLinks.onPartitionsHealed();
            }
            case REGION_CUT, REGION_ONE_WAY_CUT, REGION_PAIR_CUT, HEAL_REGION_CUTS, THIN_LINKS, WIDE_LINKS ->
                regionLinks.apply(step);
            case ROUGH_LINKS -> degradeLinks(machine.name(), random);
            case SLOW_LINKS -> linkBothWays(machine.name(), randomSlowLink(random));
            case HEALTHY_LINKS -> healLinks();
            case SLOW_DISK -> cluster.machine(step.machine()).disk(randomSlowDisk(random));
            case FAST_DISK -> cluster.machine(step.machine()).disk(DiskSpeed.FAST);
            case FULL_DISK ->
                machine.disk().setCapacity(Math.min(capacityBytes, usedBytes(machine) + random.nextInt(200_000)));
            case ROOMY_DISK -> machine.disk().setCapacity(capacityBytes);
            case FSYNC_ERROR, SHORT_APPEND -> machine.disk().inject(diskFault(step.action(), random));
            case BACKUP -> disks.takeBackup(step.machine());
            case CLONED_DISK -> disks.startClone(step.machine());
            case CLONE_ENDS -> disks.stopClones();
            case BIT_FLIP -> disks.flipBit(step.machine(), random);
            case NEW_RELEASE -> upgrade(step.machine());
            default -> throw new IllegalArgumentException("not a fault: " + step);
        }
    }

    private void reportCoverage(Action fault) {
        switch (fault) {
            case POWER_CUT, PROCESS_DEATH -> coverage.report(CoverageDimension.CRASH);
            case PAUSE -> coverage.report(CoverageDimension.PAUSE);
            case PARTITION, ONE_WAY_PARTITION, BRIDGE, ISOLATION ->
                coverage.report(CoverageDimension.NETWORK_PARTITION);
            case ROUGH_LINKS, SLOW_LINKS, THIN_LINKS -> coverage.report(CoverageDimension.BAD_LINKS);
            case REGION_CUT, REGION_ONE_WAY_CUT, REGION_PAIR_CUT -> coverage.report(CoverageDimension.REGION_CUT);
            case CLOCK_STEP -> coverage.report(CoverageDimension.CLOCK_STEP);
            case SLOW_DISK -> coverage.report(CoverageDimension.SLOW_DISK);
            default -> {}
        }
    }

    private void disruptMachine(Step step, SimNode<RunningNode> machine, Randomness random) {
        lastDisruptedNanos[step.machine()] = cluster.simulation().loop().nowNanos();
        switch (step.action()) {
            case POWER_CUT -> machine.kill(randomCrash(machine, random));
            case PROCESS_DEATH -> {
                if (machine.isRunning()) {
                    machine.endProcess();
                }
            }
            case CLEAN_STOP -> stop(step.machine(), random);
            case START -> restart(step.machine(), random);
            case PAUSE -> pause(step.machine());
            case RESUME -> resume(step.machine());
            case CLOCK_DRIFT -> machine.clock().drift(random.nextInt(2_000) - 1_000L);
            case CLOCK_STEP -> machine.clock().stepWall(random.nextInt(7_200_000) - 3_600_000L);
            case LOST_DISK -> disks.loseDisk(step.machine());
            default -> disks.restore(step.machine());
        }
    }

    private void pause(int index) {
        if (cluster.machine(index).isRunning()) {
            paused.set(index);
            cluster.machine(index).pause();
        }
    }

    private void resume(int index) {
        paused.clear(index);
        cluster.machine(index).resume();
    }

    /** A process still runs for a while after its store has closed, and handles late replies and timers. */
    private void stop(int index, Randomness random) {
        SimNode<RunningNode> machine = cluster.machine(index);
        if (machine.isRunning()) {
            RunningNode node = machine.process();
            stopRequested.set(index);
            long exitNanos = random.nextInt(2) == 0 ? 0 : random.nextInt(MAX_EXIT_NANOS);
            SimLoop loop = cluster.simulation().loop();
            node.node().stop(() -> loop.schedule(exitNanos, machine.name(), () -> onStopped(index, node)));
        }
    }

    /** Ends the process of a node that has stopped cleanly. */
    private void onStopped(int index, RunningNode node) {
        if (cluster.machine(index).isRunning() && cluster.node(index) == node) {
            cluster.machine(index).endProcess();
        }
    }

    /** A finished fill survives a restart, so half of the starts in a crowded plan are without the index. */
    private void restart(int index, Randomness random) {
        if (crowded && !cluster.machine(index).isRunning() && random.nextInt(2) == 0) {
            disks.deleteIndex(index);
        }
        start(index);
    }

    /** Starts a stopped machine and records any failure. */
    void start(int index) {
        if (cluster.machine(index).isRunning() || switchedOff.get(index)) {
            return;
        }
        stopRequested.clear(index);
        paused.clear(index);
        lastDisruptedNanos[index] = cluster.simulation().loop().nowNanos();
        disks.beforeStart(index);
        SimFiles disk = cluster.machine(index).disk();
        disk.setCapacity(Math.min(capacityBytes, disk.space().totalBytes()));
        try {
            cluster.start(index);
            disks.recordNode(index, cluster.node(index).id());
            startFailures.remove(index);
            delayNameIndexBuild(cluster.node(index));
        } catch (IOException e) {
            startFailures.put(index, String.valueOf(e.getMessage()));
        }
    }

    /** Cuts a machine's power. No step starts it again before {@link #switchOn}. */
    void switchOff(int index) {
        switchedOff.set(index);
        lastDisruptedNanos[index] = cluster.simulation().loop().nowNanos();
        cluster.machine(index).kill(Crash.syncedOnly());
    }

    void switchOn(int index) {
        switchedOff.clear(index);
        start(index);
    }

    boolean isSwitchedOff(int index) {
        return switchedOff.get(index);
    }

    /** In a crowded plan, overdraws a node's background budget, so that the second step of a fill has to wait. */
    private void delayNameIndexBuild(RunningNode node) {
        if (crowded) {
            // A charge without a grant would leave the task's floor, at which the fill goes on.
            node.inspector().budget().requestCompaction(OVERDRAFT_BYTES, () -> {});
        }
    }

    /** Delays some of the nodes, so that they finish their fills at different times if the feature level rises now. */
    void delaySomeNameIndexBuilds(Randomness random) {
        cluster.running().stream().filter(node -> random.nextInt(2) == 0).forEach(this::delayNameIndexBuild);
    }

    /** Restarts a machine with an empty disk, regardless of its state. */
    void startWithEmptyDisk(int index) {
        if (cluster.machine(index).isRunning()) {
            cluster.machine(index).endProcess();
        }
        disks.empty(index);
        start(index);
    }

    private void upgrade(int index) {
        if (!cluster.isUpgraded(index)) {
            cluster.upgrade(index);
            if (cluster.machine(index).isRunning()) {
                cluster.machine(index).endProcess();
                start(index);
            }
        }
    }

    DiskFaultInjector disks() {
        return disks;
    }

    /** In half of the runs, the page caches hold 2 to 64 pages from the first start to the end. */
    private void limitPageCaches() {
        Randomness random = cluster.simulation().fork("page caches");
        if (random.nextInt(2) == 0) {
            cluster.machines().forEach(machine -> machine.useSmallCache(2 << random.nextInt(6)));
        }
    }

    /** A disk with slow fsyncs, slow reads through a small page cache, or both. */
    private DiskSpeed randomSlowDisk(Randomness random) {
        DiskSpeed slowFsyncs = new DiskSpeed(Duration.ofMillis(1 + random.nextInt(400)), 1);
        int kind = random.nextInt(3);
        if (kind == 0) {
            return slowFsyncs;
        }
        return (kind == 1 ? slowFsyncs : DiskSpeed.FAST)
                .withSlowReads(Duration.ofMillis(1 + random.nextInt(20)), 2 << random.nextInt(6));
    }

    private static Crash randomCrash(SimNode<RunningNode> machine, Randomness random) {
        return switch (random.nextInt(4)) {
            case 0 -> Crash.syncedOnly();
            case 1 -> Crash.everything();
            case 2 -> new Crash.Prefix(random.nextInt(machine.disk().unsyncedCount() + 1), random.nextInt(200));
            default -> Crash.arbitrary(random.fork("crash"));
        };
    }

    private static ScriptedFaults diskFault(Action action, Randomness random) {
        ScriptedFaults faults = new ScriptedFaults();
        if (action == Action.FSYNC_ERROR) {
            faults.failForceAfter(random.nextInt(4));
        } else {
            faults.failAppendAfter(random.nextInt(4_000));
        }
        return faults;
    }

    /** Sets the size of all disks, which also applies after a fault has ended and to disks that replace them. */
    void limitDisks(long bytes) {
        capacityBytes = bytes;
        cluster.machines().forEach(machine -> machine.disk().setCapacity(bytes));
    }

    static long usedBytes(SimNode<RunningNode> machine) {
        Files.Space space = machine.disk().space();
        return space.totalBytes() - space.freeBytes();
    }

    private void partitionNetwork(Step step, Randomness random) {
        List<String> sideA = new ArrayList<>();
        List<String> sideB = new ArrayList<>();
        String target = cluster.machine(step.machine()).name();
        for (SimNode<RunningNode> machine : cluster.machines()) {
            boolean isTarget = machine.name().equals(target);
            if (step.action() == Action.ISOLATION) {
                (isTarget ? sideA : sideB).add(machine.name());
            } else if (step.action() != Action.BRIDGE || !isTarget) {
                (random.nextInt(2) == 0 ? sideA : sideB).add(machine.name());
            }
        }
        if (step.action() == Action.ONE_WAY_PARTITION) {
            network.blockOneWay(sideA, sideB);
        } else {
            network.partition(sideA, sideB);
        }
    }

    private Link randomLossyLink(Randomness random) {
        double loss = random.nextDouble() * 0.15;
        Link.Delay delay = new Link.Delay(
                Duration.ofNanos(50_000),
                Duration.ofMillis(1 + random.nextInt(60)),
                random.nextInt(2) == 0 ? 0.01 : 0,
                random.nextInt(4) == 0 ? maxDelay : Duration.ofSeconds(3));
        return Link.HEALTHY.with(delay).with(new Link.Loss(loss, random.nextInt(2) == 0 ? 0.05 : 0, loss / 2));
    }

    /** Degrades either the whole network or one machine's links. */
    private void degradeLinks(String machine, Randomness random) {
        Link link = randomLossyLink(random);
        if (random.nextInt(2) == 0) {
            network.setDefaultLink(link);
        } else {
            linkBothWays(machine, link);
        }
    }

    private static Link randomSlowLink(Randomness random) {
        Duration max = Duration.ofMillis(50 + random.nextInt(1_500));
        return Link.HEALTHY.with(new Link.Delay(max.dividedBy(2), max, 0, max));
    }

    private void linkBothWays(String machine, Link link) {
        for (SimNode<RunningNode> other : cluster.machines()) {
            if (!other.name().equals(machine)) {
                network.link(machine, other.name(), link);
                network.link(other.name(), machine, link);
            }
        }
    }

    private void healLinks() {
        network.setDefaultLink(Link.HEALTHY);
        for (SimNode<RunningNode> from : cluster.machines()) {
            for (SimNode<RunningNode> to : cluster.machines()) {
                network.link(from.name(), to.name(), null);
            }
        }
    }

    /** Ends all faults and upgrades every machine to the newest release. The {@code deadMachine} one stays dead. */
    void heal(int deadMachine) {
        healed = true;
        crowded = false;
        network.heal();
        network.keyFaults().heal();
        if (deadMachine >= 0) {
            coverage.report(CoverageDimension.DEAD_MEMBER);
        }
        disks.stopClones();
        for (int i = 0; i < cluster.machines().size(); i++) {
            SimNode<RunningNode> machine = cluster.machine(i);
            machine.clock().drift(0);
            machine.clock().correctWall();
            cluster.machine(i).disk(DiskSpeed.FAST);
            machine.disk().inject(new ScriptedFaults());
            machine.disk().setCapacity(capacityBytes);
            resume(i);
            upgrade(i);
            lastDisruptedNanos[i] = cluster.simulation().loop().nowNanos();
            if (i == deadMachine || isStopping(i) || disks.isDamaged(i)) {
                machine.kill(Crash.syncedOnly());
            }
        }
    }

    /** Runs a task after a delay, unless the faults have ended by then. The later phases need a stable cluster. */
    void unlessHealed(Duration delay, Runnable task) {
        cluster.simulation().loop().schedule(delay.toNanos(), "operator", () -> {
            if (!healed) {
                task.run();
            }
        });
    }

    private boolean isStopping(int index) {
        return stopRequested.get(index) && cluster.machine(index).isRunning();
    }

    /** Restarts dead machines. A corrupt disk on which the node cannot start is replaced. */
    void restartDead(int deadMachine) {
        for (int i = 0; i < cluster.machines().size(); i++) {
            SimNode<RunningNode> machine = cluster.machine(i);
            boolean wasUsed = machine.startCount() > 0 && !disks.isClone(i);
            if (i != deadMachine && wasUsed && !machine.isRunning()) {
                if (disks.isDamaged(i) && startFailures.containsKey(i)) {
                    disks.loseDisk(i);
                } else {
                    start(i);
                }
            }
        }
    }

    /** Restarts machines with bit rot, because a corrupt index is rebuilt at startup. */
    void restartDamaged() {
        for (int i = 0; i < cluster.machines().size(); i++) {
            if (disks.isDamaged(i) && cluster.machine(i).isRunning()) {
                cluster.machine(i).endProcess();
                start(i);
            }
        }
    }
}
