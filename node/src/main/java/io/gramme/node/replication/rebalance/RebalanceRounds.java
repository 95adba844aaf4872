package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import java.util.function.BooleanSupplier;

/**
 * Polls the members once a second while this node is copying partitions or is due to propose the next ring version. Any
 * member may propose, and the live member with the lowest index goes first. If nothing is decided for a while, the next
 * members join in, so a failure does not stall a move for long and proposals rarely race. Confined to the control loop.
 */
final class RebalanceRounds {
    private static final long ROUND_MILLIS = 1_000;
    /** How long a member waits for each live member with a lower index. */
    private static final long TURN_MILLIS = 9_000;

    private final RebalancePorts ports;
    private final MemberPoll poll;
    private final SwitchProposer proposer;
    private final BooleanSupplier transferring;
    private Epoch seen = Epoch.NONE;
    private long changedAtMillis;
    private boolean stopped;

    /** @param transferring whether this node is copying or comparing partitions */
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
        if (ring == null || view.selfIndex() == ClusterView.NOT_JOINED) {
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

    /** Returns how long this node has used the newest ring, measured from the round that first saw it. */
    private long ringAgeMillis() {
        return ports.clock().monotonicMillis() - changedAtMillis;
    }
}
