package io.gramme.chaos.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SwarmPlanTest {
    private static final Map<String, Predicate<SwarmPlan>> FEATURES = Map.of(
            "regions", plan -> plan.shape().geography().regions().size() > 1,
            "a change of N", has(Action.REPLICAS_CHANGE),
            "streams", SwarmPlan::streams,
            "strong keys", has(Action.STRONG),
            "documents", has(Action.DOCUMENT),
            "feeds", has(Action.FOLLOW),
            "clears", has(Action.CLEAR),
            "clock steps", has(Action.CLOCK_STEP),
            "several restored machines", SwarmPlan::restoresSeveral,
            "the previous release", plan -> plan.shape().speaks() == FeatureLevel.NEWEST - 1);

    private static Predicate<SwarmPlan> has(Action action) {
        return plan -> plan.steps().stream().anyMatch(step -> step.action() == action);
    }

    @Test
    void theDefaultSwarmCombinesEveryPairOfFeatures() {
        List<SwarmPlan> plans = LongStream.rangeClosed(1, 1_000)
                .mapToObj(seed -> SwarmPlan.draw(seed, 200))
                .toList();

        FEATURES.forEach((name, feature) ->
                FEATURES.forEach((otherName, other) -> assertThat(plans.stream().anyMatch(feature.and(other)))
                        .as("%s with %s", name, otherName)
                        .isTrue()));
    }
}
