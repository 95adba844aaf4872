package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Gather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Ring;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Polls the members for the progress of their partitions. The responses raise the epoch barrier: no local transfer
 * starts until every live member uses the ring version that requires it. Confined to the control loop.
 */
final class MemberPoll {
    private static final int ASK_MILLIS = 2_000;
    /** Consecutive failed requests after which a member that is unknown to gossip is no longer awaited. */
    private static final int FAILED_ASKS = 5;

    private final RebalancePorts ports;
    private final LocalShards own;
    private final Map<Integer, MovesState> heard = new TreeMap<>();
    private final Map<Integer, Integer> failedAsks = new TreeMap<>();
    private long round;

    MemberPoll(RebalancePorts ports, LocalShards own) {
        this.ports = ports;
        this.own = own;
    }

    /**
     * Returns the members that are not known to be dead, including this node. A member that is unknown to gossip and
     * does not respond is excluded, because it died before this node started.
     */
    Set<Integer> live(ClusterView view, Ring ring) {
        Set<Integer> live = new TreeSet<>();
        for (Member member : ring.members().all()) {
            int node = member.index();
            boolean there =
                    node == view.selfIndex() || (!view.peer(node).liveness().isGone() && !isSilent(view, node));
            if (there && member.state() != MemberState.LOST) {
                live.add(node);
            }
        }
        return live;
    }

    private boolean isSilent(ClusterView view, int node) {
        boolean unheard = view.peer(node).liveness() == Liveness.UNKNOWN;
        return unheard && failedAsks.getOrDefault(node, 0) >= FAILED_ASKS;
    }

    /** Polls all members. {@code onReports} runs on this event loop, unless a newer poll has started. */
    void ask(ClusterView view, Ring ring, Consumer<MemberReports> onReports) {
        long number = ++round;
        Set<Integer> live = live(view, ring);
        Set<Integer> asked = new TreeSet<>(live);
        ring.members().all().stream()
                .map(Member::index)
                .filter(node -> isSilent(view, node))
                .forEach(asked::add);
        heard.keySet().retainAll(live);
        Map<Integer, MovesState> states = new TreeMap<>();
        Gather.<Integer, Boolean>each(
                asked,
                (node, answered) -> ask(view, ring, node, state -> {
                    if (state != null) {
                        states.put(node, state);
                        onState(node, state);
                    }
                    answered.accept(state != null);
                }),
                all -> {
                    if (number == round) {
                        onReports.accept(new MemberReports(ring, live, states));
                    }
                });
    }

    private void ask(ClusterView view, Ring ring, int node, Consumer<@Nullable MovesState> onState) {
        if (node == view.selfIndex()) {
            own.state(onState);
        } else {
            askPeer(ring, node, onState);
        }
    }

    /** Queries one other member. {@code onState} receives {@code null} if it does not respond. */
    void askPeer(Ring ring, int node, Consumer<@Nullable MovesState> onState) {
        Member member = ring.member(node);
        if (member == null) {
            onState.accept(null);
            return;
        }
        ports.transport().request(member.id(), new MovesRequest(), ASK_MILLIS, outcome -> {
            if (outcome instanceof MovesState state) {
                failedAsks.remove(node);
                onState.accept(state);
            } else {
                failedAsks.merge(node, 1, Integer::sum);
                onState.accept(null);
            }
        });
    }

    private void onState(int node, MovesState state) {
        heard.put(node, state);
        updateBarrier();
        own.each(shard -> shard.onOwned(node, state.owned()));
    }

    /** Sends the epoch barrier to the shards. Transfers for newer ring versions wait. */
    void updateBarrier() {
        ClusterView view = ports.board().current();
        Ring ring = view.ring();
        if (ring == null) {
            return;
        }
        long oldest = own.epochInUse().packed();
        Set<Integer> live = live(view, ring);
        for (int node : live) {
            MovesState state = heard.get(node);
            long theirs = state == null ? 0 : state.epoch().packed();
            oldest = node == view.selfIndex() ? oldest : Math.min(oldest, theirs);
        }
        long barrier = oldest;
        own.each(shard -> shard.onBarrier(barrier, live));
    }
}
