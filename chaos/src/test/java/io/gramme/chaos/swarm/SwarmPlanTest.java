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
            "regions", plan -> plan.shape().topology().regions().size() > 1,
            "a change of N", hasAction(Action.REPLICAS_CHANGE),
            "streams", SwarmPlan::usesClientStreams,
            "strong keys", hasAction(Action.STRONG_OPERATION),
            "documents", hasAction(Action.DOCUMENT),
            "feeds", hasAction(Action.START_FEED_CONSUMER),
            "clears", hasAction(Action.CLEAR),
            "clock steps", hasAction(Action.CLOCK_STEP),
            "several restored machines", SwarmPlan::hasRestorePhase,
            "the previous release", plan -> plan.shape().featureLevel() == FeatureLevel.NEWEST - 1);

    private static Predicate<SwarmPlan> hasAction(Action action) {
        return plan -> plan.steps().stream().anyMatch(step -> step.action() == action);
    }

    @Test
    void theDefaultSwarmCombinesEveryPairOfFeatures() {
        List<SwarmPlan> plans = LongStream.rangeClosed(1, 1_000)
                .mapToObj(seed -> SwarmPlan.generate(seed, 200))
                .toList();

        FEATURES.forEach((name, feature) ->
                FEATURES.forEach((otherName, other) -> assertThat(plans.stream().anyMatch(feature.and(other)))
                        .as("%s with %s", name, otherName)
                        .isTrue()));
    }
}
