package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Adds the steps for secondary indexes to a plan. */
final class IndexSteps {
    private static final int EARLY_CHANGES = 3;
    private static final int MAX_LATER_CHANGES = 12;
    private static final int STEPS_PER_FIND = 10;

    private IndexSteps() {}

    /** In one of three seeds, operators change indexes throughout the run, and clients walk through them. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("index steps");
        if (random.nextInt(3) > 0 || plan.steps().isEmpty()) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        int count = steps.size();
        int number = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
        int changes = EARLY_CHANGES + random.nextInt(MAX_LATER_CHANGES + 1);
        for (int i = 0; i < changes + count / STEPS_PER_FIND; i++) {
            Step beside = steps.get(random.nextInt(i < EARLY_CHANGES ? 1 + count / 8 : count));
            Action action = i < changes ? Action.INDEX_CHANGE : Action.FIND;
            steps.add(new Step(number++, beside.atNanos(), action, 0, random.nextLong()));
        }
        steps.sort(null);
        return plan.with(steps);
    }
}
