package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Generates one plan from a seed. Independent choices use separate forks of the randomness. */
final class PlanGenerator {
    private static final int[] CLUSTER_SIZES = {3, 3, 4, 5};
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** The approximate duration of moving sixteen small partitions. */
    private static final int MOVE_MILLIS = 4_000;

    private static final int REQUESTS_PER_HOUR = 180;
    private static final int HOURS_BETWEEN_CHANGES = 3;
    /** Measured in requests of a long run (three per minute); longer than any of its faults. */
    private static final int FAULT_FREE_OPS_BEFORE = 30;

    private static final int FAULT_FREE_OPS_AFTER = 45;
    /** The number of attempts to raise the feature level during or after an upgrade. */
    private static final int LEVEL_RAISE_ATTEMPTS = 6;

    /** The background rate of a crowded plan, which is the highest at which the fill takes its smallest steps. */
    static final long CROWDED_THROTTLE = 4L << 20;

    /** The number of restarts that a crowded plan adds, each of which may begin a fill. */
    private static final int CROWDED_RESTARTS = 3;

    private final long seed;
    private final int operations;
    private final Bias workload;
    private final @Nullable RegionLayout layout;
    private final Randomness random;
    private final Randomness ringRandom;
    private final Map<Action, Integer> clientWeights = new EnumMap<>(Action.class);
    private final Map<Action, Integer> faultWeights = new EnumMap<>(Action.class);
    private final List<Step> steps = new ArrayList<>();
    private int machines;
    private int spares;
    private int victim;
    private int opsPerRingChange;
    private boolean faultFree;
    private RetentionPeriods retention = RetentionPeriods.UNLIMITED;
    private @Nullable Pace longRunPace;
    private long nowNanos;

    /**
     * The pace of a run.
     *
     * @param meanIntervalNanos the mean time between two requests
     * @param faultsPerThousand faults per thousand requests
     * @param durationFactor the factor by which faults last longer than usual
     */
    private record Pace(long meanIntervalNanos, int faultsPerThousand, int durationFactor) {}

    /** @param layout the regions, which imply a slower pace and fewer partitions, or {@code null} */
    PlanGenerator(long seed, int operations, Bias workload, @Nullable RegionLayout layout) {
        this.workload = workload;
        this.layout = layout;
        this.seed = seed;
        this.operations = operations;
        this.random = new SeededRandomness(seed).fork("plan");
        this.ringRandom = random.fork("rings");
        int size = CLUSTER_SIZES[random.nextInt(CLUSTER_SIZES.length)];
        this.machines = layout == null ? size : layout.initialRegions().size();
        this.spares = layout == null ? 0 : layout.addedRegions().size();
    }

    /** A long run: five machines, three requests a minute, and a fault of up to several minutes every five or six. */
    static PlanGenerator ofHours(long seed, int hours) {
        PlanGenerator generator = new PlanGenerator(seed, hours * REQUESTS_PER_HOUR, Bias.NONE, null);
        generator.longRunPace = new Pace(20_000 * NANOS_PER_MILLI, 60, 20);
        generator.machines = 5;
        return generator;
    }

