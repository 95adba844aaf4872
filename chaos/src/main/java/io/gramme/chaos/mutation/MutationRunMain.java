package io.gramme.chaos.mutation;

import io.gramme.chaos.run.Scenarios;
import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.chaos.swarm.PlannedScenario;
import io.gramme.chaos.swarm.Technique;
import java.util.EnumSet;
import java.util.List;

/**
 * The child process that runs a scenario with successive seeds until one fails, and prints a {@link MutationRunResult}
 * line.
 */
public final class MutationRunMain {
    private MutationRunMain() {}

    /** Arguments: the scenario's name and the components of {@link MutationHarness.Seeds}. */
    public static void main(String[] arguments) {
        Scenario scenario = Scenarios.all().get(arguments[0]);
        if (scenario == null) {
            throw new IllegalArgumentException("unknown scenario " + arguments[0]);
        }
        MutationHarness.Seeds seeds = new MutationHarness.Seeds(
                Long.parseLong(arguments[1]),
                Long.parseLong(arguments[2]),
                Integer.parseInt(arguments[3]),
                Boolean.parseBoolean(arguments[4]));
        if (!seeds.usesTechniques() && scenario instanceof PlannedScenario planned) {
            scenario = planned.without(EnumSet.allOf(Technique.class));
        }
        System.out.println(runUntilFailure(scenario, seeds).toLine());
        System.out.flush();
        Runtime.getRuntime().halt(0);
    }

    static MutationRunResult runUntilFailure(Scenario scenario, MutationHarness.Seeds seeds) {
        for (long seed = seeds.first(); seed <= seeds.last(); seed++) {
            List<String> problems = problemsOf(scenario, seed, seeds.operations());
            if (!problems.isEmpty()) {
                return MutationRunResult.failure(seed - seeds.first() + 1, seed, problems.get(0));
            }
        }
        return MutationRunResult.success(seeds.last() - seeds.first() + 1);
    }

    /** An exception counts as a failure, because it comes from a check that is always enabled. */
    private static List<String> problemsOf(Scenario scenario, long seed, int operations) {
        try {
            Verdict verdict = scenario.run(seed, operations, Trace.hashOnly());
            return verdict.problems();
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return List.of(e.toString());
        }
    }
}
