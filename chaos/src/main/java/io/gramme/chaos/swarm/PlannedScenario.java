package io.gramme.chaos.swarm;

import io.gramme.chaos.reach.CoverageCounts;
import io.gramme.chaos.sim.HistoryScenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.history.HistoryWriter;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A scenario whose every run executes a {@link SwarmPlan}, which can be saved and shrunk. */
public interface PlannedScenario extends HistoryScenario {
    /** The plan of one seed. */
    SwarmPlan plan(long seed, int operations);

    /** Runs a plan. An exception from a node is reported as a problem. */
    Verdict run(SwarmPlan plan, Trace trace, HistoryWriter history);

    @Override
    default Verdict run(long seed, int operations, Trace trace, HistoryWriter history) {
        return run(plan(seed, operations), trace, history);
    }

    /** Returns this scenario without the steps that these techniques add. */
    default PlannedScenario without(Set<Technique> techniques) {
        PlannedScenario complete = this;
        return new PlannedScenario() {
            @Override
            public String name() {
                return complete.name();
            }

            @Override
            public SwarmPlan plan(long seed, int operations) {
                return complete.plan(seed, operations).without(techniques);
            }

            @Override
            public Verdict run(SwarmPlan plan, Trace trace, HistoryWriter history) {
                return complete.run(plan, trace, history);
            }

            @Override
            public @Nullable CoverageCounts coverage() {
                return complete.coverage();
            }
        };
    }
}
