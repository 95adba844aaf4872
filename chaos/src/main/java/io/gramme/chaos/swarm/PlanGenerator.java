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
    private static final int[] SIZES = {3, 3, 4, 5};
    private static final long MILLI = 1_000_000;
    /** The approximate duration of moving sixteen small partitions. */
    private static final int MOVE_MILLIS = 4_000;

    private static final int REQUESTS_AN_HOUR = 180;
    private static final int HOURS_BETWEEN_CHANGES = 3;
    /** Measured in requests of a long run (three per minute); longer than any of its faults. */
    private static final int FAULTLESS_BEFORE = 30;

    private static final int FAULTLESS_AFTER = 45;
    /** The number of attempts to raise the feature level during or after an upgrade. */
    private static final int RAISES = 6;

    /** The background rate of a crowded plan, which is the highest at which the fill takes its smallest steps. */
    static final long CROWDED_THROTTLE = 4L << 20;

    /** The number of restarts that a crowded plan adds, each of which may begin a fill. */
    private static final int REFILLS = 3;

    private final long seed;
    private final int operations;
    private final Bias workload;
    private final @Nullable RegionLayout layout;
    private final Randomness random;
    private final Randomness rings;
    private final Map<Action, Integer> clientWeights = new EnumMap<>(Action.class);
    private final Map<Action, Integer> faultWeights = new EnumMap<>(Action.class);
    private final List<Step> steps = new ArrayList<>();
    private int machines;
    private int spares;
    private int victim;
    private int ringChangeEvery;
    private boolean undisturbed;
    private RetentionPeriods ages = RetentionPeriods.AGELESS;
    private @Nullable Tempo tempo;
    private long now;

    /**
     * The pace of a run.
     *
     * @param paceNanos the mean time between two requests
     * @param faultsPerThousand faults per thousand requests
     * @param stretch the factor by which faults last longer than usual
     */
    private record Tempo(long paceNanos, int faultsPerThousand, int stretch) {}

    /** @param layout the regions, which imply a slower pace and fewer partitions, or {@code null} */
    PlanGenerator(long seed, int operations, Bias workload, @Nullable RegionLayout layout) {
        this.workload = workload;
        this.layout = layout;
        this.seed = seed;
        this.operations = operations;
        this.random = new SeededRandomness(seed).fork("plan");
        this.rings = random.fork("rings");
        int size = SIZES[random.nextInt(SIZES.length)];
        this.machines = layout == null ? size : layout.founded().size();
        this.spares = layout == null ? 0 : layout.added().size();
    }

    /** A long run: five machines, three requests a minute, and a fault of up to several minutes every five or six. */
    static PlanGenerator ofHours(long seed, int hours) {
        PlanGenerator drawing = new PlanGenerator(seed, hours * REQUESTS_AN_HOUR, Bias.NONE, null);
        drawing.tempo = new Tempo(20_000 * MILLI, 60, 20);
        drawing.machines = 5;
        return drawing;
    }

    SwarmPlan plan() {
        victim = random.nextInt(workload == Bias.STRONG ? 2 : 4) == 0 ? random.nextInt(machines) : -1;
        int crippled = machines > 3 && random.nextInt(4) == 0 ? random.nextInt(machines) : -1;
        int keys = 1 + random.nextInt(random.nextInt(2) == 0 ? 4 : 16);
        int valueBytes = random.nextInt(4) == 0 ? 2_000 : 20;
        chooseRingChanges();
        if (layout != null) {
            undisturbed = !layout.hasLocalFaults();
            victim = layout.mayLoseDisk(victim) ? victim : -1;
            crippled = layout.mayStayDead(crippled) ? crippled : -1;
        }
        choosePurges();
        chooseClients();
        chooseFaults();
        boolean needsAll = ringChangeEvery > 0
                || faultWeights.containsKey(Action.LOST_DISK)
                || faultWeights.containsKey(Action.BIT_FLIP);
        if (victim >= 0 && needsAll) {
            // Otherwise two of three voters would be lost, or an owner needed to repair a corrupt record.
            crippled = -1;
        }
        ClusterShape shape = shape();
        Tempo drawn = new Tempo(MILLI << random.nextInt(6), 1 << random.nextInt(8), 1);
        if (undisturbed) {
            // Without faults, stronger guarantees can be checked during moves.
            faultWeights.clear();
            victim = -1;
            crippled = -1;
        }
        drawSteps(tempo == null ? slower(drawn) : tempo);
        shape = tempo == null && !undisturbed ? upgraded(shape) : shape;
        SwarmPlan.Data data =
                tempo == null && workload != Bias.DOCUMENTS ? addCollections(shape) : SwarmPlan.Data.PLAIN;
        shape = data == SwarmPlan.Data.CROWDED ? crowded(shape) : shape;
        steps.sort(null);
        boolean losesNodes = tempo == null && random.fork("loss").nextInt(layout == null ? 8 : 4) == 0;
        if (layout != null) {
            shape = shape.with(layout.geography(spares, victim, random.fork("geography")))
                    .with("replication.partitions", "8");
        }
        return new SwarmPlan(seed, shape, victim, crippled, spares, keys, valueBytes, data, steps, false, losesNodes);
    }

    /**
     * One seed in five performs a rolling upgrade under load. Half of those start on the first release, unless they are
     * founded with regions. The others start on the previous release, and use all its features.
     */
    private ClusterShape upgraded(ClusterShape shape) {
        Randomness releases = random.fork("releases");
        if (releases.nextInt(5) > 0) {
            return shape;
        }
        boolean fromFirst = releases.nextInt(2) == 0 && (layout == null || layout.isFoundedPlain());
        for (int machine = 0; machine < machines + spares; machine++) {
            add((long) (releases.nextDouble() * 0.7 * now), Action.NEW_RELEASE, machine);
        }
        for (int i = 0; i < RAISES; i++) {
            add((long) (releases.nextDouble() * now), Action.RAISE_LEVEL, 0);
        }
        return shape.withLevel(fromFirst ? 1 : FeatureLevel.NEWEST - 1);
    }

    /** Half of the seeds use collections. One in ten is also crowded, and so is every other upgrade from level 1. */
    private SwarmPlan.Data addCollections(ClusterShape shape) {
        Randomness draws = random.fork("collections");
        int draw = draws.nextInt(20);
        if (draw >= 10) {
            return SwarmPlan.Data.PLAIN;
        }
        for (Step step : List.copyOf(steps)) {
            int bulk = step.action().isFault() ? -1 : draws.nextInt(200);
            if (bulk >= 0 && bulk < 24) {
                add(step.atNanos(), bulk < 20 ? Action.RANGE : bulk < 22 ? Action.LIST : Action.CLEAR, step.machine());
            }
        }
        if (draws.nextInt(2) == 0) {
            add((long) (draws.nextDouble() * 0.4 * now), Action.CONSUME_QUEUE, draws.nextInt(machines));
        }
        if (undisturbed || workload == Bias.STRONG || layout != null || (draw >= 2 && shape.speaks() > 1)) {
            return SwarmPlan.Data.COLLECTIONS;
        }
        for (int i = 0; i < REFILLS; i++) {
            addRefill(draws);
        }
        for (Step step : List.copyOf(steps)) {
            if (step.action() == Action.RAISE_LEVEL) {
                add(step.atNanos(), Action.LIST_CROWD, step.machine());
            }
        }
        return SwarmPlan.Data.CROWDED;
    }

    /** Restarts a machine during a list, and sometimes again during the fill that follows. */
    private void addRefill(Randomness draws) {
        int machine = draws.nextInt(machines);
        long at = (long) (draws.nextDouble() * now);
        add(at, Action.LIST_CROWD, machine);
        for (int crashes = 1 + draws.nextInt(2); crashes > 0; crashes--) {
            at += (300 + draws.nextInt(1_200)) * MILLI;
            add(at, draws.nextInt(2) == 0 ? Action.POWER_CUT : Action.PROCESS_DEATH, machine);
            add(at + MILLI, Action.START, machine);
        }
    }

    /** In a third of the crowded plans, the fill's names are flushed at once, so that a restart resumes it. */
    private ClusterShape crowded(ClusterShape shape) {
        ClusterShape throttled = shape.with("repair.throttle", (CROWDED_THROTTLE >> 10) + "KiB/s");
        return random.fork("flushes").nextInt(3) == 0 ? throttled.withStore(shape.segmentBytes(), 4 << 10) : throttled;
    }

    private ClusterShape shape() {
        String repair = tempo == null ? "10s" : "60s";
        ClusterShape shape = ClusterShape.of(machines)
                .with(Convergence.REPAIR_INTERVAL, repair)
                .with(ages);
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
        return tempo == null ? lazy(shape) : shape;
    }

    /** One seed in ten uses interval fsync and small segments, most of which compaction moves. */
    private ClusterShape lazy(ClusterShape shape) {
        Randomness syncs = random.fork("syncs");
        if (syncs.nextInt(10) > 0 || (layout != null && layout.ending() != null)) {
            return shape;
        }
        return shape.with("storage.sync", "interval")
                .with("storage.syncInterval", 20 + syncs.nextInt(2_000) + "ms")
                .withStore(4 << 10, 8 << 10);
    }

    /**
     * Two seeds in five change the ring every few hundred operations, and a long run does so every three hours. Faults
     * in a long run last for minutes, so its changes avoid them: a leaving member that is dead for a minute is removed,
     * along with any data that only it holds.
     */
    private void chooseRingChanges() {
        if (tempo != null) {
            spares = 2;
            ringChangeEvery = HOURS_BETWEEN_CHANGES * REQUESTS_AN_HOUR;
            ages = ages.cleaning(Duration.ofMinutes(10));
        } else if (rings.nextInt(5) < 2) {
            spares += 1 + rings.nextInt(2);
            ringChangeEvery = 80 + rings.nextInt(250);
            ages = ages.cleaning(Duration.ofSeconds(rings.nextInt(2) == 0 ? 5 : 600));
            undisturbed = random.fork("undisturbed").nextInt(5) == 0;
        }
    }

    /** Ordinarily, two seeds in five enable purging. */
    private void choosePurges() {
        Randomness purges = random.fork("purges");
        int draw = purges.nextInt(20);
        if (draw < (workload == Bias.DOCUMENTS ? 16 : workload == Bias.FEED ? 12 : 8)) {
            Duration after = Duration.ofSeconds(1 + purges.nextInt(8));
            boolean forgets = draw < 3 && tempo == null;
            ages = ages.purging(after, forgets ? SwarmPlan.SHORT_MEMORY : SwarmPlan.LONG_MEMORY);
            clientWeights.put(Action.DELETE, 3 + purges.nextInt(6));
        }
    }

    /** Slows the pace, so that moves, purges and messages between regions have time to complete. */
    private Tempo slower(Tempo drawn) {
        long min = layout != null ? 16 * MILLI : ringChangeEvery > 0 || ages.purges() ? 8 * MILLI : 0;
        return new Tempo(Math.max(min, drawn.paceNanos), drawn.faultsPerThousand, drawn.stretch);
    }

    private void chooseClients() {
        for (Action action : Action.values()) {
            if (action.isOnPlainKey() && random.nextInt(3) > 0) {
                clientWeights.putIfAbsent(action, 1 + random.nextInt(8));
            }
        }
        clientWeights.put(Action.READ, 1 + random.nextInt(4));
        clientWeights.putIfAbsent(Action.READ_MODIFY_WRITE, 1);
    }

    private void chooseFaults() {
        for (Action action : Action.values()) {
            boolean begins = action.isFault() && action != Action.RING_CHANGE && durationOf(action) >= 0;
            if (begins && (victim >= 0 || !isOfVictim(action)) && random.nextInt(2) == 0) {
                faultWeights.put(action, 1 + random.nextInt(isOfVictim(action) ? 3 : 6));
            }
        }
        if (faultWeights.containsKey(Action.CLONED_DISK)) {
            spares++;
        }
    }

    /** Whether a fault loses synced data or clones a disk. In one run, all such faults target the same machine. */
    private static boolean isOfVictim(Action action) {
        return switch (action) {
            case RESTORE, BACKUP, LOST_DISK, CLONED_DISK, BIT_FLIP -> true;
            default -> false;
        };
    }

    private void drawSteps(Tempo used) {
        int faultsPerThousand = faultWeights.isEmpty() ? 0 : used.faultsPerThousand;
        int pauseEvery = ages.purges() ? 80 : 200;
        for (int i = 0; i < operations; i++) {
            now += (long) (random.nextDouble() * 2 * used.paceNanos);
            if (random.nextInt(pauseEvery) == 0) {
                now += random.nextInt(10_000) * MILLI;
            }
            while (!isFaultless(i) && random.nextInt(1_000) < faultsPerThousand) {
                fault(used.stretch);
            }
            if (ringChangeEvery > 0 && i % ringChangeEvery == ringChangeEvery / 2) {
                ringChange(faultsPerThousand > 0);
            }
            int among = random.nextInt(4) == 0 ? machines + spares : machines;
            add(now, pick(clientWeights), random.nextInt(among));
        }
    }

    /** Whether an operation is in the fault-free window around a long run's ring change. */
    private boolean isFaultless(int operation) {
        int sinceChange = ringChangeEvery == 0 ? 0 : operation % ringChangeEvery - ringChangeEvery / 2;
        return tempo != null && sinceChange > -FAULTLESS_BEFORE && sinceChange < FAULTLESS_AFTER;
    }

    /** Adds a ring change, often with a crash during it. */
    private void ringChange(boolean faulty) {
        add(now, Action.RING_CHANGE, 0);
        if (faulty && rings.nextInt(2) == 0) {
            Action death = rings.nextInt(2) == 0 ? Action.POWER_CUT : Action.PROCESS_DEATH;
            int machine = rings.nextInt(machines + spares);
            long at = now + rings.nextInt(MOVE_MILLIS) * MILLI;
            add(at, death, machine);
            add(at + (1 + rings.nextInt(10_000)) * MILLI, Action.START, machine);
        }
    }

    /** Returns a fault's maximum duration in milliseconds: 0 if instantaneous, -1 if it only ends other faults. */
    private static int durationOf(Action fault) {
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

    private static Action endOf(Action fault) {
        return switch (fault) {
            case PAUSE -> Action.RESUME;
            case PARTITION, ONE_WAY_PARTITION, BRIDGE -> Action.HEAL_PARTITIONS;
            case ROUGH_LINKS, SLOW_LINKS -> Action.HEALTHY_LINKS;
            case SLOW_DISK -> Action.FAST_DISK;
            case FULL_DISK -> Action.ROOMY_DISK;
            case CLONED_DISK -> Action.CLONE_ENDS;
            default -> Action.START;
        };
    }

    private void fault(int stretch) {
        Action action = pick(faultWeights);
        int machine = isOfVictim(action) ? victim : random.nextInt(machines + spares);
        if (action == Action.CLOCK_STEP && ages.ledgerKeep().equals(SwarmPlan.SHORT_MEMORY)) {
            // Only one clock is wrong. A jump of the cluster time would drop ledger entries before delayed messages
            // arrive.
            machine = Math.floorMod(seed, machines);
        }
        add(now, action, machine);
        int max = durationOf(action);
        if (max > 0) {
            int scale = (random.nextInt(3) == 0 ? max : max / 20) * stretch;
            add(now + (1 + random.nextInt(scale)) * MILLI, endOf(action), machine);
        }
    }

    private void add(long at, Action action, int machine) {
        steps.add(new Step(steps.size(), at, action, machine, random.nextLong()));
    }

    private Action pick(Map<Action, Integer> weights) {
        int total = weights.values().stream().mapToInt(Integer::intValue).sum();
        int draw = random.nextInt(total);
        for (Map.Entry<Action, Integer> entry : weights.entrySet()) {
            draw -= entry.getValue();
            if (draw < 0) {
                return entry.getKey();
            }
        }
        throw new IllegalStateException("weights " + weights);
    }
}
