package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Adds the steps that start the consumers of change feeds to a plan. */
final class FeedSteps {
    private FeedSteps() {}

    /** In one of four seeds, adds two consumers. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("feed steps");
        return random.nextInt(4) == 0 ? withConsumers(plan, 2, random) : plan;
    }

    /**
     * Adds three to five consumers, and makes the segments so small that compaction overtakes them. One plan in ten
     * loses its faults, so that the events can be counted.
     */
    static SwarmPlan addTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("feed steps");
        SwarmPlan compacting = plan.with(plan.shape().withStore(4 << (10 + random.nextInt(2)), 8 << 10));
        return withConsumers(
                random.nextInt(10) == 0 ? compacting.withoutFaults() : compacting, 3 + random.nextInt(3), random);
    }

    /** Gives a finished plan two consumers if it has none and no faults. Only such rare runs can count the events. */
    static SwarmPlan addIfFaultless(SwarmPlan plan) {
        return plan.isFaultless() && !plan.has(Action.START_FEED_CONSUMER)
                ? withConsumers(plan, 2, new SeededRandomness(plan.seed()).fork("feed steps"))
                : plan;
    }

    /** The first consumer starts with the clients, and the others within the first two thirds of the steps. */
    private static SwarmPlan withConsumers(SwarmPlan plan, int consumers, Randomness random) {
        List<Step> steps = new ArrayList<>(plan.steps());
        int number = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
        for (int i = 0; i < consumers; i++) {
            int stepIndex = random.nextInt(1 + 2 * (plan.steps().size() - 1) / 3);
            long atNanos = i == 0 ? 0 : plan.steps().get(stepIndex).atNanos();
            steps.add(new Step(number++, atNanos, Action.START_FEED_CONSUMER, 0, random.nextLong()));
        }
        steps.sort(null);
        return plan.with(steps);
    }
}
