package io.gramme.chaos.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.sim.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a failing plan is shrunk to the steps that cause the failure. */
class ShrinkerTest {
    private static final String CAUSE = "lost write";

    private static Verdict verdict(List<String> problems) {
        return new Verdict(problems, "", 0, 0);
    }

    private static boolean hasStep(SwarmPlan plan, int number) {
        return plan.steps().stream().anyMatch(step -> step.number() == number);
    }

    @Test
    void shrinksToTheTwoStepsThatFailTogether() {
        SwarmPlan plan = SwarmPlan.generateLong(1, 2);
        Shrinker shrinker = new Shrinker(
                candidate -> verdict(hasStep(candidate, 17) && hasStep(candidate, 211) ? List.of(CAUSE) : List.of()),
                400);
        assertThat(shrinker.shrink(plan, CAUSE).steps().stream()
                        .map(Step::number)
                        .toList())
                .containsExactlyInAnyOrder(17, 211);
    }

    @Test
    void rejectsASmallerPlanThatFailsForAnotherCause() {
        Shrinker shrinker =
                new Shrinker(candidate -> verdict(List.of(hasStep(candidate, 17) ? CAUSE : "never converged")), 400);

        assertThat(shrinker.shrink(SwarmPlan.generateLong(1, 2), CAUSE).steps())
                .extracting(Step::number)
                .containsExactly(17);
    }

    @Test
    void limitsTheNumberOfRuns() {
        int[] runs = new int[1];
        Shrinker shrinker = new Shrinker(
                candidate -> {
                    runs[0]++;
                    return verdict(List.of());
                },
                30);
        SwarmPlan plan = SwarmPlan.generateLong(1, 2);
        assertThat(shrinker.shrink(plan, CAUSE).steps()).isEqualTo(plan.steps());
        assertThat(runs[0]).isEqualTo(30);
    }

    @Test
    void aSeedDeterminesAPlanWithSortedSteps() {
        SwarmPlan plan = SwarmPlan.generate(9, 200);
        assertThat(SwarmPlan.generate(9, 200)).isEqualTo(plan);
        assertThat(plan.steps()).isSorted();
        assertThat(List.copyOf(plan.steps()))
                .isNotEqualTo(SwarmPlan.generate(10, 200).steps());
    }
}
