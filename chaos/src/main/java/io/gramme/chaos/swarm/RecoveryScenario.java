package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;

/** A short swarm run that always ends with the permanent loss of nodes and a recovery. Thread-safe. */
public final class RecoveryScenario implements Scenario {
    /** The scenario's name on the command line. */
    public static final String NAME = "recovery";

    private static final int MAX_OPERATIONS = 20;

    private final SwarmScenario swarm;

    /** @param founded the shared cache of bootstrapped disks */
    public RecoveryScenario(BootstrappedDisks founded) {
        this.swarm = new SwarmScenario(founded, false);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Verdict run(long seed, int operations, Trace trace) {
        return swarm.run(
                SwarmPlan.draw(seed, Math.min(operations, MAX_OPERATIONS)).losingNodes(), trace);
    }
}
