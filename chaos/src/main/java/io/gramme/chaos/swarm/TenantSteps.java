package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Adds the steps of {@link TenantTraffic} to a plan. */
final class TenantSteps {
    static final int INFLIGHT_LIMIT = 32;
    /** Leaves room for the five consumers that a plan can have. */
    static final int FEED_LIMIT = 7;

    private static final int STEPS_PER_REQUEST = 6;
    private static final int POLICY_CHANGES = 8;
    private static final int FLOODS = 3;

    private TenantSteps() {}

    /** Half of the seeds have tenants. With tight limits, they also have tiny pools, which the tenants flood. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("tenant steps");
        if (random.nextInt(2) > 0 || plan.steps().isEmpty()) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        Map<Action, Integer> counts = new TreeMap<>(Map.of(
                Action.TENANT_REQUEST,
                Math.min(100, 1 + steps.size() / STEPS_PER_REQUEST),
                Action.TENANT_POLICY,
                POLICY_CHANGES,
                Action.TENANT_FLOOD,
                plan.hasTightLimits() ? FLOODS : 0));
        int number = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
        for (Map.Entry<Action, Integer> count : counts.entrySet()) {
            for (int i = 0; i < count.getValue(); i++) {
                long atNanos =
                        plan.steps().get(random.nextInt(plan.steps().size())).atNanos();
                int machine = random.nextInt(plan.shape().nodes() + plan.spares());
                steps.add(new Step(number++, atNanos, count.getKey(), machine, random.nextLong()));
            }
        }
        steps.sort(null);
        ClusterShape tiny = plan.shape()
                .with("limits.inflight", Integer.toString(INFLIGHT_LIMIT))
                .with("limits.feeds", Integer.toString(FEED_LIMIT));
        return (plan.hasTightLimits() ? plan.with(tiny) : plan).with(steps);
    }
}
