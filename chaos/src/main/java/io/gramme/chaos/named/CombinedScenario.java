package io.gramme.chaos.named;

import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import java.util.List;

/** Cycles through all scripted scenarios: seed 1 runs the first, and each further cycle uses a new seed for each. */
record CombinedScenario(List<Scenario> scenarios) implements Scenario {
    static final String NAME = "plays";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Verdict run(long seed, int operations, Trace trace) {
        long number = Math.floorMod(seed - 1, (long) scenarios.size());
        return scenarios.get((int) number).run(1 + Math.floorDiv(seed - 1, (long) scenarios.size()), operations, trace);
    }
}
