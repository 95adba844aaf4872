package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Adds the steps for strong keys to a plan. */
final class StrongSteps {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** The time before the plan's own steps, in which a healthy cluster enables strong keys. */
    private static final long LEAD_NANOS = 200 * NANOS_PER_MILLI;

    private static final int ENABLE_ATTEMPTS = 6;

    private final SwarmPlan plan;
    private final Randomness random;
    private final List<Step> steps = new ArrayList<>();
    private int nextNumber;

    private StrongSteps(SwarmPlan plan) {
        this.plan = plan;
        this.random = new SeededRandomness(plan.seed()).fork("strong steps");
        this.nextNumber = plan.steps().size();
    }

    /** Adds a call on a strong key to every other plain operation, in one of three seeds or if the bias needs it. */
    static SwarmPlan maybeAddTo(SwarmPlan plan, Bias bias) {
        StrongSteps generator = new StrongSteps(plan);
        return generator.random.nextInt(3) == 0 || bias == Bias.STREAMS ? generator.generate(50, 100) : plan;
    }

    /** Replaces most of the plain operations with calls on strong keys. */
    static SwarmPlan withMostlyStrongKeys(SwarmPlan plan) {
        return new StrongSteps(plan).generate(85, 15);
    }

    private SwarmPlan generate(int strongPercent, int plainPercent) {
        long endNanos = LEAD_NANOS;
        for (Step step : plan.steps()) {
            long atNanos = step.atNanos() + LEAD_NANOS;
            Action action = step.action();
            if (action.isFault() || random.nextInt(100) < plainPercent) {
                steps.add(new Step(step.number(), atNanos, action, step.machine(), step.seed()));
            }
            if (action == Action.RAISE_LEVEL) {
                add(atNanos + LEAD_NANOS, Action.ENABLE_STRONG, 0);
            } else if (!action.isFault() && !action.isBulk() && random.nextInt(100) < strongPercent) {
                add(atNanos, Action.STRONG_OPERATION, 0);
                endNanos = atNanos;
            }
        }
        addEnableSteps(endNanos);
        if (plan.diskFaultMachine() >= 0 && random.nextInt(2) == 0) {
            addBackupAndRestore((long) (random.nextDouble() * 0.7 * endNanos));
        }
        steps.sort(null);
        return plan.with(steps);
    }

    /** In one of four plans, the operators enable strong keys amid the faults and moves. */
    private void addEnableSteps(long endNanos) {
        if (random.nextInt(4) > 0) {
            add(0, Action.ENABLE_STRONG, 0);
        }
        for (int i = 0; i < ENABLE_ATTEMPTS; i++) {
            add((long) (random.nextDouble() * 0.6 * endNanos), Action.ENABLE_STRONG, 0);
        }
    }

    /**
     * Takes a backup and restores it, in half of the plans after two restarts that let the peers detect the restore.
     */
    private void addBackupAndRestore(long startNanos) {
        long atNanos = startNanos;
        add(atNanos, Action.BACKUP, plan.diskFaultMachine());
        for (int restarts = 2 * random.nextInt(2); restarts > 0; restarts--) {
            atNanos += random.nextInt(1_500) * NANOS_PER_MILLI;
            add(atNanos, Action.PROCESS_DEATH, plan.diskFaultMachine());
            add(atNanos + NANOS_PER_MILLI, Action.START, plan.diskFaultMachine());
        }
        add(atNanos + (100 + random.nextInt(3_000)) * NANOS_PER_MILLI, Action.RESTORE, plan.diskFaultMachine());
    }

    private void add(long atNanos, Action action, int machine) {
        steps.add(new Step(nextNumber++, atNanos, action, machine, random.nextLong()));
    }
}
