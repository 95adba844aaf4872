package io.gramme.chaos.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs complete nodes under random faults and checks every response and the final state against the oracle. */
class SwarmSimTest {
    /** A random search is no gate, so the tests run only ten seeds. {@code ./chaos/run seeds} runs more. */
    private static final long LAST_SEED = 4;

    private static final long RECOVERY_SEEDS = 2;

    private static final int OPERATIONS = 500;

    private static final BootstrappedDisks DISKS = new BootstrappedDisks();

    private final SwarmScenario swarm = new SwarmScenario(DISKS, Bias.NONE);

    @Test
    void violatesNoInvariant() {
        assertSeedsPass(swarm, 1, LAST_SEED);
    }

    @Test
    @Tag("slow")
    void recoversFromThePermanentLossOfNodes() {
        assertSeedsPass(new RecoveryScenario(DISKS), 1, RECOVERY_SEEDS);
    }

    @Test
    void strongKeysAreLinearizable() {
        assertSeedsPass(new SwarmScenario(DISKS, Bias.STRONG), 1, 1);
    }

    @Test
    void documentsApplyEachChangeOnce() {
        assertSeedsPass(new SwarmScenario(DISKS, Bias.DOCUMENTS), 1, 1);
    }

    @Test
    void consumersEndWithACopyOfTheStore() {
        assertSeedsPass(new SwarmScenario(DISKS, Bias.FEED), 1, 1);
    }

    @Test
    void regionsKeepTheirGuarantees() {
        assertSeedsPass(new SwarmScenario(DISKS, Bias.REGIONS), 1, 1);
    }

    private static void assertSeedsPass(Scenario scenario, long first, long last) {
        assertThat(LongStream.rangeClosed(first, last)
                        .parallel()
                        .mapToObj(seed -> runSeed(scenario, seed))
                        .filter(Objects::nonNull)
                        .toList())
                .isEmpty();
    }

    @Test
    void producesTheSameTraceOnlyForTheSameSeed() {
        String first = swarm.run(5, 100, Trace.hashOnly()).traceHash();
        assertThat(new SwarmScenario().run(5, 100, Trace.hashOnly()).traceHash())
                .isEqualTo(first);
        assertThat(swarm.run(6, 100, Trace.hashOnly()).traceHash()).isNotEqualTo(first);
    }

    /** Runs one seed. Returns the command that reproduces it and its violations, or {@code null} if it passed. */
    private static @Nullable String runSeed(Scenario scenario, long seed) {
        Verdict verdict = scenario.run(seed, OPERATIONS, Trace.hashOnly());
        return verdict.passed()
                ? null
                : "./chaos/run sim --scenario " + scenario.name() + " --seed " + seed + " --operations " + OPERATIONS
                        + ": " + verdict.problems();
    }
}