    SwarmPlan generate() {
        victim = random.nextInt(workload == Bias.STRONG ? 2 : 4) == 0 ? random.nextInt(machines) : -1;
        int deadMachine = machines > 3 && random.nextInt(4) == 0 ? random.nextInt(machines) : -1;
        int keys = 1 + random.nextInt(random.nextInt(2) == 0 ? 4 : 16);
        int valueBytes = random.nextInt(4) == 0 ? 2_000 : 20;
        chooseRingChanges();
        if (layout != null) {
            faultFree = !layout.hasLocalFaults();
            victim = layout.mayLoseDisk(victim) ? victim : -1;
            deadMachine = layout.mayStayDead(deadMachine) ? deadMachine : -1;
        }
        choosePurges();
        chooseClientWeights();
        chooseFaultWeights();
        boolean needsAllMembers = opsPerRingChange > 0
                || faultWeights.containsKey(Action.LOST_DISK)
                || faultWeights.containsKey(Action.BIT_FLIP);
        if (victim >= 0 && needsAllMembers) {
            // Otherwise two of three voters would be lost, or an owner needed to repair a corrupt record.
            deadMachine = -1;
        }
        ClusterShape shape = chooseShape();
        Pace randomPace = new Pace(NANOS_PER_MILLI << random.nextInt(6), 1 << random.nextInt(8), 1);
        if (faultFree) {
            // Without faults, stronger guarantees can be checked during moves.
            faultWeights.clear();
            victim = -1;
            deadMachine = -1;
        }
        generateSteps(longRunPace == null ? slowDown(randomPace) : longRunPace);
        shape = longRunPace == null && !faultFree ? maybeAddUpgrade(shape) : shape;
        SwarmPlan.KeyMix keyMix =
                longRunPace == null && workload != Bias.DOCUMENTS ? addCollections(shape) : SwarmPlan.KeyMix.PLAIN;
        shape = keyMix == SwarmPlan.KeyMix.CROWDED ? crowdedShape(shape) : shape;
        steps.sort(null);
        boolean losesNodes = longRunPace == null && random.fork("loss").nextInt(layout == null ? 8 : 4) == 0;
        if (layout != null) {
            shape = shape.with(layout.topology(spares, victim, random.fork("geography")))
                    .with("replication.partitions", "8");
        }
        return new SwarmPlan(seed, 0, shape, victim, deadMachine, spares, keys, valueBytes, keyMix, steps, losesNodes);
    }

    /**
     * One seed in five performs a rolling upgrade under load. Half of those start on the first release, unless they are
     * bootstrapped with regions. The others start on one of the last two releases, and use all its features.
     */
    private ClusterShape maybeAddUpgrade(ClusterShape shape) {
        Randomness upgradeRandom = random.fork("releases");
        if (upgradeRandom.nextInt(5) > 0) {
            return shape;
        }
        boolean fromFirstRelease = upgradeRandom.nextInt(2) == 0 && (layout == null || layout.startsWithoutRegions());
        for (int machine = 0; machine < machines + spares; machine++) {
            add((long) (upgradeRandom.nextDouble() * 0.7 * nowNanos), Action.NEW_RELEASE, machine);
        }
        for (int i = 0; i < LEVEL_RAISE_ATTEMPTS; i++) {
            add((long) (upgradeRandom.nextDouble() * nowNanos), Action.RAISE_LEVEL, 0);
        }
        return shape.withLevel(fromFirstRelease ? 1 : FeatureLevel.NEWEST - 1 - upgradeRandom.nextInt(2));
    }

    /** Half of the seeds use collections. Three in ten of those are also crowded, and all that upgrade from level 1. */
    private SwarmPlan.KeyMix addCollections(ClusterShape shape) {
        Randomness collectionRandom = random.fork("collections");
        int choice = collectionRandom.nextInt(20);
        if (choice >= 10) {
            return SwarmPlan.KeyMix.PLAIN;
        }
        for (Step step : List.copyOf(steps)) {
            int bulkChoice = step.action().isFault() ? -1 : collectionRandom.nextInt(200);
            if (bulkChoice >= 0 && bulkChoice < 24) {
                add(
                        step.atNanos(),
                        bulkChoice < 20 ? Action.RANGE : bulkChoice < 22 ? Action.LIST : Action.CLEAR,
                        step.machine());
            }
        }
        if (collectionRandom.nextInt(2) == 0) {
            add(
                    (long) (collectionRandom.nextDouble() * 0.4 * nowNanos),
                    Action.CONSUME_QUEUE,
                    collectionRandom.nextInt(machines));
        }
        if (faultFree || workload == Bias.STRONG || layout != null || (choice >= 3 && shape.featureLevel() > 1)) {
            return SwarmPlan.KeyMix.COLLECTIONS;
        }
        for (int i = 0; i < CROWDED_RESTARTS; i++) {
            addRestartDuringList(collectionRandom);
        }
        for (Step step : List.copyOf(steps)) {
            if (step.action() == Action.RAISE_LEVEL) {
                add(step.atNanos(), Action.LIST_CROWD, step.machine());
            }
        }
        return SwarmPlan.KeyMix.CROWDED;
    }

