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

/**
 * Runs every scripted scenario. {@code -Dgramme.plays=NAME} selects one scenario, and {@code -Dgramme.plays.seeds=20}
 * raises the number of seeds in the slow tier.
 */
@Tag("full")
class NamedScenariosTest {
    private static final long LAST_SEED = Long.getLong("gramme.plays.seeds", 2);
    private static final String SELECTED = System.getProperty("gramme.plays", "");

    @TestFactory
    Stream<DynamicTest> passesOnTheFirstSeed() {
        return testsForSeeds(1, 1);
    }

    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> passesOnFurtherSeeds() {
        return testsForSeeds(2, LAST_SEED);
    }

    private static Stream<DynamicTest> testsForSeeds(long first, long last) {
        return NamedScenarios.all(new BootstrappedDisks()).stream()
                .filter(scenario -> SELECTED.isEmpty() || scenario.name().equals(SELECTED))
                .map(scenario -> dynamicTest(
                        Objects.requireNonNull(scenario.name()), () -> assertSeedsPass(scenario, first, last)));
    }

    private static void assertSeedsPass(Scenario scenario, long first, long last) {
        LongStream.rangeClosed(first, last)
                .forEach(seed -> assertThat(
                                scenario.run(seed, 0, Trace.hashOnly()).problems())
                        .as("to reproduce: ./chaos/run sim --scenario %s --seed %d --trace", scenario.name(), seed)
                        .isEmpty());
    }
}
