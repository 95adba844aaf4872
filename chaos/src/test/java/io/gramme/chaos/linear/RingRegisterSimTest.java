package io.gramme.chaos.linear;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.linear.DecisionModel.Invocation;
import io.gramme.history.CheckResult.Linearizable;
import io.gramme.history.CheckResult.NotLinearizable;
import io.gramme.history.Linearizability;
import io.gramme.history.Operation;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs the cores of the register that decides ring versions on simulated machines, and checks their histories for
 * linearizability.
 */
class RingRegisterSimTest {
    private static final int SEEDS = Integer.getInteger("gramme.register.histories", 150);

    @Test
    void everyHistoryIsLinearizable() throws IOException {
        int completed = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            List<Operation<Invocation>> history = new RingRegisterScenario(seed, false).run();
            assertThat(Linearizability.check(new DecisionModel(), history))
                    .as("seed %d", seed)
                    .isEqualTo(new Linearizable());
            completed += (int)
                    history.stream().filter(operation -> !operation.isPending()).count();
        }
        assertThat(completed).as("responses to check").isGreaterThan(10 * SEEDS);
    }

    @Test
    void detectsAnAcceptorThatLosesItsStateOnRestart() throws IOException {
        boolean detected = false;
        for (long seed = 0; seed < SEEDS && !detected; seed++) {
            List<Operation<Invocation>> history = new RingRegisterScenario(seed, true).run();
            detected = Linearizability.check(new DecisionModel(), history) instanceof NotLinearizable;
        }
        assertThat(detected)
                .as("an acceptor that loses its state in %d seeds", SEEDS)
                .isTrue();
    }
}