    /** Restarts a machine during a list, and sometimes again during the fill that follows. */
    private void addRestartDuringList(Randomness collectionRandom) {
        int machine = collectionRandom.nextInt(machines);
        long atNanos = (long) (collectionRandom.nextDouble() * nowNanos);
        add(atNanos, Action.LIST_CROWD, machine);
        for (int crashes = 1 + collectionRandom.nextInt(2); crashes > 0; crashes--) {
            atNanos += (300 + collectionRandom.nextInt(1_200)) * NANOS_PER_MILLI;
            add(atNanos, collectionRandom.nextInt(2) == 0 ? Action.POWER_CUT : Action.PROCESS_DEATH, machine);
            add(atNanos + NANOS_PER_MILLI, Action.START, machine);
        }
    }

    /**
     * Few partitions let a list need several pages for each. In a third of the crowded plans, the fill's names are
     * flushed at once, so that a restart resumes it.
     */
    private ClusterShape crowdedShape(ClusterShape shape) {
        ClusterShape throttled = shape.with("repair.throttle", (CROWDED_THROTTLE >> 10) + "KiB/s")
                .with("replication.partitions", "8");
        return random.fork("flushes").nextInt(3) == 0 ? throttled.withStore(shape.segmentBytes(), 4 << 10) : throttled;
    }

    private ClusterShape chooseShape() {
        String repairInterval = longRunPace == null ? "10s" : "60s";
        ClusterShape shape = ClusterShape.of(machines)
                .with(ConvergenceCheck.REPAIR_INTERVAL, repairInterval)
                .with(retention);
        if (faultWeights.containsKey(Action.BIT_FLIP)) {
            // The scrub should find bit rot, not only the restart after healing.
            shape = shape.with("repair.auditInterval", "3s");
        }
        if (random.fork("hedges").nextInt(2) == 0) {
            // Simulated clients are too few to make a shard busy.
            shape = shape.with("replication.hedgeReadsFrom", "0");
        }
        if (random.nextInt(4) == 0) {
            shape = shape.withStore(16 << 10, 1 << 20);
        }
        shape = random.nextInt(5) == 0 ? shape.withShards(2) : shape;
        return longRunPace == null ? maybeUseIntervalSync(shape) : shape;
    }

    /** One seed in ten uses interval fsync and small segments, most of which compaction moves. */
    private ClusterShape maybeUseIntervalSync(ClusterShape shape) {
        Randomness syncRandom = random.fork("syncs");
        if (syncRandom.nextInt(10) > 0 || (layout != null && layout.finalAction() != null)) {
            return shape;
        }
        return shape.with("storage.sync", "interval")
                .with("storage.syncInterval", 20 + syncRandom.nextInt(2_000) + "ms")
                .withStore(4 << 10, 8 << 10);
    }

    /**
     * Two seeds in five change the ring every few hundred operations, and a long run does so every three hours. Faults
     * in a long run last for minutes, so its changes avoid them: a leaving member that is dead for a minute is removed,
     * along with any data that only it holds.
     */
    private void chooseRingChanges() {
        if (longRunPace != null) {
            spares = 2;
            opsPerRingChange = HOURS_BETWEEN_CHANGES * REQUESTS_PER_HOUR;
            retention = retention.withCleanup(Duration.ofMinutes(10));
        } else if (ringRandom.nextInt(5) < 2) {
            spares += 1 + ringRandom.nextInt(2);
            opsPerRingChange = 80 + ringRandom.nextInt(250);
            retention = retention.withCleanup(Duration.ofSeconds(ringRandom.nextInt(2) == 0 ? 5 : 600));
            faultFree = random.fork("undisturbed").nextInt(5) == 0;
        }
    }

