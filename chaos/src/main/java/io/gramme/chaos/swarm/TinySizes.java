package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.store.storage.Header;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;

/**
 * Lowers the sizes that nodes pass through {@link io.gramme.node.base.isolation.KeyGuard#scaled}. A run has a few keys
 * per partition, and would otherwise never fill a page.
 */
final class TinySizes implements IntUnaryOperator {
    private final Step step;
    private final Map<Integer, Integer> chosen = new HashMap<>();

    /** @param purges whether the run has purges; only then do the oracles allow for contexts that shrink */
    private TinySizes(Step step, boolean purges) {
        if (!purges) {
            chosen.put(Header.MAX_UNTRIMMED_ENTRIES, Header.MAX_UNTRIMMED_ENTRIES);
        }
        this.step = step;
    }

    /** Returns the function that gives the sizes of a plan. */
    static IntUnaryOperator of(SwarmPlan plan) {
        return plan.steps().stream()
                .filter(Technique.TINY_SIZES::adds)
                .findFirst()
                .<IntUnaryOperator>map(step -> new TinySizes(step, plan.purges()))
                .orElse(IntUnaryOperator.identity());
    }

    /** Half of the seeds have tiny sizes. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("tiny sizes");
        if (random.nextInt(2) == 0) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        int number = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
        steps.add(new Step(number, 0, Action.TINY_SIZES, 0, random.nextLong()));
        steps.sort(null);
        return plan.with(steps);
    }

    @Override
    public int applyAsInt(int size) {
        return chosen.computeIfAbsent(size, this::choose);
    }

    /** A quarter of the sizes stay, so that a full page also meets a tiny queue. */
    private int choose(int size) {
        Randomness random = step.randomness().fork("size " + size);
        return random.nextInt(4) == 0 ? size : Math.min(size, 1 + random.nextInt(4));
    }
}
