package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Gather;
import io.gramme.node.cluster.topology.RingProposer;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.Owned;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.Sealed;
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
 * It handles only this node's region, because members of another one may merely be cut off. Confined to the control loop.
 */
final class SwitchProposer {
    /** How long an unreachable leaving member has to return and hand off data that only it may hold. */
    private static final long GIVE_UP_MILLIS = 60_000;

    /**
     * Every new ring version has a small cost for clients on all nodes, so ready partitions are batched for this long
     * after the last one, unless all are ready. Must be shorter than the delay before the next member takes over.
     */
    private static final long GATHER_MILLIS = 6_000;

    /** How long the proposer waits for seals. A later seal shows in the owner's next report. */
    private static final long SEAL_MILLIS = 2_000;

    private static final int SEAL_TIMEOUT_MILLIS = 10_000;

    private final RebalancePorts ports;
    private final LocalShards local;
    private final RingProposer rings;
    private final Map<Integer, Long> silentSince = new HashMap<>();
    private boolean busy;

    SwitchProposer(RebalancePorts ports, LocalShards local, RingProposer rings) {
        this.ports = ports;
        this.local = local;
        this.rings = rings;
    }

    /** Whether the ring has pending moves or members to retire. */
    boolean hasWork(Ring ring) {
        return ring.ownership().pending() > 0 || !RingChanges.retirable(ring).isEmpty();
    }

    /** Restarts the grace period of members that have returned, also between this node's turns. */
    void onLive(Set<Integer> live) {
        silentSince.keySet().removeAll(live);
    }

    /** @param ringAgeMillis how long this node has used the ring of the reports */
    void onReports(MemberReports reports, long ringAgeMillis) {
        Ring ring = reports.ring();
        // A seal rejects some writes until the switch, which cannot be decided without the voters.
        if (busy || !ring.equals(rings.ring()) || rings.isCutOffFromVoters(ring)) {
            return;
        }
        SwitchRules.Next next = SwitchRules.next(ring, reports.live(), reports.states());
        if (!next.toSeal().isEmpty()) {
            if (ringAgeMillis < GATHER_MILLIS && isGathering(ring, next)) {
                return;
            }
            busy = true;
            seal(ring, next.toSeal(), confirmed -> {
                Set<Integer> ready = new TreeSet<>(next.sealed());
                ready.addAll(confirmed);
                decide(ring, ready);
            });
        } else if (!next.sealed().isEmpty()) {
            busy = true;
            decide(ring, next.sealed());
        } else {
            retire(reports);
        }
    }

    /** Whether to wait for more partitions. A sealed partition never waits, because it rejects some writes. */
    private static boolean isGathering(Ring ring, SwitchRules.Next next) {
        Set<Integer> ready = new TreeSet<>();
        next.toSeal().values().forEach(list -> list.forEach(owned -> ready.add(owned.partition())));
        return next.sealed().isEmpty() && ready.size() < ring.ownership().pending();
    }

    /** Requests the seals. A partition is confirmed once each of its owners has sealed it. */
    private void seal(Ring ring, Map<Integer, List<Owned>> toSeal, Consumer<Set<Integer>> onConfirmed) {
        Map<Integer, Integer> missing = new TreeMap<>();
        toSeal.values().forEach(list -> list.forEach(owned -> missing.merge(owned.partition(), 1, Integer::sum)));
        Deadline end = new Deadline(ports.timers(), SEAL_MILLIS, () -> {
            Set<Integer> confirmed = new TreeSet<>(missing.keySet());
            confirmed.removeIf(partition -> missing.getOrDefault(partition, 0) > 0);
            onConfirmed.accept(confirmed);
        });
        Gather.<Map.Entry<Integer, List<Owned>>, Boolean>each(
                toSeal.entrySet(),
                (owner, done) -> sealAt(ring, owner.getKey(), owner.getValue(), partitions -> {
                    partitions.forEach(partition -> missing.computeIfPresent(partition, (p, count) -> count - 1));
                    done.accept(true);
                }),
                all -> end.complete());
    }

    private void sealAt(Ring ring, int node, List<Owned> requested, Consumer<List<Integer>> onSealed) {
        Member member = ring.member(node);
        if (member == null) {
            onSealed.accept(List.of());
        } else if (member.id().equals(ports.membership().self())) {
            local.seal(requested, onSealed);
        } else {
            ports.transport().request(member.id(), new SealRequest(requested), SEAL_TIMEOUT_MILLIS, outcome -> {
                onSealed.accept(outcome instanceof Sealed reply ? reply.partitions() : List.of());
            });
        }
    }

    private void decide(Ring ring, Set<Integer> ready) {
        if (ready.isEmpty() || !ring.equals(rings.ring())) {
            busy = false;
            return;
        }
        rings.propose(now -> RingChanges.switchRows(now, ready, rings.unreliable(now)), proposed -> busy = false);
    }

    private void retire(MemberReports reports) {
        Ring ring = reports.ring();
        Set<Integer> gone = new TreeSet<>();
        long now = ports.clock().monotonicMillis();
        Set<Integer> retirable = RingChanges.retirable(ring);
        silentSince.keySet().retainAll(retirable);
        for (int node : retirable) {
            MovesState state = reports.states().get(node);
            boolean settled = state != null && state.settled() && !ring.epoch().isAfter(state.epoch());
            boolean silent = !reports.live().contains(node);
            if (!silent) {
                silentSince.remove(node);
            }
            long since = silent ? silentSince.computeIfAbsent(node, one -> now) : now;
            if (settled || ring.isLost(node) || now - since >= GIVE_UP_MILLIS) {
                gone.add(node);
            }
        }
        if (!gone.isEmpty()) {
            busy = true;
            rings.propose(
                    current -> RingChanges.retire(current, gone, rings.unreliable(current)), proposed -> busy = false);
        }
    }
}
