package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.topology.RingProposer;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.SealReply;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.change.RingChanges;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Proposes the next ring version from the members' reports: it switches partitions that all live owners have sealed,
 * and retires members that no longer own anything. It proposes one ring version at a time, so at most one per round.
 * It handles only this node's region, because members of another one may merely be cut off. Confined to the control
 * loop.
 */
final class SwitchProposer {
    /** How long an unreachable leaving member has to return and hand off data that only it may hold. */
    private static final long GRACE_PERIOD_MILLIS = 60_000;

    /**
     * Every new ring version has a small cost for clients on all nodes, so ready partitions are batched for this long
     * after the last one, unless all are ready. Must be shorter than the delay before the next member takes over.
     */
    private static final long BATCH_DELAY_MILLIS = 6_000;

    /** How long the proposer waits for seals. A later seal shows in the owner's next report. */
    private static final long SEAL_WAIT_MILLIS = 2_000;

    private static final int SEAL_TIMEOUT_MILLIS = 10_000;

    private final RebalancePorts ports;
    private final LocalShards localShards;
    private final RingProposer rings;
    private final Map<Integer, Long> downSinceMillis = new HashMap<>();
    private boolean busy;

    SwitchProposer(RebalancePorts ports, LocalShards localShards, RingProposer rings) {
        this.ports = ports;
        this.localShards = localShards;
        this.rings = rings;
    }

    /** Whether the ring has pending moves or members to retire. */
    boolean hasWork(Ring ring) {
        return ring.ownership().movingCount() > 0
                || !RingChanges.retirable(ring).isEmpty();
    }

    /** Restarts the grace period of members that have returned, also while this node is not the proposer. */
    void onLive(Set<Integer> live) {
        downSinceMillis.keySet().removeAll(live);
    }

    /** @param ringAgeMillis how long this node has used the ring of the reports */
    void onReports(MemberReports reports, long ringAgeMillis) {
        Ring ring = reports.ring();
        // A seal rejects some writes until the switch, which cannot be decided without the voters.
        if (busy || !ring.equals(rings.ring()) || rings.isCutOffFromVoters(ring)) {
            return;
        }
        SwitchRules.NextSteps next = SwitchRules.nextSteps(ring, reports.live(), reports.states());
        if (!next.toSeal().isEmpty()) {
            if (ringAgeMillis < BATCH_DELAY_MILLIS && shouldWaitForMore(ring, next)) {
                return;
            }
            busy = true;
            seal(ring, next.toSeal(), confirmed -> {
                Set<Integer> ready = new TreeSet<>(next.sealed());
                ready.addAll(confirmed);
                proposeSwitch(ring, ready);
            });
        } else if (!next.sealed().isEmpty()) {
            busy = true;
            proposeSwitch(ring, next.sealed());
        } else {
            retire(reports);
        }
    }

    /** Whether to wait for more partitions. A sealed partition never waits, because it rejects some writes. */
    private static boolean shouldWaitForMore(Ring ring, SwitchRules.NextSteps next) {
        Set<Integer> ready = new TreeSet<>();
        next.toSeal().values().forEach(states -> states.forEach(state -> ready.add(state.partition())));
        return next.sealed().isEmpty() && ready.size() < ring.ownership().movingCount();
    }

    /** Requests the seals. A partition is confirmed once each of its owners has sealed it. */
    private void seal(Ring ring, Map<Integer, List<SourceState>> toSeal, Consumer<Set<Integer>> onConfirmed) {
        Map<Integer, Integer> missingSeals = new TreeMap<>();
        toSeal.values()
                .forEach(states -> states.forEach(state -> missingSeals.merge(state.partition(), 1, Integer::sum)));
        BoundedWait wait = new BoundedWait(ports.timers(), SEAL_WAIT_MILLIS, () -> {
            Set<Integer> confirmed = new TreeSet<>(missingSeals.keySet());
            confirmed.removeIf(partition -> missingSeals.getOrDefault(partition, 0) > 0);
            onConfirmed.accept(confirmed);
        });
        ScatterGather.<Map.Entry<Integer, List<SourceState>>, Boolean>queryEach(
                toSeal.entrySet(),
                (owner, done) -> requestSeal(ring, owner.getKey(), owner.getValue(), partitions -> {
                    partitions.forEach(partition -> missingSeals.computeIfPresent(partition, (p, count) -> count - 1));
                    done.accept(true);
                }),
                results -> wait.complete());
    }

    private void requestSeal(Ring ring, int node, List<SourceState> requested, Consumer<List<Integer>> onSealed) {
        Member member = ring.member(node);
        if (member == null) {
            onSealed.accept(List.of());
        } else if (member.id().equals(ports.membership().self())) {
            localShards.seal(requested, onSealed);
        } else {
            ports.transport().request(member.id(), new SealRequest(requested), SEAL_TIMEOUT_MILLIS, outcome -> {
                onSealed.accept(outcome instanceof SealReply reply ? reply.partitions() : List.of());
            });
        }
    }

    private void proposeSwitch(Ring ring, Set<Integer> ready) {
        if (ready.isEmpty() || !ring.equals(rings.ring())) {
            busy = false;
            return;
        }
        rings.propose(
                current -> RingChanges.switchPartitions(current, ready, rings.unreliableMembers(current)),
                result -> busy = false);
    }

    private void retire(MemberReports reports) {
        Ring ring = reports.ring();
        Set<Integer> toRetire = new TreeSet<>();
        long nowMillis = ports.clock().monotonicMillis();
        Set<Integer> retirable = RingChanges.retirable(ring);
        downSinceMillis.keySet().retainAll(retirable);
        for (int node : retirable) {
            MovesState state = reports.states().get(node);
            boolean settled =
                    state != null && state.handoffComplete() && !ring.epoch().isAfter(state.epoch());
            boolean down = !reports.live().contains(node);
            if (!down) {
                downSinceMillis.remove(node);
            }
            long sinceMillis = down ? downSinceMillis.computeIfAbsent(node, _ -> nowMillis) : nowMillis;
            if (settled || ring.isLost(node) || nowMillis - sinceMillis >= GRACE_PERIOD_MILLIS) {
                toRetire.add(node);
            }
        }
        if (!toRetire.isEmpty()) {
            busy = true;
            rings.propose(
                    current -> RingChanges.retire(current, toRetire, rings.unreliableMembers(current)),
                    result -> busy = false);
        }
    }
}
