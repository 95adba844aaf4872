package io.gramme.chaos.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Removes steps from a failing plan as long as it still fails: large chunks first, down to single steps. This is delta
 * debugging (Zeller and Hildebrandt 2002) without the complement tests, which do not pay off in a bounded number of
 * runs.
 */
final class Shrinker {
    private final Predicate<SwarmPlan> fails;
    private int remainingRuns;

    /** @param maxRuns the maximum number of plans to try */
    Shrinker(Predicate<SwarmPlan> fails, int maxRuns) {
        this.fails = fails;
        this.remainingRuns = maxRuns;
    }

    /** Returns the smallest failing plan that was found. */
    SwarmPlan shrink(SwarmPlan failing) {
        SwarmPlan smallest = failing;
        int chunkSize = Math.max(1, failing.steps().size() / 2);
        while (remainingRuns > 0) {
            SwarmPlan smaller = removeChunks(smallest, chunkSize);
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
    private SwarmPlan removeChunks(SwarmPlan plan, int chunkSize) {
        SwarmPlan smallest = plan;
        int end = plan.steps().size();
        while (end > 0 && remainingRuns > 0) {
            int start = Math.max(0, end - chunkSize);
            List<Step> remaining = new ArrayList<>(smallest.steps().subList(0, start));
            remaining.addAll(smallest.steps().subList(end, smallest.steps().size()));
            SwarmPlan candidate = plan.with(remaining);
            remainingRuns--;
            if (fails.test(candidate)) {
                smallest = candidate;
            }
            end = start;
        }
        return smallest;
    }
}
