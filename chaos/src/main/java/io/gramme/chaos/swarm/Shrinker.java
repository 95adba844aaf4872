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
    private final Predicate<SwarmPlan> isRed;
    private int runsLeft;

    /** @param runs the maximum number of plans to try */
    Shrinker(Predicate<SwarmPlan> isRed, int runs) {
        this.isRed = isRed;
        this.runsLeft = runs;
    }

    /** Returns the smallest failing plan that was found. */
    SwarmPlan shrink(SwarmPlan red) {
        SwarmPlan smallest = red;
        int piece = Math.max(1, red.steps().size() / 2);
        while (runsLeft > 0) {
            SwarmPlan smaller = withoutPieces(smallest, piece);
            boolean done =
                    piece == 1 && smaller.steps().size() == smallest.steps().size();
            smallest = smaller;
            if (done) {
                break;
            }
            piece = Math.max(1, piece / 2);
        }
        return smallest;
    }

    /** Tries removing each chunk of the given size, last first, so that steps after the failure go quickly. */
    private SwarmPlan withoutPieces(SwarmPlan plan, int piece) {
        SwarmPlan smallest = plan;
        int end = plan.steps().size();
        while (end > 0 && runsLeft > 0) {
            int start = Math.max(0, end - piece);
            List<Step> fewer = new ArrayList<>(smallest.steps().subList(0, start));
            fewer.addAll(smallest.steps().subList(end, smallest.steps().size()));
            SwarmPlan candidate = plan.with(fewer);
            runsLeft--;
            if (isRed.test(candidate)) {
                smallest = candidate;
            }
            end = start;
        }
        return smallest;
    }
}
