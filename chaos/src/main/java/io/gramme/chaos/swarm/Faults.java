package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.Aspect;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.sim.DiskSpeed;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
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
final class Faults {
    /** Two seconds of a crowded plan's background budget, of which compaction is charged an eighth. */
    private static final long OVERDRAFT_BYTES = 2 * 8 * PlanGenerator.CROWDED_THROTTLE;

    /** A smaller page cache cannot hold one batch of prefetches, so the event loop has to read them again. */
    private static final int PREFETCH_BATCH_PAGES = 8;

    private final Cluster cluster;
    private final CoverageCollector watch;
    private final SimNetwork network;
    private final Duration longestDelay;
    private final int minCachePages;
    private final DiskFaultInjector disks;
    private final RegionLinks regionLinks;
    private final long[] disturbedNanos;
    private final BitSet stopRequested = new BitSet();
    private final BitSet paused = new BitSet();
    private final BitSet thrashing = new BitSet();
    private final BitSet switchedOff = new BitSet();
    private final Map<Integer, String> refusedStarts = new TreeMap<>();
    private boolean delaysFills;

    Faults(Cluster cluster, SwarmPlan plan, CoverageCollector watch) {
        this.cluster = cluster;
        this.watch = watch;
        this.network = cluster.simulation().network();
        this.longestDelay = plan.longestDelay();
        this.minCachePages = minCachePages(plan);
        this.delaysFills = plan.data() == SwarmPlan.Data.CROWDED;
        this.disks = new DiskFaultInjector(cluster, this, plan.hasStrongKeys(), watch);
        this.regionLinks = new RegionLinks(cluster);
        this.disturbedNanos = new long[cluster.machines().size()];
    }

    /**
     * The time at which a machine was last stopped, started, resumed or had its clock changed; infinite while it is
     * paused or its page cache is thrashing.
     */
    long disturbedNanos(int machine) {
        return paused.get(machine) || thrashing.get(machine) ? Long.MAX_VALUE : disturbedNanos[machine];
    }

    /** The error of each machine whose last start failed. */
    Map<Integer, String> refusedStarts() {
        return refusedStarts;
    }

    void apply(Step step) {
        SimNode<RunningNode> machine = cluster.machine(step.machine());
        Randomness random = step.randomness();
        if (machine.isRunning()) {
            report(step.action());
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
                    LOST_DISK -> disturb(step, machine, random);
            case PARTITION, ONE_WAY_PARTITION, BRIDGE -> cut(step, random);
            case HEAL_PARTITIONS -> {
                network.healPartitions();
                regionLinks.onPartitionsHealed();
            }
            case REGION_CUT, REGION_ONE_WAY_CUT, REGION_PAIR_CUT, HEAL_REGION_CUTS, THIN_LINKS, WIDE_LINKS ->
                regionLinks.apply(step);
            case ROUGH_LINKS -> roughen(machine.name(), random);
            case SLOW_LINKS -> linkBothWays(machine.name(), slow(random));
            case HEALTHY_LINKS -> healthyLinks();
            case SLOW_DISK -> setDisk(step.machine(), slowDisk(random));
            case FAST_DISK -> setDisk(step.machine(), DiskSpeed.FAST);
            case FULL_DISK -> machine.disk().capacity(used(machine) + random.nextInt(200_000));
            case ROOMY_DISK -> machine.disk().capacity(Long.MAX_VALUE);
            case FSYNC_ERROR, SHORT_APPEND -> machine.disk().inject(diskFault(step.action(), random));
            case BACKUP -> disks.backup(step.machine());
            case CLONED_DISK -> disks.copy(step.machine());
            case CLONE_ENDS -> disks.endCopies();
            case BIT_FLIP -> disks.flip(step.machine(), random);
            case NEW_RELEASE -> renew(step.machine());
            default -> throw new IllegalArgumentException("not a fault: " + step);
        }
    }

    private void report(Action fault) {
        switch (fault) {
            case POWER_CUT, PROCESS_DEATH -> watch.report(Aspect.CRASH);
            case PAUSE -> watch.report(Aspect.PAUSE);
            case PARTITION, ONE_WAY_PARTITION, BRIDGE -> watch.report(Aspect.NETWORK_PARTITION);
            case ROUGH_LINKS, SLOW_LINKS, THIN_LINKS -> watch.report(Aspect.BAD_LINKS);
            case REGION_CUT, REGION_ONE_WAY_CUT, REGION_PAIR_CUT -> watch.report(Aspect.REGION_CUT);
            case CLOCK_STEP -> watch.report(Aspect.CLOCK_STEP);
            case SLOW_DISK -> watch.report(Aspect.SLOW_DISK);
            default -> {}
        }
    }

