package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Adds changes of bucket settings to a plan. */
final class SettingSteps {
    private static final int INITIAL_CHANGES = 4;
    private static final int MAX_CUTS = 3;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final SwarmPlan plan;
    private final Randomness random;
    private final List<Step> steps;
    private int nextNumber;

    private SettingSteps(SwarmPlan plan, Randomness random) {
        this.plan = plan;
        this.random = random;
        this.steps = new ArrayList<>(plan.steps());
        this.nextNumber = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
    }

    /**
     * Changes settings at the start, at random times, and at several nodes during cuts. It does so in three of five
     * seeds, and whenever a change of N is cancelled.
     */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("setting steps");
        boolean hasCancellation = plan.steps().stream().anyMatch(step -> step.action() == Action.REPLICAS_CANCELLATION);
        return (random.nextInt(5) < 3 || hasCancellation) && !plan.steps().isEmpty()
                ? new SettingSteps(plan, random).generate()
                : plan;
    }

    private SwarmPlan generate() {
        for (int i = 0; i < INITIAL_CHANGES; i++) {
            add(i * 20L * NANOS_PER_MILLI);
        }
        for (int i = random.nextInt(8); i > 0; i--) {
            add(plan.steps().get(random.nextInt(plan.steps().size())).atNanos());
        }
        List<Step> cuts =
                plan.steps().stream().filter(step -> isCut(step.action())).toList();
        // Later changes could overwrite the evidence, so the last cuts are the most useful.
        for (Step cut : cuts.subList(Math.max(0, cuts.size() - MAX_CUTS), cuts.size())) {
            for (int i = 0; i < 4; i++) {
                add(cut.atNanos() + (1 + random.nextInt(500)) * NANOS_PER_MILLI);
            }
        }
        steps.sort(null);
        return plan.with(steps);
    }

    private static boolean isCut(Action action) {
        return switch (action) {
            case PARTITION, ONE_WAY_PARTITION, REGION_CUT, REGION_ONE_WAY_CUT -> true;
            default -> false;
        };
    }

    private void add(long atNanos) {
        steps.add(new Step(
                nextNumber++,
                atNanos,
                Action.BUCKET_CHANGE,
                random.nextInt(plan.shape().nodes()),
                random.nextLong()));
    }
}