    /** Ordinarily, two seeds in five enable purging. */
    private void choosePurges() {
        Randomness purgeRandom = random.fork("purges");
        int choice = purgeRandom.nextInt(20);
        if (choice < (workload == Bias.DOCUMENTS ? 16 : workload == Bias.FEED ? 12 : 8)) {
            Duration purgeAfter = Duration.ofSeconds(1 + purgeRandom.nextInt(8));
            boolean shortLedger = choice < 3 && longRunPace == null;
            retention = retention.withPurge(
                    purgeAfter, shortLedger ? SwarmPlan.SHORT_LEDGER_RETENTION : SwarmPlan.LONG_LEDGER_RETENTION);
            clientWeights.put(Action.DELETE, 3 + purgeRandom.nextInt(6));
        }
    }

    /** Slows the pace, so that moves, purges and messages between regions have time to complete. */
    private Pace slowDown(Pace randomPace) {
        long minIntervalNanos = layout != null
                ? 16 * NANOS_PER_MILLI
                : opsPerRingChange > 0 || retention.purges() ? 8 * NANOS_PER_MILLI : 0;
        return new Pace(
                Math.max(minIntervalNanos, randomPace.meanIntervalNanos),
                randomPace.faultsPerThousand,
                randomPace.durationFactor);
    }

    private void chooseClientWeights() {
        for (Action action : Action.values()) {
            if (action.isPlainKeyOperation() && random.nextInt(3) > 0) {
                clientWeights.putIfAbsent(action, 1 + random.nextInt(8));
            }
        }
        clientWeights.put(Action.READ, 1 + random.nextInt(4));
        clientWeights.putIfAbsent(Action.READ_MODIFY_WRITE, 1);
    }

    private void chooseFaultWeights() {
        for (Action action : Action.values()) {
            boolean startsFault = action.isFault() && action != Action.RING_CHANGE && maxDurationMillis(action) >= 0;
            if (startsFault && (victim >= 0 || !targetsVictim(action)) && random.nextInt(2) == 0) {
                faultWeights.put(action, 1 + random.nextInt(targetsVictim(action) ? 3 : 6));
            }
        }
        if (faultWeights.containsKey(Action.CLONED_DISK)) {
            spares++;
        }
    }

    /** Whether a fault loses synced data or clones a disk. In one run, all such faults target the same machine. */
    private static boolean targetsVictim(Action action) {
        return switch (action) {
            case RESTORE, BACKUP, LOST_DISK, CLONED_DISK, BIT_FLIP -> true;
            default -> false;
        };
    }

    private void generateSteps(Pace pace) {
        int faultsPerThousand = faultWeights.isEmpty() ? 0 : pace.faultsPerThousand;
        int opsPerPause = retention.purges() ? 80 : 200;
        for (int i = 0; i < operations; i++) {
            nowNanos += (long) (random.nextDouble() * 2 * pace.meanIntervalNanos);
            if (random.nextInt(opsPerPause) == 0) {
                nowNanos += random.nextInt(10_000) * NANOS_PER_MILLI;
            }
            while (!isFaultFree(i) && random.nextInt(1_000) < faultsPerThousand) {
                addFault(pace.durationFactor);
            }
            if (opsPerRingChange > 0 && i % opsPerRingChange == opsPerRingChange / 2) {
                addRingChange(faultsPerThousand > 0);
            }
            int machineCount = random.nextInt(4) == 0 ? machines + spares : machines;
            add(nowNanos, pickWeighted(clientWeights), random.nextInt(machineCount));
        }
    }