    private void disturb(Step step, SimNode<RunningNode> machine, Randomness random) {
        disturbedNanos[step.machine()] = cluster.simulation().loop().nowNanos();
        switch (step.action()) {
            case POWER_CUT -> machine.kill(crash(machine, random));
            case PROCESS_DEATH -> {
                if (machine.isRunning()) {
                    machine.endProcess();
                }
            }
            case CLEAN_STOP -> stop(step.machine());
            case START -> start(step.machine());
            case PAUSE -> pause(step.machine());
            case RESUME -> resume(step.machine());
            case CLOCK_DRIFT -> machine.clock().drift(random.nextInt(2_000) - 1_000L);
            case CLOCK_STEP -> machine.clock().stepWall(random.nextInt(7_200_000) - 3_600_000L);
            case LOST_DISK -> disks.lose(step.machine());
            default -> disks.restore(step.machine());
        }
    }

    private void pause(int number) {
        if (cluster.machine(number).isRunning()) {
            paused.set(number);
            cluster.machine(number).pause();
        }
    }

    private void resume(int number) {
        paused.clear(number);
        cluster.machine(number).resume();
    }

    private void stop(int number) {
        SimNode<RunningNode> machine = cluster.machine(number);
        if (machine.isRunning()) {
            RunningNode node = machine.process();
            stopRequested.set(number);
            node.node().stop(() -> cluster.simulation().loop().schedule(0, machine.name(), () -> ended(number, node)));
        }
    }

    /** Ends the process of a node that has stopped cleanly. */
    private void ended(int number, RunningNode node) {
        if (cluster.machine(number).isRunning() && cluster.node(number) == node) {
            cluster.machine(number).endProcess();
        }
    }

    /** Starts a stopped machine and records any failure. */
    void start(int number) {
        if (cluster.machine(number).isRunning() || switchedOff.get(number)) {
            return;
        }
        stopRequested.clear(number);
        paused.clear(number);
        disturbedNanos[number] = cluster.simulation().loop().nowNanos();
        disks.beforeStart(number);
        try {
            cluster.start(number);
            disks.runs(number, cluster.node(number).id());
            refusedStarts.remove(number);
            delayFill(cluster.node(number));
        } catch (IOException fault) {
            refusedStarts.put(number, String.valueOf(fault.getMessage()));
        }
    }

    /** Cuts a machine's power. No step starts it again before {@link #switchOn}. */
    void switchOff(int number) {
        switchedOff.set(number);
        disturbedNanos[number] = cluster.simulation().loop().nowNanos();
        cluster.machine(number).kill(Crash.syncedOnly());
    }

    void switchOn(int number) {
        switchedOff.clear(number);
        start(number);
    }

    boolean isSwitchedOff(int number) {
        return switchedOff.get(number);
    }

    /** In a crowded plan, overdraws a node's background budget, so that the second step of a fill has to wait. */
    private void delayFill(RunningNode node) {
        if (delaysFills) {
            node.inspection().budget().compacted(OVERDRAFT_BYTES);
        }
    }

    /** Delays some of the nodes, so that they finish their fills at different times if the feature level rises now. */
    void delaySomeFills(Randomness random) {
        cluster.running().stream().filter(node -> random.nextInt(2) == 0).forEach(this::delayFill);
    }

    /** Restarts a machine with an empty disk, regardless of its state. */
    void startWithEmptyDisk(int number) {
        if (cluster.machine(number).isRunning()) {
            cluster.machine(number).endProcess();
        }
        disks.empty(number);
        start(number);
    }

    private void renew(int number) {
        if (!cluster.isUpgraded(number)) {
            cluster.upgrade(number);
            if (cluster.machine(number).isRunning()) {
                cluster.machine(number).endProcess();
                start(number);
            }
        }
    }

    DiskFaultInjector disks() {
        return disks;
    }

    /**
     * Requests rely on the cache to keep their prefetched records. A proposer reads its record again in each round, and
     * a feed prefetches many keys of a crowded plan at once.
     */
    private static int minCachePages(SwarmPlan plan) {
        boolean copiesCrowd = plan.data() == SwarmPlan.Data.CROWDED
                && plan.steps().stream().anyMatch(step -> step.action() == Action.FOLLOW);
        return plan.hasStrongKeys() || copiesCrowd ? 32 : 2;
    }

