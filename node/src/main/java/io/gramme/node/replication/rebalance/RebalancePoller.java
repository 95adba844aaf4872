package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Polls the members that {@link PollRules} selects, once a second while this node is copying partitions or is due to
 * propose the next ring version. Confined to the control loop.
 */
final class RebalancePoller {
    private static final long ROUND_MILLIS = 1_000;

    private final RebalancePorts ports;
    private final MemberPoll poll;
    private final SwitchProposer proposer;
    private final BooleanSupplier transferring;
    private Epoch lastEpoch = Epoch.NONE;
    private long changedAtMillis;
    private boolean stopped;

    /** @param transferring whether this node is copying or comparing partitions */
    RebalancePoller(RebalancePorts ports, MemberPoll poll, SwitchProposer proposer, BooleanSupplier transferring) {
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
        ClusterView view = ports.publisher().current();
        Ring ring = view.ring();
        if (ring == null || view.selfIndex() == ClusterView.NOT_JOINED) {
            return;
        }
        if (!ring.epoch().equals(lastEpoch)) {
            lastEpoch = ring.epoch();
            changedAtMillis = ports.clock().monotonicMillis();
        }
        boolean proposing = false;
        if (proposer.hasWork(ring)) {
            Set<Integer> live = poll.liveMembers(view, ring);
            proposer.onLive(live);
            long rank = live.stream().filter(node -> node < view.selfIndex()).count();
            proposing = PollRules.shouldPropose((int) rank, live.size(), ringAgeMillis());
        }
        if (proposing) {
            poll.poll(
                    view, ring, PollRules.membersToPoll(ring), reports -> proposer.onReports(reports, ringAgeMillis()));
        } else if (transferring.getAsBoolean()) {
            poll.poll(view, ring, PollRules.sources(ring, view.selfIndex()), reports -> {});
        }
    }

    /** Returns how long this node has used the newest ring, measured from the round that first saw it. */
    private long ringAgeMillis() {
        return ports.clock().monotonicMillis() - changedAtMillis;
    }
}
