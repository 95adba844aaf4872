package io.gramme.chaos.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.sim.Trace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each plan that has ever failed, under the schedule that failed. {@code ./chaos/run corpus} runs more.
 */
@Tag("full")
@Execution(ExecutionMode.CONCURRENT)
class CorpusSimTest {
    private static final SwarmScenario SWARM = new SwarmScenario();

    static List<Path> plans() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("corpus"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("plans")
    void passes(Path file) throws IOException {
        SwarmPlan plan = PlanFile.read(file);

        assertThat(SWARM.run(plan, Trace.hashOnly()).problems())
                .as("./chaos/run sim --plan chaos/%s --schedule %d", file, plan.schedule())
                .isEmpty();
    }
}
