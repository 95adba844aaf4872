package io.gramme.chaos.named;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.sim.Trace;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Every play, on a few seeds. {@code -Dgramme.plays=NAME} plays one, {@code -Dgramme.plays.seeds=20} more seeds. */
class NamedScenariosTest {
    private static final long SEEDS = Long.getLong("gramme.plays.seeds", 2);
    private static final String ONLY = System.getProperty("gramme.plays", "");

    @TestFactory
    Stream<DynamicTest> plays() {
        return onSeeds(1, 1);
    }

    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> playsOnFurtherSeeds() {
        return onSeeds(2, SEEDS);
    }

    private static Stream<DynamicTest> onSeeds(long first, long last) {
        return NamedScenarios.all(new BootstrappedDisks()).stream()
                .filter(scenario -> ONLY.isEmpty() || scenario.name().equals(ONLY))
                .map(scenario ->
                        dynamicTest(Objects.requireNonNull(scenario.name()), () -> play(scenario, first, last)));
    }

    private static void play(Scenario scenario, long first, long last) {
        LongStream.rangeClosed(first, last)
                .forEach(seed -> assertThat(
                                scenario.run(seed, 0, Trace.hashOnly()).problems())
                        .as("repeat: ./chaos/run sim --scenario %s --seed %d --trace", scenario.name(), seed)
                        .isEmpty());
    }
}
