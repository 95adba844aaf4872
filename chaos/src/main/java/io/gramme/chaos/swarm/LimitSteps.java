package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Adds the steps to a plan that drive all replicas to a limit together. */
final class LimitSteps {
    private static final int MAX_BURSTS = 8;

    private LimitSteps() {}

    /** A third of the seeds have tight limits, and half of those also fill their disks. A quarter have a failing key. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        if (plan.steps().isEmpty()) {
            return plan;
        }
        Randomness random = new SeededRandomness(plan.seed()).fork("limit steps");
        List<Step> steps = new ArrayList<>(plan.steps());
        int count = steps.size();
        int choice = random.nextInt(6);
        if (choice < 2) {
            // The limits apply from the start, so the oracles must know of a fault from the start.
            add(steps, -1, Action.WRITE_BURST, random);
            for (int bursts = random.nextInt(MAX_BURSTS); bursts > 0; bursts--) {
                add(steps, random.nextInt(count), Action.WRITE_BURST, random);
            }
        }
        if (choice == 0) {
            add(steps, random.nextInt(1 + count / 8), Action.FILL_DISKS, random);
            for (int rounds = random.nextInt(3); rounds > 0; rounds--) {
                add(steps, random.nextInt(count), Action.FREE_DISKS, random);
                add(steps, random.nextInt(count), Action.FILL_DISKS, random);
            }
        }
        if (random.nextInt(4) == 0) {
            add(steps, random.nextInt(1 + count / 2), Action.KEY_FAULT, random);
            add(steps, random.nextInt(count), Action.KEY_FAULT, random);
        }
        steps.sort(null);
        return (choice == 0 ? plan.with(FullDisks.scale(plan.shape())) : plan).with(steps);
    }

    /** @param beside the position of the step whose time the new one takes, or -1 for the start */
    private static void add(List<Step> steps, int beside, Action action, Randomness random) {
        int number = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
        steps.add(new Step(number, beside < 0 ? 0 : steps.get(beside).atNanos(), action, 0, random.nextLong()));
    }
}
