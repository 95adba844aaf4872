package io.gramme.node.cluster.register;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Seeded runs with crashes, message loss and duelling proposers. {@code -Dgramme.register.seeds=10000} runs more of
 * them, and {@code -Dgramme.register.seed=N} repeats one.
 */
@Tag("full")
class RegisterSimTest {
    private static final long SEEDS = Long.getLong("gramme.register.seeds", 2_000);

    @Test
    void decidesOneValuePerEpochAndAlwaysDecidesWithALiveMajority() {
        Long singleSeed = Long.getLong("gramme.register.seed");
        long decided = 0;
        for (long seed = singleSeed == null ? 0 : singleSeed;
                seed < (singleSeed == null ? SEEDS : singleSeed + 1);
                seed++) {
            decided += run(seed);
        }
        assertThat(decided)
                .as("epochs decided: the faults must leave most runs able to decide")
                .isGreaterThan(singleSeed == null ? 3 * SEEDS : -1);
    }

    @Test
    void detectsAViolationIfAnAcceptorVotesAfterLosingItsDisk() {
        boolean detected = false;
        for (long seed = 0; seed < 1_000 && !detected; seed++) {
            try {
                new RegisterSimulation(seed, true).run();
            } catch (RegisterHistory.Violation expected) {
                detected = expected.getMessage().startsWith("two values");
            }
        }
        assertThat(detected)
                .as("an acceptor that votes after losing its disk decides a second value in 1 000 seeds")
                .isTrue();
    }

    private static int run(long seed) {
        RegisterSimulation simulation = new RegisterSimulation(seed, false);
        try {
            simulation.run();
            return simulation.epochsDecided();
        } catch (RegisterHistory.Violation | RuntimeException e) {
            throw new AssertionError(
                    "seed " + seed + "; repeat: ./mvnw test -pl node -Dtest=RegisterSimTest -Dgramme.register.seed="
                            + seed,
                    e);
        }
    }
}
