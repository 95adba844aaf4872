package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Adds a continuous backup and its faults to a plan. */
final class BackupSteps {
    private static final int MAX_FAULTS = 10;

    private BackupSteps() {}

    /** In one of four seeds, the backup starts with the clients or within the first half of the steps. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("backup steps");
        if (random.nextInt(4) > 0 || plan.steps().isEmpty()) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        int count = steps.size();
        int number = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
        int first = random.nextInt(2) * random.nextInt(1 + count / 2);
        steps.add(new Step(number++, steps.get(first).atNanos(), Action.START_BACKUP, 0, random.nextLong()));
        for (int i = random.nextInt(MAX_FAULTS + 1); i > 0; i--) {
            long atNanos = steps.get(first + random.nextInt(count - first)).atNanos();
            steps.add(new Step(number++, atNanos, Action.DISTURB_BACKUP, 0, random.nextLong()));
        }
        steps.sort(null);
        return plan.with(steps);
    }
}
