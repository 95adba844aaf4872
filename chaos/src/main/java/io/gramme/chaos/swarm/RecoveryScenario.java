package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.history.HistoryWriter;

/**
 * A short swarm run that always ends with the permanent loss of nodes and a recovery. Every even seed has strong keys.
 * Thread-safe.
 */
public final class RecoveryScenario implements PlannedScenario {
    /** The scenario's name on the command line. */
    public static final String NAME = "recovery";

    private static final int MAX_OPERATIONS = 20;

    private final SwarmScenario swarm;

    /** @param bootstrapped the shared cache of bootstrapped disks */
    public RecoveryScenario(BootstrappedDisks bootstrapped) {
        this.swarm = new SwarmScenario(bootstrapped, Bias.NONE);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public SwarmPlan plan(long seed, int operations) {
        int cappedOperations = Math.min(operations, MAX_OPERATIONS);
        return SwarmPlan.generate(seed, cappedOperations, seed % 2 == 0 ? Bias.STRONG : Bias.NONE)
                .withNodeLoss();
    }

    @Override
    public Verdict run(SwarmPlan plan, Trace trace, HistoryWriter history) {
        return swarm.run(plan, trace, history, null);
    }
}
