package io.gramme.chaos.swarm;

import io.gramme.chaos.http.HttpClients;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Adds clients that use plain HTTP to a plan, and pauses that their requests run into. */
final class HttpSteps {
    private static final int MAX_GROUPS = 4;
    private static final int CLIENTS_PER_GROUP = 8;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private HttpSteps() {}

    /**
     * In half of the seeds, groups of clients turn to one machine. Unless the plan has no local faults, that machine
     * pauses just before their requests arrive, or while they run.
     */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("http steps");
        if (random.nextInt(2) > 0 || plan.steps().isEmpty()) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        int number = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
        for (int groups = 1 + random.nextInt(MAX_GROUPS); groups > 0; groups--) {
            long atNanos = plan.steps().get(random.nextInt(plan.steps().size())).atNanos();
            int machine = random.nextInt(plan.shape().nodes());
            for (int i = 0; i < CLIENTS_PER_GROUP; i++) {
                steps.add(new Step(number++, atNanos, Action.HTTP_CLIENT, machine, random.nextLong()));
            }
            if (!plan.hasNoLocalFaults()) {
                long offsetNanos = random.nextInt(3) == 0 ? -NANOS_PER_MILLI : 20_000L << random.nextInt(10);
                long pauseNanos = atNanos + HttpClients.SETUP_NANOS + offsetNanos;
                long resumeNanos = pauseNanos + (100 + random.nextInt(5_000)) * NANOS_PER_MILLI;
                steps.add(new Step(number++, pauseNanos, Action.PAUSE, machine, 0));
                steps.add(new Step(number++, resumeNanos, Action.RESUME, machine, 0));
            }
        }
        steps.sort(null);
        return plan.with(steps);
    }
}
