package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.chaos.swarm.SwarmPlan.KeyMix;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Turns a plan into an everyday plan: the nodes have the newest feature level and the default guarantees, and suffer one
 * everyday fault at a time. The oracles grant such a plan none of the exemptions for faults.
 */
final class EverydaySteps {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int FAULTS = 4;
    private static final int PROGRAMS_PER_FAULT = 24;

    /** The least time between two faults, in which the nodes notice that the first has ended. */
    private static final long CALM_NANOS = 5_000 * NANOS_PER_MILLI;

    /** Longer than any node remembers a request id merely by its age. */
    private static final long LONG_OUTAGE_MILLIS = PatchReceipts.RETENTION_MILLIS + 15_000;

    /** The faults, of which the cuts are listed twice because they leave the most hidden copies. */
    private static final List<Action> CHOICES = List.of(
            Action.POWER_CUT,
            Action.PROCESS_DEATH,
            Action.CLEAN_STOP,
            Action.PAUSE,
            Action.FULL_DISK,
            Action.ISOLATION,
            Action.ISOLATION,
            Action.PARTITION,
            Action.PARTITION);

    private final Randomness random;
    private final int nodes;
    private final List<Step> steps = new ArrayList<>();
    private int nextNumber;

    private EverydaySteps(SwarmPlan plan, Randomness random) {
        this.random = random;
        this.nodes = plan.shape().nodes();
        this.nextNumber = plan.steps().stream().mapToInt(Step::number).max().orElse(0) + 1;
    }

    /** Converts a third of the plans that have one region and faults. */
    static SwarmPlan maybeConvert(SwarmPlan plan, Bias bias) {
        Randomness random = new SeededRandomness(plan.seed()).fork("everyday");
        boolean chosen = random.nextInt(3) == 0 && !plan.shape().hasRegions() && !plan.isFaultless();
        if (!chosen && bias != Bias.EVERYDAY) {
            return plan;
        }
        List<Step> operations = plan.withoutFaults().steps().stream()
                .filter(step -> switch (step.action()) {
                    case BUCKET_CHANGE, TENANT_FLOOD, LIST_CROWD -> false;
                    default -> true;
                })
                .toList();
        ClusterShape shape = ClusterShape.of(plan.shape().nodes())
                .with(ConvergenceCheck.REPAIR_INTERVAL, "10s")
                .withShards(plan.shape().shards())
                .withStore(plan.shape().segmentBytes(), plan.shape().deltaBytes())
                .with(RetentionPeriods.UNLIMITED);
        KeyMix keyMix = plan.keyMix() == KeyMix.CROWDED ? KeyMix.COLLECTIONS : plan.keyMix();
        List<Step> steps = new EverydaySteps(plan, random).withFaults(operations);
        return new SwarmPlan(plan.seed(), 0, shape, -1, -1, 0, plan.keys(), plan.valueBytes(), keyMix, steps, false);
    }

    /** Whether a plan is an everyday plan. It is judged by its contents, because shrinking may remove any step. */
    static boolean isEveryday(SwarmPlan plan) {
        if (plan.shape().hasRegions()
                || plan.shape().featureLevel() < FeatureLevel.NEWEST
                || plan.purges()
                || plan.usesIntervalSync()
                || plan.losesData()
                || plan.losesNodes()
                || plan.deadMachine() >= 0
                || plan.keyMix() == KeyMix.CROWDED
                || plan.has(Action.BUCKET_CHANGE)) {
            return false;
        }
        List<Step> faults = plan.steps().stream()
                .filter(step -> step.action().isFault() && step.action() != Action.ENABLE_STRONG)
                .toList();
        return faults.size() % 2 == 0
                && IntStream.range(0, faults.size() / 2).allMatch(i -> {
                    Step start = faults.get(2 * i);
                    Step end = faults.get(2 * i + 1);
                    return CHOICES.contains(start.action())
                            && end.action() == PlanGenerator.endingAction(start.action())
                            && end.machine() == start.machine()
                            && (i == 0
                                    || start.atNanos() - faults.get(2 * i - 1).atNanos() >= CALM_NANOS);
                });
    }

    /**
     * Splits the operations into two groups for each fault, and begins or ends the fault in the middle of a group. The
     * time in which nothing happens lies between the groups.
     */
    private List<Step> withFaults(List<Step> operations) {
        long shiftNanos = 0;
        long dueNanos = 0;
        Action fault = Action.PAUSE;
        int victim = 0;
        for (int group = 0; group < 2 * FAULTS; group++) {
            int from = operations.size() * group / (2 * FAULTS);
            int to = operations.size() * (group + 1) / (2 * FAULTS);
            long middleNanos =
                    operations.isEmpty() ? 0 : operations.get((from + to) / 2).atNanos();
            shiftNanos = Math.max(shiftNanos, dueNanos - middleNanos);
            for (Step step : operations.subList(from, to)) {
                steps.add(new Step(
                        step.number(),
                        step.atNanos() + shiftNanos,
                        step.action(),
                        step.machine() % nodes,
                        step.seed()));
            }
            long atNanos = middleNanos + shiftNanos;
            if (group % 2 == 0) {
                fault = CHOICES.get(random.nextInt(CHOICES.size()));
                victim = random.nextInt(nodes);
                dueNanos = atNanos + durationMillis(fault) * NANOS_PER_MILLI;
                addPrograms(atNanos, dueNanos, victim);
                add(atNanos, fault, victim);
            } else {
                add(atNanos, PlanGenerator.endingAction(fault), victim);
                dueNanos = atNanos + CALM_NANOS + random.nextInt(3_000) * NANOS_PER_MILLI;
            }
        }
        steps.sort(null);
        return steps;
    }

    /** A clean stop needs time to end its process. Most pauses end before the requests that wait in them expire. */
    private long durationMillis(Action fault) {
        if (random.nextInt(12) == 0) {
            return LONG_OUTAGE_MILLIS;
        }
        return switch (fault) {
            case CLEAN_STOP -> 8_000 + random.nextInt(8_000);
            case PAUSE -> 100 + random.nextInt(3_000);
            default -> 100 + random.nextInt(15_000);
        };
    }

    /** Half of the programs begin so shortly before the fault that it hits their requests in flight. */
    private void addPrograms(long startNanos, long endNanos, int victim) {
        for (int i = 0; i < PROGRAMS_PER_FAULT; i++) {
            long atNanos = switch (random.nextInt(4)) {
                case 0, 1 -> startNanos - random.nextInt(1_000_000 << random.nextInt(6));
                case 2 -> startNanos + random.nextInt(1_000) * NANOS_PER_MILLI;
                default -> startNanos + (long) (random.nextDouble() * (endNanos - startNanos));
            };
            add(Math.max(0, atNanos), Action.EVERYDAY_PROGRAM, victim);
        }
    }

    private void add(long atNanos, Action action, int machine) {
        steps.add(new Step(nextNumber++, atNanos, action, machine, random.nextLong()));
    }
}
