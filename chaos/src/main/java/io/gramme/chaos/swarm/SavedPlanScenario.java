package io.gramme.chaos.swarm;

import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.history.HistoryWriter;

/** Runs one saved plan. The seed of a run is its schedule, and the number of operations is ignored. Thread-safe. */
public final class SavedPlanScenario implements PlannedScenario {
    private final String name;
    private final SwarmPlan saved;
    private final SwarmScenario swarm = new SwarmScenario();

    public SavedPlanScenario(String name, SwarmPlan saved) {
        this.name = name;
        this.saved = saved;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public SwarmPlan plan(long seed, int operations) {
        return saved.withSchedule(seed);
    }

    @Override
    public Verdict run(SwarmPlan plan, Trace trace, HistoryWriter history) {
        return swarm.run(plan, trace, history, null);
    }
}
