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
 * @param disks {@code null} if the scenario starts with empty disks and stopped machines
 */
record NamedScenario(
        String name, ClusterShape shape, @Nullable BootstrappedDisks disks, ScenarioScript script) implements Scenario {
    /** The scenario's script, which ends at the first failed expectation. */
    @FunctionalInterface
    interface ScenarioScript {
        void run(ScenarioFixture fixture) throws IOException;
    }

    @Override
    public Verdict run(long seed, int operations, Trace trace) {
        ScenarioFixture fixture = null;
        List<String> problems = List.of();
        try {
            fixture = disks == null
                    ? ScenarioFixture.empty(seed, trace, shape)
                    : ScenarioFixture.open(seed, trace, shape, disks);
            script.run(fixture);
            fixture.checkDots();
        } catch (ScenarioFixture.ExpectationFailure | IOException e) {
            problems = List.of(name + ": " + e.getMessage());
        }
        long steps = fixture == null ? 0 : fixture.cluster().simulation().loop().steps();
        long millis =
                fixture == null ? 0 : fixture.cluster().simulation().loop().nowNanos() / 1_000_000;
        return new Verdict(problems, trace.hashText(), steps, millis);
    }
}
