package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Adds the steps for strong keys to a plan. */
final class StrongSteps {
    private static final long MILLI = 1_000_000;

    /** The time before the plan's own steps, in which a healthy cluster enables strong keys. */
    private static final long LEAD_NANOS = 200 * MILLI;

    private static final int ENABLING_ATTEMPTS = 6;

    private final SwarmPlan plan;
    private final Randomness random;
    private final List<Step> steps = new ArrayList<>();
    private int number;

    private StrongSteps(SwarmPlan plan) {
        this.plan = plan;
        this.random = new SeededRandomness(plan.seed()).fork("strong steps");
        this.number = plan.steps().size();
    }

    /** In one of three seeds, adds a call on a strong key to every other plain operation. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        StrongSteps added = new StrongSteps(plan);
        return added.random.nextInt(3) == 0 ? added.generate(50, 100) : plan;
    }

    /** Replaces most of the plain operations with calls on strong keys. */
    static SwarmPlan mostly(SwarmPlan plan) {
        return new StrongSteps(plan).generate(85, 15);
    }

    private SwarmPlan generate(int strongPercent, int plainPercent) {
        long end = LEAD_NANOS;
        for (Step step : plan.steps()) {
            long at = step.atNanos() + LEAD_NANOS;
            Action action = step.action();
            if (action.isFault() || random.nextInt(100) < plainPercent) {
                steps.add(new Step(step.number(), at, action, step.machine(), step.draw()));
            }
            if (action == Action.RAISE_LEVEL) {
                add(at + LEAD_NANOS, Action.ENABLE_STRONG, 0);
            } else if (!action.isFault() && !action.isBulk() && random.nextInt(100) < strongPercent) {
                add(at, Action.STRONG, 0);
                end = at;
            }
        }
        enable(end);
        if (plan.victim() >= 0 && random.nextInt(2) == 0) {
            rollBack((long) (random.nextDouble() * 0.7 * end));
        }
        steps.sort(null);
        return plan.with(steps);
    }

    /** In one of four plans, the operators enable strong keys amid the faults and moves. */
    private void enable(long end) {
        if (random.nextInt(4) > 0) {
            add(0, Action.ENABLE_STRONG, 0);
        }
        for (int i = 0; i < ENABLING_ATTEMPTS; i++) {
            add((long) (random.nextDouble() * 0.6 * end), Action.ENABLE_STRONG, 0);
        }
    }

    /** Takes a backup and restores it, in half of the plans after two restarts that let the peers notice the restore. */
    private void rollBack(long from) {
        long at = from;
        add(at, Action.BACKUP, plan.victim());
        for (int restarts = 2 * random.nextInt(2); restarts > 0; restarts--) {
            at += random.nextInt(1_500) * MILLI;
            add(at, Action.PROCESS_DEATH, plan.victim());
            add(at + MILLI, Action.START, plan.victim());
        }
        add(at + (100 + random.nextInt(3_000)) * MILLI, Action.RESTORE, plan.victim());
    }

    private void add(long at, Action action, int machine) {
        steps.add(new Step(number++, at, action, machine, random.nextLong()));
    }
}
