package io.gramme.chaos.swarm;

import io.gramme.chaos.sim.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Removes steps from a failing plan as long as it fails with the same cause: large chunks first, down to single steps. This is delta
 * debugging (Zeller and Hildebrandt 2002) without the complement tests, which do not pay off in a bounded number of
 * runs.
 */
final class Shrinker {
    private final Function<SwarmPlan, Verdict> runner;
    private int remainingRuns;

    /** @param maxRuns the maximum number of plans to try */
    Shrinker(Function<SwarmPlan, Verdict> runner, int maxRuns) {
        this.runner = runner;
        this.remainingRuns = maxRuns;
    }

    /** Returns the smallest failing plan that was found. */
    SwarmPlan shrink(SwarmPlan failing, String cause) {
        SwarmPlan smallest = failing;
        int chunkSize = Math.max(1, failing.steps().size() / 2);
        while (remainingRuns > 0) {
            SwarmPlan smaller = removeChunks(smallest, chunkSize, cause);
            boolean done =
                    chunkSize == 1 && smaller.steps().size() == smallest.steps().size();
            smallest = smaller;
            if (done) {
                break;
            }
            chunkSize = Math.max(1, chunkSize / 2);
        }
        return smallest;
    }

    /** Tries removing each chunk of the given size, last first, so that steps after the failure go quickly. */
    private SwarmPlan removeChunks(SwarmPlan plan, int chunkSize, String cause) {
        SwarmPlan smallest = plan;
        int end = plan.steps().size();
        while (end > 0 && remainingRuns > 0) {
            int start = Math.max(0, end - chunkSize);
            List<Step> remaining = new ArrayList<>(smallest.steps().subList(0, start));
            remaining.addAll(smallest.steps().subList(end, smallest.steps().size()));
            SwarmPlan candidate = plan.with(remaining);
            remainingRuns--;
            Verdict verdict = runner.apply(candidate);
            if (!verdict.passed() && verdict.cause().equals(cause)) {
                smallest = candidate;
            }
            end = start;
        }
        return smallest;
    }
}
