package io.gramme.chaos.named;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A scripted scenario with a name. It ignores the requested number of operations.
 *
 * @param founded {@code null} if the scenario starts with empty disks and stopped machines
 */
record NamedScenario(
        String name, ClusterShape shape, @Nullable BootstrappedDisks founded, ScenarioScript play) implements Scenario {
    /** The scenario's script, which ends at the first failed expectation. */
    @FunctionalInterface
    interface ScenarioScript {
        void on(ScenarioFixture stage) throws IOException;
    }

    @Override
    public Verdict run(long seed, int operations, Trace trace) {
        ScenarioFixture stage = null;
        List<String> problems = List.of();
        try {
            stage = founded == null
                    ? ScenarioFixture.empty(seed, trace, shape)
                    : ScenarioFixture.open(seed, trace, shape, founded);
            play.on(stage);
            stage.checkDots();
        } catch (ScenarioFixture.Unexpected | IOException broken) {
            problems = List.of(name + ": " + broken.getMessage());
        }
        long steps = stage == null ? 0 : stage.cluster().simulation().loop().steps();
        long millis = stage == null ? 0 : stage.cluster().simulation().loop().nowNanos() / 1_000_000;
        return new Verdict(problems, trace.hashText(), steps, millis);
    }
}
