package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.node.cluster.register.ProposalPlan;
import io.gramme.node.cluster.register.RegisterId;
import io.gramme.node.cluster.register.RegisterOutcome;
import io.gramme.node.cluster.register.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProposalShellTest {
    @Test
    void aProposalWithoutRepliesEndsEvenIfATimerFiresEarly() {
        SimLoop loop = new SimLoop();
        SimClock clock = new SimClock(loop);
        SimTimers timers = new SimTimers(loop, new SimExecutor(loop, "control"), clock);
        ProposalPlan plan = new ProposalPlan(
                new RegisterId(1, 2, 1, 5), List.of(0, 1, 2), Value.of(new byte[] {1}), 0, 7, 5_000, 500);
        List<RegisterOutcome> outcomes = new ArrayList<>();

        ProposalShell.start(
                plan,
                new ProposalShell.Ports(clock, timers, new SeededRandomness(1)),
                (acceptor, request, onReply) -> {},
                outcomes::add);
        clock.drift(-10_000);
        loop.runFor(Duration.ofSeconds(6));

        assertThat(outcomes).containsExactly(new RegisterOutcome.Unknown(false));
    }
}