    /** Whether an operation is in the fault-free window around a long run's ring change. */
    private boolean isFaultFree(int operation) {
        int sinceChange = opsPerRingChange == 0 ? 0 : operation % opsPerRingChange - opsPerRingChange / 2;
        return longRunPace != null && sinceChange > -FAULT_FREE_OPS_BEFORE && sinceChange < FAULT_FREE_OPS_AFTER;
    }

    /** Adds a ring change, often with a crash during it. */
    private void addRingChange(boolean withFaults) {
        add(nowNanos, Action.RING_CHANGE, 0);
        if (withFaults && ringRandom.nextInt(2) == 0) {
            Action crash = ringRandom.nextInt(2) == 0 ? Action.POWER_CUT : Action.PROCESS_DEATH;
            int machine = ringRandom.nextInt(machines + spares);
            long atNanos = nowNanos + ringRandom.nextInt(MOVE_MILLIS) * NANOS_PER_MILLI;
            add(atNanos, crash, machine);
            add(atNanos + (1 + ringRandom.nextInt(10_000)) * NANOS_PER_MILLI, Action.START, machine);
        }
    }

    /** Returns a fault's maximum duration in milliseconds: 0 if instantaneous, -1 if it only ends other faults. */
    private static int maxDurationMillis(Action fault) {
        return switch (fault) {
            case POWER_CUT, PROCESS_DEATH, CLEAN_STOP -> 20_000;
            case PAUSE -> 8_000;
            case PARTITION, ONE_WAY_PARTITION, BRIDGE -> 20_000;
            case ROUGH_LINKS, SLOW_LINKS -> 15_000;
            case SLOW_DISK, FULL_DISK -> 10_000;
            case FSYNC_ERROR, SHORT_APPEND, RESTORE, LOST_DISK, CLONED_DISK -> 5_000;
            case CLOCK_DRIFT, CLOCK_STEP, BACKUP, BIT_FLIP, RING_CHANGE -> 0;
            default -> -1;
        };
    }

    static Action endingAction(Action fault) {
        return switch (fault) {
            case PAUSE -> Action.RESUME;
            case PARTITION, ONE_WAY_PARTITION, BRIDGE, ISOLATION -> Action.HEAL_PARTITIONS;
            case ROUGH_LINKS, SLOW_LINKS -> Action.HEALTHY_LINKS;
            case SLOW_DISK -> Action.FAST_DISK;
            case FULL_DISK -> Action.ROOMY_DISK;
            case CLONED_DISK -> Action.CLONE_ENDS;
            default -> Action.START;
        };
    }

    private void addFault(int durationFactor) {
        Action action = pickWeighted(faultWeights);
        int machine = targetsVictim(action) ? victim : random.nextInt(machines + spares);
        if (action == Action.CLOCK_STEP && retention.ledgerKeep().equals(SwarmPlan.SHORT_LEDGER_RETENTION)) {
            // Only one clock is wrong. A jump of the cluster time would drop ledger entries before delayed messages
            // arrive.
            machine = Math.floorMod(seed, machines);
        }
        add(nowNanos, action, machine);
        int maxMillis = maxDurationMillis(action);
        if (maxMillis > 0) {
            int boundMillis = (random.nextInt(3) == 0 ? maxMillis : maxMillis / 20) * durationFactor;
            add(nowNanos + (1 + random.nextInt(boundMillis)) * NANOS_PER_MILLI, endingAction(action), machine);
        }
    }

    private void add(long atNanos, Action action, int machine) {
        steps.add(new Step(steps.size(), atNanos, action, machine, random.nextLong()));
    }

    private Action pickWeighted(Map<Action, Integer> weights) {
        int total = weights.values().stream().mapToInt(Integer::intValue).sum();
        int choice = random.nextInt(total);
        for (Map.Entry<Action, Integer> entry : weights.entrySet()) {
            choice -= entry.getValue();
            if (choice < 0) {
                return entry.getKey();
            }
        }
        throw new IllegalStateException("weights " + weights);
    }
}