    private void setDisk(int number, DiskSpeed speed) {
        if (thrashing.get(number)) {
            disturbedNanos[number] = cluster.simulation().loop().nowNanos();
        }
        thrashing.set(number, speed.cachedPages() > 0 && speed.cachedPages() < PREFETCH_BATCH_PAGES);
        cluster.machine(number).disk(speed);
    }

    /** A disk with slow fsyncs, slow reads through a small page cache, or both. */
    private DiskSpeed slowDisk(Randomness random) {
        DiskSpeed slowFsyncs = new DiskSpeed(Duration.ofMillis(1 + random.nextInt(400)), 1);
        int kind = random.nextInt(3);
        if (kind == 0) {
            return slowFsyncs;
        }
        return (kind == 1 ? slowFsyncs : DiskSpeed.FAST)
                .withSlowReads(Duration.ofMillis(1 + random.nextInt(20)), minCachePages << random.nextInt(6));
    }

    private static Crash crash(SimNode<RunningNode> machine, Randomness random) {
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

    private static long used(SimNode<RunningNode> machine) {
        Files.Space space = machine.disk().space();
        return space.totalBytes() - space.freeBytes();
    }

    private void cut(Step step, Randomness random) {
        List<String> one = new ArrayList<>();
        List<String> other = new ArrayList<>();
        String bridge = cluster.machine(step.machine()).name();
        for (SimNode<RunningNode> machine : cluster.machines()) {
            boolean isBridge = step.action() == Action.BRIDGE && machine.name().equals(bridge);
            if (!isBridge) {
                (random.nextInt(2) == 0 ? one : other).add(machine.name());
            }
        }
        if (step.action() == Action.ONE_WAY_PARTITION) {
            network.oneWay(one, other);
        } else {
            network.partition(one, other);
        }
    }

    private Link rough(Randomness random) {
        double loss = random.nextDouble() * 0.15;
        Link.Delay delay = new Link.Delay(
                Duration.ofNanos(50_000),
                Duration.ofMillis(1 + random.nextInt(60)),
                random.nextInt(2) == 0 ? 0.01 : 0,
                random.nextInt(4) == 0 ? longestDelay : Duration.ofSeconds(3));
        return Link.HEALTHY.with(delay).with(new Link.Loss(loss, random.nextInt(2) == 0 ? 0.05 : 0, loss / 2));
    }

    /** Degrades either the whole network or one machine's links. */
    private void roughen(String machine, Randomness random) {
        Link link = rough(random);
        if (random.nextInt(2) == 0) {
            network.ordinary(link);
        } else {
            linkBothWays(machine, link);
        }
    }

    private static Link slow(Randomness random) {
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

    private void healthyLinks() {
        network.ordinary(Link.HEALTHY);
        for (SimNode<RunningNode> one : cluster.machines()) {
            for (SimNode<RunningNode> other : cluster.machines()) {
                network.link(one.name(), other.name(), null);
            }
        }
    }

    /** Ends all faults and upgrades every machine to the newest release. The {@code crippled} one stays dead. */
    void heal(int crippled) {
        delaysFills = false;
        network.heal();
        if (crippled >= 0) {
            watch.report(Aspect.DEAD_MEMBER);
        }
        disks.endCopies();
        for (int i = 0; i < cluster.machines().size(); i++) {
            SimNode<RunningNode> machine = cluster.machine(i);
            machine.clock().drift(0);
            machine.clock().correctWall();
            setDisk(i, DiskSpeed.FAST);
            machine.disk().inject(new ScriptedFaults());
            machine.disk().capacity(Long.MAX_VALUE);
            resume(i);
            renew(i);
            disturbedNanos[i] = cluster.simulation().loop().nowNanos();
            if (i == crippled || isStopping(i) || disks.isDamaged(i)) {
                machine.kill(Crash.syncedOnly());
            }
        }
    }

    private boolean isStopping(int number) {
        return stopRequested.get(number) && cluster.machine(number).isRunning();
    }

    /** Restarts dead machines. A corrupt disk on which the node cannot start is replaced. */
    void startDead(int crippled) {
        for (int i = 0; i < cluster.machines().size(); i++) {
            SimNode<RunningNode> machine = cluster.machine(i);
            boolean wasUsed = machine.starts() > 0 && !disks.isCopy(i);
            if (i != crippled && wasUsed && !machine.isRunning()) {
                if (disks.isDamaged(i) && refusedStarts.containsKey(i)) {
                    disks.lose(i);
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
