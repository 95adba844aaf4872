package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.Timers.Timer;
import io.gramme.node.cluster.register.Proposal;
import io.gramme.node.cluster.register.ProposalEffect;
import io.gramme.node.cluster.register.ProposalPlan;
import io.gramme.node.cluster.register.RegisterOutcome;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs one {@link Proposal} with a timer and an {@link AcceptorClient}. Confined to the control loop. */
final class ProposalShell {
    private final Proposal proposal;
    private final AcceptorClient client;
    private final Clock clock;
    private final Timers timers;
    private final Consumer<RegisterOutcome> onOutcome;
    private @Nullable Timer timer;
    private boolean finished;

    /** The dependencies shared by all proposals of a node. */
    record Ports(Clock clock, Timers timers, Randomness randomness) {}

    private ProposalShell(ProposalPlan plan, Ports ports, AcceptorClient client, Consumer<RegisterOutcome> onOutcome) {
        this.clock = ports.clock();
        this.timers = ports.timers();
        this.client = client;
        this.onOutcome = onOutcome;
        this.proposal = new Proposal(plan, ports.randomness()::nextDouble, clock.monotonicMillis());
    }

    /** Starts a proposal. {@code onOutcome} is called once, unless {@link #abandon} is called first. */
    static ProposalShell start(
            ProposalPlan plan, Ports ports, AcceptorClient client, Consumer<RegisterOutcome> onOutcome) {
        ProposalShell shell = new ProposalShell(plan, ports, client, onOutcome);
        shell.execute(shell.proposal.start(ports.clock().monotonicMillis()));
        return shell;
    }

    /** Abandons the proposal. Its value may still be decided. */
    void abandon() {
        finished = true;
        if (timer != null) {
            timer.cancel();
        }
    }

    private void execute(List<ProposalEffect> effects) {
        for (ProposalEffect effect : effects) {
            if (effect instanceof ProposalEffect.Send send) {
                client.send(send.acceptor(), send.request(), reply -> {
                    if (!finished) {
                        execute(proposal.onReply(send.acceptor(), reply, clock.monotonicMillis()));
                    }
                });
            } else if (effect instanceof ProposalEffect.SetTimer setTimer) {
                scheduleTimer(setTimer.atMillis());
            } else if (effect instanceof ProposalEffect.Finish finish) {
                abandon();
                onOutcome.accept(finish.outcome());
            }
        }
    }

    private void scheduleTimer(long atMillis) {
        if (timer != null) {
            timer.cancel();
        }
        timer = timers.schedule(Math.max(0, atMillis - clock.monotonicMillis()), () -> {
            if (finished) {
                return;
            }
            // The proposal ignores an early call, and would then never end.
            if (clock.monotonicMillis() < atMillis) {
                scheduleTimer(atMillis);
            } else {
                execute(proposal.onTimer(clock.monotonicMillis()));
            }
        });
    }
}
