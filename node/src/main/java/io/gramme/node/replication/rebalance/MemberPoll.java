package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Polls the members of this node's region, who alone coordinate on its replica sets, for the progress of their
 * partitions. The responses raise the epoch barrier: no local transfer starts until every live member uses the ring
 * version that requires it.
 *
 * <p>Each member has at most one request outstanding. A poll does not wait for a slow member; its response counts in
 * the polls that follow. Confined to the control loop.
 */
final class MemberPoll {
    private static final int TIMEOUT_MILLIS = 2_000;
    /** The timeout for a member that gossip knows to be alive. Transfers cannot start until it has responded. */
    private static final int LONG_TIMEOUT_MILLIS = 10_000;
    /** How long a poll waits for responses. Shorter than the interval between polls. */
    private static final long POLL_TIMEOUT_MILLIS = 500;
    /** How long a response counts, so that the responses of several slow members can be combined. */
    private static final long MAX_RESPONSE_AGE_MILLIS = 5_000;
    /** Consecutive failed requests after which a member that is unknown to gossip is no longer awaited. */
    private static final int MAX_FAILED_POLLS = 5;

    private final RebalancePorts ports;
    private final LocalShards localShards;
    /** By member, the packed epoch in its last response. */
    private final Map<Integer, Long> epochs = new TreeMap<>();

    private final Map<Integer, Response> responses = new TreeMap<>();
    private final Set<Integer> outstanding = new TreeSet<>();
    private final Map<Integer, Integer> failedPolls = new TreeMap<>();

    private record Response(MovesState state, long receivedMillis) {}

    MemberPoll(RebalancePorts ports, LocalShards localShards) {
        this.ports = ports;
        this.localShards = localShards;
    }

    /**
     * Returns the region's members that are not known to be dead, including this node. A member that is unknown to
     * gossip and does not respond is excluded, because it died before this node started.
     */
    Set<Integer> liveMembers(ClusterView view, Ring ring) {
        return liveMembers(view, ring.localMembers());
    }

    Set<Integer> liveMembers(ClusterView view, List<Member> members) {
        Set<Integer> live = new TreeSet<>();
        for (Member member : members) {
            int node = member.index();
            boolean reachable = node == view.selfIndex()
                    || (!view.peer(node).liveness().isDeadOrLeft() && !isUnresponsive(view, node));
            if (reachable && member.state() != MemberState.LOST) {
                live.add(node);
            }
        }
        return live;
    }

    private boolean isUnresponsive(ClusterView view, int node) {
        boolean unknown = view.peer(node).liveness() == Liveness.UNKNOWN;
        return unknown && failedPolls.getOrDefault(node, 0) >= MAX_FAILED_POLLS;
    }

    /**
     * Polls the requested members, and those that hold back the epoch barrier for this node's transfers. {@code
     * onReports} runs once on this event loop.
     */
    void poll(ClusterView view, Ring ring, Set<Integer> requested, Consumer<MemberReports> onReports) {
        Set<Integer> live = liveMembers(view, ring);
        epochs.keySet().retainAll(live);
        responses.keySet().retainAll(live);
        long requiredEpoch = PollRules.requiredEpoch(ring, view.selfIndex());
        List<Integer> polled = ring.localMembers().stream()
                .map(Member::index)
                .filter(node -> live.contains(node) || isUnresponsive(view, node))
                .filter(node -> requested.contains(node) || epochs.getOrDefault(node, 0L) < requiredEpoch)
                .filter(node -> !outstanding.contains(node))
                .toList();
        outstanding.addAll(polled);
        BoundedWait wait = new BoundedWait(ports.timers(), POLL_TIMEOUT_MILLIS, () -> {
            updateBarrier();
            onReports.accept(new MemberReports(ring, live, freshStates()));
        });
        ScatterGather.<Integer, Boolean>queryEach(
                polled,
                (node, onDone) -> poll(view, ring, node, state -> {
                    onState(node, state);
                    onDone.accept(state != null);
                }),
                results -> wait.complete());
    }

    private Map<Integer, MovesState> freshStates() {
        long nowMillis = ports.clock().monotonicMillis();
        responses.values().removeIf(response -> nowMillis - response.receivedMillis > MAX_RESPONSE_AGE_MILLIS);
        Map<Integer, MovesState> states = new TreeMap<>();
        responses.forEach((node, response) -> states.put(node, response.state));
        return states;
    }

    private void poll(ClusterView view, Ring ring, int node, Consumer<@Nullable MovesState> onState) {
        if (node == view.selfIndex()) {
            localShards.collectState(onState);
        } else {
            boolean unknown = view.peer(node).liveness() == Liveness.UNKNOWN;
            pollPeer(ring, node, unknown ? TIMEOUT_MILLIS : LONG_TIMEOUT_MILLIS, onState);
        }
    }

    /** Queries a node that need not be in the ring yet. {@code onState} receives {@code null} without a response. */
    void query(Member node, Consumer<@Nullable MovesState> onState) {
        ports.transport()
                .request(
                        node.id(),
                        new MovesRequest(),
                        TIMEOUT_MILLIS,
                        outcome -> onState.accept(outcome instanceof MovesState state ? state : null));
    }

    private void pollPeer(Ring ring, int node, int timeoutMillis, Consumer<@Nullable MovesState> onState) {
        Member member = ring.member(node);
        if (member == null) {
            onState.accept(null);
            return;
        }
        ports.transport().request(member.id(), new MovesRequest(), timeoutMillis, outcome -> {
            if (outcome instanceof MovesState state) {
                failedPolls.remove(node);
                onState.accept(state);
            } else {
                failedPolls.merge(node, 1, Integer::sum);
                onState.accept(null);
            }
        });
    }

    private void onState(int node, @Nullable MovesState state) {
        outstanding.remove(node);
        if (state == null) {
            responses.remove(node);
            return;
        }
        epochs.put(node, state.epoch().packed());
        responses.put(node, new Response(state, ports.clock().monotonicMillis()));
        if (!state.sources().isEmpty()) {
            localShards.forEachShard(shard -> shard.onSourceStates(node, state.sources()));
        }
    }

    /** Sends the epoch barrier to the shards. Transfers for newer ring versions wait. */
    void updateBarrier() {
        ClusterView view = ports.publisher().current();
        Ring ring = view.ring();
        if (ring == null) {
            return;
        }
        long oldest = localShards.epochInUse().packed();
        Set<Integer> live = liveMembers(view, ring);
        for (int node : live) {
            long memberEpoch = epochs.getOrDefault(node, 0L);
            oldest = node == view.selfIndex() ? oldest : Math.min(oldest, memberEpoch);
        }
        long barrier = oldest;
        localShards.forEachShard(shard -> shard.onBarrier(barrier, live));
    }
}
