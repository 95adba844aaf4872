package io.gramme.chaos.swarm;

import io.gramme.chaos.sim.HistoryScenario;

/** A scenario whose every run executes a {@link SwarmPlan}, which can be saved and shrunk. */
public interface PlannedScenario extends HistoryScenario {
    /** The plan that {@link #run} executes with these arguments. */
    SwarmPlan plan(long seed, int operations);
}
