package io.gramme.chaos.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.reach.CoverageCounts;
import io.gramme.ring.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SwarmPlanTest {
    private static final List<Map.Entry<String, Predicate<SwarmPlan>>> FEATURES = List.of(
            Map.entry("regions", plan -> plan.shape().topology().regions().size() > 1),
            Map.entry("a change of N", hasAction(Action.REPLICAS_CHANGE)),
            Map.entry("the SDK", SwarmPlan::usesSdk),
            Map.entry("strong keys", hasAction(Action.STRONG_OPERATION)),
            Map.entry("documents", hasAction(Action.DOCUMENT)),
            Map.entry("feeds", hasAction(Action.START_FEED_CONSUMER)),
            Map.entry("backups", hasAction(Action.START_BACKUP)),
            Map.entry("indexes", hasAction(Action.FIND)),
            Map.entry("plain HTTP", hasAction(Action.HTTP_CLIENT)),
            Map.entry("quotas and drops", hasAction(Action.TENANT_POLICY)),
            Map.entry("tiny pools", hasAction(Action.TENANT_FLOOD)),
            Map.entry("packing", hasAction(Action.COMPACT)),
            Map.entry("clears", hasAction(Action.CLEAR)),
            Map.entry("clock steps", hasAction(Action.CLOCK_STEP)),
            Map.entry("several restored machines", SwarmPlan::hasRestorePhase),
            Map.entry("the previous release", plan -> plan.shape().featureLevel() == FeatureLevel.NEWEST - 1));

    private static Predicate<SwarmPlan> hasAction(Action action) {
        return plan -> plan.steps().stream().anyMatch(step -> step.action() == action);
    }

    @Test
    void theDefaultSwarmCombinesEveryPairOfFeatures() {
        List<SwarmPlan> plans = LongStream.rangeClosed(1, 1_000)
                .mapToObj(seed -> SwarmPlan.generate(seed, 200))
                .toList();

        FEATURES.forEach(feature -> FEATURES.forEach(other -> assertThat(
                        plans.stream().anyMatch(feature.getValue().and(other.getValue())))
                .as("%s with %s", feature.getKey(), other.getKey())
                .isTrue()));
    }

    /** The margin keeps a batch of any seeds above the minimum. */
    @Test
    void theDefaultSwarmHasTwiceTheRequiredRunsThatCountAFeedsEvents() {
        long counting = LongStream.rangeClosed(1, 4_000)
                .mapToObj(seed -> SwarmPlan.generate(seed, 500))
                .filter(plan -> plan.isFaultless() && plan.has(Action.START_FEED_CONSUMER))
                .count();

        assertThat(counting).isGreaterThanOrEqualTo(2 * 4 * CoverageCounts.MIN_PER_THOUSAND);
    }
}
