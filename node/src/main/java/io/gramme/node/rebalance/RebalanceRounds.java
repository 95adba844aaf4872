package io.gramme.node.rebalance;

import io.gramme.node.membership.ClusterView;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import java.util.function.BooleanSupplier;

/**
 * Once a second, asks the members how far they are where this node copies something or where it is its turn to propose what
 * follows. Any member may propose; the live one with the lowest index does, and when nothing is decided for a while the next
 * ones do too, so that a death stops no move for long and two seldom race. Lives on the control loop.
 */
final class RebalanceRounds {
    private static final long ROUND_MILLIS = 1_000;
    /** What a member waits for each live one before it. */
    private static final long TURN_MILLIS = 9_000;

    private final RebalancePorts ports;
    private final MemberPoll poll;
    private final SwitchProposer proposer;
    private final BooleanSupplier transferring;
    private Epoch seen = Epoch.NONE;
    private long changedAtMillis;
    private boolean stopped;

    /** @param transferring whether this node copies or compares partitions */
    RebalanceRounds(RebalancePorts ports, MemberPoll poll, SwitchProposer proposer, BooleanSupplier transferring) {
        this.ports = ports;
        this.poll = poll;
        this.proposer = proposer;
        this.transferring = transferring;
    }

    void start() {
        ports.timers().schedule(ROUND_MILLIS, this::onRound);
    }

    void stop() {
        stopped = true;
    }

    private void onRound() {
        if (stopped) {
            return;
        }
        start();
        ClusterView view = ports.board().current();
        Ring ring = view.ring();
        if (ring == null || view.selfIndex() == ClusterView.NO_SEAT) {
            return;
        }
        if (!ring.epoch().equals(seen)) {
            seen = ring.epoch();
            changedAtMillis = ports.clock().monotonicMillis();
        }
        boolean proposing = proposer.hasWork(ring) && isMyTurn(view, ring);
        if (proposing) {
            poll.ask(view, ring, reports -> proposer.onReports(reports, ringAgeMillis()));
        } else if (transferring.getAsBoolean()) {
            poll.ask(view, ring, reports -> {});
        }
    }

    private boolean isMyTurn(ClusterView view, Ring ring) {
        long before = poll.live(view, ring).stream()
                .filter(node -> node < view.selfIndex())
                .count();
        return ringAgeMillis() >= before * TURN_MILLIS;
    }

    /** For how long the newest ring has been in force here, as of the last round. */
    private long ringAgeMillis() {
        return ports.clock().monotonicMillis() - changedAtMillis;
    }
}
